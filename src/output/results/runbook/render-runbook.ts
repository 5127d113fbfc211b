import { holdsTarget } from "#model/difference/index.js";
import { DISTRIBUTIONS } from "#model/index.js";
import { hostList, quoted } from "#model/text/index.js";
import { flowsOfPhase } from "#plan/file/index.js";
import { needsNoFiles } from "#plan/steps/index.js";
import { caveatLines } from "../caveat-text.js";
import { isClusterEvaluated } from "../guarantee-text.js";
import { codeBlock, escapeMarkdown } from "../markdown.js";
import { listPlanChanges, renderPlanChanges } from "../plan-changes.js";
import { hasOtherHosts, verdictLines, wordVerdict } from "../plan-headline.js";
import type { PlanView } from "../plan-view.js";
import { PLAIN } from "../style-text.js";
import { applyChange } from "./apply-change.js";
import { checkClusters, finishMoves, prepareClusters, setTunnelSources } from "./cluster.js";
import type { RunbookFacts } from "./facts.js";
import { listManualFiles } from "./files.js";
import { renderGuardedSteps, rollBackGuardedSteps } from "./guarded.js";
import { callHost, prepareHosts } from "./host-program.js";
import { introduction } from "./introduction.js";
import { RunbookLogins, type RunbookPage } from "./logins.js";
import { flushCaches, measureMatrix } from "./matrix.js";
import { changedHosts, distributionOf, firstServerOf, kubectlOf, membersOf, unitOf } from "./members.js";
import { closePhase, listProvedPhases, rollBackPhase } from "./phase.js";
import { listPins } from "./pins.js";
import { concludeQuorums, prepareQuorums } from "./quorums.js";
import { clusterHealth, renderStart, renderStop, stoppedIn } from "./services.js";
import { block, checkbox, section } from "./words.js";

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
export function renderRunbook(plan: PlanView, facts: RunbookFacts): string {
  const page: RunbookPage = { plan, facts, logins: new RunbookLogins(plan, facts) };
  const title = `# Runbook: ${escapeMarkdown(`${plan.fleet || "fleet"}, ${plan.from} to ${plan.to}`)}`;
  if (hasOtherHosts(plan) && plan.result === "nothing-to-do") {
    const items = caveatLines(plan).map(checkbox);
    return `${title}\n\n${verdictLines(wordVerdict(plan)).map(escapeMarkdown).join("\n\n")}\n\n${items.join("\n")}\n`;
  }
  const hasProof = plan.guarded === undefined || plan.phases.length > 0;
  const sections = [
    title,
    ...(facts.warning === null ? [] : [`> **Warning:** ${escapeMarkdown(facts.warning)}`]),
    introduction(plan),
    ...listChanges(plan),
    ...listPins(plan),
    ...prepareQuorums(page),
    ...(hasProof ? STEPS.map((step) => step(page)) : ["## Pre-flight checks", ...prepareHosts(page)]),
    ...renderGuardedSteps(page),
    ...concludeQuorums(page),
    ...rollback(page),
  ];
  return `${sections.join("\n\n")}\n`;
}

function listChanges(plan: PlanView): readonly string[] {
  if (plan.result === "nothing-to-do") return [];
  const lines = renderPlanChanges(listPlanChanges(plan, Number.POSITIVE_INFINITY), PLAIN);
  return lines.length === 0 ? [] : ["What changes:", codeBlock(lines, "text")];
}

