import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { parse, stringify } from "yaml";
import { z } from "zod";
import { renderTraffic, TRAFFIC_FILE } from "#formats/iproute2/index.js";
import type * as Collect from "#hosts/collect/index.js";
import { randomSource } from "../lab/random-source.js";
import { type Case, isInside, managedHosts, type Site } from "./case.js";
import { addedFlows, candidateFlows, type Flow, leftToApply, protectedFlows } from "./flows.js";
import { addressesOf, type HostState } from "./host-state.js";
import type { Kernel, States } from "./kernel.js";
import { INTERNET, machinesOf, type Roots, SERVICE, trunkOf, withGuests } from "./machines.js";
import { renderMounts, renderScans, withoutMounts } from "./mounts.js";
import { type Plan, planSchema } from "./plan-file.js";
import type { Planner } from "./planner.js";
import { buildScript } from "./script.js";
import { type Files, filesOf, renderFleet, renderTree } from "./site-files.js";
import { surveySite, surveyTarget, type Target } from "./survey.js";
import { findUnasked, findViolations, type Violation } from "./violations.js";

/** One job's test equipment. `folder` contains the files of its current case. */
export interface Bench {
  readonly kernel: Kernel;
  readonly planner: Planner;
  /** Of the checkout under test. An older one reads no connections. */
  readonly collect: Pick<typeof Collect, "collectSnapshot" | "readCollected"> & Partial<typeof Collect>;
  readonly roots: Roots;
  readonly folder: string;
}

/** The outcome of a case: `answer` is the planner's `result`, or `out-of-time`. */
export interface Verdict {
  readonly answer: string;
  readonly why: string;
  readonly isExecuted: boolean;
  readonly isInPart?: boolean;
  /** Whether a random packet was lost or got a new source, named or not. */
  readonly affectsPackets?: boolean;
  /** How many machines that a file names were lost to its host, named or not. */
  readonly lostMounts?: number;
  readonly violations: readonly Violation[];
}

type Planned = { plan: Plan; freed: Case["freed"] } | Verdict;

const noPlanSchema = z.object({
  result: z.string(),
  why: z.string().default(""),
  wayOut: z.string().nullish(),
});
const offerSchema = z.object({
  invariants: z.array(z.object({ flow: z.object({ from: z.string(), to: z.string() }) })),
});

/**
 * Starts a site, collects its snapshot and returns a function that checks changes to it. They share the running site as long as each
 * rollback restores it, because a cold start takes longer than a plan.
 */
export async function openSite(site: Site, bench: Bench): Promise<(change: Case) => Promise<Verdict>> {
  const { kernel, folder, roots } = bench;
  const tree = renderTree(site);
  const boot = (): Promise<States> => kernel.boot(machinesOf(site, tree, roots), trunkOf(site));
  let before = await boot();
  let isRestored = true;
  const working = await findWorking(site, kernel);
  rmSync(folder, { recursive: true, force: true });
  writeFiles(join(folder, "before"), { ...tree, ...renderMounts(site) });
  const { snapshot, answered } = await surveySite(site, kernel, () => collect(site, bench));
  writeFiles(join(folder, "snapshot"), { ...snapshot, ...renderScans(site, snapshot) });
  // `edit` has no option for a snapshot, but finds one where `collect` puts it. A plan from files must not.
  if (site.surroundings === undefined) writeFiles(join(folder, "snapshots/20260101T000000Z"), snapshot);
  const coldStart = buildColdStart(tree, bench);

  return async (change) => {
    const planned = await findPlan(change, bench);
    if (!("plan" in planned)) return planned;
    const target = withoutMounts(readFiles(join(folder, "after")));
    if (!isRestored) before = await boot();
    const started: Target =
      site.surroundings === undefined
        ? { states: await coldStart(change.after, target), violations: [], affected: [], lasting: [] }
        : await surveyTarget(change, { ...planned, tree: target }, { before, answered }, bench);
    const after = { ...before, ...started.states };
    const flows = {
      kept: keptFlows(change, planned, working, { ...started, states: after }),
      working,
      added: addedFlows(change),
      hosts: Object.keys(before),
    };
    const script = buildScript(planned.plan, flows, randomSource(change.order));
    isRestored = false;
    const played = await kernel.play(script.flows, script.actions);
    const violations = [
      ...started.violations,
      ...findViolations(script, played, { before, after, target }),
      ...findUnasked(change, planned.plan, after),
    ];
    // The sources of flows were measured at the start.
    const keepsSources = planned.plan.caveats.every(({ kind }) => kind !== "source-address");
    isRestored = keepsSources && !violations.some(({ spoilsSite }) => spoilsSite);
    return {
      answer: planned.plan.result,
      why: "",
      isExecuted: true,
      violations,
      isInPart: (planned.plan.notCovered ?? []).length > 0,
      affectsPackets: started.affected.length > 0,
      lostMounts: started.lostMounts ?? 0,
    };
  };
}

