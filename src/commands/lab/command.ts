import { type Command, Option } from "commander";
import { type Lab, type LabSummary, PROXY_MODES, type ProxyMode } from "#hosts/lab/index.js";
import { plural } from "#model/text/index.js";
import { renderJson } from "#output/results/index.js";
import {
  addSourceOptions,
  type CommandContext,
  EXIT,
  orFail,
  readSource,
  renderFailure,
  type SourceOptions,
  usageFailure,
} from "#output/terminal/index.js";
import { registerLabBuild } from "./build-command.js";
import { execInLab } from "./exec.js";
import { registerLabFaults } from "./fault-commands.js";
import { registerLabKernel } from "./kernel-command.js";
import { buildLab, listLabs, removeLab } from "./lab.js";
import { readTree, type TreeOptions } from "./tree-option.js";

const DEFAULT_NAME = "lab";

interface UpOptions extends SourceOptions, TreeOptions {
  readonly name: string;
  readonly systemd?: true;
  readonly netns?: true;
  readonly kubernetes: boolean;
  readonly kubeProxy: ProxyMode;
  readonly operator?: string;
  readonly json?: true;
}

/** Adds the `lab` command and its subcommands. */
export function registerLab(program: Command, context: CommandContext): void {
  const lab = program
    .command("lab")
    .summary("run a copy of the fleet in network namespaces")
    .description(
      "Runs a copy of a fleet or snapshot in local network namespaces. Needs root. Sends no traffic outside them.",
    )
    .enablePositionalOptions()
    .addHelpText("after", EXAMPLES);
  registerUp(lab, context);
  registerLabBuild(lab, context);
  lab
    .command("down")
    .argument("[name]", "a lab")
    .option("--all", "remove all labs, including incomplete ones")
    .summary("remove a lab")
    .description("Stops the lab's processes and removes its mounts, namespaces, cgroups and files.")
    .action((name: string | undefined, options: { readonly all?: true }) => runDown(name, options, context));
  lab
    .command("list")
    .option("--json", "print JSON")
    .summary("list the labs on this machine")
    .description("Lists each lab with its hosts, and shows which are powered off.")
    .action((options: { readonly json?: true }) => runList(options, context));
  lab
    .command("exec")
    .argument("<name>", "a lab")
    .argument("<host>", "a host, or `operator` for the machine that runs Pointsman")
    .argument("<words...>", "the command; put `--` before it")
    .passThroughOptions()
    .summary("run a command on a lab host")
    .description("Runs the command on the host's console, which works even if its network is broken.")
    .action((name: string, host: string, words: readonly string[]) =>
      runExec({ name, host }, words, context),
    );
  registerLabFaults(lab);
  registerLabKernel(lab, context);
}

function registerUp(lab: Command, context: CommandContext): void {
  const up = lab
    .command("up")
    .summary("start a lab")
    .description("Starts the lab and leaves it running. On failure, removes it again.");
  addSourceOptions(up)
    .option("--from <dir|git:rev>", "the config files to boot from; the same as `--tree`")
    .option("--name <name>", "the name of the lab", DEFAULT_NAME)
    .option("--systemd", "boot the hosts from their config files, with systemd and SSH (needs `--fleet`)")
    .option("--netns", "use bare network namespaces as hosts (default)")
    .addOption(
      new Option("--kube-proxy <mode>", "the mode in a booted kubeadm cluster")
        .choices(PROXY_MODES)
        .default("iptables"),
    )
    .option("--no-kubernetes", "boot the hosts of a kubeadm cluster without it")
    .option("--operator <host>", "the host that runs Pointsman (default: `operator` in the fleet file)")
    .option("--json", "print JSON")
    .action((options: UpOptions) => runUp(options, context));
}

