import type { ToolCase } from "./activation-trials.js";

const add = (more: string) => (old: string) => `${old}${more}\n`;
const swap = (from: string, to: string) => (old: string) => old.replace(from, to);
const hasAddress = (address: string): string => `ip addr | grep -F ${address}/`;

/** Replaces the static route that each host has, next to one of flannel's host-gw. */
function reroute(name: string, at: string, broken: readonly (readonly [string, string, string])[]): ToolCase {
  return {
    name,
    setup: "ip route replace 10.42.7.0/24 via 10.9.0.77",
    survives: "ip route | grep 10.42.7.0",
    edits: { [at]: swap("10.88.", "10.89.") },
    isActive: "ip route | grep 10.89.0 && ! ip route | grep 10.88.0",
    broken: broken.map(([from, to, reason]) => [{ [at]: swap(from, to) }, reason]),
  };
}

const KUBE_PROXY = {
  setup: "! iptables -t nat -N KUBE-SERVICES || iptables -t nat -A OUTPUT -j KUBE-SERVICES",
  survives: "iptables -t nat -C OUTPUT -j KUBE-SERVICES",
};

const SYSCTL_FILE = "/etc/sysctl.d/70-new.conf";

export const SYSCTL: ToolCase = {
  name: "sysctl",
  setup: `echo net.ipv4.ip_forward=0 >${SYSCTL_FILE}; echo net.ipv4.tcp_ecn=2 >/etc/sysctl.d/80-late.conf; sysctl -w net.ipv4.ip_forward=1`,
  survives: "grep 1 /proc/sys/net/ipv4/ip_forward",
  edits: { [SYSCTL_FILE]: add("net.ipv4.ip_local_port_range = 20000 50000") },
  isActive: "grep 20000 /proc/sys/net/ipv4/ip_local_port_range",
  broken: [
    [{ [SYSCTL_FILE]: add("net.ipv4.no_such = 1") }, "no_such"],
    [{ [SYSCTL_FILE]: add("net.ipv4.tcp_sack = many") }, "Invalid argument"],
    [{ [SYSCTL_FILE]: add("net.ipv4.tcp_ecn = 1") }, "overrides"],
  ],
};

const ENABLE_UFW = { "/etc/ufw/ufw.conf": swap("ENABLED=no", "ENABLED=yes") };
const allow = (port: string) => ({
  "/etc/ufw/user.rules": swap("COMMIT", `-A ufw-user-input -p tcp --dport ${port} -j ACCEPT\nCOMMIT`),
});

export const UFW: ToolCase = {
  ...KUBE_PROXY,
  name: "ufw, switched on",
  setup: `${KUBE_PROXY.setup}; systemctl disable ufw`,
  edits: { ...ENABLE_UFW, ...allow("22") },
  isActive: "iptables -S | grep -e 'INPUT DROP' -e ufw-user",
  broken: [[{ ...ENABLE_UFW, ...allow("many") }, "user.rules"]],
};

const NETWORK = "/etc/systemd/network/10-main.network";
const NFT = "/etc/nftables.conf";
const dropping = (port: string): string =>
  `table inet site {\n chain in { type filter hook input priority 0; tcp dport ${port} drop; }\n}\n`;
const ZONE = "/etc/firewalld/zones/public.xml";
const zone = (port: string): string =>
  `<zone><service name="ssh"/><port port="${port}" protocol="tcp"/></zone>\n`;
const BAN = 'rule family="ipv4" source address="192.0.2.7" port port="22" protocol="tcp" reject';
const RESOLVED = "/etc/systemd/resolved.conf.d/site.conf";
const VRRP_FILE = "/etc/keepalived/keepalived.conf";
const VRRP =
  "vrrp_instance api {\n interface eth0\n virtual_router_id 9\n virtual_ipaddress {\n  10.9.0.50/24\n }\n}\n";
const WG_FILE = "/etc/wireguard/wg0.conf";
const WG = `[Interface]\nPrivateKey = ${Buffer.alloc(32, 7).toString("base64")}\nAddress = 10.70.0.1/24\nListenPort = 5000\n`;
const NETPLAN = "/etc/netplan/01-main.yaml";
const BRIDGE_FILE = "/etc/netplan/60-bridge.yaml";
const BRIDGE = "network:\n  bridges:\n    br7: { parameters: { priority: 7 } }\n";
const PROFILES = "/etc/NetworkManager/system-connections";
const K3S_FILE = "/etc/rancher/k3s/config.yaml";
/** Like k3s, this unit reads its file only when it starts, and fails on a bad one. */
const AGENT = `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=sh -c "grep node-name ${K3S_FILE} >/run/name"`;
const INTERFACES = "/etc/network/interfaces";

