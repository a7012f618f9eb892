# The FRRK8sConfiguration "config" sets the log level. It overrides the MetalLB object and the flag.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRK8sConfiguration
metadata:
  name: config
  namespace: metallb-system
spec:
  logLevel: error
---
# This one has another name, and no effect.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRK8sConfiguration
metadata:
  name: another
  namespace: metallb-system
spec:
  logLevel: none
---
apiVersion: metallb.io/v1beta1
kind: MetalLB
metadata:
  name: metallb
  namespace: metallb-system
spec:
  logLevel: warn
