import { FOREIGN_RULES, inUndoOrder } from "#model/index.js";
import { hostList, shellQuote } from "#model/text/index.js";
import { withScripts } from "#plan/activation/index.js";
import { type GuardedStep, newFileMode, switchesSystem } from "#plan/file/index.js";
import { listGuardedEntries } from "../guarded-text.js";
import { codeBlock, escapeMarkdown } from "../markdown.js";
import type { RunbookPage } from "./logins.js";
import { hostOf } from "./members.js";
import { block, checkbox, feedLines, hereDocument } from "./words.js";

const MINUTES = 5;

/** The guarded steps, host by host. Each has a rollback timer, which the reader cancels after testing. */
export function renderGuardedSteps(page: RunbookPage): readonly string[] {
  const { plan, logins } = page;
  if (plan.guarded === undefined) return [];
  const { batches } = plan.guarded;
  const diffs = listGuardedEntries(plan, true).filter(({ kind }) => kind === "diff");
  const onEach = (line: (home: string) => string): string =>
    block(
      batches
        .flat()
        .reverse()
        .map((step) => logins.runAsRoot(hostOf(plan, step.host), line(directoryOf(page, step)))),
    );
  return [
    "## Guarded steps",
    `These steps are not proved. Paste the blocks in order. Each host rolls back after ${MINUTES} minutes unless you confirm it, but not after a reboot. Prefer \`pointsman apply\`, which also covers reboots and restores the kernel's state.`,
    ...diffs.flatMap(({ title, lines }) => [escapeMarkdown(title), codeBlock(lines, "diff")]),
    ...batches.flatMap((steps, index) => [
      `### Phase ${plan.phases.length + index + 1}: ${escapeMarkdown(hostList(steps.map(({ host }) => host)))}`,
      ...steps.flatMap((step) => renderStep(page, step)),
    ]),
    "### Roll back the guarded steps",
    "If a test fails, run the line of each host that you changed, in this order:",
    onEach((home) => `sh ${home}/back`),
    "### Clean up",
    "Once you no longer need to roll back, remove the backups. They may contain secrets.",
    onEach((home) => `rm -rf ${home}`),
  ];
}

function directoryOf({ plan }: RunbookPage, { pass }: GuardedStep): string {
  return `/root/guarded-${plan.digest.slice(-12)}${pass === undefined ? "" : `-${pass}`}`;
}

function renderStep(page: RunbookPage, step: GuardedStep): readonly string[] {
  const { plan, logins } = page;
  const [host, home] = [hostOf(plan, step.host), directoryOf(page, step)];
  const script = (lines: readonly string[]): string =>
    block(hereDocument(logins.rootShell(host), [`cd ${home}`, ...lines]));
  const activations = step.activations.map((each) => withScripts(each, page.facts.scripts ?? new Map()));
  const isServer = plan.clusters.some(({ servers }) => servers.includes(host.name));
  return [
    ...(isServer ? [checkbox("All other servers and etcd members are healthy.")] : []),
    ...(step.newDnsServers ?? []).map((server) =>
      checkbox(`The DNS server \`${server}\` answers \`${host.name}\`.`),
    ),
    block([logins.runAsRoot(host, `mkdir -m 700 ${home}`)]),
    ...stageFiles(page, step),
    script(activate({ ...step, activations }, home)),
    script([
      "n=0; until [ -e ended ] || [ $((n += 1)) -gt 180 ]; do sleep 1; done",
      "cat log",
      "test -e active",
      ...step.checks.map(inShell),
    ]),
    checkbox(
      "That block succeeded, `pointsman verify` reports no new failure, and the cluster is healthy. Then confirm:",
    ),
    script(["rm armed", ...linesOf(step, "confirm"), ...(switchesSystem(step) ? BOOT_SYSTEM : [])]),
  ];
}

const PROFILE = "/nix/var/nix/profiles/system";
const BOOT_SYSTEM = [
  `nix-env -p ${PROFILE} --set "$(readlink system)"`,
  `${PROFILE}/bin/switch-to-configuration boot`,
];

function stageFiles(page: RunbookPage, step: GuardedStep): readonly string[] {
  const [host, home] = [hostOf(page.plan, step.host), directoryOf(page, step)];
  const files = step.files.flatMap(({ at, source }, index) => {
    if (source === null) return [];
    const [text, staged] = [page.facts.guardedTexts?.get(source.path), `${home}/new-${index}`];
    return text?.endsWith("\n")
      ? block(
          feedLines(page.logins.feedAsRoot(host, `tee ${staged} >/dev/null`), text.slice(0, -1).split("\n")),
        )
      : checkbox(
          `Put the new \`${at}\` (\`${source.path}\`, with its real secrets) at \`${staged}\` on \`${host.name}\`.`,
        );
  });
  const system = `Build the new system of \`${host.name}\`, copy it there, and link \`${home}/system\` to its store path. A rollback after confirming also needs \`nixos-rebuild boot --rollback\`.`;
  return switchesSystem(step) ? [...files, checkbox(system)] : files;
}

