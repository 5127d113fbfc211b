import { type AddressHolder, type Cell, type Host, hostId } from "#model/index.js";
import type { GateProbe } from "./gates.js";
import type { ReadyPlan } from "./ready-plan.js";

/** The part of a host in keeping an address that the plan has brought up by then, or null. */
export function holderOf(host: Host | undefined): AddressHolder | null {
  const settings = host?.owners?.settings;
  return settings?.kind === "endpoint" ? settings.holder : null;
}

/** The virtual addresses that a plan brings up. */
export function findNewVips({ changes }: Pick<ReadyPlan, "changes">): readonly string[] {
  return [...new Set([...changes.values()].flatMap(({ stages }) => holderOf(stages.at(-1))?.address ?? []))];
}

/**
 * Nobody may answer for a new virtual address before the run. Once it is up, it has to answer each member that its first server does: no host
 * has it in the model, which so expects nothing of it.
 */
export function probeNewVips({ plan, states }: ReadyPlan): GateProbe {
  const cellsAt = (phase: number, known: readonly Cell[]): readonly Cell[] =>
    plan.clusters.flatMap(({ servers: [first = ""], servers, agents }) => {
      const holder = holderOf(states.at(-1)?.hosts.get(hostId(first)));
      if (holder === null) return [];
      const isUp = holderOf(states[phase]?.hosts.get(hostId(first))) !== null;
      const members = new Set([...servers, ...agents]);
      return known
        .filter(
          ({ from, to, expected }) => members.has(from) && to === holder.own && expected === "delivered",
        )
        .map(({ from }): Cell => ({ from, to: holder.address, expected: isUp ? "delivered" : "lost" }));
    });
  return {
    baseline: [],
    gates: ["start", "manual", "phase"],
    expect: ({ phase, cells }) => [...cells, ...cellsAt(phase, cells)],
  };
}
