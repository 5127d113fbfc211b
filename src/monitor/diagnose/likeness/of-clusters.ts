import { IDEA, near, type Profiles } from "./profile.js";

const { apart, both, changed, etcd, firewall, ip, links, overlay, pod, restart, sometimes, timeout, vpn } =
  IDEA;
const NAT_OF_VM = /\b10\.0\.2\.15\b|vagrant\w*|virtualbox/i;
const PUBLIC = /(?:public|external|private|internal|wrong|NAT) (?:IP|address|interface|network|NIC)/i;
const CURED = near(/disabl\w+|stop\w*|flush\w*|remov\w+|without|\boff\b/, /firewall\w*|\bufw\b|iptables/);

/** Faults of a cluster's members, its tunnels and the filters before them. */
export const OF_CLUSTERS: Profiles = {
  "etcd-peer-url-stale": {
    needs: etcd,
    says: "etcd's member list has a peer URL with the address that a member had before.",
    words: "etcd etcdctl member peer url 2380 join old localhost 127.0.0.1 advertise",
    marks: [/not a member of the etcd|peer.?urls?|advertise-peer/i, near(changed, ip)],
    hints: [etcd, /member list|\bone (?:\w+ )?(?:node|server|member)|single/i],
  },
  "etcd-quorum-lost-renumber": {
    needs: etcd,
    says: "Most members of etcd have other addresses than their member list says, so they have no quorum.",
    words: "etcd quorum leader peer peers election masters all old addresses subnet moved after",
    marks: [/quorum|no leader|new election|became (?:pre-)?candidate|\bpeers\b/i, near(changed, ip)],
    hints: [etcd, near(both, /nodes|servers|masters|members|control.planes?/)],
  },
  "wrong-node-ip": {
    needs: IDEA.cluster,
    says: "The kubelet has no `node-ip`, and has taken the address of the wrong link for the node's InternalIP.",
    words:
      "internal-ip internalip kubelet logs exec 10250 node-ip wrong metrics-server interface public private",
    marks: [
      /INTERNAL.?IP/i,
      /:10250\b|kubectl (?:logs|exec)|unable to upgrade connection|could not find the requested resource/i,
    ],
    hints: [NAT_OF_VM, links, PUBLIC, vpn],
  },
  "dual-stack-node-ip": {
    needs: IDEA.ipv6,
    says: "The cluster's ranges and `node-ip` do not have the same IP families: dual-stack needs an IPv4 and an IPv6 address on each node.",
    words: "dual ipv6 ipv4 family node-ip cluster-cidr stack",
    marks: [/dual.?stack|IP (?:family|families|version)/i, /node-ip\b/i],
    hints: [/IPv6/i, /cluster-cidr|service-cidr/i],
  },
  "vtep-mac-mismatch": {
    needs: overlay,
    says: "A node's VXLAN link has another Ethernet address than the VTEP MAC that the others send to, so it discards their frames.",
    words: "vtep vtepmac mac flannel.1 fdb annotation reboot vxlan udev lladdr",
    marks: [
      /VtepMAC|VXLANTunnelMAC\w*|MACAddressPolicy|\bVTEP\b/i,
      near(/\bMAC\b|hardware address|hw-addr/, /chang\w+|differ\w*|\bnow\b|wrong|match\w*|\bold\b/),
    ],
    hints: [overlay, restart, /bridge fdb|\bFDB\b|PERMANENT/],
  },
  "vxlan-checksum-offload": {
    says: "VXLAN packets leave with a wrong UDP checksum when its offload (`tx-checksum-ip-generic`) is on, and are dropped.",
    words: "checksum cksum offload ethtool vmware vxlan udp delay seconds clusterip service",
    marks: [
      /checksums?|\bcksum\b|\bcsum\b|offload\w*|InCsumErrors/i,
      /vmware|vsphere|esxi|vmxnet3|\bens192\b|63 ?s/i,
    ],
    hints: [overlay, near(/ping|ICMP/, /TCP|UDP|curl|DNS/), /RHEL|centos|rocky/i],
  },
  "vxlan-port-blocked": {
    unless: /\b(?:8472|4789)\b.*(?:ALLOW|ACCEPT)/,
    needs: overlay,
    says: "VXLAN (UDP 8472 or 4789) is blocked between the nodes, by a host's firewall (INPUT) or a security group on the way.",
    words: "udp port vxlan 8472 4789 firewall security blocked flannel cross nodes aws azure",
    marks: [
      /security (?:group|list)s?|\bNSG\b|\bINPUT\b|\b(?:8472|4789)\b|\bNSX\b/i,
      near(/leaves?|sent|go(?:es)? out/, /never arriv\w+|not (?:arrive|receiv\w+|seen)/),
    ],
    hints: [overlay, apart, firewall, timeout],
  },
  "vxlan-wrong-source": {
    needs: overlay,
    says: "The tunnel has the address of the wrong link, that of the default route, unless `--iface` or `flannel-iface` names another.",
    words: "flannel interface iface vagrant virtualbox eth1 enp0s3 public private vxlan tunnel external",
    marks: [
      NAT_OF_VM,
      /public-ip|PublicIP|Using interface|default interface|flannel-iface|--iface|autodetect\w*/i,
    ],
    hints: [overlay, apart, links, PUBLIC],
  },
  "mtu-mismatch": {
    says: "A link on the way has a smaller MTU. Small packets pass and full ones are lost, so connections open and then hang.",
    words: "mtu tls https handshake hang large size fragment curl wireguard wg0 stall download connected",
    marks: [
      /need(?:ed)? to frag|frag needed|message too long|too big|jumbo|\bMSS\b(?! \d)|\bMTU\b(?! (?:1500|65536))/i,
      /(?:large|big|long|small)\w* (?:\w+ )?(?:packets?|files?|responses?|requests?|payloads?|outputs?|transfers?|downloads?)|TLS handshake|client hello|SSH2_MSG_KEX/i,
    ],
    hints: [/\bhangs?\b|stalls?|stuck|freez\w+/i, vpn, /pppoe|openstack|\bdind\b|\bGCP\b/i],
  },
  "conntrack-full": {
    says: "The table of connections is full (`nf_conntrack_max`), and the kernel drops packets of new ones.",
    words: "conntrack nf_conntrack nf_conntrack_max connections rate load full second dropping insert_failed",
    marks: [
      /conntrack_(?:max|count)|table full|early_drop/i,
      /(?:under|high|heavy|peak) (?:\w+ )?(?:load|traffic)|load test|many connections/i,
    ],
    hints: [/conntrack/i, sometimes],
  },
  "iptables-backend-mix": {
    says: "Some programs write their rules with `iptables-legacy` and others with `iptables-nft` (`nf_tables`). Both sets are in force.",
    words: "legacy nft nftables nf_tables iptables version xtables backend",
    marks: [/iptables-legacy|\(legacy\)/i, /iptables-nft|\(nf_tables\)|update-alternatives/i],
    hints: [/buster|debian 1\d|(?:RHEL|centos|rocky) ?[89]/i, /kube-proxy|flannel|calico|k3s/i],
  },
  "bridge-nf-call-off": {
    says: "`net.bridge.bridge-nf-call-iptables` is 0, or `br_netfilter` is not loaded, so a reply between two pods of one bridge is not translated back.",
    words: "bridge br_netfilter same dns service clusterip coredns hairpin module",
    marks: [
      /br_netfilter|bridge-nf-call\S*|unexpected source/i,
      near(/same (?:node|host)|share a node/, /fail\w*|cannot|can't|time\w* ?out|\blose\b/),
    ],
    hints: [/cluster ?IP|\bservices?\b|\bDNS\b/i, pod],
  },
  "forward-drop": {
    says: "The chain FORWARD of the firewall ends in DROP, as Docker sets it. What the host forwards is lost unless a rule accepts it.",
    words: "forward forwarded docker docker0 policy drop container flannel0 ping bridge another",
    marks: [
      /FORWARD\b.{0,20}\b(?:DROP|REJECT)|FORWARD_POLICY|\(routed\)/i,
      near(/install\w*|upgrad\w+|start\w*/, /docker/),
    ],
    hints: [/docker/i, /\bVMs?\b|guests?|lxd\w*|libvirt|NodePort/i, apart],
  },
  "host-firewall-drops-pod-cidr": {
    needs: IDEA.cluster,
    unless: /Status: inactive|(?:firewall\w*|ufw) is (?:disabled|off)/i,
    says: "The host's firewall does not let the pod network in, so pods reach neither the API nor Services.",
    words: "firewalld firewall-cmd ufw firewall pods pod trusted zone dns coredns unreachable",
    marks: [
      firewall,
      /\b(?:10\.(?:43|96)\.0\.(?:1|10)|10\.152\.183\.1)(?::(?:443|53))?\b|IN=(?:cni0|cali|flannel|lxc|cbr)\w*/i,
    ],
    hints: [pod, CURED, /no route to host/i],
  },
  "host-firewall-drops-cluster-ports": {
    needs: IDEA.cluster,
    unless:
      /6443.*(?:ALLOW|ACCEPT)|connection refused|Status: inactive|(?:firewall\w*|ufw) is (?:disabled|off)/i,
    says: "A host's firewall refuses the cluster's ports, such as 6443, 10250 or 2380.",
    words: "firewalld firewall-cmd ufw firewall port ports 6443 10250 2380 join agent worker",
    marks: [firewall, /(?::|DPT=|port )(?:1?6443|10250|23[78][09]|9345|179|25000)\b/i],
    hints: [/\bjoin\w*|\bagent\b|from (?:the )?outside/i, CURED, /no route to host/i],
  },
};
