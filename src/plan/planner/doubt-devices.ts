import {
  type Host,
  holdsIp,
  isDefaultRoute,
  isDescribedByFacts,
  isUnstatedWay,
  mapHosts,
  type Route,
  viewOf,
  withView,
} from "#model/index.js";
import { covers, FAMILIES, type Family, formatPrefix, samePrefix } from "#model/ip/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

/**
 * Keeps a guess of `init` from turning a new route into a loop. `init` gives a device, such as a VPN box, the default
 * gateway that its own packets take, and knows none of its other routes. If a change makes that gateway route a network
 * through the device, the model would send those packets straight back.
 *
 * So the device gets a route to that network over its unstated way, at both ends of the change. The plan has a caveat
 * that says so.
 */
export function doubtDevices(change: OpenedChange): OpenedChange {
  const { before, after } = change;
  const stated = new Set(
    after.fleet?.hosts.flatMap(({ id, device }) => (device?.isStatedByChange ? id : [])),
  );
  const found = [...after.snapshot.hosts.values()]
    .filter((host) => isDescribedByFacts(host) && !stated.has(host.id))
    .flatMap((device) =>
      FAMILIES.flatMap((family) =>
        listWays(change, device, family).map((route) => ({ id: device.id, family, route })),
      ),
    );
  if (found.length === 0) return change;
  const addWays = (host: Host): Host =>
    found.reduce((sum, { id, family, route }) => {
      const view = viewOf(sum, family);
      return id === host.id ? withView(sum, { ...view, routes: [...view.routes, route] }) : sum;
    }, host);
  const add = (network: Network): Network => ({ ...network, snapshot: mapHosts(network.snapshot, addWays) });
  const caveats = found.map(
    ({ id, route }) =>
      `\`${id}\` is taken to forward \`${formatPrefix(route.destination)}\`. If it does not, those packets loop. List the network under its \`routes\` in the fleet file.`,
  );
  return { ...change, before: add(before), after: add(after), caveats: [...change.caveats, ...caveats] };
}

function listWays({ before, after }: OpenedChange, device: Host, family: Family): readonly Route[] {
  const { routes } = viewOf(device, family);
  const back = routes.find((route) => isDefaultRoute(route) && route.gateway !== null);
  const [gateway, way] = [back?.gateway, device.links.find(isUnstatedWay)];
  const router = gateway && [...after.snapshot.hosts.values()].find((host) => holdsIp(host, gateway));
  const old = router && before.snapshot.hosts.get(router.id);
  if (!back || !way || !router || !old) return [];
  const leadsThere = (route: Route): boolean => route.gateway !== null && holdsIp(device, route.gateway);
  const known = viewOf(old, family).routes.filter(leadsThere);
  return viewOf(router, family)
    .routes.filter((route) => leadsThere(route) && route.destination.length > 1)
    .filter(({ destination }) => !known.some((each) => samePrefix(each.destination, destination)))
    .filter(
      ({ destination }) =>
        !routes.some((each) => !isDefaultRoute(each) && covers(each.destination, destination)),
    )
    .map(({ destination }) => ({ ...back, destination, gateway: null, link: way.name, isOnlink: false }));
}
