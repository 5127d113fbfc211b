import { bareOperation, type Host } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { listExpiring, listUnadvertised } from "#plan/planner/index.js";
import type { HostChange } from "#plan/search/index.js";
import type { Network } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

/** What hosts have from router advertisements, and lose where no gate sees it: after the run, or in a rollback. */
export function findAdvertisedCaveats(changes: readonly HostChange[]): readonly Caveat[] {
  const expiring = changes.flatMap(({ host, stages }) =>
    listExpiring(stages[0], stages.at(-1)).map(({ ip }) => `\`${formatIp(ip)}\` on \`${host}\``),
  );
  const forgetting = changes.filter(forgetsRouters).map(({ host }) => host);
  return [
    ...(expiring.length === 0 ? [] : [caveat.expiring(expiring)]),
    ...(forgetting.length === 0 ? [] : [caveat.forgottenRouters(forgetting)]),
  ];
}

/** Config files do not show whether a router advertises a prefix. A snapshot has the addresses. */
export function findEndedAutoconfiguration(before: Network, after: Network): readonly Caveat[] {
  if (before.directory !== undefined) return [];
  const links = [...before.snapshot.hosts.values()].flatMap((host) =>
    listUnadvertised(host, after.snapshot.hosts.get(host.id) ?? host).map((link) => `${host.id}:${link}`),
  );
  return links.length === 0 ? [] : [caveat.endedAutoconfiguration(links)];
}

/** An interface that comes up asks routers at once, but one that stops forwarding does not; net/ipv6/addrconf.c, dev_forward_change. */
function forgetsRouters({ operations, stages }: HostChange): boolean {
  const count = (stage: Host | undefined): number =>
    stage?.ipv6?.routes.filter(({ protocol }) => protocol === "ra").length ?? 0;
  return operations
    .map(bareOperation)
    .some(
      (each, at) =>
        each.kind === "sysctl" &&
        each.key.endsWith(".forwarding") &&
        count(stages[at + 1]) < count(stages[at]),
    );
}
