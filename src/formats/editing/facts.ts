import {
  type BootStep,
  configurationIn,
  groupBy,
  type HostConfiguration,
  type LinkName,
  MAIN_TABLE,
  memoized,
  type Operation,
  type Route,
} from "#model/index.js";
import { hostPrefix, IPV4, type Ip, samePrefix } from "#model/ip/index.js";
import { addressOfStep, mtusOf, routeOfStep } from "./configuration-facts.js";
import type { AddressEdit, EditedRoute, RouteEdit } from "./edit.js";
import { familyOfEdit, familyOfRoute } from "./family.js";

/** The steps that set the old or the new value of an edit, in the view of its family. */
export function stepsOf(
  whole: HostConfiguration,
  edit: AddressEdit | RouteEdit,
  side: "from" | "to",
): readonly BootStep[] {
  const configuration = configurationIn(whole, familyOfEdit(edit) ?? IPV4);
  if (edit.subject === "route") return edit[side] === null ? [] : routeSteps(configuration, edit[side]);
  if (edit[side] === null) return [];
  const { address, length } = edit[side];
  return stepsOfLink(configuration, edit.link).filter((step) =>
    addressOfStep(step).some((one) => one.ip === address && one.length === length),
  );
}

/** A route without a metric matches the route with the kernel's default, or failing that any metric. */
function routeSteps({ steps }: HostConfiguration, route: EditedRoute): readonly BootStep[] {
  const near = indexRoutes(steps).get(route.destination.address) ?? [];
  const ofMetric = (metric: number | null): readonly BootStep[] =>
    near.filter((step) => routeOfStep(step).some((found) => matchesRoute(found, { ...route, metric })));
  const plain = ofMetric(route.metric ?? familyOfRoute(route).defaultMetric);
  return plain.length > 0 ? plain : ofMetric(route.metric);
}

const indexRoutes = memoized(
  (steps: readonly BootStep[]): ReadonlyMap<Ip | null, readonly BootStep[]> =>
    groupBy(steps, ({ operation }) => ("route" in operation ? operation.route.destination.address : null)),
);

const stepsByLink = memoized((steps: readonly BootStep[]) =>
  groupBy(steps, ({ operation }) => linkOfOperation(operation)),
);

/** The steps that change a link, in their order. */
export function stepsOfLink({ steps }: HostConfiguration, link: LinkName): readonly BootStep[] {
  return stepsByLink(steps).get(link) ?? [];
}

/** The MTU that the files give a link in the end. */
export function mtuOfLink(configuration: HostConfiguration, link: LinkName): number | undefined {
  return mtusOf(stepsOfLink(configuration, link)).get(link);
}

/** Whether a route is the host route that makes another route's gateway on-link. */
export function isRouteToGateway(route: Route, { gateway, link }: Pick<Route, "gateway" | "link">): boolean {
  const isToGateway = gateway !== null && samePrefix(route.destination, hostPrefix(gateway));
  const isOnItsLink = link === null || route.link === link;
  return isToGateway && route.gateway === null && route.table === MAIN_TABLE && isOnItsLink;
}

/** The steps that set the MTU of an existing link. */
export function mtuSteps(configuration: HostConfiguration, link: LinkName): readonly BootStep[] {
  return stepsOfLink(configuration, link).filter(({ operation }) => operation.kind === "link-mtu");
}

/** Whether the files mention a link. */
export function mentionsLink(configuration: HostConfiguration, link: LinkName): boolean {
  return (
    stepsOfLink(configuration, link).length > 0 ||
    configuration.dynamicLinks.some((dynamic) => dynamic.link === link)
  );
}

/** The link that an operation changes, or null for a host-wide operation. */
export function linkOfOperation(operation: Operation): LinkName | null {
  if (operation.kind === "ipv6") return linkOfOperation(operation.operation);
  if (operation.kind === "link-add") return operation.link.name;
  if (operation.kind === "address-add") return operation.address.link;
  if ("route" in operation) return operation.route.link;
  if ("neighbour" in operation) return operation.neighbour.link;
  if ("entry" in operation) return operation.entry.link;
  return "link" in operation ? operation.link : null;
}

/** Whether a route is the one that an edit names; a missing metric or link on either side matches anything. */
function matchesRoute(route: Route, wanted: EditedRoute): boolean {
  return (
    route.table === MAIN_TABLE &&
    route.type === (wanted.type ?? "unicast") &&
    samePrefix(route.destination, wanted.destination) &&
    route.gateway === wanted.gateway &&
    (route.link === null || route.link === wanted.link || wanted.type !== undefined) &&
    (wanted.metric === null || route.metric === wanted.metric) &&
    route.isOnlink === wanted.isOnlink
  );
}
