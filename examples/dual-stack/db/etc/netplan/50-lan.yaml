network:
  version: 2
  ethernets:
    eth0:
      accept-ra: false
      addresses:
        - 10.0.2.21/24
        - "2001:db8:a:2::21/64"
      routes:
        - to: default
          via: 10.0.2.1
        - to: default
          via: "2001:db8:a:2::1"
