import { type Command, Option } from "commander";
import { plural } from "#model/text/index.js";
import {
  addHostOptions,
  addSelectionOptions,
  type CommandContext,
  EXIT,
  findFleet,
  type HostOptions,
  orFail,
  readHostOptions,
  readWebhook,
  stateFolder,
  usageFailure,
} from "#output/terminal/index.js";
import { acceptState } from "./accept.js";
import { readDuration, readKinds, readList, readListen, readPeers, readShard } from "./read-options.js";
import { renderEvent } from "./render-event.js";
import { renderAccepted, renderStatus } from "./render-watch.js";
import { silenceWatch, unsilenceWatch, watchStatus } from "./silence.js";
import { type WatchPlace, watch } from "./watch.js";

interface PlaceOptions {
  readonly fleet?: string;
  readonly tree?: string;
  readonly state?: string;
  readonly shard?: string;
}

interface DaemonOptions extends PlaceOptions, HostOptions {
  readonly interval: string;
  readonly peers: string;
  readonly fullEvery: string;
  readonly tcp: boolean;
  readonly ignore?: string;
  /** False after `--no-listen`. */
  readonly listen: string | false;
  readonly webhook?: string;
  readonly json?: true;
}

interface PartOptions extends PlaceOptions, HostOptions {
  readonly snapshot?: string;
  readonly hosts?: string;
  readonly kinds?: string;
  readonly why?: string;
}

const TREE = ["--tree <dir|git:rev>", "the config directory (default: that of the fleet file)"] as const;

/** Adds the `watch` command and its subcommands. */
export function registerWatch(program: Command, context: CommandContext): void {
  const command = program
    .command("watch")
    .summary("monitor the fleet, and alert on packet loss and drift")
    .description(
      "Runs until stopped. In each round, every host probes some of its peers, and its state is compared with the baseline. The baseline is the state at the first start; `apply` and `watch accept` update it. Changes nothing on hosts, and needs no root there.",
    );
  addHostOptions(addSelectionOptions(command).option(...TREE))
    .addOption(shardOption("watch the I-th of N parts of the fleet, such as 1/4"))
    .option("--interval <time>", "the time between rounds", "5s")
    .option("--peers <number>", "how many peers probe each host in a round", "10")
    .option("--full-every <time>", "how often to probe all pairs", "5m")
    .option("--no-tcp", "skip the cluster's TCP ports")
    .option("--ignore <words>", "ignore drift of these interfaces, addresses and settings (comma-separated)")
    .option(
      "--listen <[address:]port>",
      "serve Prometheus metrics and a live report at this address",
      "127.0.0.1:19600",
    )
    .option("--no-listen", "serve neither")
    .addOption(
      new Option(
        "--webhook <url>",
        "post events to this URL, which may start with slack+, ntfy+ or alertmanager+",
      ).env("POINTSMAN_WEBHOOK"),
    )
    .option("--json", "print the events as NDJSON")
    .addHelpText("after", EXAMPLES)
    .allowExcessArguments()
    .action((options: DaemonOptions, { args: [word] }: Command) => {
      if (word === undefined) return runWatch(options, context);
      throw usageFailure(
        `Expected \`accept\`, \`silence\`, \`unsilence\` or \`status\` after \`watch\`, found \`${word}\`.`,
        "See `pointsman watch --help`.",
      );
    });
  registerParts(command, context);
}

/** `watch` consumes the options that it shares with its subcommands, wherever they appear. */
function registerParts(parent: Command, context: CommandContext): void {
  const part = (name: string, summary: string): Command =>
    addSelectionOptions(parent.command(name).description(summary).allowExcessArguments(false)).hook(
      "preAction",
      (own) => refuseOthers(parent, own),
    );
  addHostOptions(part("accept", "make the current state the baseline").option(...TREE))
    .addOption(shardOption("the shard whose baseline is replaced"))
    .option("--snapshot <dir>", "use this snapshot instead of connecting to hosts")
    .option("--hosts <names>", "only these hosts (comma-separated)")
    .action((_, command: Command) => runAccept(command.optsWithGlobals(), context));
  part("silence", "silence alerts for a time")
    .argument("<time>", "how long, such as 30m or 2h; at most 30d")
    .option("--hosts <names>", "only alerts about these hosts (comma-separated)")
    .option("--kinds <kinds>", "only these kinds of alert (comma-separated)")
    .option("--why <text>", "the reason, for the event log")
    .action((time: string, _, command: Command) => runSilence(time, command.optsWithGlobals(), context));
  part("unsilence", "end all silences").action(async (_, command: Command) => {
    const ended = orFail(await unsilenceWatch(readPlace(command.optsWithGlobals())));
    await context.print(`Ended ${plural(ended.length, "silence")}.\n`);
  });
  part("status", "show firing alerts and silences")
    .addOption(shardOption("the shard to show"))
    .action(async (_, command: Command) => {
      const options = command.optsWithGlobals<DaemonOptions>();
      const status = orFail(await watchStatus(readPlace(options)));
      if (status.pid === null) context.exitWith(EXIT.unknown);
      else if (status.alarms.some(({ isSilenced }) => !isSilenced)) context.exitWith(EXIT.refused);
      await context.print(renderStatus(status));
    });
}

