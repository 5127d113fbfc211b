import {
  type Address,
  type Flow,
  type HostId,
  isContainerNetworkLink,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { buildWorld, evaluateFlow, type World } from "#simulate/dataplane/index.js";

/** The index of the first stage, or of the last. */
type End = 0 | -1;

/**
 * Finds the addresses that a sender can do without, although an invariant says that it must reach their host. It reaches them neither
 * before nor after the change, and they belong to the host's pods or containers, or another address of the host answers it.
 */
export function findSpareAddresses(
  staged: readonly StagedHost[],
  segments: Snapshot["segments"],
): (flow: Flow, owner: HostId | undefined) => boolean {
  const stagesOf = new Map(staged.map(({ id, stages }) => [id, stages]));
  const worlds = new Map<End, World>();
  const reaches = (end: End, from: HostId, to: Ip): boolean => {
    const world = worlds.get(end) ?? buildWorld(keepEnd(staged, end), segments);
    worlds.set(end, world);
    const host = world.indexOf.get(from);
    if (host === undefined) return false;
    return evaluateFlow(world, { host, to }, false).verdicts.every((verdict) => verdict === "delivered");
  };
  return ({ from, to }, owner) => {
    const stages = (owner && stagesOf.get(owner)) ?? [];
    const isOfContainers = stages.some(({ addresses }) =>
      addresses.some(({ ip, link }) => ip === to && isContainerNetworkLink(link)),
    );
    const sender = stagesOf.get(from)?.at(-1);
    const lacksIpv6 = sender?.isIpv6View === true && !sender.addresses.some(isOfHost);
    const others = stages.at(-1)?.addresses.filter((other) => other.ip !== to && isOfHost(other)) ?? [];
    const hasExcuse = isOfContainers || lacksIpv6 || others.some(({ ip }) => reaches(-1, from, ip));
    return hasExcuse && !reaches(0, from, to) && !reaches(-1, from, to);
  };
}

function keepEnd(staged: readonly StagedHost[], end: End): readonly StagedHost[] {
  return staged.map(({ id, stages }) => ({ id, stages: end === 0 ? stages.slice(0, 1) : stages.slice(-1) }));
}

function isOfHost({ scope, link }: Address): boolean {
  return scope === "global" && !isContainerNetworkLink(link);
}
