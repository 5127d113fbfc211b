import type { Host, Route, Source } from "#model/index.js";
import { isOwnDoubt, snapshotIn } from "#model/index.js";
import { FAMILIES, familyOf, formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { alternatives, connectedLine, gatewayRoutes, isGatewayOnlink, routeText } from "../facts/next-hop.js";
import { isGatewayNotOnlink, refusalsOf, refusedRoute } from "../facts/refusals.js";
import { type CheckInput, defineRule, type Found, foundOfIssue } from "../findings/rule.js";

/**
 * @check A route's gateway is not in a connected subnet, so the kernel rejects the route at boot. An example is the
 * gateway `10.0.0.1` on a host with `10.10.0.2/16`. A running host may
 * [still have the route](#route-not-from-cold-boot) from an earlier address. The finding is only a warning if a NixOS
 * host may have a further address that Pointsman could not evaluate.
 *
 * **Fix:** Use a gateway in a connected subnet. Or, if it is on the same segment, mark the route on-link:
 *
 * - NixOS: `options.onlink = ""`
 * - ifupdown: `post-up ip route add ... onlink`
 * - networkd: `GatewayOnLink=yes`
 * - netplan: `on-link: true`
 */
export const nextHopNotOnlink = defineRule({
  name: "next-hop-not-onlink",
  families: FAMILIES,
  title: "A gateway is not on-link",
  explanation:
    "A gateway must be in a connected subnet, or the route must be marked `onlink`. Otherwise the kernel rejects it with `Nexthop has invalid gateway`. A route added before a prefix change lasts until the next reboot or link flap.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const refused = refusalsOf(input)
    .filter(isGatewayNotOnlink)
    .map((refusal) => {
      const route = refusedRoute(refusal);
      const gateway = route?.gateway ?? null;
      const { at, issue } = refusal;
      if (at === null || route === null || gateway === null) return foundOfIssue(issue, "error", null);
      return describe(input, { host: at.host, route, gateway, source: issue.source, refusal: issue.message });
    });
  const alive = [...input.snapshot.hosts.values()]
    .flatMap(gatewayRoutes)
    .filter(({ host, route, gateway, link }) => !route.isOnlink && !isGatewayOnlink(host, link, gateway))
    .map(({ host, route, gateway }) =>
      describe(input, { host, route, gateway, source: route.source, refusal: null }),
    );
  return [...refused, ...alive];
}

interface Case {
  readonly host: Host;
  readonly route: Route;
  readonly gateway: Ip;
  readonly source: Source | null;
  /** The boot's error, or null if the route still exists. */
  readonly refusal: string | null;
}

function describe(input: CheckInput, { host, route, gateway, source, refusal }: Case): Found {
  const cause = `Gateway \`${formatIp(gateway)}\` is not in any subnet of \`${host.id}\``;
  const isUnsure = refusal !== null && mayHaveOtherAddress(host);
  const effect =
    refusal === null
      ? "will be lost at the next reboot or link flap"
      : `will be rejected at boot${isUnsure ? ", unless the unknown settings add an address" : ""}`;
  return {
    severity: isUnsure ? "warning" : "error",
    message: `${cause}, so the route \`${routeText(route)}\` ${effect}.`,
    host: host.id,
    source,
    evidence: [
      connectedLine(host),
      refusal ??
        `the route is active, but adding it again would fail with \`${isIPv6(gateway) ? "No route to host" : "Nexthop has invalid gateway"}\``,
    ],
    shared: {
      fault: `Gateway \`${formatIp(gateway)}\` is not in a connected subnet, so these routes ${effect}.`,
      cells: [routeText(route)],
    },
    wayOut: fix(input, host, gateway),
  };
}

/** Any unknown setting may hide a host's only address. Beside a known one, it must be about addresses. */
function mayHaveOtherAddress({ addresses, unmodelled }: Host): boolean {
  const hasNone = addresses.every(({ scope }) => scope !== "global");
  return unmodelled.some(
    (issue) => isOwnDoubt(issue) && (hasNone || /\.address(?:es)?\b/i.test(issue.about?.[0] ?? "")),
  );
}

function fix(input: CheckInput, host: Host, gateway: Ip): string {
  const snapshot = snapshotIn(input.booted ?? input.snapshot, familyOf(gateway));
  const onlink = `If \`${formatIp(gateway)}\` really is on this link, add \`onlink\` to the route.`;
  // Nodes and hypervisors forward for their pods and guests, which does not make them routers.
  const best = alternatives(snapshot, host, gateway).find(
    ({ host: other }) =>
      other.addresses.some(({ ip }) => ip === gateway) ||
      input.fleet?.hosts.some(({ id, role }) => id === other.id && role === "router"),
  );
  if (best !== undefined)
    return `Use a gateway in a connected subnet, such as \`${formatIp(best.address.ip)}\` (\`${best.host.id}\`). ${onlink}`;
  return `Give a router an address in a connected subnet and use that as the gateway. ${onlink}`;
}
