# FRR for the Pods of the speaker: bgpd, bfdd, zebra, staticd, mgmtd, watchfrr and vtysh of Debian's
# package, and what they need. The context is a clone of the repository:
# docker build --file images/frr/Dockerfile --tag ferrule-frr:dev .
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
COPY images/frr /build/frr
# The newest version that passes all tests. An empty one takes Debian stable's. The tests read this line, too.
ARG FRR_VERSION=10.7
RUN sh /build/frr/newest "$FRR_VERSION"
# The shells and coreutils are for FRR's own scripts and for the init container; grep for the probe too; ip for
# people.
RUN cat /build/frr/left-out >> /build/left-out \
 && sh /build/assemble /image /build/left-out \
      base-files bash coreutils dash grep frr iproute2 libpam-modules tini \
 # vtysh asks PAM, and whoever reaches FRR's sockets has been let in by their mode already.
 && install -D -m 0644 /build/frr/pam /image/etc/pam.d/frr \
 && install -m 0755 /build/frr/start /image/usr/lib/frr/start \
 && install -m 0755 /build/frr/start-bfdd /image/usr/lib/frr/start-bfdd \
 # The numbers that manifests/speaker/daemon-set.yaml counts on.
 && install -m 0644 -t /image/etc /build/frr/passwd /build/frr/group \
 # Where nothing is mounted, FRR runs with what is here; with a volume, with what is there.
 && install -d -o 0 -g 101 -m 0750 /image/etc/frr \
 && install -o 0 -g 101 -m 0640 -t /image/etc/frr /build/frr/daemons /build/frr/vtysh.conf /build/frr/frr.conf \
 # Root without rights over other users' files writes there as one of the group.
 && install -d -o 100 -g 101 -m 0775 /image/run/frr /image/var/lib/frr /image/var/tmp/frr
ARG FRR_REQUIRED=
RUN sh /build/frr/compare-version /image

FROM scratch
COPY --from=packages /image/ /
# vtysh: no history of what was asked in a container, and no pager. FRR's scripts put bfdd_wrap before the command of bfdd.
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin \
    bfdd_wrap=/usr/lib/frr/start-bfdd \
    VTYSH_HISTFILE=/dev/null \
    VTYSH_PAGER=cat
# tini adopts the daemons, which leave their parent, and buries them when they die.
ENTRYPOINT ["/usr/bin/tini", "-s", "--", "/usr/lib/frr/start"]
LABEL org.opencontainers.image.title="ferrule-frr" \
      org.opencontainers.image.description="FRRouting for Ferrule's speakers" \
      org.opencontainers.image.licenses="GPL-2.0-or-later"
