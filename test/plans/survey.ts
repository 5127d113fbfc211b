import { type Case, type Host, managedHosts, type Packet, type Site } from "./case.js";
import type { Flow } from "./flows.js";
import { addressesOf } from "./host-state.js";
import type { Kernel, States } from "./kernel.js";
import { type Compared, findLosses, flowOf } from "./losses.js";
import { type Roots, withGuests } from "./machines.js";
import { findFalseAlarms, findLostMounts, findUnnamedMounts, isToMount, packetsToMounts } from "./mounts.js";
import { endsOf, hostOf, randomPackets } from "./packets.js";
import type { Plan } from "./plan-file.js";
import { type Files, filesOf, renderTree } from "./site-files.js";
import type { Violation } from "./violations.js";

type Answered = readonly Omit<Compared, "after">[];

/** What a cold start of the target's files shows. */
export interface Target {
  /** Of the changed hosts. */
  readonly states: States;
  readonly violations: readonly Violation[];
  /** The packets that are lost or have a new source, named or not. */
  readonly affected: readonly Compared[];
  /** How many machines that a file names are lost to its host. */
  readonly lostMounts?: number;
  /** The connections in use that work on both sides, and so must work in between. */
  readonly lasting: readonly Flow[];
}

/** Collects the snapshot while the site's connections are open. The random packets come later, or hosts would track them as in use. */
export async function surveySite(
  site: Site,
  kernel: Kernel,
  collect: () => Promise<Files>,
): Promise<{ snapshot: Files; answered: Answered }> {
  if (site.surroundings === undefined) return { snapshot: await collect(), answered: [] };
  const { used, listeners } = site.surroundings;
  const open = answeredOf(used, await kernel.hold(used, listeners), true);
  const snapshot = await collect();
  const packets = [...randomPackets(site), ...packetsToMounts(site)];
  const answered = answeredOf(packets, await kernel.survey(packets), false);
  if (answered.length === 0) throw new Error("No random packet is answered at the start.");
  return { snapshot, answered: [...open, ...answered] };
}

/** Starts the changed hosts from the target's files, in place of the running ones, and sends the packets again. */
export async function surveyTarget(
  change: Case,
  { plan, freed, tree }: { plan: Plan; freed: Case["freed"]; tree: Files },
  { before, answered }: { before: States; answered: Answered },
  { kernel, roots }: { kernel: Kernel; roots: Roots },
): Promise<Target> {
  const old = renderTree(change.before);
  const changed = managedHosts(change.after).filter(({ name }) => filesOf(name, tree) !== filesOf(name, old));
  const machines = changed.flatMap((host) => withGuests(host, { site: change.after, tree, roots }));
  const asked = worthRepeating(answered, changed, change.before);
  const tags = plan.switchSteps.flatMap(({ vlan }) => vlan ?? []);
  const packets = asked.map(({ packet }) => packet);
  const { states, sources, failures } = await kernel.surveyRestarted(machines, tags, packets);
  const compared = asked.map((each, place) => ({
    ...each,
    after: sources[place] ?? null,
    isUsed: each.isUsed && change.isFromFiles !== true,
  }));
  const changes = Object.entries(states).map(([name, state]) => {
    const [had, has] = [addressesOf(before[name] ?? state), addressesOf(state)];
    return {
      lost: had.filter((each) => !has.includes(each)),
      gains: has.some((each) => !had.includes(each)),
    };
  });
  const removed = changes.flatMap(({ lost }) => lost);
  const ended = changes.flatMap(({ lost, gains }) => (gains ? [] : lost));
  const affected = compared.filter((each) => each.before !== each.after);
  const lostMounts = findLostMounts(compared, change.before, freed);
  const mislabelled = affected.slice(0, change.safety === "safe" ? 1 : 0);
  return {
    states,
    affected,
    lostMounts: lostMounts.length,
    lasting: compared.filter((each) => each.isUsed && each.after !== null).map(flowOf),
    violations: [
      ...failures.map((message) => ({ kind: "the target does not start", message, spoilsSite: false })),
      ...findLosses(compared, { site: change.before, plan, freed, removed, ended }),
      ...findUnnamedMounts(lostMounts, plan),
      ...(change.safety === "safe" ? findFalseAlarms(plan) : []),
      ...mislabelled.map((each) => ({
        kind: "the edit is not harmless",
        message: JSON.stringify(each),
        spoilsSite: false,
      })),
    ],
  };
}

/** All if a router changes. Otherwise those in use or to a mount, those with an end on or behind a changed host, and a fifth of the rest. */
function worthRepeating(answered: Answered, changed: readonly Host[], site: Site): Answered {
  if (changed.some(({ role }) => role === "router")) return answered;
  const near = endsOf(site)
    .filter((end) => changed.some(({ name }) => name === (end.plug?.host ?? hostOf(end.name))))
    .map(({ name }) => name);
  return answered.filter(
    ({ packet, isUsed }, place) =>
      isUsed ||
      isToMount(packet, site) ||
      near.includes(packet.from) ||
      near.includes(packet.to) ||
      place % 5 === 0,
  );
}

function answeredOf(
  packets: readonly Packet[],
  sources: readonly (string | null)[],
  isUsed: boolean,
): Answered {
  return packets.flatMap((packet, place) => {
    const before = sources[place] ?? null;
    return before === null ? [] : { packet, before, isUsed };
  });
}
