/** Faults of addresses, ARP and interfaces. */
export const LINK_FAULTS = {
  "wrong-prefix-length": {
    title: "An address has the wrong prefix length",
    checks: ["prefix-length-differs"],
    rival: "The prefix is as it was meant, and the other hosts or the cluster's ranges are wrong.",
    decide: ["ip -br address", "another length than on the gateway and on the other hosts of the segment"],
  },
  "address-missing": {
    title: "A configured address is missing",
    checks: ["configuration-not-in-force"],
    rival: "The files were edited, and are not in force yet.",
    decide: ["journalctl -b --grep ADDRESS", "that the host had the address, and who took it away"],
  },
  "duplicate-address": {
    title: "Two hosts have the same address",
    checks: ["duplicate-address"],
    rival: "The hosts are in separate networks that use the same numbers.",
    decide: ["arping -c 3 -I LINK ADDRESS", "answers from two Ethernet addresses, when a third host asks"],
  },
  "node-ip-changed": {
    title: "A node's address has changed",
    checks: ["stated-address-missing"],
    rival: "The service started before the link had its address.",
    decide: ["ip -br address", "that the address is on no link"],
  },
  "wrong-node-ip": {
    title: "A node uses the address of the wrong interface",
    checks: ["node-ip-ambiguous"],
    rival: "The address is meant, and a firewall blocks the kubelet's port.",
    decide: [
      "kubectl get nodes -o wide; ip -br address",
      "an INTERNAL-IP that is not on the link between the nodes",
    ],
  },
  "dual-stack-node-ip": {
    title: "The node IP lacks an IP family of the cluster",
    rival: "The IPv6 ranges are a mistake, and the cluster is to have IPv4 alone.",
    decide: [
      "ip -br address; grep -r -e node-ip -e cidr /etc/rancher",
      "ranges of a family that `node-ip` lacks",
    ],
  },
  "duplicate-machine-id": {
    title: "Cloned hosts share a machine ID",
    rival: "The address was given to both hosts by hand, or by a reservation.",
    decide: ["cat /etc/machine-id", "the same on each host"],
  },
  "duplicate-node-identity": {
    title: "Nodes share a name, UUID or MAC address",
    checks: ["duplicate-mac"],
    rival: "One host stands in the paste under two names, or was installed anew under its old name.",
    decide: [
      "hostname; cat /sys/class/dmi/id/product_uuid; ip -br link",
      "a name, a UUID or an Ethernet address on two hosts",
    ],
  },
  "pod-cidr-overlaps-lan": {
    title: "The pod CIDR overlaps a site network",
    checks: ["prefix-covers-pod-cidr"],
    rival: "The ranges overlap, but no address that is in use lies in both.",
    decide: ["ip route get ADDRESS", "a link of the pod network for an address of the site"],
  },
  "service-cidr-overlaps-pod-cidr": {
    title: "The service CIDR overlaps the pod CIDR",
    rival: "kube-proxy has not written the rules of the Service.",
    decide: ["kubectl get pods,svc -A -o wide", "addresses of pods and of Services in the same range"],
  },
  "docker-bridge-overlaps-route": {
    title: "A container bridge hides a site network",
    rival: "The way beyond the gateway is broken.",
    decide: ["ip route get ADDRESS", "Docker's bridge for an address of the site"],
  },
  "vip-on-two-hosts": {
    title: "Two hosts hold one virtual IP",
    checks: ["duplicate-address"],
    rival: "The address moved between the two looks.",
    decide: ["ip -br address", "the address on two hosts at the same moment"],
  },
  "vip-on-no-host": {
    title: "No host holds the virtual IP",
    rival: "A load balancer outside the fleet has it, and is down.",
    decide: [
      "journalctl -u keepalived -n 30",
      "that no server is MASTER (kube-vip: see the log of its pods)",
    ],
  },
  "vip-not-on-announcing-node": {
    title: "A host announces a virtual IP that it lacks",
    rival: "The sender's prefix is too long, so it uses a gateway for a neighbour.",
    decide: [
      "ip -br address; ip neigh",
      "the address on no link of the host that the neighbour entry leads to",
    ],
  },
  "vrrp-blocked": {
    title: "VRRP advertisements are blocked",
    rival: "The routers differ in `virtual_router_id` or in their password, and ignore each other.",
    decide: [
      "tcpdump -ni any ip proto 112; iptables-save -c",
      "the other's advertisements missing, or arriving and counted by a rule that drops",
    ],
  },
  "vrid-collision": {
    title: "Two VRRP groups share a router ID",
    rival: "Two members of the same group have different lists of addresses, or different passwords.",
    decide: [
      "tcpdump -vni any ip proto 112",
      "advertisements with this `vrid` from a host outside of the group",
    ],
  },
  "host-answers-for-others": {
    title: "Wrong host answers ARP",
    checks: ["one-mac-many-addresses", "proxy-arp-shared-prefix"],
    rival: "flannel's VXLAN makes the router learn wrong Ethernet addresses.",
    decide: [
      "sysctl -a -r proxy_arp; ip neigh show proxy; ss -0p; kubectl get svc -A",
      "a `proxy_arp` of 1, an entry, or a program with an ARP socket and a Service with a node's address",
    ],
  },
  "arp-flux-same-subnet": {
    title: "Two NICs of a host are in one subnet",
    checks: ["overlapping-connected-prefixes"],
    rival: "Two hosts have the same address.",
    decide: [
      "ip -br link; ip -br address; sysctl -a -r 'arp_(ignore|filter)'",
      "both Ethernet addresses on one host, and settings of 0",
    ],
  },
  "arp-answered-by-all-nodes": {
    title: "Every node answers ARP for a Service",
    rival: "The load balancer moves the address from node to node.",
    decide: ["ip -br address show kube-ipvs0; sysctl net.ipv4.conf.all.arp_ignore", "the address, and 0"],
  },
  "arp-off": {
    title: "A host does not answer ARP",
    rival: "It is meant, and whoever should answer in its place does not.",
    decide: ["tcpdump -ni any arp", "requests for its address, and no reply"],
  },
  "foreign-neighbour": {
    title: "A neighbour entry has the wrong MAC address",
    checks: ["neighbour-not-owner"],
    rival: "Somebody answers ARP with MAC now and then, and the entry comes back.",
    decide: ["arping -b -c 3 -I LINK ADDRESS", "answers of `HOST` alone"],
  },
  "stale-neighbour-after-failover": {
    title: "A neighbour entry is stale after a failover",
    checks: ["neighbour-not-owner"],
    rival: "Two hosts hold the address at once.",
    decide: [
      "ip neigh; arping -c 3 -I LINK ADDRESS",
      "on a client, another Ethernet address in the cache than in the answers",
    ],
  },
  "mac-moved": {
    title: "Frames go to an old MAC address or bridge port",
    checks: ["neighbour-not-owner"],
    rival: "The host is behind that port, and the wiring of the fleet file is wrong.",
    decide: ["tcpdump -eni any ether src MAC", "its frames at another port"],
  },
  "duplicate-mac": {
    title: "Two hosts have the same MAC address",
    checks: ["duplicate-mac"],
    rival: "They are in different segments, and the wiring of the fleet file is wrong.",
    decide: [
      "bridge monitor fdb | grep MAC",
      "on the switch or hypervisor that the address changes its port",
    ],
  },
  "link-down": {
    title: "An interface is down",
    rival: "The link is not in use, and the fleet file still names it.",
    decide: ["journalctl -k --grep LINK", "that it went down when the outage began"],
  },
  "port-left-bridge": {
    title: "A port has left its bridge",
    rival: "The port belongs to a bridge that is gone.",
    decide: ["journalctl -k --grep LINK", "that it left the bridge when the outage began"],
  },
  "host-cut-off": {
    title: "A host is off or disconnected",
    rival: "A firewall or another address on the host keeps everybody out.",
    decide: ["arping -c 3 ADDRESS", "on a neighbour that nobody answers"],
  },
  "l2-loop-mac-flap": {
    title: "Frames loop between bridges",
    rival: "Two machines have the same Ethernet address, or a guest has moved.",
    decide: ["tcpdump -Q in -eni UPLINK ether src MAC", "the host's own frames coming back"],
  },
  "vlan-tag-mismatch": {
    title: "The ends of a link disagree on a VLAN tag",
    rival: "A firewall drops the packets, or DHCP does not answer in this VLAN.",
    decide: [
      "bridge vlan show; tcpdump -eni UPLINK arp",
      "requests with a tag that the answers or the uplink do not have",
    ],
  },
  "mtu-mismatch": {
    title: "MTUs on a path do not match",
    checks: ["mtu-differs", "mtu-too-small-for-overlay"],
    rival: "The other end is overloaded, or a proxy holds the connection.",
    decide: [
      "ip link; ping -c 1 -M do -s $((MTU - 28)) PEER",
      "different MTUs on the way, or no answer while a plain `ping` gets one",
    ],
  },
} as const;
