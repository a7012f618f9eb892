# Debian's FRR with the paths, the user and the group that the chart of frr-k8s expects in the FRR image it names. The
# commands of frr-k8s are added by test/nodes/support/metallb.ts. The context is the repository.
ARG BASE=debian:trixie-slim
FROM ${BASE}
ARG MIRROR=
ARG SECURITY_MIRROR=
COPY images/debian/install /build/
RUN sh /build/install frr frr-pythontools iproute2 procps tini \
 && rm -rf /build /var/cache/apt /var/lib/apt/lists /usr/share/doc /usr/share/man /usr/share/locale \
 && usermod --non-unique --uid 100 frr \
 && groupmod --non-unique --gid 101 frr \
 && ln -s /usr/bin/tini /sbin/tini
COPY test/nodes/frr-k8s/docker-start /usr/lib/frr/