/** nft cannot load all that it prints of these tables, which iptables uses too. */
const SHARED_TABLES = "(filter|nat|mangle|raw|security)";
const OWN_TABLES = `nft list tables | grep -vE ' (ip6? ${SHARED_TABLES}$|${FOREIGN_RULES.tables})'`;
const REFUSE_SHARED = `if grep -qsE '^[^#]*table +(ip6? +)?${SHARED_TABLES} *([{;]|$)' new-* old/*; then echo 'FAILED: only pointsman apply can roll back a table that iptables uses too'; exit 1; fi`;

/** Outside `net`, some values change by themselves and must not be set back. This prints `|KEY` for each that the files state. */
const STATED_KEYS = String.raw`sed -nE 's,^[ -]*([a-z]+[./][A-Za-z0-9_./-]+).*,|\1,p' new-* old/* 2>/dev/null | tr / . | tr -d '\n'`;

/** The undo of these tools relies on the host program to restore the kernel's state. */
function keepKernelState({
  activations,
}: GuardedStep): readonly { readonly save: string; readonly restore: string }[] {
  return [
    {
      tool: "nftables",
      save: `${REFUSE_SHARED}\n${OWN_TABLES} | while read -r table; do nft list $table; done > tables`,
      restore: `{ ${OWN_TABLES} | sed 's/^/delete /'; cat tables; } | nft -f -`,
    },
    {
      tool: "sysctl",
      save: `sysctl -a 2>/dev/null | grep -E "^(net[.]$(${STATED_KEYS}))" > sysctls`,
      restore: "sysctl -a > now 2>/dev/null; grep -vxFf now sysctls > changed; sysctl -p ./changed",
    },
  ].filter(({ tool }) => activations.some((each) => each.tool === tool));
}

/** The activation runs detached, because it may cut the session. A second run stops at `mkdir`, before it overwrites the backups. */
function activate(step: GuardedStep, home: string): readonly string[] {
  const files = step.files.map((file, index) => ({
    ...file,
    at: shellQuote(file.at),
    old: `old/${index}`,
    staged: `new-${index}`,
    create: createNext(file),
  }));
  const kept = keepKernelState(step);
  const restore = files.map(
    ({ at, old }) => `rm -f ${at}; if [ -e ${old} ] || [ -L ${old} ]; then cp -a ${old} ${at}; fi`,
  );
  const write = files.flatMap(({ at, source, staged, create, mode, owner }) =>
    source === null
      ? `rm -f ${at}`
      : [
          `rm -f next; if [ -e ${at} ]; then cp -pL ${at} next; else ${create}; fi; cat ${staged} > next`,
          ...(owner === undefined ? [] : [`chown ${shellQuote(owner)} next`]),
          ...(mode === undefined ? [] : [`chmod ${mode} next`]),
          `mkdir -p "$(dirname ${at})"; rm -f ${at}; cp -p next ${at}`,
        ],
  );
  return [
    ...files.flatMap(({ source, staged }) => (source === null ? [] : `ls ${staged} >/dev/null`)),
    `mkdir old${step.activations.map((_, index) => ` saved-${index}`).join("")}`,
    ...files.map(({ at, old }) => `if [ -e ${at} ] || [ -L ${at} ]; then cp -a ${at} ${old}; fi`),
    ...kept.map(({ save }) => save),
    ...linesOf(step, "save"),
    ...hereDocument(
      "cat > back",
      [
        `cd ${home} || exit`,
        "trap '' HUP; rm -f armed active",
        ...restore,
        ...linesOf(step, "undo"),
        ...kept.map((each) => each.restore),
      ],
      "BACK",
    ),
    ...hereDocument("cat > change", [...write, ...linesOf(step, "activate"), ": > active"], "CHANGE"),
    ": > armed",
    `(trap '' HUP; sleep ${MINUTES * 60}; [ ! -e armed ] || sh back) </dev/null >>log 2>&1 &`,
    "(trap '' HUP; sh -e change || sh back || :; : > ended) </dev/null >>log 2>&1 &",
  ];
}

function createNext({ at, isPrivate }: GuardedStep["files"][number]): string {
  const { mode, group } = newFileMode(at, isPrivate);
  return `: > next; chmod ${mode} next${group === undefined ? "" : `; chown :${group} next`}`;
}

function linesOf(
  { activations }: GuardedStep,
  when: "save" | "activate" | "undo" | "confirm",
): readonly string[] {
  return (when === "undo" ? inUndoOrder(activations) : activations).flatMap((activation) => {
    const { tool, [when]: line } = activation;
    if (line === undefined) return [];
    const system = tool === "nixos" ? 'SYSTEM="$(readlink system)" ' : "";
    const command = `SAVED="$PWD/saved-${activations.indexOf(activation)}" ${system}${inShell(line)}`;
    return when !== "save" && DELETES_ROUTES.has(tool) ? keepingRoutes(command) : command;
  });
}

const DELETES_ROUTES: ReadonlySet<string> = new Set(["netplan", "networkd", "networkmanager"]);

/** Puts flannel's routes back, like `save_routes` in the host program. */
function keepingRoutes(command: string): readonly string[] {
  return [
    "ip route save table all proto boot > routes",
    command,
    "for i in $(seq 10); do sleep 0.1; ip route restore < routes 2>/dev/null || :; done",
  ];
}

/** A command that reads its input would otherwise consume the rest of the script. */
function inShell(line: string): string {
  return `sh -c ${shellQuote(line)} </dev/null`;
}
