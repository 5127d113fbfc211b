import { type Host, ownedPart, type Snapshot, tellOwners } from "#model/index.js";
import type { HostChange } from "#plan/search/index.js";
import { renderLine, withoutMadeUp } from "#plan/steps/index.js";

/**
 * The commands of a plan that reach into what other software keeps on its hosts. Plans of today have none; older versions planned flannel's
 * links and entries as if they were the host's own, with Ethernet addresses that nobody has.
 */
export function findOwnedCommands(before: Snapshot, changes: Iterable<HostChange>): readonly string[] {
  const told = tellOwners(before, []);
  return [...changes].flatMap(({ host, operations, stages }) => {
    const owners = told.hosts.get(host)?.owners;
    const isOld = before.hosts.get(host)?.owners === undefined;
    if (owners === undefined || !isOld) return [];
    const parts = stages.map((stage) => partText({ ...stage, owners }));
    return operations.flatMap((operation, index) =>
      operation.kind !== "etcd-peer" && parts[index] !== parts[index + 1]
        ? [`\`${host}\`: \`${renderLine(withoutMadeUp(operation))}\``]
        : [],
    );
  });
}

function partText(host: Host): string {
  return JSON.stringify(ownedPart(host));
}
