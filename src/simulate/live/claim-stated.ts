import {
  changeViews,
  familyOfHost,
  type Host,
  type HostId,
  isSameList,
  isSameWay,
  type Route,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { isSet } from "./lacking.js";

/** Live state in which items stated in a host's files are marked as coming from them. */
export interface ClaimedState {
  readonly snapshot: Snapshot;
  /** Hosts on which other software has set a route that their files state. */
  readonly signedByOthers: readonly HostId[];
}

/**
 * A route in a host's files is the host's own, whatever its protocol: a lease older than the files may have set it. With that protocol
 * it would count as owned by the software, which no command controls. If the protocol is only guessed, a rollback restores the one from
 * the files.
 */
export function claimStated(live: Snapshot, booted: Snapshot): ClaimedState {
  const hosts = new Map(live.hosts);
  const signedByOthers: HostId[] = [];
  for (const host of live.hosts.values()) {
    const files = booted.hosts.get(host.id);
    const claimed = changeViews(host, (view) => {
      const routes = claimRoutes(view, files ? viewOf(files, familyOfHost(view)).routes.filter(isSet) : []);
      return isSameList(routes, view.routes) ? view : { ...view, routes };
    });
    if (claimed === host) continue;
    hosts.set(host.id, claimed);
    if (!host.hasGuessedProtocols) signedByOthers.push(host.id);
  }
  return { snapshot: { ...live, hosts }, signedByOthers };
}

function claimRoutes({ routes, hasGuessedProtocols }: Host, stated: readonly Route[]): readonly Route[] {
  return routes.map((route) => {
    if (hasGuessedProtocols ? route.protocol === "kernel" : CONFIGURED.has(route.protocol)) return route;
    const twin = stated.find((one) => isSameWay(one, route));
    return twin === undefined || twin.protocol === route.protocol
      ? route
      : { ...route, protocol: twin.protocol };
  });
}

/** The protocols of configured routes; /etc/iproute2/rt_protos. */
const CONFIGURED: ReadonlySet<string> = new Set(["boot", "static", "kernel"]);
