import type { HostId, ServicePort, Snapshot } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { compareConnections, explainHarm, isCertainLoss, nameOfLoss } from "#plan/differential/index.js";
import type { PlanFile } from "#plan/file/index.js";
import type { FlowUse } from "#plan/uses/index.js";
import { reopenChange } from "./check-connections.js";

/** Packets that a host sends to test an address. */
export interface ProbedFlow {
  readonly from: HostId;
  readonly to: Ip;
  /** Missing for a ping. */
  readonly port?: ServicePort;
}

/** A probe that passes before a change, and not after it. */
export interface LostProbe extends ProbedFlow {
  /** For `--accept`. */
  readonly name: string;
  /** The end of a sentence. */
  readonly why: string;
}

/** Those of the probes that are certainly lost between two real states, each under its own firewall rules. */
export function findLostProbes<Given extends ProbedFlow>(
  plan: PlanFile,
  ends: Readonly<Record<"before" | "after", Snapshot>>,
  probes: readonly Given[],
): readonly (Given & LostProbe)[] {
  const { intent, before } = reopenChange({ plan, ends: { before: ends.before, after: ends.before } });
  const networks = { before, after: { ...before, snapshot: ends.after } };
  const lost = new Map(
    compareConnections(networks, intent, probes.map(asUse))
      // A router outside the fleet is not known to hand a host's address back to it.
      .losses.filter(
        (loss) => isCertainLoss(loss) || (loss.harm.kind === "other-router" && loss.owner !== undefined),
      )
      // A use without a port is tried on all ports. The class of a ping has no range.
      .filter(
        ({ use, ports }) => use?.port || ports === null || ports.some(({ ranges }) => ranges.length === 0),
      )
      .map((loss) => [
        keyOf({ from: loss.host, to: loss.to.sample, ...(loss.use?.port && { port: loss.use.port }) }),
        loss,
      ]),
  );
  return probes.flatMap((probe) => {
    const loss = lost.get(keyOf(probe));
    return loss === undefined ? [] : { ...probe, name: nameOfLoss(loss), why: explainHarm(loss.harm) };
  });
}

function asUse({ from, to, port }: ProbedFlow): FlowUse {
  const ends = { from: { kind: "self" }, to: { kind: "address", ip: to } } as const;
  return { kind: "flow", host: from, ...ends, ...(port && { port }), evidence: { kind: "probe" } };
}

function keyOf({ from, to, port }: ProbedFlow): string {
  return `${from} ${to} ${port?.protocol} ${port?.number}`;
}
