import { fails, type HostId } from "#model/index.js";
import { fewQuoted, quoted } from "#model/text/index.js";
import type { ChangedFile } from "#plan/file/index.js";

/** Hosts and lines named in one message. */
export const MAX_NAMED = 8;

export const MAX_LINES = 12;

export const NOTHING_CHANGED = "Nothing was changed.";

const PLAN_AGAIN = "Plan again with `pointsman plan -o FILE`.";

/** The first hosts in backticks, and how many more there are. */
export function list(hosts: readonly string[]): string {
  return quoted(hosts, MAX_NAMED);
}

const REFUSES = "`pointsman apply` cannot run this plan";

const BY_RUNBOOK = "Follow the runbook: `pointsman show PLAN --runbook`.";

/** Messages shown under a plan's verdict if `apply` will refuse it. */
export const sayAhead = {
  staticPods: (strategy: string): string =>
    `${REFUSES}: \`${strategy}\` cannot stop a control plane of static pods. ${BY_RUNBOOK}`,
  handwork: (count: number, first: string): string =>
    `${REFUSES}: it has ${count === 1 ? "a manual step" : `${count} manual steps, the first`} on ${first}. ${BY_RUNBOOK}`,
  noWayBack: (host: HostId, phase: number): string =>
    `${REFUSES}: the step on \`${host}\` in phase ${phase} has no rollback commands. ${BY_RUNBOOK}`,
} as const;

