import { IDEA, near, type Profiles } from "./profile.js";

const { apart, both, dhcp, gone, links, pod, restart, same, sometimes, timeout, vpn } = IDEA;
const ROUTES = /\broutes?\b/i;
const DEFAULT = /default (?:IPv\d )?(?:routes?|gateways?|via|dev)/i;
const RULES = /\bip (?:-\d )?rules?\b|(?:policy|routing) rules?|policy.(?:based )?routing|\blookup \w+$/i;
const OVERLAP = /overlap\w*|conflict\w*|collid\w+|clash\w*|same (?:range|subnet|CIDR|network)/i;
const CNI_LINK = /\b(?:cali|veth|lxc)[\da-f]{5,}|\bcni0|flannel\.1|cilium_\w+|\btunl0|vxlan\.calico/i;
const POD_RANGE = /pod.?(?:network|CIDR|subnet|range)\w*|cluster.?cidr|ip ?pool|192\.168\.0\.0\/16/i;

/** Faults of the way that a packet takes. */
export const OF_ROUTES: Profiles = {
  "no-default-route": {
    says: "The host has no default route. Kubernetes finds no address for the node without one.",
    words: "default gateway gateways air airgap offline isolated unreachable route configured internet",
    marks: [near(gone, DEFAULT), /air.?gap\w*|offline|isolated|no (?:internet|gateway)|host-only/i],
    hints: [/network is unreachable/i, /k3s|kube\w+|rke2/i],
  },
  "default-route-metric-tie": {
    says: "Several links have a default route with the same metric, and whichever came first is used.",
    words: "default metric metrics gateway gateways both two nic interfaces eth1 conflicting order reboot",
    marks: [near(both, DEFAULT), near(same, /metrics?|priority/)],
    hints: [links, dhcp, sometimes, restart],
  },
  "default-route-unusable-source": {
    says: "The default route gives packets a source address to which no answer can come.",
    words: "default source src 169.254 internet outbound veth connman dhcpcd secondary preferred",
    marks: [
      /\b(?:src|inet|source|addr:?) ?(?:address )?169\.254\.[\d.]+|link-local|avahi|connman|IPv4LL|APIPA/i,
      near(/wrong|private|0\.0\.0\.0/, /source|\bsrc\b/),
    ],
    hints: [DEFAULT, /internet|outbound|outside/i],
  },
  "gateway-not-onlink": {
    says: "The gateway is in no network of its link, and the route does not say `onlink`, so the kernel refuses it.",
    words: "gateway nexthop invalid unreachable route onlink on-link outside rtnetlink siocaddrt vps",
    marks: [
      /invalid gateway|RTNETLINK answers: (?:Network is|No route)|(?:adding|add|set) (?:\w+ )?route.{0,120}unreachable/i,
      near(/gateway/, /outside|not in|(?:different|another|other) (?:subnet|network)/),
    ],
    hints: [/\/32\b|255\.255\.255\.255/, /hetzner|ovh|scaleway|\bVPS\b/i, /network is unreachable/i],
  },
  "ipv6-ra-ignored-forwarding": {
    needs: IDEA.ipv6,
    says: "IPv6 `forwarding` is on and `accept_ra` is not 2, so the kernel ignores router advertisements, and the default route goes.",
    words:
      "ipv6 ping6 slaac ra accept_ra forwarding advertisement default global docker container expire loses",
    marks: [
      /accept_ra|router advertisements?|\bSLAAC\b|\bRAs?\b|autoconf\w*/i,
      near(/IPv6/, /default (?:route|gateway)|forwarding|stops?|los[et]s?/),
    ],
    hints: [/forwarding|docker|libvirt/i, /minutes|expire\w*/i],
  },
  "suboptimal-next-hop": {
    says: "Packets go to a next hop that only hands them on within the same segment, and may send an ICMP redirect.",
    words: "redirect nexthop hop hops icmp bgp latency through traceroute gateway router direct",
    marks: [
      /\bredirect(?:s|ed)?\b|New nexthop/i,
      /extra hop|detour|hairpin|all (?:\w+ )?traffic (?:arrives|goes|passes|flows)|route reflector|next.?hop.?self/i,
    ],
    hints: [/\bBGP\b|next.?hop/i, /\bICMP\b|\bping\w*|traceroute/i],
  },
  "routing-loop": {
    says: "Packets go round in a routing loop until their TTL ends: one hop sends them back.",
    words: "loop ttl exceeded traceroute tracert hops bounce router forth",
    marks: [
      /time to live exceeded|TTL (?:expired|exceeded)|time exceeded|hop limit/i,
      /\bloop(?:s|ing)?\b|bounc\w+|back and forth|ping-?pong/i,
    ],
    hints: [/trace(?:route|rt|path)|\bmtr\b|\bTTL\b/i, /\brouter?s?\b|gateway|\bBGP\b/i],
  },
  "dhcp-route-blackhole": {
    needs: dhcp,
    says: "A route that DHCP has brought is longer than the one that works, and leads where nobody answers.",
    words: "dhcp classless route routes option lease pushed metadata dns dhclient",
    marks: [
      /classless|option 121|rfc.?3442|RoutesTo(?:DNS|NTP)|UseRoutes/i,
      near(dhcp, ROUTES),
      /^(?!default)\S+ .*proto dhcp/,
    ],
    hints: [/\bDNS\b|metadata|169\.254\.169\.254/i, links],
  },
  "policy-rule-shadows-main": {
    says: "An `ip rule` sends the packets to another table before `main`, so they leave by the wrong link.",
    words: "rule table lookup tailscale wireguard vpn fwmark lan policy priority",
    marks: [
      /\b(?:lookup|table) (?!main|local|default|all|i?net|ip6?\b|filter|nat|full)\d+\b/i,
      /nm-cloud-setup|accept-routes|exit.node/i,
    ],
    hints: [RULES, vpn, /\bLAN\b|never appears|instead of|wrong (?:interface|link)/i],
  },
  "policy-rules-missing": {
    says: "An `ip rule` is missing, so the kernel never looks at the table that has the route.",
    words: "rule rules table lookup missing eni secondary policy fwmark repl source",
    marks: [
      near(gone, RULES),
      near(
        /repl(?:y|ies)|respon\w+/,
        /(?:leaves?|go(?:es)? out|sent) .{0,20}(?:eth0|wrong|default|primary|other)/,
      ),
    ],
    hints: [RULES, links, vpn, restart],
  },
  "cni-routes-missing": {
    needs: IDEA.cluster,
    says: "The CNI's routes to the pods of other nodes are missing. flannel does not put them back after its link has gone.",
    words: "route routes missing flannel.1 flannel calico bird restart disappear deleted cross tunl0 nodes",
    marks: [
      near(gone, ROUTES),
      near(gone, /flannel\.1|flannel-wg|tunl0|flannel routes?/),
      /BGP not established|BIRD is not ready/i,
    ],
    hints: [/flannel\w*|calico|cilium|kube-router|pod.?CIDR/i, apart, restart],
  },
  "hostgw-dead-gateway": {
    needs: IDEA.cluster,
    says: "With `host-gw`, the route to another node's pods has a gateway that is not there, or not on this segment.",
    words: "host-gw gateway via route subnet l2 layer nexthop stale flannel",
    marks: [
      /host-?gw|direct.?routing|native routing|route_controller/i,
      /(?:different|another|other) (?:subnet|network|segment)|(?:remov|delet|replac)\w+ (?:\w+ )?nodes?|FAILED|INCOMPLETE/i,
    ],
    hints: [/\bvia [\da-f.:]+/i, /cannot reach|unreachable/i],
  },
  "networkd-flushed-foreign-config": {
    needs: /networkd|networkctl|netplan|systemd/i,
    says: "systemd-networkd takes a link for its own, and removes the foreign routes, rules and addresses that it did not set.",
    words: "networkd systemd netplan restart foreign removed deleted flush routes rules upgrade reconfigur",
    marks: [
      /networkd\b|networkctl|netplan apply|ManageForeign\w*/i,
      /Network File: \S+|foreign|KeepConfiguration/i,
    ],
    hints: [
      near(gone, /routes?|rules?|address|VIP/),
      CNI_LINK,
      /flatcar|coreos|ubuntu|unattended|systemd \d+/i,
      restart,
    ],
  },
  "nm-manages-cni": {
    needs: /NetworkManager|nmcli|Wired connection/i,
    says: "NetworkManager manages links of the CNI that are not among its `unmanaged-devices`, and removes their addresses and routes.",
    words: "networkmanager nmcli managed unmanaged cali veth flannel.1 cni0 rhel centos fedora",
    marks: [/NetworkManager|\bnmcli\b/i, /Wired connection|unmanaged/i],
    hints: [CNI_LINK, near(gone, /routes?|address/), pod],
  },
  "pod-cidr-overlaps-lan": {
    needs: IDEA.cluster,
    says: "The pod network overlaps a network that the hosts need. Packets for it stay in the pod network.",
    words: "pod cidr overlap conflict lan range subnet pool external database dns resolver office vpc host",
    marks: [
      near(POD_RANGE, /\bLAN\b|(?:host|node|local|home|office|corporate|VPC) (?:network|subnet)|VPN/),
      near(OVERLAP, pod),
    ],
    hints: [POD_RANGE, /\bLAN\b|\bVPC\b|\bVPN\b|on-prem\w*|corporate/i, /as soon as|ssh/i],
  },
  "service-cidr-overlaps-pod-cidr": {
    needs: IDEA.cluster,
    says: "The service range overlaps the pod range, so one address can be a Service's and a pod's.",
    words: "service cidr cluster clusterip range overlap pod kube-dns lease subnet",
    marks: [
      /service.?(?:cidr|subnet|cluster.?ip.?range|range|network)/i,
      near(same, /cluster ?IP|service IP/),
    ],
    hints: [POD_RANGE, OVERLAP],
  },
  "docker-bridge-overlaps-route": {
    needs: /docker|\bbr-[\da-f]{12}/i,
    says: "A bridge of Docker has a network that is needed elsewhere. Packets for it end at the bridge.",
    words: "docker docker0 compose bridge vpn subnet conflict bip corporate",
    marks: [
      /\b172\.(?:1[7-9]|2\d)\.\d+\.\d+/,
      /docker0|docker_gwbridge|\bbr-[\da-f]{12}|docker.compose|docker network/i,
    ],
    hints: [
      /docker/i,
      /\bVPN\b|corporate|company|campus|office|wi-?fi/i,
      /no route to host|Host Unreachable/i,
    ],
  },
  "asymmetric-routing-conntrack-invalid": {
    says: "Requests and replies take different ways (asymmetric routing), so conntrack takes packets for INVALID, and a firewall drops them.",
    words: "asymmetric invalid conntrack reset rst return reply state tcp established static seconds",
    marks: [
      /asymmetri\w+|(?:returns?|comes? back|repl(?:y|ies)) .{0,30}(?:through|via|directly)|triangl\w+/i,
      /\bINVALID\b|be_liberal|UNREPLIED|[Ss]tate invalid|[Ii]nvalid (?:state|packets|connections)/,
    ],
    hints: [
      near(/ping|ICMP/, /TCP|curl|ssh|http/),
      /static route|\bBGP\b|pfsense|opnsense|mikrotik|retransmi\w+/i,
      timeout,
    ],
  },
  "rp-filter-drop": {
    says: "`rp_filter` drops packets whose source has no route back by the same link.",
    words: "martian rp_filter reverse source arrive tcpdump interface secondary dropped multus",
    marks: [
      /martian|rp_filter|rpfilter|reverse.?path/i,
      near(
        /arriv\w+|reach(?:es)?|seen|visible/,
        /no (?:reply|answer|response)|never (?:repl|answer)\w+|not (?:answered|forwarded)/,
      ),
    ],
    hints: [links, vpn, /systemd \d+|tcpdump/i],
  },
};