function preflight(page: RunbookPage): string {
  const { plan, logins } = page;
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
    "Check that the hosts still have the old addresses and routes, because no later command does. If one differs, take a new snapshot and plan again:",
    "",
    block([...commands, ...clusterHealth({ plan, logins })]),
    ...[...prepareHosts(page), ...prepareClusters(page), ...setTunnelSources(page, true)].flatMap((part) => [
      "",
      part,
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
    "This removes the ARP entries and redirects that the hosts have learnt. Permanent entries are kept.",
    "",
    flushCaches(page),
  ].join("\n");
}

function verifyConfiguration({ plan, logins }: RunbookPage): string {
  const commands = changedHosts(plan).map((host) => logins.run(host, showNetwork(plan, host.name)));
  return `## Step 5: Verify network configuration\n\nCheck that the hosts have the new addresses and routes:\n\n${block(commands)}`;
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
  return `${head}\n\n${note} Run it ${last.gate.consecutive} times in a row. The output must not contain FAILED or UNEXPECTED.\n\n${measureMatrix(page, last)}`;
}

function startServices(page: RunbookPage): string {
  const head = "## Step 7: Start cluster services";
  const start = renderStart(page, page.plan.phases.at(-1));
  if (start.length === 0) return `${head}\n\nNothing to start: no service is stopped.`;
  // A timer must not change the network under services that had to stop for that.
  return [head, ...closeLastPhase(page), ...start, ...settleAfterStop(page, "after")].join("\n\n");
}

function closeLastPhase(page: RunbookPage): readonly string[] {
  const last = listProvedPhases(page).at(-1);
  return last === undefined ? [] : ["Continue only if Step 6 passed.", ...closePhase(page, last.run)];
}

function settleAfterStop(page: RunbookPage, side: "before" | "after"): readonly string[] {
  const { starts = [] } = page.facts.program;
  return [...checkClusters(page, starts, side), ...finishMoves(page, starts, side)];
}

function persistAndWatch(page: RunbookPage): string {
  const { plan, logins } = page;
  const isClosed = stoppedIn(plan, plan.phases.at(-1)).length > 0;
  const moved = changedHosts(plan).flatMap((host) => {
    const at = logins.movedTo(host);
    return at === null
      ? []
      : checkbox(
          `\`${host.name}\` is now at \`${at}\`. Update its DNS names, and \`ssh\` in the fleet file.`,
        );
  });
  return [
    "## Step 8: Make it permanent, and verify after the change",
    ...(isClosed ? ["You have confirmed the change in Step 7."] : closeLastPhase(page)),
    ...setTunnelSources(page, false),
    ...listManualFiles(page, null, "forward"),
    ...listUnwritten(plan),
    ...moved,
    ...watch(page),
  ].join("\n\n");
}

/** `apply` refuses such a plan, unless it is a fix, which returns hosts to what their files say. */
function listUnwritten({ phases, files, fix }: PlanView): readonly string[] {
  const written = new Set(files.map(({ host }) => host));
  const hosts = phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ host, place, change }) => {
      if (place !== "host" || written.has(host) || needsNoFiles(change)) return [];
      const first = change.stages[0];
      const last = change.stages.at(-1);
      return first && last && !holdsTarget(first, last) ? host : [];
    });
  if (hosts.length === 0 || fix !== undefined) return [];
  return [
    checkbox(
      `The plan has no files for ${hostList([...new Set(hosts)])}. Update the config or the DHCP server yourself, or a reboot undoes the change.`,
    ),
  ];
}

function watch({ plan, logins }: RunbookPage): readonly string[] {
  const first = firstServerOf(plan);
  if (first === undefined) return [];
  const commands = [
    ...clusterHealth({ plan, logins }),
    logins.runAsRoot(first, `${kubectlOf(first)} get pods -A | grep -v Running`),
    // `timeout` exits 124 when the time is up.
    `${logins.runAsRoot(first, `timeout 120 journalctl -u ${unitOf(plan, first)} -f --since "2 minutes ago"`)} || [ $? = 124 ]`,
  ];
  return section(
    "Check that the nodes are Ready and no pod has begun to fail. Then watch the log for two minutes, for timeouts and lost connections:",
    commands,
  );
}

function rollback(page: RunbookPage): readonly string[] {
  const { plan, facts } = page;
  const records = facts.program.phases.flatMap(({ manual, records }) => [
    ...[...manual.values()].flatMap(({ forward }) => forward.filter((task) => task.kind === "record")),
    ...records,
  ]);
  const phases = [
    "## Rollback procedure",
    "Skip the phases that you did not start, and the hosts that answer `no record`. A host that has not applied a phase, or has rolled it back by itself, is at its earlier address. After a rollback, you can follow this page again.",
    "A host is done when it prints `reverted`, at any `level`. If `revert` prints `why`, do what that line says and paste the command again.",
    ...section(
      "Only if you had finished the change: check that no later change or edited file is in the way. This rolls nothing back yet.",
      records.toReversed().map(({ id, step }) => callHost(page, step.host, "recall", id)),
    ),
    ...setTunnelSources(page, true),
    ...listManualFiles(page, null, "rollback"),
    ...rollBackGuardedSteps(page),
    ...listProvedPhases(page)
      .toReversed()
      .flatMap((phase) => rollBackPhase(page, phase)),
    ...setTunnelSources(page, false),
    "Then test connectivity again, with `pointsman verify` on the old config.",
    ...facts.program.rebuilt.map((host) =>
      checkbox(`Put the config from \`${plan.from}\` back in place on \`${host}\`.`),
    ),
  ];
  const start = plan.strategy === "full-stop" ? renderStart(page, plan.phases[0]) : [];
  if (start.length === 0) return phases;
  return [...phases, "### Start cluster services again", ...start, ...settleAfterStop(page, "before")];
}
