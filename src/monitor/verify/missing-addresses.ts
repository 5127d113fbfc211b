import { type HostId, linkOf, ownersOf, snapshotIn, viewOf, withoutAutomatic } from "#model/index.js";
import { FAMILIES, type Ip } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { Network } from "#simulate/boot/index.js";
import { ownedAddresses } from "#simulate/dataplane/index.js";

/** The addresses that the config files give to these hosts and that no host of the snapshot has, each with its host. */
export function findMissingAddresses(
  { snapshot, booted }: Pick<Network, "snapshot" | "booted">,
  hosts: readonly HostId[],
): ReadonlyMap<Ip, HostId> {
  const missing = new Map<Ip, HostId>();
  for (const family of FAMILIES) {
    const owners = ownersOf(snapshotIn(snapshot, family));
    for (const host of hosts.flatMap((id) => booted?.hosts.get(id) ?? [])) {
      const view = withoutAutomatic(viewOf(host, family));
      const addresses = view.addresses.filter(({ ip, link: name }) => {
        const link = linkOf(view, name);
        return link?.isUp === true && !isClusterLink(link) && !owners.has(ip);
      });
      for (const ip of ownedAddresses([{ ...view, addresses }])) missing.set(ip, host.id);
    }
  }
  return missing;
}
