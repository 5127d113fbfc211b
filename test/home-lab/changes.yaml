# Each change is an entry of a change file (`change`, with `routers`), or an `edit` of a file in hosts/.
# An edit replaces `old` by `new`, or appends `new`. `options` are those that the manual prescribes.
harmless:
  use the Pi-hole for DNS:
    expect: { code: 0, result: guarded, notCovered: [] }
    change: { hosts: [pve, apps, backup], dns: { servers: [192.168.1.53, 192.168.1.1] } }
  give a DHCP client a DNS server of its own:
    expect: { code: 0, result: guarded, notCovered: [] }
    change: { hosts: media, dns: { servers: [192.168.1.53] } }
  make a lease static:
    expect: { code: 0, result: guarded, notCovered: [] }
    change: { hosts: media, dhcp: false }
  remove a left-over address:
    expect: { code: 0, result: proved }
    change: { hosts: backup, addresses: { remove: [192.168.1.41] } }
  remove a left-over route:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: backup, routes: { remove: [10.99.0.0/24] } }
  remove an unused bridge:
    expect: { code: 0, result: proved }
    change: { hosts: pve, remove: vmbr9 }
  put a storage network with jumbo frames on the spare NIC:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: pve, link: eno2, network: 10.10.10.0/24, mtu: 9000 }
  make the guests' bridge VLAN-aware:
    expect: { code: 0, result: proved }
    change: { hosts: pve, bridge: { name: vmbr0, vlanAware: true } }
  bond the hypervisor's NICs:
    expect: { code: 0, result: proved }
    change: { hosts: pve, bond: { name: bond0, ports: [eno1, eno2], mode: active-backup, primary: eno1 } }
  put a second bridge on the spare NIC:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: pve, bridge: { name: vmbr1, ports: [eno2] } }
  add an address for a reverse proxy:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: apps, addresses: { add: [192.168.1.21/24] } }
  give the DNS server a fixed IPv6 address:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: pihole, addresses: { add: ["fd00:1::53/64"] } }
  join the VLAN of the smart plugs:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: apps, vlan: { id: 30 }, network: 192.168.30.0/24 }
  reach the VPN through its subnet router:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: [pve, media], routes: { add: [100.64.0.0/10 via 192.168.1.53] } }
  try the new router on one host:
    expect: { code: 0, result: proved }
    change: { hosts: backup, gateway: 192.168.1.254 }
    routers: { 192.168.1.254: { forwards: [default, 192.168.20.0/24] } }
  move a host to a free address:
    expect: { code: 0, result: proved }
    change: { hosts: backup, renumber: { from: 192.168.1.40, to: 192.168.1.45 } }
  widen the LAN:
    expect: { code: 0, result: proved, notCovered: [] }
    change: { hosts: [pve, apps, pihole, backup], within: 192.168.1.0/24, prefix: 23 }
  turn on BBR:
    expect: { code: 0, result: guarded, notCovered: [] }
    change:
      hosts: [apps, media]
      sysctls: { net.core.default_qdisc: fq, net.ipv4.tcp_congestion_control: bbr }
  loosen the reverse-path filter on the VPN's hosts:
    expect: { code: 0, result: guarded, notCovered: [] }
    change: { hosts: [pihole, apps, backup], sysctls: { net.ipv4.conf.all.rp_filter: 2 } }
  open a port for monitoring:
    expect: { code: 0, result: guarded, notCovered: [] }
    change:
      hosts: [pihole, backup]
      activate: ufw allow from 192.168.1.20 to any port 9100 proto tcp
      undo: ufw delete allow from 192.168.1.20 to any port 9100 proto tcp
  add a search domain in netplan:
    expect: { code: 0, result: guarded, notCovered: [] }
    edit:
      file: apps/etc/netplan/00-installer-config.yaml
      old: "      nameservers:\n"
      new: "      nameservers:\n        search: [lan]\n"
  add a netplan file with a route to a second site:
    expect: { code: 0, result: proved, notCovered: [] }
    edit:
      file: apps/etc/netplan/60-parents.yaml
      new: |
        network:
          version: 2
          ethernets:
            ens18:
              routes: [{ to: 192.168.178.0/24, via: 192.168.1.53 }]
  add a bridge with NAT for test guests:
    expect: { code: 0, result: guarded }
    options: [--guarded]
    edit:
      file: pve/etc/network/interfaces
      new: |

        auto vmbr2
        iface vmbr2 inet static
          address 10.20.30.1/24
          bridge-ports none
          bridge-stp off
          bridge-fd 0
          post-up echo 1 > /proc/sys/net/ipv4/ip_forward
          post-up iptables -t nat -A POSTROUTING -s 10.20.30.0/24 -o vmbr0 -j MASQUERADE
          post-down iptables -t nat -D POSTROUTING -s 10.20.30.0/24 -o vmbr0 -j MASQUERADE
  turn off the offloading that hangs a NIC:
    expect: { code: 0, result: guarded, notCovered: [] }
    options: [--guarded]
    edit:
      file: pve/etc/network/interfaces
      old: "iface eno1 inet manual\n"
      new: "iface eno1 inet manual\n\tpost-up ethtool -K eno1 tso off gso off\n"
  name the NAS in the hosts file:
    # It needs `--guarded`: the hosts file is not modelled.
    expect: { code: 3, result: unknown }
    says: hosts/pve/etc/hosts
    edit: { file: pve/etc/hosts, new: "192.168.20.10 nas nas.lan\n" }
  allow HTTPS in ufw's rules:
    expect: { code: 0, result: guarded, notCovered: [] }
    options: [--guarded]
    edit:
      file: pihole/etc/ufw/user.rules
      old: "### END RULES ###\n"
      new: |
        ### tuple ### allow tcp 443 0.0.0.0/0 any 0.0.0.0/0 in
        -A ufw-user-input -p tcp --dport 443 -j ACCEPT

        ### END RULES ###
  take the time from the router:
    # It needs `--guarded`: the key is not modelled.
    expect: { code: 3, result: unknown }
    says: Network.NTP
    edit: { file: pihole/etc/systemd/network/10-eth0.network, new: "NTP=192.168.1.1\n" }
  raise the UDP buffers in a sysctl file:
    # It needs `--guarded`: the keys are not modelled. A change file is guarded without that option.
    expect: { code: 3, result: unknown }
    says: net.core.rmem_max
    edit:
      file: pihole/etc/sysctl.d/99-tailscale.conf
      new: "net.core.rmem_max=7500000\nnet.core.wmem_max=7500000\n"
  turn on Wake-on-LAN:
    # It needs `--guarded`: the option is not modelled.
    expect: { code: 3, result: unknown }
    says: ethernet-wol
    edit:
      file: backup/etc/network/interfaces
      old: "    gateway 192.168.1.1\n"
      new: "    gateway 192.168.1.1\n    ethernet-wol g\n"
  add a fixed address beside a lease:
    expect: { code: 0, result: proved, notCovered: [] }
    edit:
      file: media/etc/NetworkManager/system-connections/wired.nmconnection
      old: "[ipv4]\n"
      new: "[ipv4]\naddress1=192.168.1.8/24\n"
harmful:
  mistype the new router:
    expect: { code: 3, result: refused }
    says: next-hop-unowned
    change: { hosts: backup, gateway: 192.168.1.245 }
  add the printer's address:
    expect: { code: 3, result: refused }
    says: duplicate-address
    change: { hosts: apps, addresses: { add: [192.168.1.60/24] } }
  remove the bridge that is in use:
    expect: { code: 3 }
    says: tap100i0
    change: { hosts: pve, remove: vmbr0 }
  move the guests' bridge to the spare NIC:
    expect: { code: 3, result: refused }
    says: tap100i0
    edit: { file: pve/etc/network/interfaces, old: bridge-ports eno1, new: bridge-ports eno2 }
  close SSH in ufw's rules:
    expect: { code: 3, result: refused }
    says: tcp 192.168.1.90:45678 > 192.168.1.40:22
    options: [--guarded]
    edit:
      file: backup/etc/ufw/user.rules
      old: |
        ### tuple ### allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in
        -A ufw-user-input -p tcp --dport 22 -j ACCEPT
      new: ""
