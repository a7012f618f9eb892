# Announces addresses from each node. The container `speaker` decides; the container `frr` beside it talks BGP
# and BFD to the routers. They share the node's network, the folder of frr.conf and the sockets of FRR's
# daemons, and nothing else: neither can signal the other's processes, and FRR has no credentials for the API
# server.
#
# Users and groups: both containers start as root, because Kubernetes grants capabilities to no other user.
# Without CAP_DAC_OVERRIDE, root needs the right groups like any other user:
#   101 frr     owns the shared folders (fsGroup): the speaker replaces frr.conf, FRR reads it
#   102 frrvty  may use the sockets of FRR's daemons
# The FRR image must use the same group numbers. If yours has others, change them here.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: metallb-system
  labels:
    app: metallb
    component: speaker
    app.kubernetes.io/name: metallb
    app.kubernetes.io/component: speaker
spec:
  revisionHistoryLimit: 3
  # A new speaker reports ready before its BGP sessions are up. 30 seconds give the sessions time to come up,
  # so that during an update at most one node announces nothing.
  minReadySeconds: 30
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  selector:
    matchLabels:
      app: metallb
      component: speaker
  template:
    metadata:
      labels:
        app: metallb
        component: speaker
        app.kubernetes.io/name: metallb
        app.kubernetes.io/component: speaker
      annotations:
        # The container that `kubectl logs` and `kubectl exec` use without -c.
        kubectl.kubernetes.io/default-container: speaker
        prometheus.io/scrape: "true"
        prometheus.io/port: "7472"
    spec:
      serviceAccountName: speaker
      hostNetwork: true
      # Without this, the kubelet sets environment variables for every Service of the namespace, next to the
      # METALLB_ variables that Ferrule reads.
      enableServiceLinks: false
      priorityClassName: system-node-critical
      # On shutdown the speaker tells the other speakers that it leaves. They take over its layer 2 addresses
      # before it stops answering for them.
      terminationGracePeriodSeconds: 10
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        # Speakers also run on control plane nodes, which have the first taint or, in older clusters, the
        # second.
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
        - key: node-role.kubernetes.io/master
          operator: Exists
          effect: NoSchedule
      securityContext:
        fsGroup: 101
        supplementalGroups: [102]
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        - name: cp-frr-files
          image: ferrule-frr:dev
          command:
            - /bin/sh
            - -ec
            # This container runs for a new Pod, and again after a reboot of the node. FRR must then start without the
            # routes that it had before: their Pods may run elsewhere by now. A container frr that restarts alone reads
            # the frr.conf that the speaker wrote.
            - cp -fL /etc/frr-startup/daemons /etc/frr-startup/vtysh.conf /etc/frr-startup/frr.conf /etc/frr/
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
          securityContext:
            # As in the container frr: new files belong to root, and the daemons read them through the group
            # frr.
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: frr-startup
              mountPath: /etc/frr-startup
              readOnly: true
            - name: frr-conf
              mountPath: /etc/frr
      containers:
        - name: speaker
          image: ferrule:dev
          args:
            - speaker
            - --port=9120
            - --metrics-plain-port=7472
            - --log-level=info
            - --health-probe-port=17472
            - --state-dir=/var/lib/ferrule
          env:
            - name: METALLB_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: METALLB_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # The rollout gate tells a rollout from a restart by this label, which Kubernetes sets.
            - name: FERRULE_POD_REVISION
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['controller-revision-hash']
            - name: METALLB_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The address on which the speaker serves metrics. The Pod uses the node's network, so Prometheus
            # scrapes it at the node's address.
            - name: METALLB_HOST
              valueFrom:
                fieldRef:
                  fieldPath: status.hostIP
            - name: METALLB_ML_BIND_ADDR
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: METALLB_ML_BIND_PORT
              value: "7946"
            - name: METALLB_ML_LABELS
              value: app=metallb,component=speaker
            - name: METALLB_ML_SECRET_KEY_PATH
              value: /etc/ml_secret_key
          ports:
            # Plain HTTP, for ServiceMonitors written for MetalLB's port of this name. If you scrape
            # metricshttps instead, remove this port and its flag; docs/security.md lists what each port reveals
            # to whom.
            - name: monitoring
              containerPort: 7472
              protocol: TCP
            - name: metricshttps
              containerPort: 9120
              protocol: TCP
            - name: memberlist-tcp
              containerPort: 7946
              protocol: TCP
            - name: memberlist-udp
              containerPort: 7946
              protocol: UDP
          # All three probes use loopback, so nothing outside the node can get between the kubelet and the
          # speaker. The start may take two minutes: on an overloaded node it is slow, and killing the
          # container would only make it slower.
          startupProbe:
            httpGet:
              host: 127.0.0.1
              path: /healthz
              port: 17472
            # The kubelet reports each failed probe as a warning, and the process needs a moment to listen.
            initialDelaySeconds: 3
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 120
          livenessProbe:
            httpGet:
              host: 127.0.0.1
              path: /healthz
              port: 17472
            # Answers are late on a busy node, and a restart would make it busier. So only a minute without any counts.
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              host: 127.0.0.1
              path: /readyz
              port: 17472
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            # The requests fit 1,000 Services (docs/limits.md#sizing). There is no CPU limit, because
            # throttling would delay routes.
            requests:
              cpu: 25m
              memory: 112Mi
            limits:
              memory: 512Mi
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # The speaker answers ARP and neighbour discovery through packet sockets.
              add:
                - NET_RAW
          volumeMounts:
            - name: api-access
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
            - name: memberlist
              mountPath: /etc/ml_secret_key
              readOnly: true
            - name: metallb-excludel2
              mountPath: /etc/metallb
              readOnly: true
            - name: memberlist-config
              mountPath: /etc/metallb/memberlist
              readOnly: true
            - name: frr-conf
              mountPath: /etc/frr
            - name: frr-sockets
              mountPath: /var/run/frr
            - name: state
              mountPath: /var/lib/ferrule
        - name: frr
          image: ferrule-frr:dev
          env:
            # Keeps vtysh from writing a history entry for each liveness probe.
            - name: VTYSH_HISTFILE
              value: /dev/null
          # watchfrr restarts a daemon that died within five seconds, but it cannot end a daemon that hangs.
          # This probe asks watchfrr for the state of all daemons, and the kubelet restarts the container when
          # one is unresponsive. One probe costs 36 ms of CPU, so it runs every 30 seconds. watchfrr waits 90
          # seconds for an answer, because a busy bgpd can be slow.
          # The probe must not depend on the speaker: a restart of the speaker must not cost a BGP session.
          livenessProbe:
            exec:
              command:
                - /bin/sh
                - -c
                - state=$(vtysh -d watchfrr -c 'show watchfrr') && ! echo "$state" | grep -E 'Down|Unresponsive'
            initialDelaySeconds: 30
            periodSeconds: 30
            timeoutSeconds: 10
            failureThreshold: 3
          resources:
            # No limits: with a CPU limit FRR would miss BFD's deadlines, and if FRR ran out of memory every
            # route of the node would be lost.
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # FRR 8.4 and 10.3 need all six: both were tested without each of them in turn, and did not
              # start. SETUID and SETGID let FRR change from root to its user frr. The daemons keep the other
              # four as a fixed set and fail if one is missing: zebra changes routes and links with NET_ADMIN,
              # and BFD sends with NET_RAW. NET_BIND_SERVICE (bgpd's own port) and SYS_ADMIN (network
              # namespaces) are for features that Ferrule does not use, but FRR insists on them.
              # FRR needs no others. KILL would let watchfrr signal a daemon that hangs, but such a daemon
              # ignores SIGINT; the liveness probe handles this case. Without CHOWN the daemons log at their
              # start that they keep no crash buffer of log lines; they write each line at once instead.
              # DAC_OVERRIDE is unnecessary because of the groups above.
              add: [NET_ADMIN, NET_RAW, NET_BIND_SERVICE, SYS_ADMIN, SETUID, SETGID]
          volumeMounts:
            - name: frr-conf
              mountPath: /etc/frr
            - name: frr-sockets
              mountPath: /var/run/frr
            - name: frr-lib
              mountPath: /var/lib/frr
            - name: frr-tmp
              mountPath: /var/tmp/frr
      volumes:
        # The same files that automountServiceAccountToken would mount, but only into the container speaker
        # and not into frr.
        - name: api-access
          projected:
            defaultMode: 256 # 0400 in decimal, because YAML parsers disagree about numbers with a leading zero
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3600
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - key: ca.crt
                      path: ca.crt
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef:
                        fieldPath: metadata.namespace
        # The controller creates this Secret. The Pods wait until it exists, because a speaker without the key
        # could not talk to the others.
        - name: memberlist
          secret:
            secretName: memberlist
            defaultMode: 256
        - name: metallb-excludel2
          configMap:
            name: metallb-excludel2
            defaultMode: 256
        # Optional settings of the gossip protocol: a ConfigMap that you create, with all fields in the key
        # config.json.
        - name: memberlist-config
          configMap:
            name: metallb-memberlist-config
            optional: true
            defaultMode: 256
        - name: frr-startup
          configMap:
            name: frr-startup
        # There is no size limit, because the kubelet would evict the Pod, and with it the node's routes, when the
        # folder exceeds it. FRR stores little here.
        - name: frr-conf
          emptyDir: {}
        # The last accepted version of every object, for the next Pod on this node. It contains passwords, and only root
        # can read the file.
        - name: state
          hostPath:
            path: /var/lib/ferrule
            type: DirectoryOrCreate
        # In memory, so that a daemon can restart when the disk is full.
        - name: frr-sockets
          emptyDir:
            medium: Memory
            sizeLimit: 4Mi
        - name: frr-lib
          emptyDir: {}
        - name: frr-tmp
          emptyDir: {}
