import {
  bareOperation,
  grouped,
  type Host,
  type HostId,
  isDevice,
  leasesOf,
  routeText,
  viewOf,
} from "#model/index.js";
import { FAMILIES, type Family, familyOf, formatIp, type Ip, isOnEveryLink } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import { indexOwners, stageHosts } from "#plan/planner/index.js";
import { findNewVips } from "#plan/uses/index.js";
import type { Network } from "#simulate/boot/index.js";
import { isFreed, type JudgedChange } from "./judge.js";

/**
 * One caveat for each address that a host gives up while the routes of others keep it as their next hop. Simulated packets do not show
 * that: they take an address that no host has for a router outside the fleet.
 *
 * @accept `next-hop:ADDRESS`: A host gives up an address that another host's routes keep as their next hop.
 */
export function findOrphanedRoutes(change: JudgedChange): readonly Caveat[] {
  const { before, after, intent } = change;
  const had = indexOwners(stageHosts(before.snapshot, []));
  const has = indexOwners(stageHosts(after.snapshot, []));
  if ([...had.keys()].every((ip) => has.has(ip))) return [];
  const vips = findNewVips(change);
  const findLeaver = (ip: Ip): HostId | undefined => {
    const id = has.has(ip) || vips.has(ip) || isOnEveryLink(ip) ? undefined : had.get(ip);
    return id && mayLeaseAgain(change, id, ip) ? undefined : id;
  };
  const findIn = (host: Host, family: Family) =>
    viewOf(host, family).routes.flatMap((route) => {
      const { gateway, destination } = route;
      if (gateway === null) return [];
      const owner = findLeaver(gateway);
      if (owner === undefined || owner === host.id || !isStated(after, host.id, gateway)) return [];
      const isAllowed = [gateway, destination.address].some((ip) => isFreed(intent, host.id, ip));
      return isAllowed ? [] : { host: host.id, owner, gateway, route };
    });
  // The routes of a device may be guesses of `init`.
  const hosts = [...after.snapshot.hosts.values()].filter((host) => !isDevice(host));
  const orphaned = hosts.flatMap((host) => FAMILIES.flatMap((family) => findIn(host, family)));
  return grouped(orphaned, ({ gateway }) => gateway).map((same) => {
    const [{ owner, gateway, route }] = same;
    const users = [...new Set(same.map(({ host }) => host))];
    const routes = fewQuoted([...new Set(same.map((each) => routeText(each.route)))]);
    const address = formatIp(gateway);
    const what = `the routes via \`${address}\``;
    return {
      kind: "loss",
      message: `\`${owner}\` gives up \`${address}\`, which stays the next hop of ${routes} on ${fewQuoted(users)}. Change or remove those routes in the same change.`,
      notCovered: what,
      uses: [
        { name: `next-hop:${address}`, effect: "cuts-off", what, place: routeText(route), hosts: users },
      ],
    };
  });
}

/** With a new DHCP client, a host may get the address that it gives up. */
export function mayLeaseAgain({ before, after }: JudgedChange, id: HostId, ip: Ip): boolean {
  const [old = 0, next = 0] = [before, after].map(({ snapshot }) => {
    const host = snapshot.hosts.get(id);
    return host && leasesOf(viewOf(host, familyOf(ip))).length;
  });
  return next > old;
}

/** Whether the host's files have a route via this next hop. A DHCP client, a CNI or a routing daemon follows its own. */
function isStated({ configurations }: Network, host: HostId, gateway: Ip): boolean {
  return (configurations.get(host)?.steps ?? [])
    .map(({ operation }) => bareOperation(operation))
    .flatMap((each) => ("route" in each && "protocol" in each.route ? each.route : []))
    .some((route) => route.gateway === gateway && route.protocol !== "dhcp");
}
