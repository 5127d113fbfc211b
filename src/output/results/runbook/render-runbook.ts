import { plural, quoted } from "#model/text/index.js";
import { orderSteps } from "#plan/file/index.js";
import { gapLines } from "../gap-text.js";
import {
  CAVEATS_ARE,
  caveatLines,
  describeStrategy,
  FINDINGS_ARE,
  findingLines,
  hasOtherHosts,
  isClusterJudged,
  ONLY_OTHER_HOSTS,
} from "../plan-headline.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import { applyChange } from "./apply-change.js";
import { NO_FACTS, type RunbookFacts } from "./facts.js";
import { restoreFiles, takeFilesOver, writeFiles } from "./files.js";
import { isRoot, RunbookLogins, type RunbookPage } from "./logins.js";
import { flushCaches, measureMatrix } from "./matrix.js";
import {
  changedHosts,
  distributionOf,
  firstServerOf,
  kubectlOf,
  membersOf,
  restarted,
  unitOf,
} from "./members.js";
import { DISARM, renderWayBack } from "./phase.js";
import { listPins } from "./pins.js";
import { concludeRenumbering } from "./renumbering.js";
import { clusterHealth, renderStart, renderStop } from "./services.js";
import { block } from "./words.js";

/** The plan as Markdown that a person can follow by hand, in eight steps and a way back. */
export function renderRunbook(plan: PlanView, facts: RunbookFacts = NO_FACTS): string {
  const page: RunbookPage = { plan, facts, logins: new RunbookLogins(plan, facts) };
  const title = `# Runbook: ${plan.fleet || "fleet"}, ${plan.from} to ${plan.to}`;
  if (hasOtherHosts(plan) && plan.result === "nothing-to-do") {
    const items = caveatLines(plan).map((line) => `- [ ] ${line}`);
    return `${title}\n\n${ONLY_OTHER_HOSTS}\n\n${items.join("\n")}\n`;
  }
  const sections = [
    title,
    ...(facts.warning === undefined ? [] : [`> **Warning:** ${facts.warning}`]),
    introduction(plan),
    ...listPins(plan),
    preflight(page),
    stopServices(page),
    clearCaches(page),
    applyChange(page),
    verifyConfiguration(page),
    verifyMatrix(page),
    startServices(page),
    persistAndWatch(page),
    rollback(page),
  ];
  return `${sections.join("\n\n")}\n`;
}

function introduction(plan: PlanView): string {
  const states = plan.phases.map((phase) => phase.proof.states).join(" + ");
  const [caveats, findings] = [caveatLines(plan), findingLines(plan)];
  return [
    `Strategy \`${plan.strategy ?? "none"}\`: ${describeStrategy(plan)}`,
    ...gapLines(plan).flatMap((line) => ["", `> ${line}`]),
    ...(caveats.length > 0 ? ["", `${CAVEATS_ARE}:`, ""] : []),
    ...caveats.map((caveat) => `- ${caveat}`),
    ...(findings.length > 0 ? ["", `${FINDINGS_ARE}:`, ""] : []),
    ...findings.map((finding) => `- ${finding}`),
    "",
    `Proved for every state on the way (${states} states in ${plural(plan.phases.length, "phase")}). Plan digest: \`${plan.digest}\`.`,
    ...(plan.assumptions.length > 0 ? ["", "It holds as long as these assumptions do:", ""] : []),
    ...plan.assumptions.map((assumption) => `- ${assumption}`),
    "",
    ...howToFollow(plan),
  ].join("\n");
}

function howToFollow(plan: PlanView): readonly string[] {
  const { operator = null } = plan;
  const user = changedHosts(plan).find((host) => !isRoot(host));
  return [
    `**How to follow this page.** Paste each grey block whole into a shell${operator === null ? " with `ssh` access to the hosts" : ` on \`${operator}\``}, from the top to the bottom. If a block ends with an error or says FAILED, stop and go to *Rollback procedure*.`,
    ...(user === undefined
      ? []
      : [
          `If \`sudo\` asks for a password, log in first (\`ssh ${user.ssh ?? user.name}\`, then \`sudo -i\`), and paste the text between the two lines with \`EOF\`.`,
        ]),
  ];
}

