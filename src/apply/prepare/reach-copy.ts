import { type Fleet, loginsOf, type Snapshot } from "#model/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { seenFromHere } from "#workspace/index.js";
import { readCachedRun } from "./cache-run.js";
import { askCopies } from "./copies/ask-copies.js";
import { agrees, findHead } from "./copies/choose-copy.js";
import { readFetchNote } from "./copies/fetch-note.js";
import type { CopyLine } from "./copies/lines.js";
import { say } from "./copies/messages.js";
import { digestOfBase } from "./copies/withhold.js";
import { findMovingHosts, findOtherAddresses, type HostsRequest } from "./open-hosts.js";
import { DEFAULT_POLICY } from "./program/policy.js";
import { stateFoldersOf } from "./program/state-folders.js";
import type { RunReach } from "./request.js";
import type { RecordedRun } from "./select-run.js";

/**
 * Reaches the hosts of this machine's fleet file, as that file says.
 *
 * @param plan tells where a run may have moved a host. Such an address must show the host's known key.
 */
export function reachFleet(fleet: Fleet, reach: RunReach, plan: ReadPlan | null): HostsRequest {
  const states = plan === null ? [] : [plan.before, plan.after];
  return {
    reach,
    destinations: new Map(fleet.hosts.flatMap(({ id, ssh }) => (ssh === null ? [] : [[id, ssh] as const]))),
    ...locate(fleet, reach),
    addressesOf: (host) => (plan === null ? [] : findOtherAddresses(plan.plan, states, host)),
    movingHosts: plan === null ? [] : findMovingHosts(plan.plan, states),
    requestTimeoutMs: DEFAULT_POLICY.requestTimeoutMs,
    stateFolders: stateFoldersOf(fleet.hosts.map(({ id, os }) => ({ name: id, os }))),
  };
}

/** Which host of a fleet this machine is, and which is somebody else's. */
export function locate(fleet: Fleet, reach: RunReach, state?: Snapshot): Whereabouts {
  const { thisMachine, hosts } = seenFromHere(fleet, reach, state);
  return { thisMachine, elsewhere: hosts.find(({ isElsewhere }) => isElsewhere)?.id };
}

export type Whereabouts = Pick<HostsRequest, "thisMachine" | "elsewhere">;

/** Reaches the hosts of a run that began elsewhere. To that run, a host is down unless it is in the fleet file and its copy agrees. */
export function reachCopy(
  run: RecordedRun,
  { fleet, reach, plan }: { readonly fleet: Fleet; readonly reach: RunReach; readonly plan: ReadPlan | null },
): HostsRequest {
  const { agreeing = [], differing = [], settledTurn = 0 } = readFetchNote(run.folder) ?? {};
  const askable = loginsOf(fleet);
  const admit: HostsRequest["admit"] = async (host, hosts) => {
    if (!askable.includes(host)) return say.notInFleet(host);
    if (agreeing.includes(host)) return null;
    if (differing.includes(host)) return say.differs(host);
    // It was silent when the run was fetched.
    const session = await hosts.reach.open(host, "change", "kept");
    if (!session.ok) return session.error;
    await session.value.close();
    const answer = (await askCopies([host], hosts, run.folder.runId)).get(host);
    const [head] = findHead(host, answer?.ok ? answer.value : "");
    return head !== undefined && isOfRun(head, run, settledTurn) ? null : say.differs(host);
  };
  return {
    // The plan adds addresses to dial, and it came from the hosts. So it is used only if two of them vouch for it.
    ...reachFleet(fleet, reach, agreeing.length > 1 ? plan : null),
    requestTimeoutMs: run.program.policy.requestTimeoutMs,
    admit,
  };
}

function isOfRun(head: CopyLine<"head">, run: RecordedRun, settledTurn: number): boolean {
  const cache = readCachedRun(run);
  return (
    cache !== null && head.digest === digestOfBase(cache.base) && agrees(head, { ...cache, settledTurn })
  );
}
