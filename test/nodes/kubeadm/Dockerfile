# A machine for kubeadm: systemd and a container runtime. The programs of Kubernetes are mounted. The context is the repository.
ARG BASE=debian:trixie-slim
FROM ${BASE}
ARG MIRROR=
ARG SECURITY_MIRROR=
COPY images/debian/install /build/
RUN sh /build/install conntrack containerd curl etcd-server iproute2 iptables libatomic1 mount openssl procps runc systemd \
 && rm -rf /build /var/cache/apt /var/lib/apt/lists /var/lib/etcd /usr/share/doc /usr/share/man /usr/share/locale
COPY test/nodes/kubeadm/kubelet.service /etc/systemd/system/
# etcd runs in a Pod. The other units would change the machine that runs the tests.
RUN systemctl mask etcd getty.target systemd-binfmt systemd-modules-load systemd-sysctl && systemctl enable kubelet
COPY test/nodes/kubeadm/start test/nodes/kubeadm/etcd /usr/local/bin/
ENTRYPOINT ["/usr/local/bin/start"]
