# The files with which FRR starts in a new Pod, and after a reboot of the node. When FRR restarts alone, it reads the
# frr.conf that the speaker wrote. After a change here, restart the DaemonSet.
apiVersion: v1
kind: ConfigMap
metadata:
  name: frr-startup
  namespace: metallb-system
  labels:
    app: metallb
    component: speaker
    app.kubernetes.io/name: metallb
    app.kubernetes.io/component: speaker
data:
  # FRR uses the node's network, so it must not listen on ports that it does not need. -P 0 closes the TCP
  # terminal of each daemon. -p 0 closes bgpd's port 179, since the nodes open all sessions themselves.
  # zebra's -s is the size of the netlink buffer in bytes: the default overflows on a node with many routes.
  # With -K, a new zebra keeps learned routes. FRR 8 then doubles the IPv6 ones, unless it has --v6-rr-semantics.
  # FRR 10 ignores a number that follows -K after a space.
  daemons: |
    bgpd=yes
    bfdd=yes
    vtysh_enable=yes
    zebra_options="-A 127.0.0.1 -P 0 -s 90000000 -K120 --v6-rr-semantics --limit-fds 100000"
    mgmtd_options="-A 127.0.0.1 -P 0"
    staticd_options="-A 127.0.0.1 -P 0 --limit-fds 100000"
    bgpd_options="-A 127.0.0.1 -P 0 -p 0 --limit-fds 100000"
    bfdd_options="-A 127.0.0.1 -P 0 --limit-fds 100000"
  vtysh.conf: |
    service integrated-vtysh-config
  frr.conf: |
    frr defaults traditional
    log stdout informational
    service integrated-vtysh-config
