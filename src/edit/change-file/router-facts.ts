import type { StatedRouter } from "#formats/change/index.js";
import {
  type DeviceFacts,
  type DeviceLink,
  type DeviceRoute,
  type LinkName,
  linkName,
} from "#model/index.js";
import { samePrefix } from "#model/ip/index.js";
import type { RouterPlace } from "./find-router-place.js";
import { isInSubnet } from "./host-aim.js";

/** A router of which a change file says what it forwards, as the facts of a device. */
export function routerFacts(router: StatedRouter, { port, vlan, length }: RouterPlace): DeviceFacts {
  const { ip, source, answers } = router;
  const own = { addresses: [{ ip, length }], source };
  const links: readonly DeviceLink[] =
    vlan === null
      ? [{ name: port, ...own }]
      : [
          { name: port, addresses: [], source },
          { name: linkName(`${port}.${vlan}`), ...own, vlan: { id: vlan, lower: port } },
        ];
  return withRoutes({ links, routes: [], forwards: true, answers, isStatedByChange: true }, router);
}

/** A device that forwards what is stated beside what it has; what has no next hop in the fleet leaves it by a link of its own. */
export function withRoutes(device: DeviceFacts, { forwards, source }: StatedRouter): DeviceFacts {
  const out = freeLink(device.links);
  const isThere = ({ destination }: StatedRouter["forwards"][number]): boolean =>
    device.routes.some((route) => samePrefix(route.destination, destination));
  const missing = forwards.filter((network) => !isThere(network));
  const routes = missing.map(({ destination, gateway, source: place }): DeviceRoute => {
    const near = device.links.find(({ addresses }) => addresses.some((own) => isInSubnet(own, gateway)));
    return near === undefined
      ? { destination, gateway: null, link: out, source: place }
      : { destination, gateway, link: near.name, source: place };
  });
  const isLeft = routes.some(({ link }) => link === out);
  const links = isLeft ? [...device.links, { name: out, addresses: [], source }] : device.links;
  return { ...device, links, routes: [...device.routes, ...routes], forwards: true };
}

function freeLink(links: readonly DeviceLink[]): LinkName {
  const taken = new Set<string>(links.map(({ name }) => name));
  let name = "out";
  for (let number = 2; taken.has(name); number += 1) name = `out${number}`;
  return linkName(name);
}
