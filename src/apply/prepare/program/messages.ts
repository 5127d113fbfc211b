import { fails, type HostId } from "#model/index.js";
import { quoted } from "#model/text/index.js";
import type { ChangedFile } from "#plan/file/index.js";

/** Hosts and lines named in one message. */
export const MAX_NAMED = 8;

export const MAX_LINES = 12;

export const NOTHING_CHANGED = "Nothing was changed.";

const PLAN_AGAIN = "Make the plan again with `pointsman plan -o FILE`.";

/** The first hosts in backticks, and how many more there are. */
export function list(hosts: readonly string[]): string {
  return quoted(hosts, MAX_NAMED);
}

const REFUSES = "`pointsman apply` refuses this plan";

const BY_RUNBOOK = "Follow the runbook: `pointsman show PLAN --runbook`.";

/** What a plan says under its verdict where `apply` will refuse it. */
export const sayAhead = {
  handwork: (count: number, first: string): string =>
    `${REFUSES}: only a person can do ${count === 1 ? "this step" : `${count} of its steps, the first`} on ${first}. ${BY_RUNBOOK}`,
  flagsInSystem: (host: HostId): string =>
    `${REFUSES}: k3s on \`${host}\` restarts with other flags, which are part of its NixOS system. ${BY_RUNBOOK}`,
  noWayBack: (host: HostId, phase: number): string =>
    `${REFUSES}: no commands take back the step of \`${host}\` in phase ${phase}. ${BY_RUNBOOK}`,
} as const;

