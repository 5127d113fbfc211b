apiVersion: operator.tigera.io/v1
kind: Installation
metadata: { name: default }
spec:
  calicoNetwork:
    ipPools: [{ cidr: 10.244.0.0/16, encapsulation: VXLAN }]
    nodeAddressAutodetectionV4: { cidrs: [10.0.0.0/24] }
