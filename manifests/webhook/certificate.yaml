# The webhook's keys. The Secret is empty here: the controller fills it in, and applying this file again
# removes nothing. The Secret memberlist, with the memberlist key, is in no file, because the
# controller creates it.
apiVersion: v1
kind: Secret
metadata:
  name: metallb-webhook-cert
  namespace: metallb-system
  labels:
    app: metallb
    component: controller
    app.kubernetes.io/name: metallb
    app.kubernetes.io/component: controller
type: Opaque
