network:
  version: 2
  ethernets:
    eth0:
      accept-ra: false
      addresses:
        - 10.0.1.12/24
        - "2001:db8:a:1::12/64"
      routes:
        - to: default
          via: 10.0.1.1
        - to: default
          via: "2001:db8:a:1::1"
