# Ferrule's own roles: Node, the bundle, FRR's vtysh, and the few programs that people are told to use in it. The context
# is a clone of the repository: docker build --file images/ferrule/Dockerfile --tag ferrule:dev .
# Both stages run on the builder's own architecture, so --platform needs no emulation. Docker's legacy builder sets
# neither BUILDPLATFORM nor TARGETARCH.
ARG BASE=debian:trixie-slim
FROM --platform=${BUILDPLATFORM:-linux} ${BASE} AS packages
ARG MIRROR=
ARG SECURITY_MIRROR=
ARG SNAPSHOT=
COPY images/debian/install /build/
RUN sh /build/install ca-certificates patchelf
ARG TARGETARCH
ARG ARCHITECTURE=${TARGETARCH}
COPY images/debian/assemble images/debian/left-out /build/
COPY images/ferrule/left-out /build/ferrule/
# vtysh knows the grammar of its own version only, so take the version that the image of FRR has.
COPY images/frr/Dockerfile images/frr/newest images/frr/compare-version /build/frr/
ARG FRR_VERSION=same
RUN if [ "$FRR_VERSION" = same ]; then FRR_VERSION=$(sed -n 's/^ARG FRR_VERSION=//p' /build/frr/Dockerfile); fi \
 && sh /build/frr/newest "$FRR_VERSION"
# nft, conntrack and bridge are for the hand-over, nft also for --answer-ping, ip also for must-gather, coreutils for the first line of bin/ferrule.js and, with a shell, for people.
RUN cat /build/ferrule/left-out >> /build/left-out \
 && sh /build/assemble /image /build/left-out \
      base-files coreutils dash ca-certificates conntrack frr iproute2 iputils-ping libatomic1 libstdc++6 netcat-openbsd nftables \
 && ln -s nc.openbsd /image/usr/bin/nc \
 && install -D -m 0644 /etc/ssl/certs/ca-certificates.crt -t /image/etc/ssl/certs \
 && grep -E '^(root|nobody):' /etc/passwd > /image/etc/passwd \
 && grep -E '^(root|nogroup):' /etc/group > /image/etc/group \
 && mkdir -p /image/usr/local/bin \
 && ln -s /app/bin/ferrule.js /image/usr/local/bin/ferrule
ARG FRR_REQUIRED=
RUN sh /build/frr/compare-version /image

FROM --platform=${BUILDPLATFORM:-linux} ${BASE} AS program
ARG MIRROR=
ARG SECURITY_MIRROR=
ARG SNAPSHOT=
# `ferrule images` runs program.ts itself, so that the registry and the credentials of the user's npm stay outside.
ARG PREBUILT=
COPY images/debian/install /build/
RUN [ -n "$PREBUILT" ] || sh /build/install ca-certificates libatomic1 npm
WORKDIR /clone
ARG NPM_CONFIG_REGISTRY
ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
COPY package.json package-lock.json ./
RUN [ -n "$PREBUILT" ] || npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
COPY . .
ARG TARGETARCH
ARG ARCHITECTURE=${TARGETARCH}
RUN [ -n "$PREBUILT" ] || node_modules/node-linux-*/bin/node tools/images/program.ts program "$ARCHITECTURE"
# `ferrule images` removes unnamed images with this label.
LABEL ferrule.sources=stage

FROM scratch
COPY --from=packages /image/ /
COPY --from=program /clone/program/node /usr/local/bin/node
COPY --from=program /clone/program/doc /usr/share/doc
COPY --from=program /clone/program/app /app
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin \
    NODE_ENV=production
# The file tells Node how to hold memory (docs/design.md#memory), and becomes Node itself.
ENTRYPOINT ["/app/bin/ferrule.js"]
LABEL org.opencontainers.image.title="ferrule" \
      org.opencontainers.image.description="A load balancer for bare-metal Kubernetes" \
      org.opencontainers.image.licenses="Apache-2.0 AND GPL-2.0-or-later"
