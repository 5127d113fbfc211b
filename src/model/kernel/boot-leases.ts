import { DEFAULT_PREFIX } from "#ip/index.js";
import type { DynamicLink } from "../configuration.js";
import { MAIN_TABLE, type Route } from "../host.js";
import type { Issue } from "../issue.js";
import type { LeasedRoute } from "../lease.js";
import { sayOfBoot } from "./boot-messages.js";
import { type Draft, findLink, vrfTableIn } from "./draft.js";
import type { Refusal } from "./refusal.js";

/** Behind every metric that a route can have: where no route is left, the address may still be in the leased network. */
const LAST_METRIC = 2 ** 32;

/** Whether the kernel has refused a route only because the address of a lease is not there. */
export function hangsOnLease(dynamic: readonly DynamicLink[], route: Route, refusal: Refusal): boolean {
  return refusal.kind === "invalid-gateway" && dynamic.some(({ link }) => (route.link ?? link) === link);
}

/** Whether a route leads out of a link that has its only address from a lease, or that is made with it. */
export function leavesByLease(dynamic: readonly DynamicLink[], route: Route, draft: Draft): boolean {
  return (
    dynamic.some(({ link }) => link === route.link) &&
    !draft.addresses.list.some(({ link }) => link === route.link)
  );
}

/** What each lease leaves open: its default route, and the routes of the files that hang on it. */
export function describeLeases(
  dynamic: readonly DynamicLink[],
  hanging: readonly Route[],
  draft: Draft,
): readonly Issue[] {
  return dynamic.map((each, place) => {
    const own = hanging.filter(({ link }) => (link === null ? place === 0 : link === each.link));
    const connected = vrfTableIn(draft, findLink(draft, each.link)) ?? MAIN_TABLE;
    const table = each.table ?? connected;
    const routes: readonly LeasedRoute[] = [
      ...(each.hasNoDefault === true
        ? []
        : [{ table, destination: DEFAULT_PREFIX, metric: each.metric ?? 0 }]),
      { table: connected, destination: DEFAULT_PREFIX, metric: LAST_METRIC },
      ...own.map((route) => ({ table: route.table, destination: route.destination, metric: route.metric })),
    ];
    const priority = each.rulePriorities?.to;
    const rule = priority === undefined ? {} : { networkRule: { priority, table } };
    return {
      ...sayOfBoot.dynamicAddress(each, own),
      concerns: "lease",
      lease: { link: each.link, kind: "wired", routes, ...rule },
    };
  });
}

/** Whether a route of a lease says only that the leased network is not known. */
export function isMereDoubt({ metric }: LeasedRoute): boolean {
  return metric === LAST_METRIC;
}

/** Whether a route of a lease is one that a router gives, and no mere doubt. */
export function isLeasedDefault({ table, destination, metric }: LeasedRoute): boolean {
  return table === MAIN_TABLE && destination.length === 0 && metric < LAST_METRIC;
}
