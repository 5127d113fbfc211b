import { type HostId, isPlaceholder, type LinkName, linkOf } from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import { type UnknownOutcome, unproved } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/**
 * Blocks a change that starts or stops setting a MAC address while the interface's own address is a placeholder: no command could set
 * that address, in the step or in its rollback. null if there is no such change.
 */
export function findUnknownMac(before: Network, after: Network): UnknownOutcome | null {
  for (const [id, host] of before.snapshot.hosts) {
    const [was, is] = [statedMacs(before, id), statedMacs(after, id)];
    const ends = [host, after.snapshot.hosts.get(id) ?? host];
    const name = [...was.keys(), ...is.keys()].find((each) => {
      const [old = null, next = null] = ends.map((end) => linkOf(end, each)?.mac);
      const isOnBothSides = old !== null && next !== null;
      return was.get(each) !== is.get(each) && isOnBothSides && isPlaceholder(old) !== isPlaceholder(next);
    });
    if (name === undefined) continue;
    const why = `The MAC address of \`${name}\` on \`${id}\` changes, but its default MAC address is unknown. Set \`macs\` for this host in the fleet file.`;
    return unproved(why);
  }
  return null;
}

function statedMacs({ configurations }: Network, host: HostId): ReadonlyMap<LinkName, Mac> {
  const stated = new Map<LinkName, Mac>();
  for (const { operation } of configurations.get(host)?.steps ?? []) {
    if (operation.kind === "link-mac") stated.set(operation.link, operation.mac);
    if (operation.kind === "link-add" && operation.link.mac !== null)
      stated.set(operation.link.name, operation.link.mac);
  }
  return stated;
}
