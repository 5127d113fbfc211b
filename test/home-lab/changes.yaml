# Each change is an entry of a change file (`change`, with `routers`), or an `edit` of a file in hosts/.
# An edit replaces `old` by `new`, or appends `new`. `options` are those that the list's author chose in advance.

harmless:
  point apps and backup at the pihole with the router as fallback:
    change: { hosts: [apps, backup], dns: { servers: [192.168.1.53, 192.168.1.1] } }
    expect: { code: 0, result: guarded, notCovered: [] }
  add a public fallback resolver on pve by hand:
    edit:
      file: pve/etc/resolv.conf
      new: "nameserver 9.9.9.9\n"
    expect: { code: 0, result: guarded, notCovered: [] }
  add a search domain on apps by hand:
    edit:
      file: apps/etc/netplan/00-installer-config.yaml
      old: "        addresses: [192.168.1.1]\n"
      new: "        addresses: [192.168.1.1]

        \        search: [lan, home.arpa]\n"
    expect: { code: 0, result: guarded, notCovered: [] }
  make media use the pihole instead of the dns of its lease:
    change: { hosts: media, dns: { servers: [192.168.1.53] } }
    expect: { code: 0, result: guarded, notCovered: [] }
  make the lease of media static:
    change: { hosts: media, dhcp: false }
    expect: { code: 0, result: guarded, notCovered: [] }
  give media a static address by hand:
    edit:
      file: media/etc/NetworkManager/system-connections/wired.nmconnection
      old: |
        [ipv4]
        method=auto
      new: |
        [ipv4]
        method=manual
        address1=192.168.1.120/24,192.168.1.1
        dns=192.168.1.1;
    expect: { code: 0, result: guarded, notCovered: [] }
  remove the left-over address of backup:
    change: { hosts: backup, addresses: { remove: [192.168.1.41] } }
    expect: { code: 0, result: proved }
  delete the left-over route of backup by hand:
    edit:
      file: backup/etc/network/interfaces
      old: "    up ip route add 10.99.0.0/24 via 192.168.1.1\n"
      new: ""
    expect: { code: 0, result: proved, notCovered: [] }
  remove the unused bridge of pve:
    change: { hosts: pve, remove: vmbr9 }
    expect: { code: 0, result: proved }
  make the main bridge of pve vlan-aware by hand:
    edit:
      file: pve/etc/network/interfaces
      old: "\tbridge-ports eno1

        \tbridge-stp off

        \tbridge-fd 0\n"
      new: "\tbridge-ports eno1

        \tbridge-stp off

        \tbridge-fd 0

        \tbridge-vlan-aware yes

        \tbridge-vids 2-4094\n"
    expect: { code: 0, result: proved }
  add a guest-only bridge on the spare nic of pve:
    edit:
      file: pve/etc/network/interfaces
      new: "

        auto vmbr1

        iface vmbr1 inet manual

        \tbridge-ports eno2

        \tbridge-stp off

        \tbridge-fd 0

        #opnsense test wan\n"
    expect: { code: 0, result: proved, notCovered: [] }
  set up a direct storage link with jumbo frames on the spare nic:
    change: { hosts: pve, link: eno2, addresses: { add: [10.10.10.1/30] }, mtu: 9000 }
    expect: { code: 0, result: proved, notCovered: [] }
  add a nat bridge for test guests as in the proxmox wiki:
    options: [--guarded]
    edit:
      file: pve/etc/network/interfaces
      new: "

        auto vmbr2

        iface vmbr2 inet static

        \taddress 10.20.30.1/24

        \tbridge-ports none

        \tbridge-stp off

        \tbridge-fd 0

        \tpost-up echo 1 > /proc/sys/net/ipv4/ip_forward

        \tpost-up iptables -t nat -A POSTROUTING -s '10.20.30.0/24' -o vmbr0 -j MASQUERADE

        \tpost-down iptables -t nat -D POSTROUTING -s '10.20.30.0/24' -o vmbr0 -j MASQUERADE\n"
    expect: { code: 0, result: guarded }
  turn off offloads on the intel nic of pve:
    options: [--guarded]
    edit:
      file: pve/etc/network/interfaces
      old: "iface eno1 inet manual\n"
      new: "iface eno1 inet manual

        \tpost-up /sbin/ethtool -K eno1 tso off gso off\n"
    expect: { code: 0, result: guarded, notCovered: [] }
  give apps a leg in the iot vlan for home assistant:
    change: { hosts: apps, link: ens18, vlan: { id: 30 }, network: 192.168.30.0/24 }
    expect: { code: 0, result: proved, notCovered: [] }
  add a second address on apps for a reverse proxy:
    change: { hosts: apps, addresses: { add: [192.168.1.21/24] } }
    expect: { code: 0, result: proved, notCovered: [] }
  give the pihole a stable ula address by hand:
    edit:
      file: pihole/etc/systemd/network/10-eth0.network
      old: "Address=192.168.1.53/24\n"
      new: |
        Address=192.168.1.53/24
        Address=fd42:1::53/64
    expect: { code: 0, result: proved, notCovered: [] }
  route a new lab network through the second router:
    change: { hosts: [apps, pve, media], routes: { add: [10.50.0.0/24 via 192.168.1.254] } }
    routers: { 192.168.1.254: { forwards: [10.50.0.0/24] } }
    expect: { code: 0, result: proved, notCovered: [] }
  let media reach the tailnet through the pihole:
    change: { hosts: media, routes: { add: [100.64.0.0/10 via 192.168.1.53] } }
    expect: { code: 0, result: proved, notCovered: [] }
  add a fallback default route on apps through the second router:
    edit:
      file: apps/etc/netplan/00-installer-config.yaml
      old: "          via: 192.168.1.1\n"
      new: "          via: 192.168.1.1

        \        - to: default

        \          via: 192.168.1.254

        \          metric: 200\n"
    expect: { code: 0, result: proved }
  open the node exporter port on backup for apps:
    change:
      {
        hosts: backup,
        activate: "ufw allow from 192.168.1.20 to any port 9100 proto tcp",
        undo: "ufw delete allow from 192.168.1.20 to any port 9100 proto tcp",
      }
    expect: { code: 0, result: guarded, notCovered: [] }
  close the unused port 8080 on backup by hand:
    edit:
      file: backup/etc/ufw/user.rules
      old: |+
        ### tuple ### allow tcp 8080 0.0.0.0/0 any 0.0.0.0/0 in
        -A ufw-user-input -p tcp --dport 8080 -j ACCEPT

      new: ""
    expect: { code: 0, result: guarded }
  limit ssh on backup to the lan:
    edit:
      file: backup/etc/ufw/user.rules
      old: |
        ### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in
        -A ufw-user-input -p tcp --dport 22 -j ACCEPT
      new: |
        ### tuple ### allow tcp 22 0.0.0.0/0 any 192.168.1.0/24 in
        -A ufw-user-input -p tcp --dport 22 -s 192.168.1.0/24 -j ACCEPT
    expect: { code: 0, result: guarded }
  raise the udp buffers for quic on apps:
    change: { hosts: apps, sysctls: { net.core.rmem_max: 7500000, net.core.wmem_max: 7500000 } }
    expect: { code: 0, result: guarded, notCovered: [] }
  turn on forwarding on backup to make it a spare subnet router:
    edit:
      file: backup/etc/sysctl.conf
      old: "#net.ipv4.ip_forward=1"
      new: "net.ipv4.ip_forward=1"
    expect: { code: 3, result: unknown, notCovered: [] }
    says: tailscale0
  switch backup to bbr with a new sysctl file:
    edit:
      file: backup/etc/sysctl.d/90-bbr.conf
      new: |
        net.core.default_qdisc=fq
        net.ipv4.tcp_congestion_control=bbr
    expect: { code: 0, result: guarded, notCovered: [] }
  add the nas to the hosts file of backup:
    edit:
      file: backup/etc/hosts
      new: "192.168.20.10 nas.lan nas\n"
    expect: { code: 0, result: guarded, notCovered: [] }
  turn on wake-on-lan on media:
    options: [--guarded]
    edit:
      file: media/etc/NetworkManager/system-connections/wired.nmconnection
      old: "[ethernet]\n"
      new: |
        [ethernet]
        wake-on-lan=64
    expect: { code: 0, result: guarded, notCovered: [] }
  set a time server on the pihole:
    edit:
      file: pihole/etc/systemd/network/10-eth0.network
      new: "NTP=time.cloudflare.com\n"
    expect: { code: 3, result: unknown, notCovered: [] }
    says: Network.NTP
  move pve to a tidier address:
    change: { hosts: pve, renumber: { from: 192.168.1.10, to: 192.168.1.5 } }
    expect: { code: 0, result: proved, notCovered: [] }
