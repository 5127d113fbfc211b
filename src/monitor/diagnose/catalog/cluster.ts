import type { FaultTable } from "./terms.js";

/** Faults of the pod network, etcd and firewalls. */
export const CLUSTER_FAULTS = {
  "nm-manages-cni": {
    title: "NetworkManager manages a CNI interface",
    rival: "NetworkManager only lists the interface, and the CNI itself has failed.",
    decide: [
      "nmcli device status",
      "a CNI interface that is neither `unmanaged` nor `connected (externally)`",
    ],
  },
  "dhcp-client-manages-cni": {
    title: "DHCP client configures a CNI interface",
    rival: "The address is left over from an earlier pod CIDR, or was added by hand.",
    decide: ["ip -br address", "an address from outside the pod CIDR on a CNI interface"],
  },
  "cni-link-missing": {
    title: "Missing tunnel interface",
    rival: "The host is no longer a node of this cluster.",
    decide: [
      "journalctl -b --grep flannel",
      "that flannel has lost its interface or is waiting, for example on a webhook that rejects the node",
    ],
  },
  "cni-routes-missing": ({ ip }) => ({
    title: "Missing routes to pods",
    rival: "The other nodes have left the cluster, or the output was truncated.",
    decide: [
      `${ip} route; kubectl get nodes -o custom-columns=:metadata.name,:spec.podCIDR`,
      "a node whose pod CIDR has no route",
    ],
  }),
  "hostgw-dead-gateway": {
    title: "Unreachable host-gw gateway",
    checks: ["host-gw-across-segments"],
    rival: "The other node is reachable but does not forward packets to its pods.",
    decide: [
      "ip route get GATEWAY; ping -c 1 GATEWAY; kubectl get nodes -o wide",
      "a gateway that is not directly connected, or that no longer belongs to a node",
    ],
  },
  "vtep-mac-mismatch": ({ ip }) => ({
    title: "Wrong VXLAN endpoint entry",
    rival: "The tunnel's UDP port is blocked.",
    decide: [
      "ip link show type vxlan; kubectl get node NODE -o yaml | grep -i -e VtepMAC -e TunnelMAC",
      `two different MAC addresses, or one that differs from \`${ip} neigh\` on the other nodes`,
    ],
  }),
  "vxlan-wrong-source": {
    title: "Wrong VXLAN source address",
    checks: ["flannel-link-ambiguous", "pod-network-address"],
    rival: "The interface is correct, but the tunnel's UDP port is blocked.",
    decide: [
      "ip -d link show type vxlan; tcpdump -ni any udp port 8472",
      "a `local` or source address that the other nodes cannot reach",
    ],
  },
  "vxlan-checksum-offload": {
    title: "Checksum offload corrupts VXLAN packets",
    rival:
      "The port is blocked. Bad checksums in a capture on the sender are normal, because the NIC fills them in later.",
    decide: [
      "ethtool -k TUNNEL | grep tx-checksum-ip-generic; nstat -az UdpInCsumErrors",
      "`on` for the sender's tunnel interface, and a rising counter on the receiver",
    ],
  },
  "etcd-peer-url-stale": {
    title: "Outdated etcd peer URL",
    rival: "The server still has its old address, but picked the address of a different interface.",
    decide: [
      "etcdctl member list; ip -br address",
      "a peer URL with an address that its server does not have",
    ],
  },
  "etcd-quorum-lost-renumber": {
    title: "etcd lost quorum after renumbering",
    rival: "The other members are down, or a firewall blocks port 2380.",
    decide: ["etcdctl member list; ip -br address", "peer URLs with addresses that no server has any more"],
  },
  "etcd-member-down": {
    title: "etcd member is down",
    checks: ["member-not-running"],
    rival: "The member is running, but the network path to it is broken.",
    decide: ["systemctl status k3s; ss -ltn sport = 2380", "that nothing is listening on port 2380"],
  },
  "etcd-without-leader": {
    title: "etcd has no leader",
    rival: "An election was in progress when the hosts were read.",
    decide: ["curl -s http://127.0.0.1:2381/metrics | grep has_leader", "0, and still 0 a minute later"],
  },
  "service-down": {
    title: "Kubernetes component is down",
    checks: ["member-not-running"],
    rival: "The node was restarting while the hosts were read.",
    decide: ["systemctl status 'k3s*' 'rke2*' kubelet", "that the service has stopped"],
  },
  "vxlan-port-blocked": {
    title: "VXLAN port is blocked",
    checks: ["cluster-port-closed"],
    rival: "The packets arrive, but are dropped because of a bad checksum or a wrong VXLAN endpoint.",
    decide: [
      "tcpdump -ni any udp port 8472 or udp port 4789",
      "packets that leave one node but never reach the other node or its tunnel interface",
    ],
  },
  "host-firewall-drops-cluster-ports": ({ arp }) => ({
    title: "Firewall blocks a cluster port",
    checks: ["cluster-port-closed"],
    rival: `The other host is down, so ${arp} requests for it get no reply.`,
    decide: [
      "ping -c 1 ADDRESS; nc -vz ADDRESS PORT",
      "that `ping` works, while `nc` times out or reports `No route to host`",
    ],
  }),
  "host-firewall-drops-pod-cidr": {
    title: "Firewall blocks the pod network",
    rival: "`bridge-nf-call-iptables` is off, so replies between pods on the same bridge bypass NAT.",
    decide: [
      "iptables-save -c; nft list ruleset",
      "a rising counter on a rule that blocks packets from the pod interface",
    ],
  },
  "forward-drop": ({ iptables, forwarding }) => ({
    title: "Host does not forward packets",
    checks: ["forward-drops-pods", "next-hop-does-not-forward"],
    rival: "The host has nothing to forward, or an earlier rule accepts the packets.",
    decide: [
      `${iptables} -nvL FORWARD; sysctl ${forwarding}`,
      `\`${forwarding} = 0\`, or a rising counter on the chain policy or a REJECT rule`,
    ],
  }),
  "iptables-backend-mix": {
    title: "Both iptables backends have rules",
    checks: ["two-firewall-back-ends"],
    rival: "One of the two backends has only empty tables.",
    decide: ["iptables-legacy-save | grep -c ^-A; iptables-nft-save | grep -c ^-A", "rules in both backends"],
  },
  "bridge-nf-call-off": {
    title: "Bridged packets bypass iptables",
    rival: "The CNI routes between pods and has no bridge, so the setting does not matter.",
    decide: ["sysctl net.bridge.bridge-nf-call-iptables", "0, or that there is no such file"],
  },
  "rp-filter-drop": {
    title: "Reverse path filtering drops packets",
    checks: ["rp-filter-drop", "reverse-path-rule"],
    rival: "Requests and replies use the same interface, so `rp_filter` drops nothing.",
    decide: ["nstat -az TcpExtIPReversePathFilter", "a rising counter"],
  },
  "conntrack-full": {
    title: "conntrack table is full",
    checks: ["conntrack-near-limit"],
    rival: "The table was full earlier, and this outage has a different cause.",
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
      "rising counters, and packets in one direction only",
    ],
  },
} satisfies FaultTable;
