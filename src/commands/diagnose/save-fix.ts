import { join } from "node:path";
import { originalTree } from "#formats/secrets/index.js";
import { describeOtherFile, err, nameOfDrift, type OtherFile, ok, type Result } from "#model/index.js";
import { shellCommand } from "#model/text/index.js";
import { buildFixPlan, type Cause, type Diagnosis, describeFix } from "#monitor/diagnose/index.js";
import { type CommandContext, type HostOptions, writeOutputFile } from "#output/terminal/index.js";
import { isFixedBy, type PlanFile, renderPlanFile, simulatedIn, withFix } from "#plan/file/index.js";
import { isNodeOperation } from "#plan/steps/index.js";
import { compareHeldFiles, FLEET_FILE, type LiveSource, readPackageVersion } from "#workspace/index.js";
import { buildNaming } from "../plan/name-inputs.js";
import { planChange } from "../plan/plan-change.js";
import type { Investigation } from "./diagnose.js";

/** Where a fix goes, and the options that `apply` needs too. */
export interface FixOptions extends HostOptions {
  readonly snapshot?: string;
  readonly fixOut?: string;
  readonly wayOut?: string;
  readonly pinArp?: true;
}

/**
 * Saves the fix, and adds the command that applies it to the diagnosis. A `.json` file gets the plan, and any other the change file.
 * By default, the plan goes into a new snapshot; one that the operator named is only read.
 */
export async function saveFix(
  found: Investigation,
  options: FixOptions,
  { note }: CommandContext,
): Promise<Diagnosis> {
  const { diagnosis, source, fixes } = found;
  const { fixOut = options.wayOut } = options;
  const isPlanNamed = fixOut?.endsWith(".json") === true;
  if (fixOut !== undefined && !isPlanNamed) {
    const [change] = diagnosis.causes.flatMap((cause) => cause.wayOut?.change ?? []);
    if (change !== undefined) await writeOutputFile(fixOut, [change]);
    else
      note(
        `\`${fixOut}\` was not written: no suggested fix is a change file. For a plan, name a \`.json\` file.\n`,
      );
  }
  if (!isPlanNamed && (options.snapshot !== undefined || fixes.length === 0)) return diagnosis;
  const file = isPlanNamed ? fixOut : join(source.directory, "fix.json");
  const skip = (why: string): Diagnosis => {
    note(`\`${file}\` was not written. ${why}\n`);
    return diagnosis;
  };
  if (source.kind !== "live") return skip("A plan needs a fleet file. Pass `--fleet FILE`.");
  const plan = await planFix(found, source, file);
  if (!plan.ok) return skip(plan.error);
  await writeOutputFile(file, [renderPlanFile(plan.value)], { isPrivate: true });
  note(findLastingDrift(found, source, plan.value).map(warnOfDrift).join(""));
  const { result, fix } = plan.value;
  const command = shellCommand([
    "pointsman",
    "apply",
    file,
    ...reachOptions(source, options),
    ...(result === "guarded" ? ["--guarded"] : []),
    ...(fix?.stops ?? []).flatMap(({ unit }) => ["--stop-unit", unit]),
  ]);
  const causes = (fix?.causes ?? []).map((cause) => cause.class);
  const [remaining, restores] = [findRemaining(diagnosis, plan.value), fix?.restores.length ?? 0];
  return { ...diagnosis, plan: { file, result, causes, remaining, restores, command } };
}

/** The files that were changed on the hosts of a cause. A fix that writes no file there leaves them as they are. */
function findLastingDrift(
  { network, diagnosis }: Investigation,
  { fleet: { file: fleetFile }, directory: snapshot }: LiveSource,
  { files }: PlanFile,
): readonly OtherFile[] {
  const { fleet, tree } = network;
  if (fleet === null || tree === null) return [];
  const hosts = new Set<string>(diagnosis.causes.flatMap((cause) => cause.hosts));
  return compareHeldFiles({ fleetFile, fleet, tree: originalTree(tree), snapshot }).filter(
    ({ host, path, isDrift }) => isDrift && hosts.has(host) && !files.some((file) => file.path === path),
  );
}

function warnOfDrift(file: OtherFile): string {
  return `Warning: ${describeOtherFile(file)} The fix leaves that file alone, so the fault may return at the next boot. To restore the file afterwards, run \`pointsman apply --accept ${nameOfDrift(file)}\`.\n`;
}

function findRemaining({ causes }: Diagnosis, plan: PlanFile): readonly Pick<Cause, "class" | "hosts">[] {
  return causes
    .filter((cause) => cause.sure !== "possible" && !isFixedBy(plan, cause))
    .map((cause) => ({
      class: cause.class,
      hosts: cause.hosts.filter((host) => !isFixedBy(plan, { ...cause, hosts: [host] })),
    }));
}

/** `apply` reads a change file again, so it is saved next to the plan. */
async function planFix(
  { network, fixes }: Investigation,
  from: LiveSource,
  file: string,
): Promise<Result<PlanFile, string>> {
  const [first] = fixes;
  if (first === undefined) return err("No fix was found.");
  if (first.change === null) {
    const { file: fleet, tree = null } = from.fleet;
    const { names } = buildNaming({ kind: "files", fleet, from: tree, to: tree }, from.directory);
    return buildFixPlan(network, fixes, { ...names, version: readPackageVersion() });
  }
  const change = file.replace(/json$/, "change.yaml");
  await writeOutputFile(change, [first.change], { isPrivate: true });
  const planned = planChange({ from, change, strategy: "live" });
  const plan = planned.ok ? planned.value.plan?.file : null;
  const operations = plan?.phases.flatMap(({ steps }) => steps.flatMap(simulatedIn)) ?? [];
  // Restarts need the checks of the cluster that a fix leaves out.
  if (plan?.result !== "proved" || operations.some(({ operation }) => isNodeOperation(operation)))
    return err(`The fix restarts or stops nodes. Run \`pointsman plan --change ${change}\`.`);
  return ok(withFix(plan, describeFix(network, fixes)));
}

function reachOptions({ fleet }: LiveSource, { sshConfig, lab, pinArp }: FixOptions): readonly string[] {
  return [
    ...(fleet.file === FLEET_FILE ? [] : ["--fleet", fleet.file]),
    ...(sshConfig === undefined ? [] : ["--ssh-config", sshConfig]),
    ...(lab === undefined ? [] : ["--lab", lab]),
    ...(pinArp ? ["--pin-arp"] : []),
  ];
}
