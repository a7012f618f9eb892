# Ferrule's own roles: Node, the bundle, FRR's vtysh, and the few programs that people are told to use in it. The context
# is the repository after `npm ci` and `npm run build`, which bring Node and koffi for this architecture.
# By hand: docker build --network host --file images/ferrule/Dockerfile --tag ferrule:dev .
ARG BASE=debian:trixie-slim
FROM ${BASE} AS packages
ARG MIRROR=
ARG SECURITY_MIRROR=
ARG SNAPSHOT=
COPY images/debian/install /build/
RUN sh /build/install ca-certificates patchelf
ARG ARCHITECTURE=
COPY images/debian/assemble images/debian/left-out /build/
COPY images/ferrule/left-out /build/ferrule/
# vtysh knows the grammar of its own version only, so take the version that the image of FRR has.
COPY images/frr/Dockerfile images/frr/newest /build/frr/
RUN sh /build/frr/newest "$(sed -n 's/^ARG FRR_VERSION=//p' /build/frr/Dockerfile)"
# nft and conntrack are for the hand-over, ip for must-gather, coreutils for the first line of bin/ferrule.js and, with a shell, for people.
RUN cat /build/ferrule/left-out >> /build/left-out \
 && sh /build/assemble /image /build/left-out \
      base-files coreutils dash ca-certificates conntrack frr iproute2 iputils-ping libstdc++6 netcat-openbsd nftables \
 && ln -s nc.openbsd /image/usr/bin/nc \
 && install -D -m 0644 /etc/ssl/certs/ca-certificates.crt -t /image/etc/ssl/certs \
 && grep -E '^(root|nobody):' /etc/passwd > /image/etc/passwd \
 && grep -E '^(root|nogroup):' /etc/group > /image/etc/group \
 && mkdir -p /image/usr/local/bin \
 && ln -s /app/bin/ferrule.js /image/usr/local/bin/ferrule

FROM scratch
COPY --from=packages /image/ /
COPY node_modules/node-linux-*/bin/node /usr/local/bin/node
COPY LICENSE package.json /app/
COPY bin /app/bin
COPY templates /app/templates
COPY manifests /app/manifests
COPY dist /app/dist
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin \
    NODE_ENV=production
# Its first line tells Node how to hold memory (docs/design.md#memory), and becomes Node itself.
ENTRYPOINT ["/app/bin/ferrule.js"]
LABEL org.opencontainers.image.title="ferrule" \
      org.opencontainers.image.description="A load balancer for bare-metal Kubernetes" \
      org.opencontainers.image.licenses="Apache-2.0 AND GPL-2.0-or-later"
