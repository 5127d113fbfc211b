import { stateFolderOf } from "#apply/engine/index.js";
import { shellCommand } from "#model/text/index.js";
import type { RunbookPage } from "./logins.js";
import { hostOf } from "./members.js";
import { block, checkbox, feedText, section } from "./words.js";

/** The command that calls the host program, on the host itself. */
export function renderCall({ facts }: RunbookPage, host: string, ...words: readonly string[]): string {
  return shellCommand(["sh", `${stateFolderOf(facts.program, host)}/pointsman-host`, ...words]);
}

/** The same from the operator's shell. */
export function callHost(page: RunbookPage, host: string, ...words: readonly string[]): string {
  return page.logins.runAsRoot(hostOf(page.plan, host), renderCall(page, host, ...words));
}

/** The same for a subcommand that reads its input. */
export function feedHost(page: RunbookPage, host: string, ...words: readonly string[]): string {
  return page.logins.feedAsRoot(hostOf(page.plan, host), renderCall(page, host, ...words));
}

/** The hosts that get the host program: those that change or probe, and the servers that are asked about their cluster. */
export function hostsWithProgram({ plan, facts: { program } }: RunbookPage): ReadonlySet<string> {
  const batches = [...(program.starts ?? []), ...program.phases.flatMap(({ turns = [] }) => turns)];
  const all = [
    ...plan.phases.flatMap(({ steps }) => steps.filter(({ place }) => place === "host")),
    ...program.phases.flatMap(({ steps }) => steps),
    ...batches.flatMap(({ servers }) => servers),
    ...(program.probes ?? []),
  ];
  return new Set(all.map(({ host }) => host));
}

/** The link to a host's new NixOS system. */
export function systemLinkOf({ facts }: RunbookPage): string {
  return `/root/${facts.program.runId}/result`;
}

/** Installs the host program, has it check what it can beforehand, and builds NixOS systems. */
export function prepareHosts(page: RunbookPage): readonly string[] {
  return [
    ...installProgram(page),
    ...probeAddresses(page),
    ...checkMovable(page),
    ...checkGuardable(page),
    ...buildSystems(page),
  ];
}

function installProgram(page: RunbookPage): readonly string[] {
  const { plan, facts, logins } = page;
  const lines = [...hostsWithProgram(page)].map((host) => {
    const folder = stateFolderOf(facts.program, host);
    const verify = `sha256sum new | grep ^${facts.hostProgramSha256.slice(0, 12)}`;
    // It is renamed last, because a timer or a boot unit must never find half a program.
    const script = `umask 077; mkdir -p ${folder}; cd ${folder}; cat >new; ${verify}; sync; mv new pointsman-host`;
    const login = logins.feedAsRoot(hostOf(plan, host), `sh -ec "${script}"`);
    return `  pointsman init --host-program | ${login} || echo FAILED`;
  });
  if (lines.length === 0) return [];
  return [
    "Install the host program, the shell script that `pointsman apply` also uses. It runs the commands below, keeps the backups and has the rollback timer. This needs the version of Pointsman that wrote this page:",
    block([
      "if command -v pointsman >/dev/null; then",
      ...lines,
      "else echo 'FAILED: pointsman is not on the PATH'; fi",
    ]),
  ];
}

function probeAddresses(page: RunbookPage): readonly string[] {
  return section(
    "Check by ARP that no other machine has a new address; this must print nothing. After each address come three others, by which a proxy is recognised:",
    (page.facts.program.probes ?? []).map(({ host, words }) =>
      callHost(page, host, "address-probe", ...words),
    ),
  );
}

function checkMovable(page: RunbookPage): readonly string[] {
  const lines = page.facts.program.phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ host, forward }) =>
      forward.flatMap(([name, ...pairs]) =>
        name === "kubeadm-move" ? callHost(page, host, "movable", ...pairs) : [],
      ),
    );
  return section(
    "Check that kubeadm's nodes can move; this must print nothing. If you cannot fix what a node objects to, follow `pointsman show PLAN --runbook --manual-kubeadm` instead of this page:",
    lines,
  );
}

function checkGuardable(page: RunbookPage): readonly string[] {
  const commands = page.facts.program.phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ host, guarded }) => {
      const paths = guarded?.files.map(({ path }) => `${path}\n`).join("");
      return paths === undefined ? [] : feedText(feedHost(page, host, "guardable"), paths).join("\n");
    });
  return section("Check that the hosts can roll back their guarded steps, also after a reboot:", [
    ...new Set(commands),
  ]);
}

function buildSystems({ plan, facts, logins }: RunbookPage): readonly string[] {
  const folder = `/root/${facts.program.runId}`;
  const build = `sh -ec "mkdir -p ${folder}; cd ${folder}; nixos-rebuild build"`;
  return facts.program.rebuilt.flatMap((host) => [
    checkbox(
      `Put the config from \`${plan.to}\` in place on \`${host}\`, with its real secrets, and build it as below. Or copy the system there and link \`${folder}/result\` to it. Do not activate it.`,
    ),
    block([logins.runAsRoot(hostOf(plan, host), build)]),
  ]);
}