/**
 * A plan that warns of losses may lose the internet, and guests that it could not see, if they are lost after a cold start too. The
 * survey has judged whether it names them.
 */
function keptFlows(
  change: Case,
  { plan, freed }: Exclude<Planned, Verdict>,
  working: readonly Flow[],
  { states, affected, lasting }: Target,
): readonly Flow[] {
  const addresses = new Map(Object.entries(states).map(([name, state]) => [name, addressesOf(state)]));
  const hasWarned = plan.caveats.some(
    ({ kind, packets, frames }) => kind === "outside" || (packets ?? frames) !== undefined,
  );
  const isUnseen = (name: string): boolean => change.isFromFiles === true && /\/(?!pod$)/.test(name);
  const cutOff = affected
    .flatMap(({ packet, after }) => (hasWarned && after === null ? packet : []))
    .filter(({ from, to, address }) => address === INTERNET || isUnseen(from) || isUnseen(to));
  const exempt = [...freed, ...leftToApply(change.after, plan), ...cutOff];
  return [
    ...protectedFlows(working, { freed: exempt }, addresses),
    ...protectedFlows(lasting, { freed }, addresses),
  ];
}

/** The function gives the states of the hosts whose files differ from `tree`. The same files are started only once. */
function buildColdStart(tree: Files, { kernel, roots }: Bench) {
  const known = new Map<string, HostState>();
  return async (site: Site, target: Files): Promise<Readonly<Record<string, HostState>>> => {
    const changed = managedHosts(site).filter(({ name }) => filesOf(name, target) !== filesOf(name, tree));
    const machines = changed
      .filter(({ name }) => !known.has(filesOf(name, target)))
      .flatMap((host) => withGuests(host, { site, tree: target, roots }))
      // Of guests only their ports matter here, and each command costs a process.
      .map((machine) => (machine.tool === undefined ? { ...machine, commands: [] } : machine));
    const started = machines.length === 0 ? {} : await kernel.coldStart(machines);
    for (const [name, state] of Object.entries(started)) known.set(filesOf(name, target), state);
    return Object.fromEntries(
      changed.flatMap(({ name }) => {
        const state = known.get(filesOf(name, target));
        return state === undefined ? [] : [[name, state]];
      }),
    );
  };
}

/** Also fills the neighbour caches, as on hosts that have been running. The generator makes healthy sites: every flow must work. */
async function findWorking(site: Site, kernel: Kernel): Promise<readonly Flow[]> {
  const flows = candidateFlows(site);
  const { outcomes, sources } = await kernel.play(flows, [
    { kind: "probe", flows: [...flows.keys()], when: "" },
  ]);
  const lost = outcomes.flatMap((outcome) => outcome.lost.map((place) => flows[place]));
  if (lost.length > 0) throw new Error(`The site does not work at its start: ${JSON.stringify(lost)}`);
  return flows.map((flow, place) =>
    sources[place] === undefined ? flow : { ...flow, source: sources[place] },
  );
}

