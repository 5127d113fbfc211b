import { compact, mapOf, type TreeMap, unlessEmpty } from "./described.js";

/** Two entries that describe one router, as one. */
export interface JoinedDevice {
  readonly entry: TreeMap;
  /** The names that the second entry's interfaces have now. */
  readonly links: ReadonlyMap<string, string>;
}

/** Adds the interfaces of a device that have addresses to another device, with their routes. The first entry wins a conflict. */
export function joinDevices(first: TreeMap, second: TreeMap): JoinedDevice {
  const [own, other] = [mapOf(first["device"]), mapOf(second["device"])];
  const links = { ...mapOf(own["links"]) };
  const macs = { ...mapOf(first["macs"]) };
  const names = new Map<string, string>();
  for (const [link, addresses] of Object.entries(mapOf(other["links"]))) {
    if (Array.isArray(addresses) && addresses.length === 0) {
      links[link] ??= addresses;
      continue;
    }
    let name = link;
    for (let number = 2; name in links; number += 1) name = `lan${number}`;
    names.set(link, name);
    links[name] = addresses;
    const mac = mapOf(second["macs"])[link];
    if (mac !== undefined) macs[name] = mac;
  }
  const added = Object.entries(mapOf(other["routes"])).map(([to, via]) => [
    to,
    names.get(String(via)) ?? via,
  ]);
  const routes = unlessEmpty({ ...Object.fromEntries(added), ...mapOf(own["routes"]) });
  return {
    entry: compact({ ...first, macs: unlessEmpty(macs), device: compact({ ...own, links, routes }) }),
    links: names,
  };
}
