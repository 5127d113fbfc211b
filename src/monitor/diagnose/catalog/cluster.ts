/** Faults of the pod network, etcd and firewalls. */
export const CLUSTER_FAULTS = {
  "nm-manages-cni": {
    title: "NetworkManager manages an interface of the CNI",
    rival: "NetworkManager only shows the link, and the CNI itself has failed.",
    decide: [
      "nmcli device status",
      "a link of the CNI that is neither `unmanaged` nor `connected (externally)`",
    ],
  },
  "cni-link-missing": {
    title: "A node lacks its tunnel interface",
    rival: "The host is no longer a node of this cluster.",
    decide: [
      "journalctl -b --grep flannel",
      "what flannel waits for, such as a webhook that rejects the node, or that it lost its link",
    ],
  },
  "cni-routes-missing": {
    title: "Routes to the pods of other nodes are missing",
    rival: "The other nodes have left the cluster, or the output was cut.",
    decide: [
      "ip route; kubectl get nodes -o custom-columns=:metadata.name,:spec.podCIDR",
      "a node's pod range without a route",
    ],
  },
  "hostgw-dead-gateway": {
    title: "A host-gw route has an unreachable gateway",
    checks: ["host-gw-across-segments"],
    rival: "The other node is reached, and does not forward to its pods.",
    decide: [
      "ip route get GATEWAY; ping -c 1 GATEWAY; kubectl get nodes -o wide",
      "a gateway that is no neighbour, or no node's address any more",
    ],
  },
  "vtep-mac-mismatch": {
    title: "Peers have the wrong entry for a VXLAN endpoint",
    rival: "The tunnel's UDP port is blocked.",
    decide: [
      "ip link show type vxlan; kubectl get node NODE -o yaml | grep -i -e VtepMAC -e TunnelMAC",
      "two different Ethernet addresses, or another one in the peers' `ip neigh`",
    ],
  },
  "vxlan-wrong-source": {
    title: "VXLAN uses the wrong source address",
    checks: ["flannel-link-ambiguous"],
    rival: "The tunnel's UDP port is blocked on the right link.",
    decide: [
      "ip -d link show type vxlan; tcpdump -ni any udp port 8472",
      "a `local` or source address that the other nodes do not reach",
    ],
  },
  "vxlan-checksum-offload": {
    title: "Checksum offload corrupts VXLAN packets",
    rival: "A capture on the sender shows wrong checksums that the card still fills in; the port is blocked.",
    decide: [
      "ethtool -k LINK | grep tx-checksum-ip-generic; nstat -az UdpInCsumErrors",
      "`on` for the sender's tunnel link, and a counter that grows on the receiver",
    ],
  },
  "etcd-peer-url-stale": {
    title: "An etcd peer URL has an old address",
    rival: "The server has taken the address of another link; its old one is still there.",
    decide: ["etcdctl member list; ip -br address", "a peer URL that is on no link of its server"],
  },
  "etcd-quorum-lost-renumber": {
    title: "etcd has lost its quorum after renumbering",
    rival: "The other members are down, or a firewall blocks port 2380.",
    decide: ["etcdctl member list; ip -br address", "peer URLs that no server has any more"],
  },
  "etcd-member-down": {
    title: "An etcd member is down",
    checks: ["member-not-running"],
    rival: "The member runs, and the network to it is broken.",
    decide: [
      "systemctl status k3s; ss -ltn sport = 2380",
      "on the server that is dialled, that nothing listens",
    ],
  },
  "etcd-without-leader": {
    title: "etcd has no leader",
    rival: "An election was under way while the hosts were read.",
    decide: ["curl -s http://127.0.0.1:2381/metrics | grep has_leader", "0, also a minute later"],
  },
  "service-down": {
    title: "The Kubernetes service of a node is down",
    checks: ["member-not-running"],
    rival: "The node was restarting while the hosts were read.",
    decide: ["systemctl status 'k3s*' 'rke2*' kubelet", "that the service has ended"],
  },
  "vxlan-port-blocked": {
    title: "The VXLAN port is blocked",
    checks: ["cluster-port-closed"],
    rival: "The packets arrive, and are discarded for a wrong checksum or a wrong tunnel end.",
    decide: [
      "tcpdump -ni any udp port 8472 or udp port 4789",
      "packets that leave one node, and do not arrive at the other or at its tunnel link",
    ],
  },
  "host-firewall-drops-cluster-ports": {
    title: "A firewall blocks a port of the cluster",
    checks: ["cluster-port-closed"],
    rival: "The other host is down, and nobody answers ARP for it.",
    decide: [
      "ping -c 1 ADDRESS; nc -vz ADDRESS PORT",
      "an answer to the first, and none or `No route to host` to the second",
    ],
  },
  "host-firewall-drops-pod-cidr": {
    title: "A firewall blocks the pod network",
    rival: "`bridge-nf-call-iptables` is off, so replies on one bridge are not translated back.",
    decide: [
      "iptables-save -c; nft list ruleset",
      "a counter that grows at a rule that refuses packets from the pods' link",
    ],
  },
  "forward-drop": {
    title: "A host does not forward packets",
    checks: ["forward-drops-pods", "next-hop-does-not-forward"],
    rival: "The host has nothing to forward, or a rule accepts the packets before the chain ends.",
    decide: [
      "iptables -nvL FORWARD; sysctl net.ipv4.ip_forward",
      "`ip_forward = 0`, or a growing counter of the policy or of a rejecting rule",
    ],
  },
  "iptables-backend-mix": {
    title: "Both iptables backends have rules",
    checks: ["two-firewall-back-ends"],
    rival: "The other back end has only empty tables.",
    decide: ["iptables-legacy-save | grep -c ^-A; iptables-nft-save | grep -c ^-A", "rules in both"],
  },
  "bridge-nf-call-off": {
    title: "Bridged packets bypass iptables",
    rival: "The CNI routes between pods and has no bridge, so the setting does not matter.",
    decide: ["sysctl net.bridge.bridge-nf-call-iptables", "0, or that there is no such file"],
  },
  "rp-filter-drop": {
    title: "Reverse path filtering drops packets",
    checks: ["rp-filter-drop", "reverse-path-rule"],
    rival: "Requests and replies take the same link, so the setting drops nothing.",
    decide: ["nstat -az TcpExtIPReversePathFilter", "a counter that grows"],
  },
  "conntrack-full": {
    title: "The conntrack table is full",
    checks: ["conntrack-near-limit"],
    rival: "The table was full some time ago, and today's fault is another.",
    decide: [
      "sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max",
      "a count near the limit",
    ],
  },
  "asymmetric-routing-conntrack-invalid": {
    title: "conntrack sees only one direction",
    checks: ["asymmetric-path"],
    rival: "The invalid packets are strays, and the connections fail for another reason.",
    decide: [
      "iptables-save -c | grep INVALID; conntrack -S; tcpdump -ni any host ADDRESS",
      "counters that grow, and only one direction of the connection",
    ],
  },
} as const;
