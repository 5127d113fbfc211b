import type { FaultTable } from "./terms.js";

/** Faults of routes and policy rules. */
export const ROUTE_FAULTS = {
  "no-default-route": ({ ip }) => ({
    title: "No default route",
    rival: "The default route is in another table, or was left out of the paste.",
    decide: [`${ip} route show table all default`, "nothing"],
  }),
  "default-route-metric-tie": {
    title: "Default routes with equal metrics",
    checks: ["two-default-routes"],
    rival: "Source-based policy rules give each interface its own table, so the order does not matter.",
    decide: [
      "ip rule; ip route get 192.0.2.1 from ADDRESS",
      "an outgoing interface that does not have the source address",
    ],
  },
  "default-route-unusable-source": {
    title: "Unusable source on default route",
    rival: "The gateway does not forward packets.",
    decide: ["ip route get 192.0.2.1", "a `src` address that the gateway has no route to"],
  },
  "wrong-gateway": ({ ip }) => ({
    title: "Wrong default gateway",
    rival: "The gateway address is correct, but the gateway is down.",
    decide: [`${ip} neigh`, "no entry for the gateway, or the MAC address of a host that is not a router"],
  }),
  "gateway-not-onlink": {
    title: "Gateway is not on-link",
    checks: ["next-hop-not-onlink"],
    rival: "The interface was down or had no address yet when the route was added.",
    decide: ["ip route get GATEWAY", "`Network is unreachable`, or a route via another gateway"],
  },
  "ipv6-ra-ignored-forwarding": {
    title: "Forwarding disables IPv6 router advertisements",
    rival:
      "networkd or NetworkManager handles router advertisements instead of the kernel, or no router sends any.",
    decide: [
      "ip -6 route show default; sysctl -a -r 'ipv6.*(forwarding|accept_ra)$'",
      "a missing or expiring default route, `forwarding = 1`, and `accept_ra` other than 2",
    ],
  },
  "suboptimal-next-hop": {
    title: "Suboptimal next hop",
    checks: ["redirects-expected"],
    rival: "The redirects are harmless, and packets are lost elsewhere.",
    decide: [
      "ip route get ADDRESS",
      "a route via the gateway that sends the redirects, instead of the direct next hop",
    ],
  },
  "routing-loop": {
    title: "Routing loop",
    checks: ["loop"],
    rival: "The packets were sent with a low TTL, for example by `traceroute`.",
    decide: ["traceroute -n ADDRESS", "the same hops repeating"],
  },
  "route-missing": {
    title: "Configured route is missing",
    checks: ["configuration-not-in-force"],
    rival: "The config files were edited but have not been applied yet.",
    decide: [
      "journalctl -b --grep INTERFACE",
      "that the interface went down or was reconfigured, unless the route was changed manually",
    ],
  },
  "route-shadows": ({ ip }) => ({
    title: "Wrong route takes precedence",
    checks: ["route-refuses-host"],
    rival: "The route is intentional, and a firewall drops the packets.",
    decide: [`${ip} route get ADDRESS`, "that a host on the local subnet is not reached directly"],
  }),
  "dhcp-route-blackhole": {
    title: "Bad route from DHCP",
    rival: "The route is correct, but the destination is down.",
    decide: [
      "ping -c 1 ADDRESS; ping -c 1 -I DEFAULT-INTERFACE ADDRESS",
      "that only the second ping gets a reply",
    ],
  },
  "policy-rules-missing": ({ ip }) => ({
    title: "Missing policy rule",
    rival: "The output was truncated.",
    decide: [`${ip} rule`, "no rule for the table"],
  }),
  "policy-rule-shadows-main": ({ ip }) => ({
    title: "Policy rule overrides main table",
    rival: "A firewall rule or `rp_filter` drops the packets.",
    decide: [
      `${ip} rule; ${ip} route show table all; ${ip} route get POD-IP from NODE-IP`,
      "a rule before 32766 whose table has no route to the pod",
    ],
  }),
  "networkd-flushed-foreign-config": {
    title: "networkd removed unmanaged configuration",
    rival: "The interface went down, and the kernel removed its routes.",
    decide: ["ip monitor route rule", "deletions when networkd restarts or `netplan apply` runs"],
  },
  "dropped-by-host": ({ ip }) => ({
    title: "Host drops the packets",
    rival: "The packets are lost before they reach this host.",
    decide: [
      `${ip} route get ADDRESS; nstat`,
      "the route that the packets take, and a rising count of drops",
    ],
  }),
} satisfies FaultTable;
