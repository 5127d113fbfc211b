import {
  DEFAULT_RULES,
  type Host,
  LOCAL_TABLE,
  linkOf,
  MAIN_TABLE,
  nodeIpIn,
  type Route,
  type Rule,
  routeText,
  ruleText,
} from "#model/index.js";
import {
  contains,
  covers,
  FAMILIES,
  familyOf,
  formatIp,
  formatPrefix,
  type Ip,
  offsetIp,
  type Prefix,
} from "#model/ip/index.js";
import { isClusterLink, nodeAddressOf } from "#model/nodes/index.js";
import { compileHost, lookupRoute, matchesRule } from "#simulate/dataplane/index.js";
import { clustersOf, type MemberView } from "../facts/cluster-view.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A node's policy rule comes before the table `main`, and rejects packets for pods or finds another route for
 * them. The CNI's routes are then never used. For example, with `from 10.0.0.11 lookup 100` and only a default route in
 * table 100, the node's replies to pods go to the gateway. The check needs only the cluster's `podCidr`, so it works
 * with any CNI. It tries the node's own connections, its replies from the node address, and packets between pods.
 *
 * It is only a warning if the rule covers just a part of the pod network, or if the node has the bridge `cni0`, whose
 * flows are simulated. A table with its own routes into the pod network is not reported.
 *
 * **Fix:** Remove the rule, or put `to POD-CIDR lookup main` before it.
 */
export const ruleCapturesPods = defineRule({
  name: "rule-captures-pods",
  families: FAMILIES,
  harm: "breaks",
  title: "A policy rule captures traffic to pods",
  explanation:
    "A CNI puts its routes to pods into the table `main`. If an earlier rule finds any route, even a default route, the kernel never looks there.",
  check: (input) =>
    clustersOf(input).flatMap(({ members, podCidr }) =>
      members.flatMap((member) => checkNode(member, podCidr)),
    ),
});

interface Capture {
  readonly rule: Rule;
  /** null if the rule itself rejects the packet. */
  readonly route: Route | null;
  readonly source: Ip;
}

/** Tries the node's new connections, its replies from the node address, and packets between pods. */
function checkNode({ host, k3s }: MemberView, pods: Prefix): readonly Found[] {
  if (host.rules.every(({ priority }) => DEFAULT_RULES.some((rule) => rule.priority === priority))) return [];
  const family = familyOf(pods.address);
  const sources = [
    family.unspecified,
    nodeIpIn(k3s, family) ?? nodeAddressOf(host),
    offsetIp(pods.address, 3),
  ];
  const parts = host.rules.flatMap(({ to }) => (to !== null && covers(pods, to) ? to.address : []));
  const destinations = [offsetIp(pods.address, 2), ...parts];
  const capture = sources
    .filter((source) => source !== null)
    .flatMap((source) => destinations.flatMap((destination) => findCapture(host, source, destination) ?? []))
    .find(({ route }) => route === null || !mayLeadToPods(host, route, pods));
  return capture === undefined ? [] : [describe(host, capture, pods)];
}

/** The rule that decides before `main` is asked, or null. */
function findCapture(host: Host, source: Ip, destination: Ip): Capture | null {
  const compiled = compileHost(host);
  const key = {
    source,
    destination,
    incoming: null,
    outgoing: null,
    pick: (paths: readonly Route[]) => paths[0],
  };
  for (const rule of compiled.rules.filter((each) => matchesRule(each, key))) {
    const table = rule.action.kind === "lookup" ? rule.action.table : null;
    if (table === MAIN_TABLE) return null;
    if (table === LOCAL_TABLE) continue;
    const found = lookupRoute(compiled, key, [rule]);
    if (found.kind === "found" || found.kind === "refused") return { rule, route: found.route, source };
    if (found.kind !== "none") return null;
  }
  return null;
}

/** Some CNIs and VPNs keep their routes to pods in a table of their own. */
function mayLeadToPods(host: Host, route: Route, pods: Prefix): boolean {
  const link = route.link === null ? null : linkOf(host, route.link);
  if (link !== null && isClusterLink(link)) return true;
  return host.routes.some(
    ({ table, destination }) =>
      table === route.table && destination.length > pods.length && covers(pods, destination),
  );
}

function describe(host: Host, { rule, route, source }: Capture, pods: Prefix): Found {
  const network = formatPrefix(pods);
  const sender = contains(pods, source) ? "pods" : `\`${formatIp(source)}\``;
  const traffic = source === familyOf(source).unspecified ? "traffic" : `traffic from ${sender}`;
  // A rule for one node's pods may lead to that node. The flows of a simulated pod network show exactly what is lost.
  const isForAll = rule.to === null || rule.isInverted || covers(rule.to, pods);
  const isSimulated = host.links.some(({ name }) => name === "cni0");
  return {
    severity: isForAll && !isSimulated ? "error" : "warning",
    parts: [`${host.id} ${network}`],
    message: `On \`${host.id}\`, the rule \`${ruleText(rule)}\` captures ${traffic} to the pod network \`${network}\`, so the CNI's routes are not used.`,
    host: host.id,
    source: route?.source ?? null,
    evidence: [
      `its priority ${rule.priority} comes before the table \`main\``,
      ...(route === null ? [] : [`it finds \`${routeText(route)}\``]),
    ],
    wayOut: `Remove the rule, or add \`to ${network} lookup main\` with a priority below ${rule.priority}.`,
  };
}
