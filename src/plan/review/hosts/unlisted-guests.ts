import { linkOf } from "#model/index.js";
import { type UnknownOutcome, unproved } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/** Files do not list guest ports, so they cannot show what deleting a hypervisor's bridge cuts off. null if no such bridge is deleted. */
export function findUnlistedGuests(before: Network, after: Network): UnknownOutcome | null {
  if (before.directory !== undefined) return null;
  const hypervisors = (before.fleet?.hosts ?? []).filter(
    ({ role, os }) => role === "hypervisor" || os === "proxmox",
  );
  for (const { id } of hypervisors) {
    const target = after.snapshot.hosts.get(id);
    const bridge = before.snapshot.hosts
      .get(id)
      ?.links.find(
        ({ name, type, source }) =>
          type.kind === "bridge" && source !== null && target && linkOf(target, name)?.type.kind !== "bridge",
      );
    if (bridge === undefined) continue;
    const why = `The change deletes the bridge \`${bridge.name}\` on the hypervisor \`${id}\`, but the config files do not show which guests use it. Run \`pointsman collect\`, then plan with \`--snapshot\`.`;
    return unproved(why);
  }
  return null;
}
