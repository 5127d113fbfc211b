/**
 * A realistic configuration of host `h` in each config format. The mark before a line classifies a change to it, by the platform's
 * manual:
 * `M` modelled, `N` no effect, `D` DNS only, `U` not modelled. `«a|b»` is a value and its alternative. A line with a lower-case mark is
 * required and is only changed; `?` is the place for a key that no reader knows. `@` is the host's number.
 */
export interface MarkedHost {
  readonly os: string;
  readonly configuration: string;
  readonly files: Readonly<Record<string, string>>;
}

export const MARKED_HOSTS: Readonly<Record<string, MarkedHost>> = {
  netplan: {
    os: "ubuntu",
    configuration: "{ netplan: h }",
    files: {
      "h/50.yaml": `
  network:
    version: 2
    ethernets:
      eth0:
        addresses: [10.0.0.@/24]
N       optional: «true|false»
N       dhcp6: «false|no»
M       mtu: «1500|1400»
U       wakeonlan: «true|false»
U       tcp-segmentation-offload: «false|true»
U       accept-ra: «false|true»
        nameservers:
          search: [lan]
D         addresses: [«10.0.0.53|10.0.0.54»]
        routes:
          - to: 10.8.0.0/16
m           via: «10.0.0.1|10.0.0.3»
M           metric: «50|60»
M           on-link: «true|false»
U           congestion-window: «10|20»
          - to: 10.9.0.0/16
            via: 10.0.0.1
U           mtu: «1400|1300»`,
    },
  },
  networkd: {
    os: "debian",
    configuration: "{ networkd: h }",
    files: {
      "h/10-lan.network": `
  [Match]
  Name=eth0
  [Link]
N RequiredForOnline=«routable|no»
M MTUBytes=«1500|1400»
U Multicast=«no|yes»
  [Network]
  Address=10.0.0.@/24
M Address=«10.0.5.2/24|10.0.6.2/24»
N Description=«lan|office»
D DNS=«10.0.0.53|10.0.0.54»
U IPv6AcceptRA=«no|yes»
U KeepConfiguration=«static|yes»
? KEY=VALUE
  [Route]
  Destination=10.8.0.0/16
m Gateway=«10.0.0.1|10.0.0.3»
M Metric=«50|60»
U InitialCongestionWindow=«10|20»
  [Route]
  Destination=10.9.0.0/16
  Gateway=10.0.0.1
U MTUBytes=«1400|1300»
  [CAKE]
U Bandwidth=«100M|1G»`,
      "h/10-lan.link": `
  [Match]
  OriginalName=eth0
  [Link]
U WakeOnLan=«magic|off»
U GenericSegmentationOffload=«false|true»`,
    },
  },
  networkmanager: {
    os: "debian",
    configuration: "{ networkmanager: h }",
    files: {
      "h/lan.nmconnection": `
  [connection]
  id=lan
  type=ethernet
  interface-name=eth0
N timestamp=«1700000000|1700000009»
U zone=«public|trusted»
  [ethernet]
M mtu=«1500|1400»
U wake-on-lan=«64|0»
  [ethtool]
U feature-tso=«false|true»
  [ipv4]
  method=manual
  address1=10.0.0.@/24
M route2=10.9.0.0/16,«10.0.0.1|10.0.0.3»
  route1=10.8.0.0/16,10.0.0.1
U route1_options=onlink=true,initcwnd=«10|20»
D dns=«10.0.0.53|10.0.0.54»;
U dad-timeout=«200|0»
? KEY=VALUE
  [ipv6]
  method=disabled`,
    },
  },
  ifupdown: {
    os: "debian",
    configuration: "{ ifupdown: h/interfaces }",
    files: {
      "h/interfaces": `
  auto eth0
  iface eth0 inet static
    address 10.0.0.@/24
M   mtu «1500|1400»
D   dns-nameservers «10.0.0.53|10.0.0.54»
U   ethernet-wol «g|d»
M   post-up ip route add 10.8.0.0/16 via «10.0.0.1|10.0.0.3» proto static || true
N   pre-down ip route del 10.8.0.0/16 via «10.0.0.1|10.0.0.3»
U   post-up ip route add 10.9.0.0/16 via 10.0.0.1 initcwnd «10|20»
U   post-up ip route add 10.7.0.0/16 via 10.0.0.1 mtu «1400|1300»
U   post-up ip route add 10.6.0.0/16 via 10.0.0.1 && ethtool -K eth0 gro «off|on»
U   post-up tc qdisc add dev eth0 root «fq|fq_codel»
U   post-up sysctl -w net.core.somaxconn=«1024|4096»
U   post-up sysctl -w net.ipv4.ip_no_pmtu_disc=«1|2»
M   post-up sysctl -w net.ipv4.conf.all.rp_filter=«2|0»
N   post-up logger «up|ready»
U   post-down /usr/local/bin/«fence|alert»
    post-up iptables-restore < /etc/network/rules.v4
?   KEY VALUE`,
      "h/rules.v4": `
  *filter
n :INPUT ACCEPT [«0:0|17:2048»]
M -A INPUT -p tcp --dport «81|82» -j DROP
  COMMIT`,
      "h/if-up.d/tune": `
  #!/bin/sh
U ethtool -G eth0 rx «512|4096»`,
    },
  },
  uci: {
    os: "openwrt",
    configuration: "{ uci: h/network }, { uci: h/dhcp }, { uci: h/firewall }",
    files: {
      "h/network": `
  config globals 'globals'
U   option packet_steering '«1|2»'
  config device
    option name 'eth0'
M   option mtu '«1500|1400»'
U   option txqueuelen '«500|2000»'
  config interface 'lan'
    option device 'eth0'
    option proto 'static'
    option ipaddr '10.0.0.@'
    option netmask '255.255.255.0'
D   list dns '«10.0.0.53|10.0.0.54»'
U   option ip6assign '«60|64»'
?   option KEY 'VALUE'
  config route
    option interface 'lan'
    option target '10.8.0.0/16'
m   option gateway '«10.0.0.1|10.0.0.3»'
  config route
    option interface 'lan'
    option target '10.9.0.0/16'
    option gateway '10.0.0.1'
U   option mtu '«1400|1300»'`,
      "h/dhcp": `
  config dhcp 'lan'
    option interface 'lan'
u   option start '«100|120»'
    option limit '50'
U   option leasetime '«12h|2m»'
U   list dhcp_option '42,«10.0.0.7|10.0.0.8»'
D   list dhcp_option '6,«10.0.0.53|10.0.0.54»'`,
      "h/firewall": `
  config defaults
    option input 'ACCEPT'
    option output 'ACCEPT'
U   option flow_offloading '«1|0»'
  config zone
    option name 'lan'
    list network 'lan'
    option input 'ACCEPT'
    option output 'ACCEPT'
  config rule
N   option name '«web|www»'
    option src 'lan'
    option proto 'tcp'
m   option dest_port '«81|82»'
    option target 'DROP'`,
    },
  },
  nixos: {
    os: "nixos",
    configuration: "{ nixos: h/host.nix }",
    files: {
      "h/host.nix": `
  { pkgs, lib, ... }:
  let
    tune = pkgs.writeShellScript "tune" ''
U     ethtool -G eth0 rx «512|4096»
    '';
m   router = "«10.0.0.1|10.0.0.3»";
N   unused = «1|2»;
  in {
    networking.useDHCP = false;
    networking.interfaces.eth0 = {
      ipv4.addresses = [ { address = "10.0.0.@"; prefixLength = 24; } ];
M     mtu = lib.mkDefault «1500|1400»;
U     wakeOnLan.enable = «true|false»;
      ipv4.routes = [ {
        address = "10.8.0.0"; prefixLength = 16; via = router;
M       options.metric = "«50|60»";
U       options.initcwnd = "«10|20»";
      } ];
    };
D   networking.nameservers = [ "«10.0.0.53|10.0.0.54»" ];
M   networking.firewall.allowedTCPPorts = [ «81|82» ];
U   networking.tempAddresses = "«disabled|enabled»";
    networking.localCommands = ''
      true
M     \${pkgs.iproute2}/bin/ip route add 10.9.0.0/16 via «10.0.0.1|10.0.0.3»
U     ethtool -K eth0 tso «off|on»
    '';
M   boot.kernel.sysctl."net.ipv4.conf.all.rp_filter" = «2|1»;
U   boot.kernel.sysctl."net.bridge.bridge-nf-call-iptables" = «1|0»;
N   boot.kernel.sysctl."vm.swappiness" = «10|20»;
U   boot.kernelParams = [ "«net.ifnames=0|ipv6.disable=1»" ];
    systemd.services.tune.serviceConfig.ExecStart = tune;
N   environment.systemPackages = [ pkgs.«vim|git» ];
?   services.KEY.mode = "VALUE";
  }`,
    },
  },
  dnsmasq: {
    os: "debian",
    configuration: "{ ifupdown: h/interfaces }, { dnsmasq: h/dnsmasq.conf }",
    files: {
      "h/interfaces": "\n  auto eth0\n  iface eth0 inet static\n    address 10.0.0.@/24",
      "h/dnsmasq.conf": `
m dhcp-range=10.0.0.100,«10.0.0.150|10.0.0.160»,12h
M dhcp-host=02:00:00:00:00:09,«10.0.0.90|10.0.0.91»
M dhcp-option=3,«10.0.0.1|10.0.0.3»
U dhcp-option=42,«10.0.0.1|10.0.0.3»
U except-interface=«eth1|eth0»
D server=«10.0.0.53|10.0.0.54»
N log-facility=«local0|local1»`,
    },
  },
  proxmox: {
    os: "proxmox",
    configuration: "{ ifupdown: h/interfaces }, { proxmox: h/cluster.fw }, { proxmox: h/host.fw }",
    files: {
      "h/interfaces": "\n  auto eth0\n  iface eth0 inet static\n    address 10.0.0.@/24",
      "h/cluster.fw": `
  [OPTIONS]
  enable: 1
  policy_in: ACCEPT
U ebtables: «0|1»
  [RULES]
M IN DROP -p tcp -dport «81|82» -log nolog
n IN DROP -p tcp -dport 83 -log «nolog|info»`,
      "h/host.fw": `
  [OPTIONS]
U nf_conntrack_max: «65536|32768»
N log_level_in: «info|debug»
? KEY: VALUE`,
    },
  },
  routeros: {
    os: "other",
    configuration: "{ routeros: h/export.rsc }",
    files: {
      "h/export.rsc": `
  # 2025-03-01 10:00:00 by RouterOS 7.15.3
  /interface ethernet
u set [ find default-name=ether1 ] name=eth0 rx-flow-control=«on|off»
  /ip address
n add address=10.0.0.@/24 comment=«lan|office» interface=eth0 network=10.0.0.0
  /ip route
M add distance=1 dst-address=10.8.0.0/16 gateway=«10.0.0.1|10.0.0.3»
  /ip dns
D set servers=«10.0.0.53|10.0.0.54»
  /queue simple
U add max-limit=«1M/1M|1k/1k» target=10.0.0.0/24
  /ip service
U set ssh port=«22|2222»
  /system identity
N set name=«gw|core»
  /ip settings
? set KEY=VALUE`,
    },
  },
};
