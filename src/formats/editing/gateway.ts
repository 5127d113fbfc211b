import { err, type HostConfiguration, isDefaultRoute, ok, type Result } from "#model/index.js";
import { defaultPrefix, familyOf, hostPrefix } from "#model/ip/index.js";
import { routeOfStep, writtenSteps } from "./configuration-facts.js";
import { type EditedRoute, type EditRefusal, editedRoute, type GatewayEdit, type RouteEdit } from "./edit.js";
import { isRouteToGateway } from "./facts.js";
import { statedMetric } from "./keys.js";
import { say } from "./messages.js";

/** Links that may learn a default route at run time. */
const LEARNING: ReadonlySet<string> = new Set(["dhcp", "bootp", "pppoe", "modem"]);

/**
 * The routes to replace: the link's default route with its metric, and any host route that makes its gateway on-link. A new gateway
 * also replaces the only default route in the files, which then moves to the link. Empty if there is nothing to do.
 */
export function gatewayRoutes(
  configuration: HostConfiguration,
  edit: GatewayEdit,
): Result<readonly RouteEdit[], EditRefusal> {
  const routes = writtenSteps(configuration).flatMap((step) =>
    routeOfStep(step).map((route) => ({ ...route, source: step.source })),
  );
  const all = routes.filter(isDefaultRoute);
  const isMoved = all.length === 1 && edit.to !== null;
  const candidates = isMoved ? all : all.filter(({ link }) => link === edit.link || link === null);
  const [only] = candidates;
  if (candidates.length > 1)
    return err(say.severalDefaults(edit.link, candidates.length, only?.source ?? null));
  const learnt = configuration.dynamicLinks.find(
    ({ link, protocol }) => link === edit.link && LEARNING.has(protocol),
  );
  if (learnt !== undefined && (only === undefined || edit.to === null)) {
    const hint =
      "Set the gateway on the server that assigns the address, or give the interface a static address.";
    return err(say.dynamicLink(edit.link, learnt.protocol, learnt.source, hint));
  }
  if (only === undefined) return ok(replaceDefault(edit, null, null));
  const from = editedRoute(only, edit.link);
  const helper = routes.find((route) => route.type === "unicast" && isRouteToGateway(route, from));
  return ok(replaceDefault(edit, from, helper === undefined ? null : editedRoute(helper, from.link)));
}

/** The route edits by which a gateway replaces the default route `from`, and the host route `helper` that makes its gateway on-link. */
export function replaceDefault(
  edit: GatewayEdit,
  from: EditedRoute | null,
  helper: EditedRoute | null,
): readonly RouteEdit[] {
  const { link } = edit;
  const change = (old: EditedRoute | null, to: EditedRoute | null): readonly RouteEdit[] =>
    old === null && to === null ? [] : [{ subject: "route", link, from: old, to }];
  if (edit.to === null) return [...change(from, null), ...change(helper, null)];
  const { gateway, isOnlink } = edit.to;
  const keepsHelper = helper !== null && isOnlink;
  const to: EditedRoute = {
    destination: defaultPrefix(familyOf(gateway)),
    gateway,
    link,
    metric: from?.link === link ? statedMetric(from) : null,
    isOnlink: keepsHelper ? (from?.isOnlink ?? false) : isOnlink,
  };
  const next = keepsHelper ? { ...helper, destination: hostPrefix(gateway), link } : null;
  return [...change(from, to), ...change(helper, next)];
}
