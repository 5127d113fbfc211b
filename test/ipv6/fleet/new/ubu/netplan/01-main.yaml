network:
  version: 2
  ethernets:
    eth0:
      accept-ra: false
      addresses:
        - 10.9.0.3/16
        - fd00:10::3/64
      routes:
        - to: "fd00:77::/48"
          via: fd00:10::7
          metric: 50