/** With the product's script and parser; only SSH is left out. */
async function collect(site: Site, { collect: product, kernel }: Bench): Promise<Files> {
  const ports = site.hosts.flatMap(({ name, ports }) =>
    ports.map((port) => ({ ...port, host: name, link: port.name })),
  );
  const names = [...new Set(ports.map(({ segment }) => segment))].filter((name) => name !== "wan");
  const request = {
    hosts: managedHosts(site).map(({ name }) => name),
    segments: names.map((id) => ({ id, ports: ports.filter(({ segment }) => segment === id) })),
    parallel: 1,
    sessionOf: async (host: string) => ({
      ok: true,
      value: {
        run: async ({ words }: { words: string[] }) => ({
          kind: "ended",
          ...(await kernel.run(host, words)),
        }),
      },
    }),
  };
  const collected = await Reflect.apply(product.collectSnapshot, null, [request]);
  const { files, hosts } = collected;
  const partial = hosts.filter(({ outcome }: { outcome: string }) => outcome !== "whole");
  if (partial.length > 0) throw new Error(`The snapshot is not whole: ${JSON.stringify(partial)}`);
  if (site.surroundings === undefined || product.collectTraffic === undefined)
    return Object.fromEntries(files);
  const reading = product.readCollected(collected, "");
  const read = reading.ok ? [...reading.value.snapshot.hosts.values()] : [];
  const traffic = await Reflect.apply(product.collectTraffic, null, [request.sessionOf, read]);
  if (traffic.size < hosts.length) throw new Error("The snapshot lacks the connections of a host.");
  return Object.fromEntries([
    ...files,
    // Releases up to 0.3.0 return the text of the file.
    ...[...traffic].map(([host, own]) => [
      `hosts/${host}/${TRAFFIC_FILE}`,
      typeof own === "string" ? own : renderTraffic(own),
    ]),
  ]);
}

/** Leaves the fleet file, the target's files and the planner's answer in the directory. */
async function findPlan(change: Case, bench: Bench): Promise<Planned> {
  const { folder, planner } = bench;
  const at = (name: string): string => join(folder, name);
  for (const name of ["after", "change.yaml", "plan.json"])
    rmSync(at(name), { recursive: true, force: true });
  writeFiles(folder, { "pointsman.yaml": renderFleet(change) });
  if (change.entries === undefined)
    writeFiles(at("after"), { ...renderTree(change.after), ...renderMounts(change.before) });
  else writeFiles(folder, { "change.yaml": stringify({ version: 1, changes: change.entries }) });
  const start = ["--fleet", at("pointsman.yaml"), "--from", at("before")];
  const target = change.entries === undefined ? ["--to", at("after")] : ["--change", at("change.yaml")];
  const strategy = ["--strategy", change.strategy ?? "auto"];
  const printed = await planner.run(folder, [
    "plan",
    ...start,
    ...target,
    ...strategy,
    ...(change.isFromFiles ? [] : ["--snapshot", at("snapshot")]),
    "--json",
  ]);
  if (printed === null) return withoutPlan("out-of-time", "");
  writeFileSync(at("plan.json"), printed.stdout);
  if (printed.code === 0) {
    if (JSON.parse(printed.stdout).result === "guarded") return withoutPlan("guarded", "");
    const edited =
      change.entries === undefined
        ? printed
        : await planner.run(folder, ["edit", "--from", at("before"), ...target, "-o", at("after")]);
    if (edited?.code !== 0) return failed(`\`edit\` fails where \`plan\` does not: ${edited?.stderr}`);
    return { plan: planSchema.parse(JSON.parse(printed.stdout)), freed: change.freed };
  }
  // A refusal before the search has a message but no JSON.
  if (printed.code === 3 && printed.stdout === "") return withoutPlan("refused", printed.stderr);
  // A risky edit may leave a file with a mistake.
  if (printed.code === 9 && change.safety === "open") return withoutPlan("invalid", printed.stderr);
  if (printed.code !== 3) return failed(`\`plan\` exits with ${printed.code}: ${printed.stderr}`);
  const {
    result = "refused",
    why = printed.stdout,
    wayOut,
  } = noPlanSchema.safeParse(JSON.parse(printed.stdout)).data ?? {};
  if (change.takesOffer !== true || !wayOut) return withoutPlan(result, why);
  const offered = offerSchema.parse(parse(wayOut)).invariants.map(({ flow }) => flow);
  const freed = [...change.freed, ...offered.filter(({ to }) => to !== "any" && !isInside(SERVICE, to))];
  return findPlan({ ...change, freed, takesOffer: false }, bench);
}

function withoutPlan(answer: string, why: string): Verdict {
  return { answer, why, isExecuted: false, violations: [] };
}

function failed(message: string): Verdict {
  return {
    ...withoutPlan("failed", message),
    violations: [{ kind: "planner-fails", message, spoilsSite: false }],
  };
}

export function writeFiles(folder: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

export function readFiles(folder: string): Files {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  return Object.fromEntries(paths.map((path) => [relative(folder, path), readFileSync(path, "utf8")]));
}