const GUEST = `ip link show veth101i0 || { ip link add veth101i0 up type veth peer name veth101p
ip link set veth101i0 master br7; bridge link set dev veth101i0 isolated on; }`;

/** A changed option of a bridge that has a guest. The guest starts again after a reboot. */
function guestsBridge(tool: string): ToolCase {
  const stanza =
    "auto br7\niface br7 inet manual\n bridge-ports none\n bridge-maxwait 0\n bridge-bridgeprio 7\n";
  return {
    name: `${tool}, a bridge with a guest`,
    setup: `echo '${stanza}' >>${INTERFACES}; ifup br7; ${GUEST}`,
    survives: "bridge -d link show dev veth101i0 | tr -d '\\n' | grep 'master br7.*isolated on'",
    afterBoot: GUEST,
    edits: { [INTERFACES]: swap("bridgeprio 7", "bridgeprio 8") },
    isActive: "grep -x 8 /sys/class/net/br7/bridge/priority",
  };
}

const FOREIGN = {
  setup: "ip route replace 10.42.7.0/24 via 10.9.0.77; cp /sys/class/net/eth0/carrier_changes /run",
  survives: "ip route | grep 10.42.7.0 && grep -xf /run/carrier_changes /sys/class/net/eth0/carrier_changes",
};

const CLASSIC: readonly ToolCase[] = [
  {
    ...reroute("ifupdown", INTERFACES, [
      ["eth0 inet static", "eth0 inet statik", "method"],
      ["0.8/24", "0.1111/24", "1111"],
      ["up ip route", "up ip rote", "rote"],
    ]),
    ...FOREIGN,
  },
  {
    ...FOREIGN,
    name: "ifupdown, another address, gateway and MTU",
    edits: { [INTERFACES]: swap("0.8/24\n\tgateway 10.9.0.4", "0.18/24\n\tgateway 10.9.0.3\n\tmtu 1400") },
    isActive: `${hasAddress("10.9.0.18")} && ! ${hasAddress("10.9.0.8")} && ip route | grep 'default via 10.9.0.3' && ip route | grep 10.88.0 && grep 1400 /sys/class/net/eth0/mtu`,
  },
  {
    ...FOREIGN,
    name: "ifupdown, DNS servers and a rule",
    setup: `${FOREIGN.setup}; printf '#!/bin/sh\\n[ $IFACE != eth0 ] || echo $IF_DNS_NAMESERVERS >/run/dns\\n' >/etc/network/if-up.d/dns; chmod +x /etc/network/if-up.d/dns`,
    edits: { [INTERFACES]: add("\tdns-nameservers 10.9.0.53\n\tup ip rule add from 10.9.0.8 lookup 7") },
    isActive: "grep 10.9.0.53 /run/dns && ip rule | grep 'lookup 7'",
  },
  {
    name: "ifupdown, a new interface in an included file",
    setup: `echo 'source interfaces.d/*' >>${INTERFACES}`,
    edits: {
      [`${INTERFACES}.d/br8`]: add(
        "auto br8\niface br8 inet static\n address 10.7.0.1/24\n bridge-ports none\n bridge-maxwait 0",
      ),
    },
    isActive: hasAddress("10.7.0.1"),
  },
  guestsBridge("ifupdown"),
];

