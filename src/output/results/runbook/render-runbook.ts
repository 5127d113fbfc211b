import { DISTRIBUTIONS } from "#model/index.js";
import { quoted } from "#model/text/index.js";
import { flowsOfPhase, orderSteps, provedFilesOf } from "#plan/file/index.js";
import { renderQuorumPhase } from "#plan/steps/index.js";
import { escapeMarkdown } from "../markdown.js";
import { caveatLines, hasOtherHosts, isClusterEvaluated, ONLY_OTHER_HOSTS } from "../plan-headline.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import { applyChange } from "./apply-change.js";
import { NO_FACTS, type RunbookFacts } from "./facts.js";
import { loadUnits, restoreFiles, takeFilesOver, writeFiles } from "./files.js";
import { renderGuardedSteps } from "./guarded.js";
import { introduction } from "./introduction.js";
import { RunbookLogins, type RunbookPage } from "./logins.js";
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
import { DISARM, renderRollback } from "./phase.js";
import { listPins } from "./pins.js";
import { concludeQuorums, prepareQuorums } from "./quorums.js";
import { concludeRenumbering } from "./renumbering.js";
import { clusterHealth, renderStart, renderStop } from "./services.js";
import { renderSwitchSteps } from "./switch.js";
import { block, checkbox } from "./words.js";

const STEPS = [
  preflight,
  stopServices,
  clearCaches,
  applyChange,
  verifyConfiguration,
  verifyMatrix,
  startServices,
  persistAndWatch,
];

/** The plan as Markdown for the operator to follow manually, in eight steps plus a rollback. */
export function renderRunbook(plan: PlanView, facts: RunbookFacts = NO_FACTS): string {
  const page: RunbookPage = {
    plan: { ...plan, files: [...provedFilesOf(plan)] },
    facts,
    logins: new RunbookLogins(plan, facts),
  };
  const title = `# Runbook: ${escapeMarkdown(`${plan.fleet || "fleet"}, ${plan.from} to ${plan.to}`)}`;
  if (hasOtherHosts(plan) && plan.result === "nothing-to-do") {
    const items = caveatLines(plan).map(checkbox);
    return `${title}\n\n${ONLY_OTHER_HOSTS}\n\n${items.join("\n")}\n`;
  }
  const hasProof = plan.guarded === undefined || plan.phases.length > 0;
  const sections = [
    title,
    ...(facts.warning === undefined ? [] : [`> **Warning:** ${escapeMarkdown(facts.warning)}`]),
    introduction(plan),
    ...listPins(plan),
    ...prepareQuorums(page),
    ...(hasProof ? STEPS.map((step) => step(page)) : []),
    ...renderGuardedSteps(page),
    ...concludeQuorums(page),
    ...(hasProof ? [rollback(page)] : []),
  ];
  return `${sections.join("\n\n")}\n`;
}

function preflight({ plan, logins }: RunbookPage): string {
  const commands = changedHosts(plan).map((host) =>
    logins.run(host, `hostname; id -un; ${showNetwork(plan, host.name)}`),
  );
  const unnamed = changedHosts(plan).filter(
    ({ name, ssh }) => name !== plan.operator && !(ssh ?? "").includes("@"),
  );
  return [
    "## Step 1: Pre-flight checks",
    "",
    "- [ ] The new config is committed to git.",
    "- [ ] You have terminal or console access to each host that changes.",
    "- [ ] You have the rollback procedure ready. It is at the end of this page.",
    ...(unnamed.length === 0
      ? []
      : [
          checkbox(
            `\`ssh\` logs you in as \`root\` on ${quoted(unnamed.map(({ name }) => name))}. The commands below print the user on their second line.`,
          ),
        ]),
    "",
    block([
      "# Check that the hosts are still in the state that the plan starts from",
      ...commands,
      ...clusterHealth({ plan, logins }),
    ]),
  ].join("\n");
}

function stopServices(page: RunbookPage): string {
  const { plan } = page;
  const head = "## Step 2: Stop cluster services";
  if (plan.strategy === "live" && !isClusterEvaluated(plan))
    return `${head}\n\nNot needed for the flows that were proved. The effect on the cluster is unknown, so read the caveats above first.`;
  if (plan.strategy === "live") {
    const except = plan.gaps === undefined ? "" : " (except for the gaps at the top of this page)";
    return `${head}\n\nNot needed. The nodes can reach each other in every intermediate state${except}, and etcd keeps quorum.`;
  }
  const all = membersOf(plan);
  const pods = all.some((host) => !DISTRIBUTIONS[distributionOf(host)].embedsControlPlane)
    ? `\n\n${STATIC_PODS}`
    : "";
  if (plan.strategy === "rolling-stop") {
    return `${head}\n\nNothing to stop yet. Step 4 stops each node during its own phase.${pods}`;
  }
  return `${[head, ...renderStop(page, plan.phases[0])].join("\n\n")}${pods}`;
}

