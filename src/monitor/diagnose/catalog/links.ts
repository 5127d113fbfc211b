import type { FaultTable } from "./terms.js";

/** Faults of addresses, ARP and interfaces. */
export const LINK_FAULTS = {
  "wrong-prefix-length": {
    title: "Wrong prefix length",
    checks: ["prefix-length-differs"],
    rival: "This prefix length is correct, and the other hosts or the cluster CIDRs are wrong.",
    decide: [
      "ip -br address",
      "a different prefix length than the gateway and the other hosts on the segment use",
    ],
  },
  "address-missing": {
    title: "Configured address is missing",
    checks: ["configuration-not-in-force"],
    rival: "The config files were edited but have not been applied yet.",
    decide: ["journalctl -b --grep ADDRESS", "that the host had the address, and which process removed it"],
  },
  "duplicate-address": ({ solicit }) => ({
    title: "Duplicate IP address",
    checks: ["duplicate-address"],
    rival: "The hosts are on separate networks that use the same address range.",
    decide: [solicit("-c 3", "INTERFACE", "ADDRESS"), "replies from two MAC addresses"],
  }),
  "node-ip-changed": {
    title: "Node IP has changed",
    checks: ["stated-address-missing"],
    rival: "The service started before the interface had its address.",
    decide: ["ip -br address", "that no interface has the old address"],
  },
  "wrong-node-ip": {
    title: "Wrong node IP",
    checks: ["node-ip-ambiguous", "pod-network-address"],
    rival: "The node IP is correct, but a firewall blocks the kubelet port.",
    decide: [
      "kubectl get nodes -o wide; ip -br address",
      "an INTERNAL-IP that is not on the interface that connects the nodes",
    ],
  },
  "dual-stack-node-ip": {
    title: "Mismatched IP families",
    rival: "The cluster should be IPv4-only, and the IPv6 CIDRs are a mistake.",
    decide: [
      "ip -br address; grep -r -e node-ip -e cidr /etc/rancher",
      "CIDRs of an IP family that is missing from `node-ip`",
    ],
  },
  "duplicate-machine-id": {
    title: "Duplicate machine ID",
    rival: "The address was assigned to both hosts manually or by a DHCP reservation.",
    decide: ["cat /etc/machine-id", "the same ID on each host"],
  },
  "duplicate-node-identity": {
    title: "Duplicate hostname, UUID or MAC",
    checks: ["duplicate-mac"],
    rival: "One host appears in the output under two names, or was reinstalled under its old name.",
    decide: [
      "hostname; cat /sys/class/dmi/id/product_uuid; ip -br link",
      "the same hostname, UUID or MAC address on two hosts",
    ],
  },
  "pod-cidr-overlaps-lan": {
    title: "Pod CIDR overlaps the LAN",
    checks: ["prefix-covers-pod-cidr"],
    rival: "The ranges overlap, but no address in the overlap is in use.",
    decide: ["ip route get ADDRESS", "that a LAN address is routed to a pod interface"],
  },
  "service-cidr-overlaps-pod-cidr": {
    title: "Service and pod CIDRs overlap",
    rival: "kube-proxy has not created the rules for the Service.",
    decide: ["kubectl get pods,svc -A -o wide", "pod and Service addresses in the same range"],
  },
  "docker-bridge-overlaps-route": ({ ip }) => ({
    title: "Container bridge hides a network",
    rival: "The path beyond the gateway is broken.",
    decide: [`${ip} route get ADDRESS`, "that a LAN address is routed to the Docker bridge"],
  }),
  "vip-on-two-hosts": {
    title: "Virtual IP on two hosts",
    checks: ["duplicate-address"],
    rival: "The address moved from one host to the other while they were being read.",
    decide: ["ip -br address", "the address on two hosts at the same moment"],
  },
  "vip-on-no-host": {
    title: "Virtual IP is unassigned",
    rival: "The address belongs to an external load balancer, which is down.",
    decide: ["journalctl -u keepalived -n 30", "that no server is MASTER (for kube-vip, check its pod logs)"],
  },
  "service-not-announced": {
    title: "No node announces a Service",
    checks: ["service-holder"],
    rival: "A failover was under way while the hosts were being read.",
    decide: ["arping -b -c 3 -I IFACE ADDRESS", "no reply"],
  },
  "service-announced-twice": {
    title: "Several nodes announce a Service",
    checks: ["service-holder"],
    rival: "A failover was under way while the hosts were being read.",
    decide: ["arping -b -c 3 -I IFACE ADDRESS", "replies from two MAC addresses"],
  },
  "vip-not-on-announcing-node": {
    title: "Announced virtual IP is missing",
    rival: "The sender's prefix is too long, so it sends local traffic to a gateway.",
    decide: [
      "ip -br address; ip neigh",
      "that the host which the ARP entry points to does not have the address",
    ],
  },
  "vrrp-blocked": {
    title: "VRRP advertisements are blocked",
    checks: ["vrrp-blocked"],
    rival: "The routers ignore each other because their `virtual_router_id` or passwords differ.",
    decide: [
      "tcpdump -ni any ip proto 112; iptables-save -c",
      "that the peer's advertisements do not arrive, or hit a DROP rule",
    ],
  },
  "vrid-collision": {
    title: "Duplicate VRRP router ID",
    rival: "Two members of the same group have different address lists or passwords.",
    decide: [
      "tcpdump -vni any ip proto 112",
      "advertisements with this `vrid` from a host outside the group",
    ],
  },
  "host-answers-for-others": ({ ip, arp }) => ({
    title: `Wrong host answers ${arp}`,
    checks: ["one-mac-many-addresses", "proxy-arp-shared-prefix"],
    rival: "The router learns wrong MAC addresses from flannel's VXLAN traffic.",
    decide: [
      `sysctl -a -r proxy_arp; ${ip} neigh show proxy; ss -0p; kubectl get svc -A`,
      `\`proxy_arp = 1\`, a proxy entry, or a process with an ${arp} socket plus a Service that uses a node's address`,
    ],
  }),
  "arp-flux-same-subnet": {
    title: "Two NICs in one subnet",
    checks: ["overlapping-connected-prefixes"],
    rival: "Two hosts have the same address.",
    decide: [
      "ip -br link; ip -br address; sysctl -a -r 'arp_(ignore|filter)'",
      "both MAC addresses on the same host, and both sysctls set to 0",
    ],
  },
  "arp-answered-by-all-nodes": {
    title: "Every node answers ARP",
    rival: "The load balancer moves the address from node to node.",
    decide: [
      "ip -br address show kube-ipvs0; sysctl net.ipv4.conf.all.arp_ignore",
      "the address on `kube-ipvs0`, and `arp_ignore = 0`",
    ],
  },
  "arp-off": ({ arp }) => ({
    title: `Host does not answer ${arp}`,
    rival: "The setting is intentional, but the host that should answer instead does not.",
    decide: ["tcpdump -ni any arp", `${arp} requests for the host's address, but no replies`],
  }),
  "foreign-neighbour": ({ arp, solicit }) => ({
    title: `Wrong ${arp} entry`,
    checks: ["neighbour-not-owner"],
    rival: `Another host sometimes answers ${arp} for ADDRESS. If so, the wrong entry will come back.`,
    decide: [solicit("-b -c 3", "INTERFACE", "ADDRESS"), "replies from `HOST` only"],
  }),
  "stale-neighbour-after-failover": ({ ip, arp, solicit }) => ({
    title: `Stale ${arp} entry after failover`,
    checks: ["neighbour-not-owner"],
    rival: "Two hosts hold the address at once.",
    decide: [
      `${ip} neigh; ${solicit("-c 3", "INTERFACE", "ADDRESS")}`,
      "that the cached MAC address differs from the one that replies",
    ],
  }),
  "mac-moved": {
    title: "MAC address changed or moved",
    checks: ["neighbour-not-owner"],
    rival: "The host really is on that port, and the wiring in the fleet file is wrong.",
    decide: ["tcpdump -eni any ether src MAC", "the host's frames arriving on a different port"],
  },
  "duplicate-mac": {
    title: "Duplicate MAC address",
    checks: ["duplicate-mac"],
    rival: "The hosts are on different segments, and the wiring in the fleet file is wrong.",
    decide: [
      "ip -br link | grep MAC",
      "this address on each host. The switch then sees it flap between ports",
    ],
  },
  "link-down": {
    title: "Interface is down",
    rival: "The interface is no longer in use, but the fleet file still lists it.",
    decide: ["journalctl -k --grep INTERFACE", "that the interface went down when the outage began"],
  },
  "nic-failed": {
    title: "NIC hangs or is gone",
    rival: "The driver has reset the NIC and it works again, so the outage has another cause.",
    decide: [
      "journalctl -k --grep INTERFACE",
      "that these messages began with the outage, and that they repeat",
    ],
  },
  "port-left-bridge": {
    title: "Port detached from its bridge",
    rival: "The port belongs to a bridge that no longer exists.",
    decide: ["journalctl -k --grep INTERFACE", "that the port was detached when the outage began"],
  },
  "host-cut-off": ({ solicit }) => ({
    title: "Host is down or disconnected",
    rival: "The host is up, but its firewall blocks all traffic or its address has changed.",
    decide: [solicit("-c 3", "INTERFACE", "ADDRESS"), "no replies"],
  }),
  "l2-loop-mac-flap": {
    title: "Layer 2 loop",
    rival: "Two machines have the same MAC address, or a VM has migrated.",
    decide: ["tcpdump -Q in -eni UPLINK ether src MAC", "the host's own frames coming back"],
  },
  "vlan-tag-mismatch": {
    title: "VLAN tag mismatch",
    rival: "A firewall drops the packets, or DHCP does not answer in this VLAN.",
    decide: [
      "bridge vlan show; tcpdump -eni UPLINK arp",
      "ARP requests with a VLAN tag that the replies or the uplink do not have",
    ],
  },
  "mtu-mismatch": {
    title: "MTU mismatch",
    checks: ["mtu-differs", "mtu-too-small-for-overlay"],
    rival: "The other end is overloaded, or a proxy is stalling the connection.",
    decide: [
      "ip link; ping -c 1 -M do -s $((MTU - 28)) PEER",
      "different MTUs along the path, or no reply although a normal ping works",
    ],
  },
} satisfies FaultTable;