/** The cases of each host of `tool-fleet`, in order: a setup lasts. */
export const TOOL_CASES: Readonly<Record<string, readonly ToolCase[]>> = {
  net: [
    reroute("networkd", NETWORK, [
      ["Destination=", "Destinaton=", "Destinaton"],
      ["[Route]", "[Route", "Invalid section"],
    ]),
    {
      ...reroute("networkd, with an old warning", NETWORK, [["Destination=", "Destinaton=", "Destinaton"]]),
      setup: `sed -i 's/^IPv6AcceptRA.*/&\\nNoSuchKey=1/' ${NETWORK}; networkctl reload; sleep 2; ip route replace 10.42.7.0/24 via 10.9.0.77`,
    },
    {
      name: "networkd, a new bridge",
      edits: { "/etc/systemd/network/br7.netdev": add("[NetDev]\nName=br7\nKind=bridge") },
      isActive: "ip link show br7",
    },
    {
      name: "resolved",
      setup: "systemctl enable --now systemd-resolved",
      edits: { [RESOLVED]: add("[Resolve]\nDNS=10.9.0.53") },
      isActive: "resolvectl dns | grep 10.9.0.53",
      broken: [
        [{ [RESOLVED]: add("[Resolve]\nDNS=10.9.0.533") }, "10.9.0.533"],
        [{ [RESOLVED]: add("DNS=10.9.0.53") }, "outside of section"],
      ],
    },
    {
      name: "keepalived, switched on",
      edits: { [VRRP_FILE]: () => VRRP },
      isActive: hasAddress("10.9.0.50"),
      broken: [[{ [VRRP_FILE]: () => VRRP.replace("interface", "intreface") }, "intreface"]],
    },
    {
      name: "keepalived, with an old warning",
      setup: `echo '${VRRP.replace("\n", "\n authentication {\n auth_type PASS\n auth_pass longerthaneight\n }\n")}' >${VRRP_FILE}
! keepalived --config-test; systemctl enable --now keepalived; until ${hasAddress("10.9.0.50")}; do sleep 1; done`,
      edits: { [VRRP_FILE]: (old) => `\n${old.replace("10.9.0.50", "10.9.0.51")}` },
      isActive: hasAddress("10.9.0.51"),
      broken: [[{ [VRRP_FILE]: swap("interface", "intreface") }, "intreface"]],
    },
  ],
  ubu: [
    reroute("netplan", NETPLAN, [["routes:", "rutes:", "rutes"]]),
    {
      name: "netplan, a bridge's option",
      setup: `echo '${BRIDGE}' >${BRIDGE_FILE}; netplan generate; networkctl reload; timeout 60 sh -c 'until ip link show br7 && ! networkctl list eth0 | grep configuring && ip route | grep default; do sleep 1; done'`,
      edits: { [BRIDGE_FILE]: swap("priority: 7", "priority: 8") },
      isActive: "grep -x 8 /sys/class/net/br7/bridge/priority",
    },
    {
      name: "netplan, a removed bridge",
      edits: { [BRIDGE_FILE]: () => null },
      isActive: "! ip link show br7",
    },
    UFW,
    {
      name: "ufw, switched off",
      setup: "ufw allow 22; ufw --force enable; systemctl enable ufw",
      edits: { "/etc/ufw/ufw.conf": swap("ENABLED=yes", "ENABLED=no") },
      isActive: "iptables -S | grep 'INPUT ACCEPT'",
    },
  ],
  deb: [
    {
      ...reroute("ifupdown2", INTERFACES, [
        ["eth0 inet static", "eth0 inet statik", "statik"],
        ["0.1/24", "0.1111/24", "1111"],
      ]),
      edits: { [INTERFACES]: add("\taddress 10.8.0.1/24") },
      isActive: hasAddress("10.8.0.1"),
    },
    {
      name: "ifupdown2, with an old fault",
      setup: `printf 'auto eth9.5\\niface eth9.5 inet manual\\n' >>${INTERFACES}; ! ifreload -a`,
      edits: { [INTERFACES]: swap("gateway", "address 10.8.0.1/24\n\tgateway") },
      isActive: hasAddress("10.8.0.1"),
    },
    {
      ...KUBE_PROXY,
      name: "nftables",
      setup: `${KUBE_PROXY.setup}; echo '${dropping("81")}' >${NFT}; nft -f ${NFT}`,
      edits: { [NFT]: () => dropping("82") },
      isActive: "nft list ruleset | grep 'dport 82' && ! nft list ruleset | grep 'dport 81'",
      broken: [
        [{ [NFT]: () => dropping("}") }, "syntax error"],
        [{ [NFT]: add("flush ruleset") }, "KUBE-SERVICES"],
      ],
    },
    {
      name: "wg-quick, switched on",
      edits: { [WG_FILE]: () => WG },
      isActive: hasAddress("10.70.0.1"),
      broken: [[{ [WG_FILE]: () => `${WG}Prot = 1\n` }, "Prot"]],
    },
    {
      name: "wg-quick, a port",
      setup: `echo '${WG}' >${WG_FILE}; systemctl enable --now wg-quick@wg0; cp /sys/class/net/wg0/ifindex /run`,
      survives: "grep -xf /run/ifindex /sys/class/net/wg0/ifindex",
      edits: { [WG_FILE]: swap("5000", "5001") },
      isActive: "wg | grep 5001",
    },
    { name: "wg-quick, switched off", edits: { [WG_FILE]: () => null }, isActive: "! ip link show wg0" },
    // Last, because its guest would not survive the reboot of a later case.
    guestsBridge("ifupdown2"),
  ],
  old: CLASSIC,
  nm: [
    reroute("NetworkManager", `${PROFILES}/eth0.nmconnection`, [
      ["[ipv4]", "[ipv4", "eth0.nmconnection"],
      ["10.88.0.0", "10.888.0.0", "10.888"],
    ]),
    {
      name: "NetworkManager, a new profile",
      edits: {
        [`${PROFILES}/my bridge.nmconnection`]: add(
          "[connection]\nid=b\ntype=bridge\ninterface-name=br7\n[ipv4]\nmethod=manual\naddress1=10.7.0.1/24\n[ipv6]\nmethod=disabled",
        ),
      },
      isActive: hasAddress("10.7.0.1"),
    },
    {
      ...SYSCTL,
      setup: `${SYSCTL.setup}; rm -f /etc/sysctl.d/99-sysctl.conf`,
      broken: [...(SYSCTL.broken ?? []), [{ "/etc/sysctl.conf": add("net.ipv4.tcp_sack = 0") }, "at boot"]],
    },
    {
      ...KUBE_PROXY,
      name: "firewalld, switched on",
      edits: { [ZONE]: () => zone("8081") },
      isActive: "nft list ruleset | grep 'dport 8081'",
      broken: [[{ [ZONE]: () => "<zone" }, "INVALID_ZONE"]],
    },
    {
      ...KUBE_PROXY,
      name: "firewalld, a port",
      setup: `systemctl enable --now firewalld; firewall-cmd --reload; ${KUBE_PROXY.setup}
firewall-cmd --add-port 9999/tcp; firewall-cmd --add-rich-rule '${BAN}'; firewall-cmd --remove-service dhcpv6-client`,
      survives: `${KUBE_PROXY.survives}; firewall-cmd --query-port 9999/tcp; firewall-cmd --query-rich-rule '${BAN}'`,
      edits: { [ZONE]: () => zone("8082") },
      isActive: "nft list ruleset | grep 'dport 8082'",
      broken: [[{ [ZONE]: () => zone("many") }, "many"]],
    },
  ],
  nix: [
    {
      name: "k3s",
      os: "nixos",
      setup: `mkdir -p /etc/rancher/k3s; echo 'node-name: old' >${K3S_FILE}
cd /usr/lib/systemd/system; echo '${AGENT}' >k3s-agent.service; ln -sf ../k3s-agent.service multi-user.target.wants/
systemctl daemon-reload; systemctl start k3s-agent`,
      survives: "systemctl is-active k3s-agent",
      edits: { [K3S_FILE]: swap("old", "new") },
      isActive: "grep new /run/name",
      broken: [[{ [K3S_FILE]: () => "{" }, "Failed to start"]],
    },
  ],
  wrt: [
    {
      ...reroute("uci", "/etc/config/network", [["config route", "confg route", "does not parse"]]),
      os: "openwrt",
    },
    {
      name: "fw4",
      os: "openwrt",
      setup: "echo config defaults >/etc/config/firewall",
      edits: { "/etc/nftables.d/site.nft": add("chain site { tcp dport 81 drop; }") },
      isActive: "nft list ruleset | grep 'dport 81'",
      broken: [
        [{ "/etc/nftables.d/site.nft": add("chain {") }, "syntax error"],
        [{ "/etc/config/firewall": add("config rule\n\toption target ACEPT") }, "invalid options"],
      ],
    },
    {
      name: "dnsmasq",
      os: "openwrt",
      setup: "echo config dnsmasq >/etc/config/dhcp",
      edits: { "/etc/config/dhcp": add("\toption domain site") },
      isActive: "grep site /tmp/run/dnsmasq-standin",
      broken: [[{ "/etc/config/dhcp": add("opton a") }, "does not parse"]],
    },
    { ...SYSCTL, os: "openwrt", broken: SYSCTL.broken?.slice(0, 2) ?? [] },
  ],
};