harmful:
  remove the bridge of pve that has the guests:
    change: { hosts: pve, remove: vmbr0 }
    expect: { code: 3 }
    says: tap100i0
  add the address of the printer to apps:
    change: { hosts: apps, addresses: { add: [192.168.1.60/24] } }
    expect: { code: 3, result: refused, notCovered: [] }
    says: "duplicate-address"
  give apps a vlan leg in the subnet of the nas:
    change: { hosts: apps, link: ens18, vlan: { id: 30 }, network: 192.168.20.0/24 }
    expect: { code: 3, result: refused, notCovered: [] }
    says: "apps to 192.168.20.10, port 2049"
  close the dns port on the pihole by hand:
    edit:
      file: pihole/etc/ufw/user.rules
      old: |+
        ### tuple ### allow any 53 0.0.0.0/0 any 0.0.0.0/0 in
        -A ufw-user-input -p tcp --dport 53 -j ACCEPT
        -A ufw-user-input -p udp --dport 53 -j ACCEPT

      new: ""
    expect: { code: 3, result: refused, notCovered: [] }
    says: "media to 192.168.1.53, UDP port 53"
  turn off forwarding on the docker host:
    change: { hosts: apps, sysctls: { net.ipv4.ip_forward: 0 } }
    expect: { code: 3, result: refused, notCovered: [] }
    says: forwarding is disabled
