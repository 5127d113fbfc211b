import { renderRouterosDifference } from "#formats/routeros/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { HostEdits } from "./edit-hosts.js";

/** An edited export changes no router: says what a person types there, and how that is taken back. */
export function noteExports(
  before: Network,
  after: Network | null,
  edited: readonly HostEdits[],
): readonly string[] {
  return edited.flatMap(({ host: { id, configuration }, edits }) => {
    const [old, now] = [before.snapshot.hosts.get(id), after?.snapshot.hosts.get(id)];
    if (
      old === undefined ||
      now === undefined ||
      !configuration.some(({ dialect }) => dialect === "routeros")
    )
      return [];
    const [there, back] = [renderRouterosDifference(old, now), renderRouterosDifference(now, old)];
    const isReaddressed = edits.some(({ subject, from }) => subject === "address" && from !== null);
    return [
      `${id}: a person changes it, at the time that the plan says; afterwards save its \`/export\` again.`,
      ...(there ?? []).map((command) => `${id}: run \`${command}\``),
      ...(back ?? []).map((command) => `${id}: the way back is \`${command}\``),
      ...(isReaddressed
        ? [`${id}: its DHCP networks, pools, leases and firewall rules keep the addresses that they name.`]
        : []),
    ];
  });
}