function preflight({ plan, logins }: RunbookPage): string {
  const commands = changedHosts(plan).map((host) =>
    logins.run(host, "hostname; id -un; ip -4 -br addr show; ip -4 route show"),
  );
  const unnamed = changedHosts(plan).filter(
    ({ name, ssh }) => name !== plan.operator && !(ssh ?? "").includes("@"),
  );
  return [
    "## Step 1: Pre-flight checks",
    "",
    "- [ ] The configuration of the target is committed to git.",
    "- [ ] There is terminal or console access to each host that changes.",
    "- [ ] The way back at the end of this page is at hand.",
    ...(unnamed.length === 0
      ? []
      : [
          `- [ ] \`ssh\` leads to \`root\` on ${quoted(unnamed.map(({ name }) => name))}: the second line says so.`,
        ]),
    "",
    block([
      "# What is there now must be what the plan was made for",
      ...commands,
      ...clusterHealth({ plan, logins }),
    ]),
  ].join("\n");
}

function stopServices(page: RunbookPage): string {
  const { plan } = page;
  const head = "## Step 2: Stop cluster services";
  if (plan.strategy === "live" && !isClusterJudged(plan))
    return `${head}\n\nThe proved flows do not need a stop. What becomes of the cluster is unknown: look at the points under the strategy first.`;
  if (plan.strategy === "live") {
    const except = plan.gaps === undefined ? "" : " (except for the gaps at the top of this page)";
    return `${head}\n\nNot needed: every flow between the members keeps working in each of the proved states${except}, and etcd keeps its quorum.`;
  }
  const all = membersOf(plan);
  const pods = all.some((host) => distributionOf(host) !== "k3s") ? `\n\n${STATIC_PODS}` : "";
  if (plan.strategy === "rolling-stop") {
    return `${head}\n\nEach member inside its own phase of Step 4.${pods}`;
  }
  return `${[head, ...renderStop(page, plan.phases[0])].join("\n\n")}${pods}`;
}

const STATIC_PODS =
  "With RKE2 and kubeadm, etcd and the API server are static pods. They go on when the unit stops, and feel the change of the network.";

function clearCaches(page: RunbookPage): string {
  return [
    "## Step 3: Clear neighbour caches",
    "",
    "Entries learnt under the old addresses go; permanent entries, such as flannel's, stay (`flush all` leaves them).",
    "",
    flushCaches(page),
  ].join("\n");
}

function verifyConfiguration({ plan, logins }: RunbookPage): string {
  const ipv6 = new Set((plan.ipv6 ?? []).map(({ host }) => host));
  const commands = changedHosts(plan).map((host) =>
    logins.run(
      host,
      ipv6.has(host.name)
        ? "ip -br addr show; ip -4 route show; ip -6 route show"
        : "ip -4 -br addr show; ip -4 route show",
    ),
  );
  return `## Step 5: Verify network configuration\n\n${block(commands)}`;
}

const MAX_CELLS = 400;

function verifyMatrix(page: RunbookPage): string {
  const head = "## Step 6: Connectivity matrix verification";
  const last = page.plan.phases.at(-1);
  if (last === undefined) return `${head}\n\nNothing to verify.`;
  const note =
    last.expected.length > MAX_CELLS
      ? "The fleet is large: one flow stands for all that are alike."
      : "This tests every cell, including those that must fail.";
  return `${head}\n\n${note} Nothing may say FAILED or UNEXPECTED.\n\n${measureMatrix(page, last)}`;
}

function startServices(page: RunbookPage): string {
  const start = renderStart(page, page.plan.phases.at(-1));
  const text = start.length === 0 ? describeStarted(restarted(page.plan)) : start.join("\n\n");
  return `## Step 7: Start cluster services\n\n${text}`;
}