/** Why a plan cannot become the program of a run. */
export const say = {
  deadlineTooShort: fails("usage", (given: number, least: number) => ({
    message: `\`--deadline\` is too short: ${given} s. A phase needs at least ${least} s to apply, test and confirm.`,
    hint: "Omit `--deadline`: the default is the longest time that a phase may take.",
  })),
  noWayBack: fails("refused", (host: HostId, phase: number) => ({
    message: `The step on \`${host}\` in phase ${phase} cannot be rolled back automatically. ${NOTHING_CHANGED}`,
    topic: "the-plan-needs-its-runbook",
    hint: "Follow the runbook (`pointsman show PLAN --runbook`), with access to the host's console.",
  })),
  nothingToWrite: fails("refused", (hosts: readonly string[]) => ({
    message: `The plan changes no config files on ${list(hosts)}, so a reboot would undo the change. ${NOTHING_CHANGED}`,
    topic: "the-new-files-cannot-be-written",
    hint: "Plan from config directories (`--fleet --from --to`), or pass `--persist never` for a temporary change.",
  })),
  noTrial: fails("refused", () => ({
    message: `\`--persist never\` cannot be used with this plan. It reconfigures cluster nodes, which read their settings from disk. ${NOTHING_CHANGED}`,
    hint: "To try the plan on a lab copy, run `pointsman rehearse PLAN --systemd --fleet FILE`.",
  })),
  noGuardedTrial: fails("refused", () => ({
    message: `\`--persist never\` cannot be used with this plan, because its files must be written to take effect. ${NOTHING_CHANGED}`,
    hint: "To try the change on its first host, pass `--wait-confirm` and answer `abort`.",
  })),
  pairOfMembers: fails("refused", ([one, other]: readonly HostId[]) => ({
    message: `etcd has only two members, \`${one}\` and \`${other}\`, and loses quorum if a guarded change breaks either. ${NOTHING_CHANGED}`,
    hint: "Add a third server, or leave these two out of the change.",
  })),
  noHalfWay: fails("usage", () => ({
    message: `\`--on-failure keep-confirmed\` cannot be used with this plan. It reconfigures cluster nodes, and their config files are valid only before or after the complete change. ${NOTHING_CHANGED}`,
    hint: "Omit the option. To pause between phases, press Ctrl-C once, and continue with `pointsman resume`.",
  })),
  needsReboot: fails("usage", (hosts: readonly string[], isThisMachine: boolean) => ({
    message: `The new files of ${fewQuoted(hosts)} use names that NICs get only at a boot${isThisMachine ? ", and Pointsman does not reboot the machine that it runs on" : ""}. ${NOTHING_CHANGED}`,
    hint: isThisMachine ? "Run it on another machine." : "Pass `--reboot all`.",
  })),
  nothingToReboot: fails("usage", (isOnlyThisMachine: boolean) => ({
    message: `\`--reboot\` has no host to test: ${isOnlyThisMachine ? "only the machine that runs Pointsman gets new files" : "this run writes no files"}. ${NOTHING_CHANGED}`,
    hint: isOnlyThisMachine ? "Run Pointsman on another machine, or omit the option." : "Omit the option.",
  })),
  noTrialBoot: fails("refused", (host: HostId, why: string) => ({
    message: `\`--reboot\` cannot test \`${host}\`. ${why} ${NOTHING_CHANGED}`,
    hint: "Omit the option, and reboot one host yourself while you have its console. Or apply the part that needs the test on its own.",
  })),
  whyNoBoot: {
    nixos: (): string =>
      "It runs NixOS, and no timer of Pointsman can make its boot loader start the old system.",
    openwrt: (): string => "The timer needs systemd, which OpenWrt lacks.",
    cluster: (): string =>
      "The run also changes what its cluster knows of it, and its old files would not undo that.",
    unproved: (other: HostId): string =>
      `If the boot failed, it would return to its old files beside the guarded step of \`${other}\`, and no proof covers that.`,
    lost: (from: HostId, to: string): string =>
      `If the boot failed, it would return to its old files while the other hosts have their new ones. \`${from}\` would then not reach ${to}.`,
  },
  pausesAlone: fails("usage", () => ({
    message: "`--pause` requires `--one-by-one`.",
    hint: "Add `--one-by-one`. Without it, all hosts of a phase change at once.",
  })),
  systemsMissing: fails("refused", (hosts: readonly HostId[]) => ({
    message: `The plan changes NixOS modules on ${list(hosts)}, but no new NixOS system was given. ${NOTHING_CHANGED}`,
    topic: "a-nixos-system-is-missing",
    hint: `Pass \`--system ${hosts[0] ?? "HOST"}=/nix/store/...\` for each host; in a lab, \`pointsman lab build\` prints the paths.`,
  })),
  brokenByRules: (flow: string, when: string, rule: string | undefined): string =>
    `${flow} breaks ${when}${rule === undefined ? "" : `; ${rule}`}`,
  meetsUnknownRule: (from: string, to: string): string =>
    `traffic from \`${from}\` to \`${to}\` meets a rule that is not modelled`,
  tooManyStates: (phase: number): string => `phase ${phase} has too many states to try`,
  unprovedUnderRules: (why: string): string =>
    `The plan is not proved with the hosts' current firewall rules: ${why}.`,
  unprovedHint: "To see the rule, run `pointsman collect`, then `pointsman plan`.",
  otherRules: fails("altered", (problems: readonly string[]) => ({
    message: `The plan is not safe with the hosts' current firewall rules. ${NOTHING_CHANGED}`,
    more: problems.slice(0, MAX_LINES),
    topic: "hosts-have-changed-since-the-plan",
    hint: "Run `pointsman collect` with a root login to read the rules, then `pointsman plan`.",
  })),
  otherText: fails("refused", ({ host, path }: Pick<ChangedFile, "host" | "path">) => ({
    message: `The new \`${path}\` for \`${host}\` is missing or has changed since the plan was made. ${NOTHING_CHANGED}`,
    topic: "the-new-files-cannot-be-written",
    hint: "Pass the directory with the new config files as `--configuration DIR`, or plan again.",
  })),
  utf16: fails("refused", ({ host, path }: Pick<ChangedFile, "host" | "path">) => ({
    message: `\`${path}\` for \`${host}\` is in UTF-16, but only UTF-8 can be written to hosts. ${NOTHING_CHANGED}`,
    hint: "Convert both your copy and the host's file with `iconv -f UTF-16 -t UTF-8`, then plan again.",
  })),
  placeUnknown: fails("refused", ({ host, path }: ChangedFile) => ({
    message: `The plan has no destination path for \`${path}\` on \`${host}\`. ${NOTHING_CHANGED}`,
    topic: "the-new-files-cannot-be-written",
    hint: "Add `at: /path/on/the/host` to its entry in the fleet file and plan again.",
  })),
  alteredPlan: fails("altered", (path: string) => ({
    message: `The plan file was modified: its digest does not match its content. ${NOTHING_CHANGED}`,
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: PLAN_AGAIN,
  })),
  otherDigest: fails("altered", (path: string, expected: string, found: string) => ({
    message: `Expected the plan digest \`${expected}\`, found \`${found}\`. ${NOTHING_CHANGED}`,
    where: path,
    hint: "Use the approved plan file, or get this one approved.",
  })),
  handwork: fails("refused", (path: string, steps: readonly string[]) => ({
    message: `The plan has ${steps.length === 1 ? "a manual step" : `${steps.length} manual steps`} that \`pointsman apply\` does not support: ${steps.slice(0, MAX_NAMED).join("; ")}. ${NOTHING_CHANGED}`,
    where: path,
    topic: "the-plan-needs-its-runbook",
    hint: "Follow the runbook: `pointsman show PLAN --runbook`.",
  })),
  otherHosts: fails("refused", (path: string) => ({
    message: `The plan has no steps to apply. It only checks adding or removing hosts; Pointsman does not install or shut down hosts. ${NOTHING_CHANGED}`,
    where: path,
    topic: "the-plan-needs-its-runbook",
    hint: `Follow the steps in \`pointsman show ${path}\`, then run \`pointsman verify\`.`,
  })),
  notProved: fails("refused", (path: string, problem: string) => ({
    message: `The plan could not be proved again: ${problem} ${NOTHING_CHANGED}`,
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: `\`pointsman prove ${path}\` shows the details. ${PLAN_AGAIN}`,
  })),
  distributionUnknown: fails("refused", (strategy: string, cluster: string) => ({
    message: `Strategy \`${strategy}\` is not supported for cluster \`${cluster}\`: it is not k3s, and its systemd units are not known. ${NOTHING_CHANGED}`,
    topic: "the-plan-needs-its-runbook",
    hint: "Follow the runbook (`pointsman show PLAN --runbook`), or plan again with `--strategy live`.",
  })),
  staticPods: fails("refused", (strategy: string, cluster: string) => ({
    message: `Strategy \`${strategy}\` is not supported for cluster \`${cluster}\`: its etcd and API server are static pods, which keep running when its units stop. ${NOTHING_CHANGED}`,
    topic: "the-plan-needs-its-runbook",
    hint: "Follow the runbook (`pointsman show PLAN --runbook`), or plan again with `--strategy live`.",
  })),
  servicesUnknown: fails("refused", (strategy: string) => ({
    message: `Strategy \`${strategy}\` needs the fleet file to find the hosts whose services must stop. ${NOTHING_CHANGED}`,
    hint: "Pass `--fleet FILE`.",
  })),
} as const;
