# FRRConfigurations of another node, which change nothing on the nodes of the cases.
apiVersion: frrk8s.metallb.io/v1beta1
kind: FRRConfiguration
metadata:
  name: another-node
  namespace: metallb-system
spec:
  nodeSelector:
    matchLabels: { kubernetes.io/hostname: another-node }
  bgp:
    bfdProfiles:
      - name: fast
        receiveInterval: 100
    routers:
      - asn: 64999
        id: 192.0.2.99
        prefixes: [192.0.2.0/24]
        neighbors:
          - address: 10.2.2.254
            asn: 64998
            bfdProfile: fast
            toAdvertise:
              allowed: { mode: all }
            toReceive:
              allowed: { mode: all }
  raw:
    rawConfig: |
      ip prefix-list another-node seq 5 permit 192.0.2.0/24
