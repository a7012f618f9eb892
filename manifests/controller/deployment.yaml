# Assigns addresses to Services and answers the webhooks. One of the two replicas leads; the other watches the
# same objects and takes over two seconds after the leader's death.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller
  namespace: metallb-system
  labels:
    app: metallb
    component: controller
    app.kubernetes.io/name: metallb
    app.kubernetes.io/component: controller
spec:
  replicas: 2
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app: metallb
      component: controller
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # Starts the new Pod before an old one stops.
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: metallb
        component: controller
        app.kubernetes.io/name: metallb
        app.kubernetes.io/component: controller
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7472"
    spec:
      serviceAccountName: controller
      # Without this, the kubelet sets environment variables for every Service of the namespace, next to the
      # METALLB_ variables that Ferrule reads.
      enableServiceLinks: false
      priorityClassName: system-cluster-critical
      # On shutdown the leader releases its lease, so that the other replica does not wait until it expires.
      terminationGracePeriodSeconds: 10
      nodeSelector:
        kubernetes.io/os: linux
      topologySpreadConstraints:
        # Prefers two different nodes. In a cluster with one node, both replicas still run there. During an
        # upgrade only new Pods count (matchLabelKeys); otherwise both could end on one of two nodes.
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: metallb
              component: controller
          matchLabelKeys: [pod-template-hash]
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        # Lets this user read the mounted Secrets.
        fsGroup: 65534
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: controller
          image: ferrule:dev
          args:
            - controller
            - --port=9120
            - --metrics-plain-port=7472
            - --log-level=info
            - --health-probe-port=17472
            - --webhook-mode=enabled
          env:
            - name: METALLB_POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: METALLB_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The address on which the controller serves metrics. Without it, plain metrics are on loopback
            # only, where Prometheus cannot reach them.
            - name: METALLB_HOST
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: METALLB_ML_SECRET_NAME
              value: memberlist
            - name: METALLB_DEPLOYMENT
              value: controller
            # The webhook rejects raw text that its own vtysh rejects. If the speakers run another image of FRR,
            # name it here: the webhook then only warns, because that FRR may know other lines.
            - name: FRR_IMAGE
              value: ferrule-frr:dev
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
            - name: health
              containerPort: 17472
              protocol: TCP
            - name: webhook-server
              containerPort: 9443
              protocol: TCP
          # The start may take two minutes: on an overloaded node it is slow, and killing the container would
          # only make it slower.
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            # The kubelet reports each failed probe as a warning, and the process needs a moment to listen.
            initialDelaySeconds: 3
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            # Answers are late on a busy node, and a restart would make it busier. So only a minute without any counts.
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            # The requests fit 1,000 Services (docs/limits.md#sizing). There is no CPU limit, because
            # throttling would only delay addresses.
            requests:
              cpu: 10m
              memory: 96Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: api-access
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
            - name: webhook-cert
              mountPath: /tmp/k8s-webhook-server/serving-certs
              readOnly: true
      volumes:
        # The same files that automountServiceAccountToken would mount.
        - name: api-access
          projected:
            defaultMode: 288 # 0440 in decimal, because YAML parsers disagree about numbers with a leading zero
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
        - name: webhook-cert
          secret:
            secretName: metallb-webhook-cert
            # The controller reads these files only with --disable-cert-rotation. Otherwise it reads the
            # Secret from the API server. It must start without the Secret, because it creates the Secret
            # again after someone deleted it.
            optional: true
            defaultMode: 288 # 0440 in decimal, because YAML parsers disagree about numbers with a leading zero
