import { findRunbookOnly } from "#apply/prepare/index.js";
import { maskForReview } from "#formats/secrets/index.js";
import { attempt, type Failure, need, ok, type Result } from "#model/index.js";
import { diffLines } from "#output/results/index.js";
import { foreseeObjects } from "#plan/guarded/index.js";
import {
  alignIpv6,
  cableSpareNics,
  changeBetween,
  type OpenedChange,
  wholeNetwork,
} from "#simulate/boot/index.js";
import { type DecidedChange, decide, type VerdictPorts } from "#verdict/index.js";
import {
  findUndoneCommits,
  findUnreadHistory,
  holdHosts,
  type NetworkSource,
  openScans,
  openWholeNetwork,
  withOtherInputs,
  withPodNetworksAtEnds,
  withQuorums,
} from "#workspace/index.js";
import { findUndoneDrift } from "./find-drift.js";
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
  return attempt(() => {
    const opened = completeChange(change);
    for (const network of [opened.before, opened.after]) need(wholeNetwork(ok(network)));
    return ok(decide({ ...setup, ports: buildPorts(setup, opened) }, opened));
  });
}

/** Adds to both networks what their other inputs say, such as the settings of a pod network. */
export function completeChange(change: OpenedChange): OpenedChange {
  const given = alignIpv6(cableSpareNics(change));
  const read = { ...given, before: withOtherInputs(given.before), after: withOtherInputs(given.after) };
  return foreseeObjects(withPodNetworksAtEnds(read));
}

function nameOf(source: NetworkSource): string {
  if (source.kind === "open") return IN_MEMORY;
  return source.kind === "fleet" ? (source.tree ?? ".") : source.directory;
}

function buildPorts(setup: PlanSetup, change: OpenedChange): VerdictPorts {
  const { place, reword } = namingOf(setup, change);
  const drift = findUndoneDrift(setup.inputs, change);
  return {
    openScans,
    withQuorums,
    display: { diffLines, mask: maskForReview },
    findRunbookOnly,
    findUndoneCommits: (listPaths) =>
      setup.inputs?.kind === "files" ? findUndoneCommits(setup.inputs, listPaths) : [],
    findUnreadHistory: () => (setup.inputs?.kind === "files" ? findUnreadHistory(setup.inputs) : null),
    findDrift: () => drift,
    holdHosts: (ends, hosts) => {
      const held = holdHosts(ends, hosts, setup.nix ?? "auto");
      return held.ok ? ok(withPodNetworksAtEnds(held.value)) : held;
    },
    place,
    reword,
    store: (result, parts) => fileOf(setup, result, parts),
  };
}
