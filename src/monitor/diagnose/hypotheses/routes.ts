import {
  DEFAULT_RULES,
  EMPTY_IPV6,
  type Host,
  isDefaultRoute,
  isSameDestination,
  isSameWay,
  LOCAL_TABLE,
  MAIN_TABLE,
  mayHaveRole,
  type Route,
  type Rule,
  roleOf,
  routeText,
} from "#model/index.js";
import { contains, covers, formatIp, formatPrefix, type Ip } from "#model/ip/index.js";
import { isClusterLink, nodeAddressOf } from "#model/nodes/index.js";
import { shellCommand } from "#model/text/index.js";
import { isSet } from "#simulate/live/index.js";
import { FAULTS, faultIn } from "../catalog/faults.js";
import { sample, walk } from "../scene/flows.js";
import { termsOn } from "../scene/routers.js";
import type { Scene } from "../scene/scene.js";
import type { Observed } from "../scene/symptoms.js";
import { fixed, type Hypothesis, type Suspect, withHost } from "./hypothesis.js";

/** Missing routes and policy rules, and those that may override the correct ones. */
export const suspectRoutes: Suspect = (scene, observed) => {
  const met = findMet(scene, observed);
  return scene.hosts.flatMap((host) => {
    const ends = [...(met.get(host.id) ?? [])];
    const files = scene.files.get(host.id);
    const rules = files?.rules ?? (host.isIpv6View ? EMPTY_IPV6.rules : DEFAULT_RULES);
    const isOfPods = ({ link }: Route): boolean =>
      host.links.some((each) => each.name === link && isClusterLink(each));
    const isOwn = (route: Route): boolean => isSet(route) && route.table !== LOCAL_TABLE && !isOfPods(route);
    const isGone = (route: Route): boolean => !host.routes.some((each) => isSameWay(each, route));
    const isKnown = (rule: Rule): boolean => rules.some((each) => isSameRule(each, rule));
    return [
      ...(files?.routes ?? [])
        .filter((route) => isOwn(route) && route.source !== null && isGone(route))
        .map((route) => gone(host, route)),
      ...rules
        .filter((rule) => !host.rules.some((each) => isSameRule(each, rule)))
        .map((rule) => ruleGone(host, rule)),
      ...host.routes.filter(isOwn).flatMap((route) => {
        const end = ends.find((ip) => contains(route.destination, ip));
        const isStated =
          route.protocol !== "ra" && files?.routes.some((each) => isSameWay(each, route)) === true;
        return end === undefined || (isStated && isDefaultRoute(route))
          ? []
          : shadowing(scene, host, route, { end, isStated });
      }),
      ...host.routes
        .filter((route) => !isOfPods(route) && isOfOwnNetwork(scene, host, route))
        .flatMap((route) => {
          const end = ends.find((ip) => contains(route.destination, ip));
          return end === undefined ? [] : overlapping(host, route, end);
        }),
      ...ends
        .slice(0, 1)
        .flatMap((end) =>
          host.rules.filter((rule) => !isKnown(rule)).map((rule) => ruleWins(host, rule, end)),
        ),
    ];
  });
};

/** For each host on the path of a flow that is also lost in the model, the addresses that it must route. */
function findMet(scene: Scene, { symptoms }: Observed): ReadonlyMap<string, ReadonlySet<Ip>> {
  const met = new Map<string, Set<Ip>>();
  for (const flow of sample(symptoms, 100)) {
    const { verdict, hops } = walk(scene.snapshot, flow, true);
    const sender = scene.snapshot.hosts.get(flow.from);
    if (verdict === "delivered" || sender === undefined) continue;
    const far = scene.ownersOf(flow.to).flatMap((owner) => nodeAddressOf(owner) ?? []);
    const ends = [
      flow.to,
      ...far,
      ...sender.addresses.flatMap(({ ip, scope, origin }) =>
        scope === "host" || origin === "kernel" ? [] : ip,
      ),
    ];
    for (const host of [flow.from, ...hops.map((hop) => hop.host)]) {
      const others = ends.filter((ip) => !scene.ownersOf(ip).some(({ id }) => id === host));
      met.set(host, new Set([...(met.get(host) ?? []), ...others]));
    }
  }
  return met;
}

function isSameRule(one: Rule, other: Rule): boolean {
  return ruleText(one) === ruleText(other);
}

function ruleText({ priority, from, to, mark, action }: Rule): string {
  const selectors = `from ${from === null ? "all" : formatPrefix(from)}${to === null ? "" : ` to ${formatPrefix(to)}`}${mark === null ? "" : ` fwmark ${mark.value}`}`;
  return `${priority}: ${selectors} ${action.kind === "lookup" ? `lookup ${action.table === MAIN_TABLE ? "main" : action.table}` : action.kind}`;
}

/** The kernel's route of a link that leads to no other host: a bridge of containers, or a VPN. */
function isOfOwnNetwork({ neighboursOf, world }: Scene, host: Host, route: Route): boolean {
  const { link, table, type } = route;
  const isLocal =
    link !== null &&
    !world.isWired(host.id, link) &&
    neighboursOf(host, link).every((member) => member.host === host);
  return isLocal && table === MAIN_TABLE && type === "unicast" && !isSet(route);
}

