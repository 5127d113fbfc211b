import { findRunbookOnly } from "#apply/prepare/index.js";
import { maskForReview } from "#formats/secrets/index.js";
import { attempt, type Failure, need, ok, type Result } from "#model/index.js";
import { diffLines } from "#output/results/index.js";
import { foreseeObjects } from "#plan/guarded/index.js";
import {
  alignIpv6,
  cableSpareNics,
  changeBetween,
  type Network,
  type OpenedChange,
  wholeNetwork,
} from "#simulate/boot/index.js";
import { type DecidedChange, decide, type VerdictPorts } from "#verdict/index.js";
import {
  holdHosts,
  type NetworkSource,
  openScans,
  openWholeNetwork,
  withOtherInputs,
  withPodNetworksAtEnds,
  withQuorums,
} from "#workspace/index.js";
import { inputsOf } from "./name-inputs.js";
import type { PlanRequest, PlanSetup } from "./plan-request.js";
import { fileOf, IN_MEMORY, namingOf } from "./store-plan.js";

/** Reads both networks, and plans the change from one to the other. */
export function plan({ from, to, ...choices }: PlanRequest): Result<DecidedChange, Failure> {
  const before = openWholeNetwork(from);
  if (!before.ok) return before;
  const after = openWholeNetwork(to);
  if (!after.ok) return after;
  const inputs = inputsOf(from, to);
  const files = from.kind === "live" ? from.fleet : from;
  return planOpened(changeBetween(before.value, after.value), {
    ...(inputs === null ? { names: { from: nameOf(from), to: nameOf(to) } } : { inputs }),
    ...(files.kind === "fleet" && { nix: files.nix }),
    ...choices,
  });
}

/** Checks the target of a change, finds and proves a plan, and builds the plan file. */
export function planOpened(change: OpenedChange, setup: PlanSetup = {}): Result<DecidedChange, Failure> {
  const given = alignIpv6(cableSpareNics(change));
  return attempt(() => {
    const open = (network: Network): Network => need(wholeNetwork(ok(withOtherInputs(network))));
    const read = { ...given, before: open(given.before), after: open(given.after) };
    const opened = foreseeObjects(withPodNetworksAtEnds(read));
    return ok(decide({ ...setup, ports: buildPorts(setup, opened) }, opened));
  });
}

function nameOf(source: NetworkSource): string {
  if (source.kind === "open") return IN_MEMORY;
  return source.kind === "fleet" ? (source.tree ?? ".") : source.directory;
}

function buildPorts(setup: PlanSetup, change: OpenedChange): VerdictPorts {
  const { place, reword } = namingOf(setup, change);
  return {
    openScans,
    withQuorums,
    display: { diffLines, mask: maskForReview },
    findRunbookOnly,
    holdHosts: (ends, hosts) => {
      const held = holdHosts(ends, hosts, setup.nix ?? "auto");
      return held.ok ? ok(withPodNetworksAtEnds(held.value)) : held;
    },
    place,
    reword,
    store: (result, parts) => fileOf(setup, result, parts),
  };
}