function persistAndWatch(page: RunbookPage): string {
  const { plan, logins } = page;
  const hosts = changedHosts(plan);
  const written = new Set(restarted(plan));
  const files = hosts.flatMap((host) => [
    ...(written.has(host.name) ? [] : writeFiles(page, host)),
    ...takeFilesOver(page, host),
  ]);
  const moved = hosts.flatMap((host) => {
    const at = logins.movedTo(host);
    return at === null
      ? []
      : [`- [ ] Names and \`ssh\` in the fleet file lead to \`${host.name}\` at \`${at}\`.`];
  });
  return [
    "## Step 8: Make it permanent, and verify after the change",
    "",
    "Continue only if Step 6 is as expected. First tell the hosts to keep the change:",
    "",
    block(hosts.map((host) => logins.runAsRoot(host, DISARM))),
    ...(files.length === 0
      ? []
      : ["", "Then write it to disk, so that the next boot has it:", "", files.join("\n\n")]),
    ...(moved.length === 0 ? [] : ["", ...moved]),
    ...concludeRenumbering(plan),
    ...watch(page),
  ].join("\n");
}

function watch({ plan, logins }: RunbookPage): readonly string[] {
  const first = firstServerOf(plan);
  if (first === undefined) return [];
  const commands = [
    ...clusterHealth({ plan, logins }),
    logins.runAsRoot(first, `${kubectlOf(first)} get pods -A | grep -v Running`),
    logins.runAsRoot(first, `timeout 120 journalctl -u ${unitOf(plan, first)} -f --since "2 minutes ago"`),
  ];
  return ["", block(commands)];
}

function rollback(page: RunbookPage): string {
  const { plan } = page;
  const phases = [...plan.phases.entries()]
    .reverse()
    .map(([index, phase]) => rollBackPhase(page, phase, index));
  const start = plan.strategy === "full-stop" ? renderStart(page, plan.phases[0]) : [];
  const restored = restoredIn(plan, plan.phases);
  const files = changedHosts(plan).flatMap((host) => [
    ...(restored.includes(host) ? [] : restoreFiles(page, host)),
    ...takeFilesOver(page, host),
  ]);
  return [
    "## Rollback procedure",
    "",
    "Leave out the phases that were not begun. A host that has taken the change back by itself is where it was, and the commands end with an error there: go on with the next one.",
    describeReboot(restarted(plan)),
    "",
    phases.join("\n\n"),
    ...(files.length === 0 ? [] : ["", "After Step 8, also restore the files:", "", files.join("\n\n")]),
    "",
    "Then look at the matrix again.",
    ...(start.length === 0 ? [] : ["", "### Start cluster services again", "", start.join("\n\n")]),
  ].join("\n");
}

/** Each phase stops its services itself, because a rollback can begin at any of them. */
function rollBackPhase(page: RunbookPage, phase: PhaseView, index: number): string {
  const earlier = page.plan.phases[index - 1];
  return [
    `### Take back phase ${index + 1}`,
    ...renderStop(page, phase),
    ...restoredIn(page.plan, [phase]).flatMap((host) => restoreFiles(page, host)),
    ...orderSteps(phase.steps, "rollback").map((step) => renderWayBack(page, step)),
    flushCaches(page),
    ...(page.plan.strategy === "rolling-stop" ? renderStart(page, phase) : []),
    ...(earlier === undefined ? [] : [ROLLBACK_GATE, measureMatrix(page, earlier)]),
  ].join("\n\n");
}

/** The hosts whose files these phases write for a restart. NixOS gets its new generation only in Step 8. */
function restoredIn(plan: PlanView, phases: readonly PhaseView[]): readonly HostView[] {
  const names = new Set(restarted({ phases }));
  return plan.hosts.filter(({ name, os }) => names.has(name) && os !== "nixos");
}

const ROLLBACK_GATE =
  "Check the network. If a line says FAILED or UNEXPECTED, try once more, then continue the rollback either way:";

/** What a reboot does while the change can still be taken back. */
function describeReboot(hosts: readonly string[]): string {
  return hosts.length === 0
    ? "Before Step 8 a reboot of a host is a way back too: nothing was written yet."
    : `First restore the old configuration files on ${quoted(hosts)}: their services read them when they start again.`;
}

/** Where no service stands still for the change: which of them has started again on the way. */
function describeStarted(hosts: readonly string[]): string {
  return hosts.length === 0
    ? "Nothing to start: the services run."
    : `Nothing more to start, if the services of ${quoted(hosts)} were started again in Step 4: their part of the pod network changes only with that restart.`;
}
