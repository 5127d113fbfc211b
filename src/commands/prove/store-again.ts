import { maskAsConfig, maskForReview } from "#formats/secrets/index.js";
import type { Fleet, Snapshot } from "#model/index.js";
import {
  buildPlanFile,
  findChangedFiles,
  guessOverrides,
  listAccepted,
  type PlanFile,
  type ReadPlan,
} from "#plan/file/index.js";
import { prepareChange } from "#plan/planner/index.js";
import { changeBetween, findOtherHosts, type Network, type OpenedChange } from "#simulate/boot/index.js";
import { acceptFlows } from "#verdict/index.js";
import { openNetwork, type PlannedTree, withOtherInputs } from "#workspace/index.js";
import { plan as planAgain } from "../plan/plan.js";
import { asSources } from "../plan/plan-request.js";
import { describeEnds } from "../plan/store-plan.js";

const STATED_ROUTER = /^router-\d+(?:\.\d+){3}/;

/** What a plan would store of this change. Older plans have no place for the files of a k3s directory. */
export function storeAgain(plan: PlanFile, ends: OpenedChange): PlanFile {
  const again = makeAgain(plan, ends);
  const unplaced = plan.files.flatMap(({ dialect, at, path }) =>
    dialect === "k3s" && at === null ? path : [],
  );
  const files = again.files.map((file) => (unplaced.includes(file.path) ? { ...file, at: null } : file));
  return { ...again, files };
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

/** Only the search can tell which part of a change is proved, so a guarded plan is made again. */
function makeAgain(plan: PlanFile, ends: OpenedChange): PlanFile {
  const { guarded, strategy, readWith, tool } = plan;
  const accepted = listAccepted(plan);
  if (guarded === undefined) return storeEnds(acceptFlows(ends, accepted));
  // The diffs are compared too, and these releases masked every file like a config file.
  const mask = ["0.1.0", "0.2.0"].includes(tool.version) ? maskAsConfig : maskForReview;
  const isOverridden = plan.waived?.some((each) => each.isOverridden) === true;
  for (const overridesChecks of guessOverrides(plan) ?? [isOverridden]) {
    const again = planAgain(
      {
        ...asSources(ends),
        nix: readWith?.noNix && "never",
        guarded: true,
        strategy: strategy ?? "auto",
        overridesChecks,
        accepted,
      },
      mask,
    );
    if (again.ok && again.value.file !== null) return again.value.file;
  }
  return storeEnds(acceptFlows(ends, accepted));
}

/** If hosts are added or removed, a plan has the target on both sides, and the files of the remaining hosts. */
function storeEnds(ends: OpenedChange): PlanFile {
  const others = findOtherHosts(ends);
  const staying = others?.staying ?? ends;
  const change = prepareChange({
    ...staying,
    before: withOtherInputs(staying.before),
    after: withOtherInputs(staying.after),
  });
  const described = describeEnds(others === null ? change : { ...ends, before: ends.after });
  return store({ ...described, files: findChangedFiles(change) });
}

function store(
  context: ReturnType<typeof describeEnds> & Pick<Parameters<typeof buildPlanFile>[1], "files">,
): PlanFile {
  const unnamed = { version: "", from: "", to: "", assumptions: [] };
  return buildPlanFile({ kind: "nothing-to-do" }, { ...context, ...unnamed });
}
