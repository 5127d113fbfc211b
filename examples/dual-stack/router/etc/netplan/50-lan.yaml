network:
  version: 2
  ethernets:
    eth0:
      accept-ra: false
      addresses:
        - 10.0.1.1/24
        - "2001:db8:a:1::1/64"
    eth1:
      accept-ra: false
      addresses:
        - 10.0.2.1/24
        - "2001:db8:a:2::1/64"