function overlapping(view: Host, route: Route, end: Ip): Hypothesis {
  const { id } = view;
  const isOthers = (other: Route): boolean => !isSameWay(other, route);
  return {
    class: mayHaveRole(route.link, "container-bridge") ? "docker-bridge-overlaps-route" : "route-shadows",
    subject: formatPrefix(route.destination),
    hosts: [id],
    standing: "oddity",
    summary: `\`${route.link}\` on \`${id}\` uses ${formatPrefix(route.destination)}, so it captures traffic to ${formatIp(end)}, which is another host. Change the subnet in the software that creates this interface.`,
    evidence: [[id, `${termsOn(view).ip} route`, routeText(route)]],
    rival: "The interface should lead to that host, but is not connected.",
    decide: [`${termsOn(view).ip} route get ${formatIp(end)}`, `\`dev ${route.link}\``],
    takeOut: (snapshot) =>
      withHost(snapshot, id, (host) => ({ ...host, routes: host.routes.filter(isOthers) })),
  };
}

function gone(view: Host, route: Route): Hypothesis {
  const { id, routes } = view;
  const instead = routes.find((other) => isSameDestination(other, route));
  const ofDefault = instead === undefined ? "no-default-route" : "wrong-gateway";
  return {
    class: isDefaultRoute(route) ? ofDefault : "route-missing",
    subject: formatPrefix(route.destination),
    hosts: [id],
    standing: "drift",
    summary: `\`${id}\` is missing its configured route \`${routeText(route)}\`.${instead === undefined ? "" : ` It has \`${routeText(instead)}\` instead.`}`,
    evidence: [
      [id, "configuration", routeText(route)],
      [
        id,
        `${termsOn(view).ip} route`,
        instead === undefined ? `no route to ${formatPrefix(route.destination)}` : routeText(instead),
      ],
    ],
    rival: faultIn(FAULTS["route-missing"]).rival,
    decide: faultIn(FAULTS["route-missing"]).decide,
    values: { INTERFACE: route.link ?? "route" },
    mend: [{ host: id, operations: [{ kind: "route-replace", route }] }],
  };
}

/** The protocols that `ip route` shows for routes added manually or at boot. */
const BY_HAND = new Set(["boot", "static", "unspec"]);

function shadowing(
  { clusters }: Scene,
  view: Host,
  route: Route,
  { end, isStated }: { readonly end: Ip; readonly isStated: boolean },
): Hypothesis {
  const { id } = view;
  const { table, destination, type, gateway, link, metric, protocol } = route;
  const isOfDaemon = !isStated && !BY_HAND.has(protocol);
  // No plan may touch a route that looks like the CNI's.
  const isManual =
    !isOfDaemon &&
    !isStated &&
    clusters.some((cluster) => roleOf(cluster, id) !== null && covers(cluster.podCidr, destination));
  const command = `${termsOn(view).ip} route del ${shellCommand(routeText(route).split(" "))}`;
  const origin = isOfDaemon
    ? ` The route comes from ${protocol === "ra" ? "a router advertisement" : `\`${protocol}\``}, which restores it if you delete it.`
    : isStated
      ? " The route is in the host's config files."
      : "";
  const selector = {
    table,
    destination,
    type,
    gateway,
    link,
    metric,
    scope: null,
    ...(route.from && { from: route.from }),
  };
  const mend = [{ host: id, operations: [{ kind: "route-delete", route: selector } as const] }];
  return {
    class: protocol === "dhcp" && isOfDaemon ? "dhcp-route-blackhole" : "route-shadows",
    subject: `${formatPrefix(destination)} ${type} ${protocol}`,
    hosts: [id],
    standing: "oddity",
    summary: `The route \`${routeText(route)}\` on \`${id}\` captures traffic to ${formatIp(end)}, which would be delivered without it.${origin}`,
    evidence: [[id, `${termsOn(view).ip} route`, `${routeText(route)} proto ${protocol}`]],
    decide: [`${termsOn(view).ip} route get ${formatIp(end)}`, "this route"],
    ...(isOfDaemon || isManual ? { takeOut: (snapshot) => fixed(snapshot, { mend }) } : { mend }),
    ...(isManual && { manual: { summary: "Delete the route.", commands: [{ host: id, command }] } }),
    ...(isStated ? { changes: [{ hosts: id, routes: { remove: [formatPrefix(destination)] } }] } : {}),
  };
}

function ruleGone(view: Host, rule: Rule): Hypothesis {
  const { id } = view;
  return {
    class: "policy-rules-missing",
    subject: ruleText(rule),
    hosts: [id],
    standing: "oddity",
    summary: `\`${id}\` is missing the policy rule \`${ruleText(rule)}\`.`,
    evidence: [[id, `${termsOn(view).ip} rule`, `no rule ${ruleText(rule)}`]],
    rival: "A VPN or CNI has moved the rule on purpose.",
    mend: [{ host: id, operations: [{ kind: "rule-add", rule }] }],
  };
}

function ruleWins(view: Host, rule: Rule, end: Ip): Hypothesis {
  const { id } = view;
  return {
    class: "policy-rule-shadows-main",
    subject: ruleText(rule),
    hosts: [id],
    standing: "oddity",
    summary: `The policy rule \`${ruleText(rule)}\` on \`${id}\` captures traffic that the main table would deliver.`,
    evidence: [[id, `${termsOn(view).ip} rule`, ruleText(rule)]],
    rival: "The rule is intentional, but a route is missing from its table.",
    decide: [`${termsOn(view).ip} route get ${formatIp(end)}`, "a table other than main, or an error"],
    mend: [{ host: id, operations: [{ kind: "rule-delete", rule }] }],
  };
}
