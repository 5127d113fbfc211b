import { distinctBy, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { about, type BrokenFlow, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { MutualUse } from "#plan/uses/index.js";
import { isCertainLoss } from "./describe-losses.js";
import type { PacketLoss } from "./packet-class.js";
import { explainHarm } from "./word-harms.js";

type Need = MutualUse["evidence"]["kind"];

/** The losses under one set of firewall rules. */
export interface RuledLosses {
  readonly losses: readonly PacketLoss[];
  /** The target with those rules, if they are not loaded yet. */
  readonly reloaded?: Snapshot;
}

const WHY: Readonly<Record<Need, (isLater: boolean) => string>> = {
  login: (isLater) =>
    `${isLater ? "After the next reload or boot, the new firewall rules drop" : "After the change a firewall drops"} the SSH to a host from the operator, or from all other hosts if the fleet file names no \`operator\`. Allow it in the firewall first.`,
  quorum: () =>
    "The new firewall rules would cut a link of corosync or Ceph. Allow its ports between the members.",
  ping: () => "The new firewall rules drop pings between hosts that are allowed now.",
};

/** Refuses the loss of one kind of thing that hosts need of each other, once for each address; null if there is none. */
export function refuseMutual(need: Need, { losses, reloaded }: RuledLosses): RefusedOutcome | null {
  const lost = listMutualLosses(losses, [need]).filter(
    (loss) =>
      isCertainLoss(loss) &&
      loss.objection === undefined &&
      !losses.some((other) => isSessionOf(loss, other)),
  );
  // A login is one thing, at whichever addresses it works.
  const told = need === "login" ? distinctBy(lost, ({ host, owner }) => `${host} ${owner}`) : lost;
  if (told.length === 0) return null;
  const outcome = refused(WHY[need](reloaded !== undefined), told.map(asBrokenFlow));
  const named = need === "login" ? distinctBy(told, ({ owner }) => owner) : told;
  return about(
    named.map(({ to }) => formatIp(to.sample)),
    { ...outcome, ...(reloaded && { reloaded }) },
  );
}

/** The losses of these needs that no invariant allows, certain or not. */
export function listMutualLosses(
  losses: readonly PacketLoss[],
  needs: readonly Need[],
): readonly PacketLoss[] {
  return losses.filter(
    ({ use, allowedBy }) => allowedBy === null && needs.some((need) => need === use?.evidence.kind),
  );
}

/** An open session of the same client is the same loss, and has its name at pre-flight and in the gates too. */
function isSessionOf(login: PacketLoss, { use, host, owner, from, ...other }: PacketLoss): boolean {
  const isSame = from === null && host === login.host && owner === login.owner;
  return (
    login.use?.evidence.kind === "login" &&
    use?.wayIn !== undefined &&
    isSame &&
    other.harm.kind === "dropped"
  );
}

function asBrokenFlow({ host: from, owner, use, exchanges, harm }: PacketLoss): BrokenFlow {
  const [to, later] = [formatIp(exchanges.before.to), formatIp(exchanges.after.to)];
  return {
    from,
    to,
    ...(use?.port && { port: use.port }),
    ...(owner && later !== to && { follows: { host: owner, addresses: [to, later] } }),
    rule: explainHarm(harm),
    before: ["delivered"],
    after: ["lost"],
    why: null,
  };
}
