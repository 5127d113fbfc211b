# 2027-01-04 10:00:00 by RouterOS 7.16
/ip address
add address=10.0.0.55/24 interface=ether1 network=10.0.0.0
