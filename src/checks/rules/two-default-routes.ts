import { DEFAULT_TABLE, grouped, type Host, MAIN_TABLE, type Route } from "#model/index.js";
import { describeRoute } from "#simulate/dataplane/index.js";
import { routeText } from "../facts/next-hop.js";
import { type BootRefusal, isSecondDefault, refusalsOf, refusedRoute } from "../facts/refusals.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Two default routes have the same table and metric, so the gateway depends on boot order. It is an error if the
 * kernel rejects the second route, and that stops the host's network setup at boot. The check also adds a note for a
 * default route in the table `default` that is never used because the table `main` has one too.
 *
 * **Fix:** Keep one route, or give the fallback a higher metric.
 */
export const twoDefaultRoutes = defineRule({
  name: "two-default-routes",
  title: "Two default routes have the same metric",
  explanation:
    "`ip route add` rejects a second route with the same prefix, table and metric (`File exists`). `ip route append` accepts it, but only the first is used. The gateway then depends on which interface comes up first.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const refused = refusalsOf(input).flatMap((refusal) => checkRefusal(refusal));
  return [...refused, ...[...input.snapshot.hosts.values()].flatMap(checkHost)];
}

function checkRefusal(refusal: BootRefusal): readonly Found[] {
  const route = refusedRoute(refusal);
  if (!isSecondDefault(refusal) || refusal.at === null || route === null) return [];
  const { host } = refusal.at;
  const present = host.routes.find(
    (one) => isDefault(one) && one.table === route.table && one.metric === route.metric,
  );
  return [
    {
      severity: refusal.at.step.onRefusal === "stop-unit" ? "error" : "warning",
      message: `The kernel on \`${host.id}\` rejects \`${routeText(route)}\`: a default route with metric ${route.metric} already exists.`,
      host: host.id,
      source: refusal.issue.source,
      evidence: [
        ...(present === undefined ? [] : [`existing route: \`${describeRoute(present)}\``]),
        refusal.issue.message,
      ],
      wayOut: "Remove one default route, or give the second a higher metric to make it a fallback.",
    },
  ];
}

function isDefault(route: Route): boolean {
  return route.type === "unicast" && route.destination.length === 0;
}

function checkHost(host: Host): readonly Found[] {
  const defaults = host.routes.filter((route) => isDefault(route) && !route.isDead);
  const same = grouped(defaults, (route) => `${route.table} ${route.metric}`).flatMap((group) =>
    group.length < 2 ? [] : [shared(host, group)],
  );
  const main = defaults.find((route) => route.table === MAIN_TABLE);
  const shadowed = defaults.find((route) => route.table === DEFAULT_TABLE);
  return main === undefined || shadowed === undefined ? same : [...same, behindMain(host, main, shadowed)];
}

function shared(host: Host, group: readonly Route[]): Found {
  return {
    severity: "warning",
    message: `\`${host.id}\` has ${group.length} default routes with metric ${group[0]?.metric ?? 0}. Only the first one added is used.`,
    host: host.id,
    source: group[1]?.source ?? null,
    evidence: group.map((route) => `\`${describeRoute(route)}\``),
    wayOut: "Keep one default route, or give each a different metric so that boot order does not matter.",
  };
}

function behindMain(host: Host, main: Route, shadowed: Route): Found {
  return {
    severity: "note",
    message: `On \`${host.id}\`, the default route in table \`default\` is unused because table \`main\` also has one.`,
    host: host.id,
    source: shadowed.source,
    evidence: [main, shadowed].map((route) => `\`${describeRoute(route)}\``),
    wayOut: "Remove the route from table `default`, or add an `ip rule` that selects it.",
  };
}
