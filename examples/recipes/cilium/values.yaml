routingMode: tunnel
tunnelProtocol: vxlan
devices: eth0
