import { type Host, type LinkName, type Operation, ownedPart } from "#model/index.js";
import { contains, covers, type Ip } from "#model/ip/index.js";

/** Whether an operation would add anything to the links or networks that other software manages on a host. */
export function touchesOwned(host: Host | undefined, operation: Operation): boolean {
  if (host?.owners === undefined) return false;
  const { podNetworks } = host.owners;
  const links = new Set(ownedPart(host).links.map(({ name }) => name));
  const isOwned = (link: LinkName | null, ip: Ip): boolean =>
    (link !== null && links.has(link)) || podNetworks.some((network) => contains(network, ip));
  switch (operation.kind) {
    case "route-add":
    case "route-append":
    case "route-replace": {
      const { destination, link } = operation.route;
      return (
        (link !== null && links.has(link)) || podNetworks.some((network) => covers(network, destination))
      );
    }
    case "address-add":
      return isOwned(operation.address.link, operation.address.ip);
    case "neighbour-replace":
      return isOwned(operation.neighbour.link, operation.neighbour.ip);
    case "sysctl":
      return [...links].some((link) => operation.key.startsWith(`conf.${link.replaceAll(".", "/")}.`));
    default:
      return false;
  }
}