function shardOption(help: string): Option {
  return new Option("--shard <I/N>", help).env("POINTSMAN_SHARD");
}

function refuseOthers(parent: Command, own: Command): void {
  const other = parent.options.find(
    (option) =>
      parent.getOptionValueSource(option.attributeName()) === "cli" &&
      !own.options.some(({ long }) => long === option.long),
  );
  if (other === undefined) return;
  throw usageFailure(
    `\`${other.long}\` is an option of \`watch\`, not of \`watch ${own.name()}\`.`,
    `See \`pointsman watch ${own.name()} --help\`.`,
  );
}

function readPlace(options: PlaceOptions): WatchPlace {
  const { file } = findFleet(options.fleet);
  return {
    source: { kind: "fleet", file, tree: options.tree ?? null, nix: "never" },
    stateFolder: stateFolder(options),
    ...(options.shard !== undefined && { shard: readShard(options.shard) }),
  };
}

async function runWatch(options: DaemonOptions, context: CommandContext): Promise<void> {
  const pace = {
    intervalMs: readDuration("`--interval`", options.interval, "1h"),
    peers: readPeers(options.peers),
    fullEveryMs: readDuration("`--full-every`", options.fullEvery, "1d"),
    hasPorts: options.tcp,
    ignored: readList("--ignore", options.ignore),
  };
  const webhook = readWebhook(options);
  const request = {
    ...(options.listen === false ? {} : { listen: readListen(options.listen) }),
    ...(webhook === null ? {} : { webhook }),
    ...{ reach: readHostOptions(options, context), pace, version: context.version },
    ...readPlace(options),
  };
  const stop = new AbortController();
  const stopListening = context.terminal.onSignal(() => stop.abort());
  context.outliveOutput();
  const watched = await watch({
    ...request,
    signal: stop.signal,
    tell: (text) => context.note(`${text}\n`),
    onEvent: (event) => {
      const text = options.json === true ? `${JSON.stringify(event)}\n` : renderEvent(event);
      context.print(text).catch(() => undefined);
    },
  }).finally(stopListening);
  orFail(watched);
}

async function runAccept(options: PartOptions, context: CommandContext): Promise<void> {
  const hosts = options.hosts === undefined ? null : readList("--hosts", options.hosts);
  const part = { reach: readHostOptions(options, context), snapshot: options.snapshot ?? null, hosts };
  const accepted = orFail(await acceptState({ ...readPlace(options), ...part }));
  if (accepted.missing.length > 0) context.exitWith(EXIT.unknown);
  await context.print(renderAccepted(accepted));
}

async function runSilence(time: string, options: PartOptions, context: CommandContext): Promise<void> {
  const forMs = readDuration("a silence", time, "30d");
  const part = {
    hosts: readList("--hosts", options.hosts),
    kinds: readKinds(options.kinds),
    why: options.why ?? "",
  };
  const { summary } = orFail(await silenceWatch({ forMs, ...part, ...readPlace(options) }));
  await context.print(`${summary}\n`);
}

const EXAMPLES = `
Examples:
  pointsman watch
  pointsman watch --listen 10.0.0.5:19600 --json
  pointsman watch --shard 2/4 --listen 19602
  pointsman watch silence 2h --hosts node-3 --why "new cable"
  pointsman watch accept --hosts node-3

Exit codes:
  0  stopped by a signal
  6  another watch is using the state directory
  9  no host answered at the first start

Exit codes of watch status:
  0  no alerts, or all silenced
  3  alerts are firing
  8  no watch is running`;
