import type { RunbookPhase } from "#apply/engine/index.js";
import { hostList } from "#model/text/index.js";
import { type GuardedStep, isOfNames, isOpening } from "#plan/file/index.js";
import { listGuardedEntries } from "../guarded-text.js";
import { codeBlock, escapeMarkdown } from "../markdown.js";
import { checkConnections } from "./cluster.js";
import { callHost } from "./host-program.js";
import type { RunbookPage } from "./logins.js";
import { applyRecords, confirmRecords, revertRecords } from "./records.js";
import { checkbox, section } from "./words.js";

const CHECK_SECONDS = "60";

/** For the host program, a check that fails is an answer and not an error. */
const UNLESS_PASSED = `awk '{ print } /^passed / { ok = 1 } END { if (!ok) print "FAILED"; exit !ok }'`;

/** The guarded phases that follow the proved ones. */
export function renderGuardedSteps(page: RunbookPage): readonly string[] {
  if (!page.plan.guarded?.batches.length) return [];
  const diffs = listGuardedEntries(page.plan, true).filter(({ kind }) => kind === "diff");
  return [
    "## Guarded steps",
    "These steps are not proved, so only your tests decide. Until you confirm a host, its timer or a reboot rolls it back.",
    ...diffs.flatMap(({ title, lines }) => [escapeMarkdown(title), codeBlock(lines, "diff")]),
    ...guardedPhasesOf(page).flatMap((phase) => renderPhase(page, phase)),
  ];
}

/** What a phase among the proved ones does with its guarded steps, and what must hold before it. Empty if it has none. */
export function introduceEarlySteps(steps: readonly GuardedStep[]): readonly string[] {
  const [step] = steps;
  if (step === undefined) return [];
  const ofLater = isOfNames(step) ? "changes how names are resolved" : "changes the address pools";
  const does = isOpening(step) ? "lets the new traffic through firewalld" : ofLater;
  return [`This phase ${does}. It is not proved, so only your tests decide.`, ...queryNewServers(steps)];
}

/** The test of such a phase that pings do not cover. */
export function testNames(steps: readonly GuardedStep[]): readonly string[] {
  const hosts = steps.filter(isOfNames).map(({ host }) => host);
  return hosts.length === 0
    ? []
    : [checkbox(`\`getent hosts\` still resolves names on ${escapeMarkdown(hostList(hosts))}.`)];
}

function queryNewServers(steps: readonly GuardedStep[]): readonly string[] {
  return steps.flatMap(({ host, newDnsServers = [] }) =>
    newDnsServers.map((server) => checkbox(`The DNS server \`${server}\` answers \`${host}\`.`)),
  );
}

/** Their rollback, which comes before that of the proved phases. */
export function rollBackGuardedSteps(page: RunbookPage): readonly string[] {
  return guardedPhasesOf(page)
    .toReversed()
    .flatMap((phase) => [
      `### Roll back phase ${phase.number}`,
      ...(hasServer(page, phase) ? [checkbox(`If you have confirmed this phase: ${CAN_SPARE}`)] : []),
      ...revertRecords(page, phase.records, {}),
    ]);
}

const CAN_SPARE = "All other servers and etcd members are healthy.";

function guardedPhasesOf({ facts }: RunbookPage): readonly RunbookPhase[] {
  return facts.program.phases.filter(({ isGuarded }) => isGuarded);
}

function hasServer({ plan }: RunbookPage, { steps }: RunbookPhase): boolean {
  return plan.clusters.some(({ servers }) => steps.some(({ host }) => servers.includes(host)));
}

function renderPhase(page: RunbookPage, phase: RunbookPhase): readonly string[] {
  const { plan } = page;
  const { number, records } = phase;
  const planned = plan.guarded?.batches[number - plan.phases.length - 1] ?? [];
  const checked = records.filter(({ step }) => step.guarded?.checks.length);
  return [
    `### Phase ${number}: ${escapeMarkdown(hostList(planned.map(({ host }) => host)))}`,
    ...(hasServer(page, phase) ? [checkbox(CAN_SPARE)] : []),
    ...queryNewServers(planned),
    ...planned.flatMap(({ host, addresses }) =>
      addresses?.removed.length
        ? checkbox(
            `\`${host}\` may lose ${addresses.removed.join(", ")}. If you log in there, use its new address after \`switch\`, and the old one after \`revert\`.`,
          )
        : [],
    ),
    ...checkConnections(page, phase),
    ...applyRecords(page, records, {}),
    ...section(
      "Run the `check` commands:",
      checked.map(
        ({ id, step }) => `${callHost(page, step.host, "check", id, CHECK_SECONDS)} | ${UNLESS_PASSED}`,
      ),
    ),
    checkbox("`pointsman verify` reports no new failure, and the cluster is healthy."),
    ...confirmRecords(page, records),
  ];
}
