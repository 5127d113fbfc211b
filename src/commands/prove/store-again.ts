import type { Fleet, Snapshot } from "#model/index.js";
import {
  buildPlanFile,
  findChangedFiles,
  listAccepted,
  type PlanFile,
  type ReadPlan,
} from "#plan/file/index.js";
import { prepareChange } from "#plan/planner/index.js";
import { changeBetween, findOtherHosts, type Network, type OpenedChange } from "#simulate/boot/index.js";
import { acceptFlows } from "#verdict/index.js";
import { openNetwork, type PlannedTree } from "#workspace/index.js";
import { completeChange, planOpened } from "../plan/plan.js";
import { describeEnds } from "../plan/store-plan.js";

const STATED_ROUTER = /^router-\d+(?:\.\d+){3}/;

/** What a plan would store of this change. Only the search can tell which part of a change is proved, so a guarded plan is made again. */
export function storeAgain(plan: PlanFile, ends: OpenedChange): PlanFile {
  const accepted = listAccepted(plan);
  const again =
    plan.guarded &&
    planOpened(ends, {
      nix: plan.readWith?.noNix && "never",
      guarded: true,
      strategy: plan.strategy ?? "auto",
      accepted,
    });
  return again?.ok && again.value.file !== null
    ? again.value.file
    : storeEnds(acceptFlows(completeChange(ends), accepted));
}

/** The fleet file with the plan's own networks, from which the implicit invariants are derived. */
export function storeFleet(
  read: ReadPlan,
  fleet: Fleet,
  { fleetFile, from, nix = "auto" }: PlannedTree,
): PlanFile {
  const files = openNetwork({ kind: "fleet", file: fleetFile, tree: from, nix });
  const configurations = files.ok ? files.value.configurations : new Map();
  const rest = { tree: null, issues: [], damage: [], assumptions: [] };
  const networkOf = (snapshot: Snapshot): Network => ({
    ...{ snapshot, fleet, configurations, ...rest },
    placeOf: (source) => source,
  });
  const ends = changeBetween(networkOf(read.before), networkOf(read.after));
  const stored = store(describeEnds(acceptFlows(ends, listAccepted(read.plan))));
  // No fleet file has the routers that a change file adds.
  const stated = read.plan.hosts.filter(
    ({ name, device }) =>
      device === true && STATED_ROUTER.test(name) && !fleet.hosts.some(({ id }) => id === name),
  );
  return { ...stored, hosts: [...stored.hosts, ...stated] };
}

/** If hosts are added or removed, a plan has the target on both sides, and the files of the remaining hosts. */
function storeEnds(ends: OpenedChange): PlanFile {
  const others = findOtherHosts(ends);
  const change = prepareChange(others?.staying ?? ends);
  const described = describeEnds(others === null ? change : { ...ends, before: ends.after });
  return store({ ...described, files: findChangedFiles(change) });
}

function store(
  context: ReturnType<typeof describeEnds> & Pick<Parameters<typeof buildPlanFile>[1], "files">,
): PlanFile {
  const unnamed = { version: "", from: "", to: "", assumptions: [] };
  return buildPlanFile({ kind: "nothing-to-do" }, { ...context, ...unnamed });
}