/** Why a plan cannot become the program of a run. */
export const say = {
  deadlineTooShort: fails("usage", (given: number, least: number) => ({
    message: `Expected a deadline of at least ${least} s for arming, switching, settling, measuring and confirming, found ${given} s.`,
    hint: "Leave `--deadline` out: the default is the longest time that a phase may take.",
  })),
  noWayBack: fails("refused", (host: HostId, phase: number) => ({
    message: `Expected a way back for the step of \`${host}\` in phase ${phase}, and the model of the kernel finds none. ${NOTHING_CHANGED}`,
    topic: "the-plan-needs-its-runbook",
    hint: "Carry this step out by the runbook, with a console of the host at hand.",
  })),
  nothingToWrite: fails("refused", (hosts: readonly string[]) => ({
    message: `Expected changed configuration files of ${list(hosts)}, found none in the plan: after a reboot the old network would be back. ${NOTHING_CHANGED}`,
    topic: "the-new-files-cannot-be-written",
    hint: "Make the plan from configuration trees (`--fleet --from --to`), or try the change in the kernel alone: `--persist never`.",
  })),
  noTrial: fails("refused", () => ({
    message: `Expected to write to disk, as this plan restarts nodes of a cluster, which read their files and remember their addresses; found \`--persist never\`. ${NOTHING_CHANGED}`,
    hint: "Try it on booted hosts of a lab: `pointsman rehearse PLAN --systemd --fleet FILE`.",
  })),
  noHalfWay: fails("usage", () => ({
    message: `Expected a run that ends whole, as this plan restarts nodes of a cluster and their files fit only its ends; found \`--on-failure keep-confirmed\`. ${NOTHING_CHANGED}`,
    hint: "Leave it out. To stop between two phases, press Ctrl-C once; `pointsman resume` goes on.",
  })),
  flagsInSystem: fails("refused", (host: HostId) => ({
    message: `Expected to restart k3s on \`${host}\` with other flags, but they are part of a NixOS system, which runs only from the next boot on. ${NOTHING_CHANGED}`,
    topic: "the-plan-needs-its-runbook",
    hint: "Carry this plan out by its runbook, with `nixos-rebuild switch` for each restart.",
  })),
  pausesAlone: fails("usage", () => ({
    message: "Expected `--one-by-one` with `--pause`, found `--pause` alone.",
    hint: "Add `--one-by-one`: in lock-step there is no next host to ask about.",
  })),
  systemsMissing: fails("refused", (hosts: readonly HostId[]) => ({
    message: `Expected the new NixOS system of ${list(hosts)}, whose modules change, found none. ${NOTHING_CHANGED}`,
    topic: "a-nixos-system-is-missing",
    hint: `Name each, \`--system ${hosts[0] ?? "HOST"}=/nix/store/...\`, as \`pointsman lab build\` prints it for the hosts of a lab. Or try the change without writing it: \`--persist never\`.`,
  })),
  brokenByRules: (flow: string, when: string, rule: string | undefined): string =>
    `${flow} breaks ${when}${rule === undefined ? "" : `; ${rule}`}`,
  otherRules: fails("altered", (problems: readonly string[]) => ({
    message: `Expected the plan to hold with the firewall rules that the hosts have now, and it does not. ${NOTHING_CHANGED}`,
    more: problems.slice(0, MAX_LINES),
    topic: "hosts-have-changed-since-the-plan",
    hint: "Make the plan again from the hosts as they are: `pointsman collect`, as root, and `pointsman plan`.",
  })),
  otherText: fails("refused", ({ host, path }: ChangedFile) => ({
    message: `Expected \`${path}\` of \`${host}\` with the text that the plan was made for, found another one or none. ${NOTHING_CHANGED}`,
    topic: "the-new-files-cannot-be-written",
    hint: `Name the tree that the plan leads to with \`--configuration TREE\`, or make the plan again.`,
  })),
  utf16: fails("refused", ({ host, path }: ChangedFile) => ({
    message: `Expected \`${path}\` of \`${host}\` in UTF-8, found UTF-16, which is not written to hosts. ${NOTHING_CHANGED}`,
    hint: "Convert the file with `iconv -f UTF-16 -t UTF-8`, on the host too, and make the plan again.",
  })),
  placeUnknown: fails("refused", ({ host, path }: ChangedFile) => ({
    message: `Expected to know where \`${path}\` lies on \`${host}\`, but the plan has no path for it. ${NOTHING_CHANGED}`,
    topic: "the-new-files-cannot-be-written",
    hint: "Add `at: /path/on/the/host` beside it in the fleet file and make the plan again, or use `--persist never`.",
  })),
  alteredPlan: fails("altered", (path: string) => ({
    message: `Expected the plan file as it was written, found one whose digest does not fit its text. ${NOTHING_CHANGED}`,
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: PLAN_AGAIN,
  })),
  otherDigest: fails("altered", (path: string, expected: string, found: string) => ({
    message: `Expected the plan with the digest \`${expected}\`, found one with \`${found}\`. ${NOTHING_CHANGED}`,
    where: path,
    hint: "Take the plan file that was approved, or have this one approved.",
  })),
  handwork: fails("refused", (path: string, steps: readonly string[]) => ({
    message: `Expected a plan that can be carried out by commands on its hosts, found ${steps.length === 1 ? "a step" : `${steps.length} steps`} that only a person can do: ${steps.slice(0, MAX_NAMED).join("; ")}. ${NOTHING_CHANGED}`,
    where: path,
    topic: "the-plan-needs-its-runbook",
    hint: "Carry this plan out by its runbook: `pointsman plan --runbook FILE` writes it.",
  })),
  otherHosts: fails("refused", (path: string) => ({
    message: `Expected a plan with steps, found one that only judges hosts that come or go: no plan installs a host or switches it off. ${NOTHING_CHANGED}`,
    where: path,
    topic: "the-plan-needs-its-runbook",
    hint: `Do what \`pointsman show ${path}\` lists; \`pointsman verify\` then measures the network.`,
  })),
  notProved: fails("refused", (path: string, kind: string, problem: string) => ({
    message: `Expected a plan that is proved, but proving it again gives \`${kind}\`: ${problem} ${NOTHING_CHANGED}`,
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: `\`pointsman prove ${path}\` shows the details. ${PLAN_AGAIN}`,
  })),
  ownedCommands: fails("refused", (path: string, commands: readonly string[]) => ({
    message: `Expected a plan that leaves alone what other software keeps on its hosts, found ${commands.length === 1 ? "a command" : `${commands.length} commands`} of an older version that changes it: ${commands.slice(0, MAX_NAMED).join("; ")}. ${NOTHING_CHANGED}`,
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: PLAN_AGAIN,
  })),
  distributionUnknown: fails("refused", (strategy: string, cluster: string) => ({
    message: `Expected clusters of k3s for \`${strategy}\`, found \`${cluster}\` of another distribution, whose units are not known. ${NOTHING_CHANGED}`,
    topic: "the-plan-needs-its-runbook",
    hint: "Carry this plan out by its runbook, or find one with `--strategy live`.",
  })),
  staticPods: fails("refused", (strategy: string, cluster: string) => ({
    message: `Expected clusters of k3s for \`${strategy}\`, found \`${cluster}\`, whose etcd and API server are static pods that go on when its units stop. ${NOTHING_CHANGED}`,
    topic: "the-plan-needs-its-runbook",
    hint: "Carry this plan out by its runbook, or find one with `--strategy live`.",
  })),
  servicesUnknown: fails("refused", (strategy: string) => ({
    message: `Expected the fleet file, since \`${strategy}\` must know on which hosts to stop services, found none. ${NOTHING_CHANGED}`,
    hint: "Name it with `--fleet FILE`.",
  })),
} as const;