async function runUp(options: UpOptions, context: CommandContext): Promise<void> {
  const { systemd, netns, name, operator = null } = options;
  if (systemd === true && netns === true)
    throw usageFailure("`--systemd` and `--netns` cannot be used together.", "Pass only one of them.");
  // Hosts that boot do so from files, never from live state.
  const isNamed = options.fleet !== undefined || options.snapshot !== undefined;
  const tree = readTree(options) ?? (systemd === true && !isNamed ? "." : null);
  const source = readSource({ ...options, ...(tree === null ? {} : { tree }) }, context);
  const kind = systemd === true ? "systemd" : "netns";
  const enough = new AbortController();
  const unhear = context.terminal.onSignal(() => enough.abort());
  const { signal } = enough;
  const warn = (text: string): void => context.note(`Warning: ${text}\n`);
  const kubernetes = options.kubernetes ? options.kubeProxy : "off";
  const built = await buildLab({ name, source, kind, kubernetes, operator, signal, warn }).finally(unhear);
  if (!built.ok && signal.aborted) {
    context.note(renderFailure(built.error));
    return context.exitWith(EXIT.interrupted);
  }
  const lab = orFail(built);
  const text = options.json === true ? renderJson({ lab }) : describeLab(lab);
  await context.print(text);
}

async function runDown(
  name: string | undefined,
  { all }: { readonly all?: true },
  context: CommandContext,
): Promise<void> {
  if ((name === undefined) === (all === undefined))
    throw usageFailure(
      "Pass either the name of a lab or `--all`.",
      "List the labs with `pointsman lab list`.",
    );
  const removed = orFail(await removeLab(name ?? null));
  await context.print(removed.length === 0 ? "No lab to remove.\n" : `Removed: ${removed.join(", ")}.\n`);
}

async function runList(options: { readonly json?: true }, context: CommandContext): Promise<void> {
  const labs = orFail(await listLabs());
  const text = options.json === true ? renderJson({ labs }) : labs.map(describeSummary).join("");
  await context.print(text === "" ? "No labs.\n" : text);
}

async function runExec(
  { name, host }: { readonly name: string; readonly host: string },
  words: readonly string[],
  context: CommandContext,
): Promise<void> {
  const [first, ...rest] = words[0] === "--" ? words.slice(1) : words;
  if (first === undefined)
    throw usageFailure("No command was given.", "Write it after `--`, such as `-- ip addr`.");
  const end = new AbortController();
  // The child also receives the terminal's signals and may need time to handle them: `apply` rolls back what it has started.
  const unhear = context.terminal.onSignal((signal) => (signal === "SIGTERM" ? end.abort() : undefined));
  const place = { lab: name, host, signal: end.signal };
  context.exitWith(orFail(await execInLab(place, [first, ...rest]).finally(unhear)));
}

function describeLab({ name, hosts, operator, sshConfig }: Lab): string {
  const lines = [`Lab \`${name}\` is up with ${plural(hosts.length, "host")}.`];
  if (sshConfig !== null && operator !== null)
    lines.push(`SSH:   pointsman lab exec ${name} operator -- ssh -F ${sshConfig} HOST`);
  lines.push(`Shell: pointsman lab exec ${name} HOST -- sh`, `Down:  pointsman lab down ${name}`);
  return `${lines.join("\n")}\n`;
}

function describeSummary({ name, lab, running }: LabSummary): string {
  if (lab === null) return `${name}  incomplete; remove it with \`pointsman lab down ${name}\`\n`;
  const isRunning = new Set(running);
  const hosts = lab.hosts.map(
    ({ id, kind }) => `  ${id}  ${kind}${isRunning.has(id) ? "" : "  powered off"}\n`,
  );
  return `${name}  ${running.length} of ${lab.hosts.length} hosts running\n${hosts.join("")}`;
}

const EXAMPLES = `
Examples:
  pointsman lab up --fleet pointsman.yaml --from before --systemd --name home
  pointsman lab up --snapshot state/ --name copy
  pointsman lab build home --fleet pointsman.yaml --from fixed
  pointsman lab exec home nl-k8s-01 -- ip addr
  pointsman lab cut home nl-k8s-01 enp1s0 --direction in
  pointsman lab kill home nl-k8s-01
  pointsman lab down --all`;