const STATIC_PODS =
  "With RKE2 and kubeadm, etcd and the API server are static pods. They keep running when the unit stops, so the network change affects them.";

function clearCaches(page: RunbookPage): string {
  return [
    "## Step 3: Clear neighbour caches",
    "",
    "This removes the ARP entries that the hosts have learnt. Permanent entries, such as flannel's, are kept.",
    "",
    flushCaches(page),
  ].join("\n");
}

function verifyConfiguration({ plan, logins }: RunbookPage): string {
  const commands = changedHosts(plan).map((host) => logins.run(host, showNetwork(plan, host.name)));
  return `## Step 5: Verify network configuration\n\n${block(commands)}`;
}

function showNetwork({ ipv6 = [] }: RunbookPage["plan"], name: string): string {
  return ipv6.some(({ host }) => host === name)
    ? "ip -br addr show; ip -4 route show; ip -6 route show"
    : "ip -4 -br addr show; ip -4 route show";
}

const MAX_CELLS = 400;

function verifyMatrix(page: RunbookPage): string {
  const head = "## Step 6: Connectivity matrix verification";
  const last = page.plan.phases.at(-1);
  if (last === undefined) return `${head}\n\nNothing to verify.`;
  const note =
    flowsOfPhase(last).length > MAX_CELLS
      ? "The fleet is large, so this tests one flow from each group of equivalent flows."
      : "This tests every flow, including those that must fail.";
  return `${head}\n\n${note} The output must not contain FAILED or UNEXPECTED.\n\n${measureMatrix(page, last)}`;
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
      : [
          checkbox(
            `\`${host.name}\` is now at \`${at}\`. Update its DNS names, and \`ssh\` in the fleet file.`,
          ),
        ];
  });
  return [
    "## Step 8: Make it permanent, and verify after the change",
    "",
    "Continue only if Step 6 passed. First cancel the rollback timers:",
    "",
    block(hosts.map((host) => logins.runAsRoot(host, DISARM))),
    ...(files.length === 0
      ? []
      : ["", "Then write the config to disk, so that the change survives a reboot:", "", files.join("\n\n")]),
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
    "Skip the phases that you did not start. If a host has already rolled back automatically, its commands will fail. Continue with the next host.",
    describeReboot(restarted(plan)),
    "",
    phases.join("\n\n"),
    ...(files.length === 0
      ? []
      : ["", "If you reached Step 8, also restore the files:", "", files.join("\n\n")]),
    "",
    "Then test connectivity again.",
    ...(start.length === 0 ? [] : ["", "### Start cluster services again", "", start.join("\n\n")]),
  ].join("\n");
}

/** Each phase stops its services itself, because a rollback can begin at any of them. */
function rollBackPhase(page: RunbookPage, phase: PhaseView, index: number): string {
  const earlier = page.plan.phases[index - 1];
  return [
    `### Roll back phase ${index + 1}`,
    ...renderStop(page, phase),
    ...restoredIn(page.plan, [phase]).flatMap((host) => restoreFiles(page, host)),
    ...loadUnits(page, phase),
    ...orderSteps(phase.steps, "rollback").map((step) => renderRollback(page, step)),
    ...renderSwitchSteps(page.plan, index, "undo"),
    ...renderQuorumPhase(page.plan, index + 1, "rollback").map(checkbox),
    flushCaches(page),
    ...(page.plan.strategy === "rolling-stop" ? renderStart(page, phase) : []),
    ...(earlier === undefined ? [] : [ROLLBACK_GATE, measureMatrix(page, earlier)]),
  ].join("\n\n");
}

/** The hosts whose files these phases write for a restart. */
function restoredIn(plan: PlanView, phases: readonly PhaseView[]): readonly HostView[] {
  const names = new Set(restarted({ phases }));
  return plan.hosts.filter(({ name }) => names.has(name));
}

const ROLLBACK_GATE =
  "Test connectivity. If the output contains FAILED or UNEXPECTED, try once more, then continue the rollback either way:";

/** What a reboot does while the change can still be rolled back. */
function describeReboot(hosts: readonly string[]): string {
  return hosts.length === 0
    ? "Before Step 8, you can also roll back a host by rebooting it, because nothing has been written to disk."
    : escapeMarkdown(
        `First restore the old config files on ${quoted(hosts)}. The services read them when they restart.`,
      );
}

/** If no service is stopped for the change: says which ones were restarted during it. */
function describeStarted(hosts: readonly string[]): string {
  return hosts.length === 0
    ? "Nothing to start: the services were not stopped."
    : escapeMarkdown(
        `Nothing more to start. Check that you restarted the services on ${quoted(hosts)} in Step 4: the pod network on a node changes only with that restart.`,
      );
}
