# A machine for Kubernetes: container runtime, network plugins, and the tools that the kubelet and kube-proxy call. Their
# own programs are mounted, because the tests have them anyway. The context is the repository.
ARG BASE=debian:trixie-slim
FROM ${BASE}
ARG MIRROR=
ARG SECURITY_MIRROR=
COPY images/debian/install /build/
RUN sh /build/install conntrack containerd containernetworking-plugins ethtool iproute2 ipset iptables kmod mount \
      nftables procps runc socat util-linux \
 && rm -rf /build /var/cache/apt /var/lib/apt/lists /usr/share/doc /usr/share/man /usr/share/locale
COPY test/nodes/node/start /usr/local/bin/start
ENTRYPOINT ["/usr/local/bin/start"]
