import { groupBy, grouped } from "#model/index.js";
import { breakLines, capitalize, displayWidth, hostList, list, plural, table } from "#model/text/index.js";
import {
  estimateRun,
  findRecreatedPods,
  type Interruption,
  type NamedStage,
  type PhaseEffects,
} from "#plan/story/index.js";
import { wrap } from "./layout.js";
import type { PlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";

/** A stage in words. */
export interface StageSummary {
  readonly name: string;
  /** Such as "5-9". */
  readonly phases: string;
  readonly hosts: readonly string[];
  /** Hosts that change while those restart. */
  readonly others: readonly string[];
  readonly time: string;
  /** No proof says what else it interrupts. */
  readonly isGuarded: boolean;
  readonly restarts: readonly string[];
  readonly interruptions: readonly string[];
}

/** How long a plan takes, and a line for each stage: who, what restarts, what is interrupted, and for about how long. */
export function renderStages(plan: PlanView, stages: readonly NamedStage[], style: TextStyle): string {
  if (stages.length === 0) return "";
  const rows = stages.map(summarizeStage);
  const recreated = describeRecreatedPods(plan).map((line) => wrap(line, style));
  const [only, second] = rows;
  // The verdict has named the hosts and the gaps.
  if (only !== undefined && second === undefined && (only.interruptions.length === 0 || plan.gaps?.length)) {
    const restarts = only.restarts.filter((program) => program !== UNKNOWN);
    const more = restarts.length === 0 ? "" : ` Restarts: ${list(restarts)}.`;
    return [wrap(describeDuration(plan, stages) + more, style), ...recreated].join("\n");
  }
  const lines =
    style.columns >= NARROWEST_TABLE
      ? renderTable(plan, rows, style)
      : rows.map((row) => wrap(describeStage(row), style, 4));
  return [wrap(describeDuration(plan, stages), style), ...lines, ...recreated].join("\n");
}

/** The estimate for the whole run, in sentences. */
export function describeDuration(plan: PlanView, stages: readonly NamedStage[]): string {
  const { seconds, checkSeconds } = estimateRun(plan, stages);
  const phases = stages.flatMap((stage) => stage.phases);
  const share = roughly(checkSeconds) === roughly(seconds) ? "mostly" : `${roughly(checkSeconds)} of it`;
  const checks = checkSeconds < 60 ? "" : `, ${share} for checks`;
  const manual = phases.some(({ isManual }) => isManual) ? " Manual steps add to that." : "";
  // A guarded command or a person may restart anything.
  const isQuiet = phases.every(
    ({ restarts, stopped, guarded, isManual }) =>
      restarts.length + stopped.length + guarded.length === 0 && !isManual,
  );
  if (plan.hasBoots === true)
    return `The run takes about ${roughly(seconds)}${checks}, plus the time of its reboots.${manual}`;
  const quiet = isQuiet && plan.clusters.length > 0 ? " Kubernetes does not restart." : "";
  return `The run takes about ${roughly(seconds)}${checks}.${manual}${quiet}`;
}

/** The pods that restart besides what the stages list, in sentences. */
export function describeRecreatedPods(plan: PlanView): readonly string[] {
  const { ofMovedNodes, serviceLb, podNetworks, hasUnknownPodNetwork, kubeProxy } = findRecreatedPods(plan);
  const everywhere = [
    ...(kubeProxy ? ["kube-proxy"] : []),
    ...podNetworks.flatMap(({ name, podNetwork }) => (podNetwork?.lastAgent ? `${name}` : [])),
    ...(hasUnknownPodNetwork ? ["the CNI's agents, if they need it"] : []),
  ];
  const kinds = `host network, CNI${serviceLb ? ", ServiceLB" : ""}`;
  return [
    ...(ofMovedNodes ? [`A move also recreates the pods that use the node's address (${kinds}).`] : []),
    ...(everywhere.length > 0 ? [`On all nodes, \`apply\` also restarts ${everywhere.join(" and ")}.`] : []),
  ];
}

/** The words for one stage. */
export function summarizeStage({ name, phases, hosts, seconds }: NamedStage): StageSummary {
  const listed = new Set(hosts);
  const numbers = new Set([phases[0]?.number, phases.at(-1)?.number]);
  return {
    name: phases.some(({ isManual }) => isManual) ? `${name} (manual steps)` : name,
    phases: [...numbers].join("-"),
    hosts,
    others: [...new Set(phases.flatMap((phase) => phase.hosts))].filter((host) => !listed.has(host)),
    time: roughly(seconds),
    isGuarded: phases.some(({ guarded }) => guarded.length > 0),
    ...describeEffects(phases),
  };
}

const UNKNOWN = "unknown";

const INTERRUPTED: Readonly<Record<Interruption["of"], string>> = {
  traffic: "all traffic",
  api: "the API",
  services: "Services",
  vip: "the old virtual IP",
  elected: "virtual addresses",
  pods: "pod traffic",
  guests: "guests",
  dns: "DNS",
  "large-packets": "large packets",
  connections: "connections",
};

/** What restarts and what is interrupted in some phases, the worst first. */
function describeEffects(phases: readonly PhaseEffects[]): Pick<StageSummary, "restarts" | "interruptions"> {
  const restarts = grouped(
    phases.flatMap((phase) => phase.restarts),
    ({ program }) => program,
  ).map((same) => {
    const times = Math.max(...[...groupBy(same, ({ host }) => host).values()].map(({ length }) => length));
    return times === 1 ? same[0].program : `${same[0].program} ${times}x`;
  });
  const lost = new Set<string>(phases.flatMap(({ interruptions }) => interruptions.map(({ of }) => of)));
  return {
    restarts: [
      ...(phases.some(({ stopped }) => stopped.length > 0) ? ["Kubernetes (stopped)"] : []),
      ...restarts,
      ...(phases.some(runsOwnCommands) ? [UNKNOWN] : []),
    ],
    interruptions: Object.entries(INTERRUPTED).flatMap(([of, words]) => (lost.has(of) ? words : [])),
  };
}

function runsOwnCommands({ guarded }: PhaseEffects): boolean {
  return guarded.some(({ activations }) => activations.some(({ tool }) => tool === "command"));
}

/** No more digits than an estimate deserves. */
function roughly(seconds: number): string {
  if (seconds < 55) return `${Math.max(10, Math.round(seconds / 10) * 10)} s`;
  const minutes = Math.round(seconds / 60);
  return `${minutes < 20 ? minutes : Math.round(minutes / 5) * 5} min`;
}

const HEAD = ["Stage", "Phases", "Hosts", "Time", "Restarts", "Interrupts"];
/** A narrower terminal gets sentences. */
const NARROWEST_TABLE = 96;
const NARROWEST_COLUMN = "connections".length;
/** Longer lists of hosts are counted, so that a renumbering fits in 100 columns. */
const WIDEST_HOSTS = 11;

/** The last column wraps. If the others leave it no room, the whole row does. */
function renderTable(plan: PlanView, rows: readonly StageSummary[], style: TextStyle): readonly string[] {
  const cellsOf = (row: StageSummary): readonly string[] =>
    [
      row.name,
      row.phases,
      nameHosts(plan, row),
      row.time,
      list(row.restarts),
      list([...row.interruptions, ...(row.isGuarded ? [UNKNOWN] : [])]),
    ].map((cell) => cell || "-");
  const cells = [HEAD, ...rows.map(cellsOf)];
  const used = Math.max(...table(cells.map((row) => row.slice(0, -1))).map(displayWidth));
  const rest = style.columns - used - "  ".length;
  const [head = "", ...lines] = table(
    rest < NARROWEST_COLUMN ? cells : cells.flatMap((row) => wrapLastCell(row, rest)),
  );
  return [style.bold(head), ...lines].map((line) => breakLines(line, style.columns, 4));
}

function nameHosts(plan: PlanView, { hosts, others }: StageSummary): string {
  const more = others.length === 0 ? "" : `, ${others.length} more`;
  const names = hostList(hosts) + more;
  return displayWidth(names) <= WIDEST_HOSTS || hosts.length === 1
    ? names
    : countHosts(plan, [...hosts, ...others]);
}

function wrapLastCell(row: readonly string[], width: number): readonly (readonly string[])[] {
  const parts = breakLines(row.at(-1) ?? "", width, 0).split("\n");
  return parts.map((part, at) => [...row.slice(0, -1).map((cell) => (at === 0 ? cell : "")), part]);
}

function countHosts({ clusters }: PlanView, hosts: readonly string[]): string {
  const servers = clusters.flatMap((cluster) => cluster.servers);
  const agents = clusters.flatMap((cluster) => cluster.agents);
  const roles = { server: servers, agent: agents, node: [...servers, ...agents] };
  const [role = "host"] =
    Object.entries(roles).find(([, all]) => hosts.every((host) => all.includes(host))) ?? [];
  return plural(hosts.length, role);
}

function describeStage(stage: StageSummary): string {
  const { name, phases, hosts, others, time } = stage;
  const also = others.length === 0 ? "" : ` Also changes ${hostList(others, 4)}.`;
  const where = hosts.length === 0 ? "" : `: ${hostList(hosts, 4)}`;
  const when = `${phases.includes("-") ? "phases" : "phase"} ${phases}, ${time}`;
  return `  - ${capitalize(name)} (${when})${where}. ${tellEffects(stage)}${also}`.trimEnd();
}

/** What a stage restarts and interrupts, in sentences; empty if nothing. */
export function tellEffects({ restarts, interruptions, isGuarded }: StageSummary): string {
  return [
    ...(restarts.length === 0 ? [] : [`Restarts ${list(restarts)}.`]),
    ...(interruptions.length === 0 ? [] : [`Interrupts ${list(interruptions)}.`]),
    ...(isGuarded ? ["Its effect on traffic is not proved."] : []),
  ].join(" ");
}
