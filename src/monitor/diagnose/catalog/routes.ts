/** Faults of routes and policy rules. */
export const ROUTE_FAULTS = {
  "no-default-route": {
    title: "A host has no default route",
    rival: "The default route is in another table, or was left out of the paste.",
    decide: ["ip route show table all default", "nothing"],
  },
  "default-route-metric-tie": {
    title: "Two default routes have the same metric",
    checks: ["two-default-routes"],
    rival: "Rules by source address give each link its own table, so the order does not matter.",
    decide: [
      "ip rule; ip route get 192.0.2.1 from ADDRESS",
      "another link than the one that has the address",
    ],
  },
  "default-route-unusable-source": {
    title: "The default route has an unusable source address",
    rival: "The gateway does not forward.",
    decide: ["ip route get 192.0.2.1", "a `src` that the gateway has no way back to"],
  },
  "wrong-gateway": {
    title: "A host uses the wrong gateway",
    rival: "The gateway is meant, and is down.",
    decide: ["ip neigh", "no entry for the gateway, or that of a host which does not route"],
  },
  "gateway-not-onlink": {
    title: "A gateway is not on-link",
    checks: ["next-hop-not-onlink"],
    rival: "The link was down or had no address yet when the route was added.",
    decide: ["ip route get GATEWAY", "`Network is unreachable`, or a `via`"],
  },
  "ipv6-ra-ignored-forwarding": {
    title: "Forwarding disables IPv6 router advertisements",
    rival: "networkd or NetworkManager hears the routers in the kernel's place, or no router advertises.",
    decide: [
      "ip -6 route show default; sysctl -a -r 'ipv6.*(forwarding|accept_ra)$'",
      "no route or one that expires, 1 for `forwarding`, and no 2 for `accept_ra`",
    ],
  },
  "suboptimal-next-hop": {
    title: "A gateway redirects to another next hop",
    checks: ["redirects-expected"],
    rival: "The redirects do no harm, and packets are lost elsewhere.",
    decide: ["ip route get ADDRESS", "the gateway that redirects, not the next hop that it names"],
  },
  "routing-loop": {
    title: "Packets loop between routers",
    checks: ["loop"],
    rival: "The packets were sent with a small TTL, as `traceroute` does.",
    decide: ["traceroute -n ADDRESS", "the same hops again and again"],
  },
  "route-missing": {
    title: "A configured route is missing",
    checks: ["configuration-not-in-force"],
    rival: "The files were edited, and are not in force yet.",
    decide: [
      "journalctl -b --grep LINK",
      "when the link went down or was set up anew, if no person changed the route",
    ],
  },
  "route-shadows": {
    title: "A route hides the right one",
    checks: ["route-refuses-host"],
    rival: "The route is meant, and a firewall drops the packets.",
    decide: ["ip route get ADDRESS", "another way than the segment's own link for a neighbour"],
  },
  "dhcp-route-blackhole": {
    title: "A route from DHCP leads nowhere",
    rival: "The route is meant, and the destination itself is down.",
    decide: ["ping -c 1 ADDRESS; ping -c 1 -I DEFAULT-LINK ADDRESS", "an answer only to the second"],
  },
  "policy-rules-missing": {
    title: "A policy rule is missing",
    rival: "The output was cut.",
    decide: ["ip rule", "no rule for the table"],
  },
  "policy-rule-shadows-main": {
    title: "A policy rule hides the main table",
    rival: "A firewall rule or `rp_filter` drops the packets.",
    decide: [
      "ip rule; ip route show table all; ip route get POD from NODE",
      "a rule before 32766 whose table lacks the pod's route",
    ],
  },
  "networkd-flushed-foreign-config": {
    title: "networkd has removed routes, rules or addresses",
    rival: "The link went down, and the kernel removed the routes.",
    decide: ["ip monitor route rule", "deletions when networkd restarts or `netplan apply` runs"],
  },
} as const;
