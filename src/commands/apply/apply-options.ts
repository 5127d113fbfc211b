import { type Command, Option } from "commander";
import type { RunPolicy } from "#apply/engine/index.js";
import type { ApplyRequest, RunSurroundings } from "#apply/prepare/index.js";
import {
  addWatchOptions,
  gather,
  readCommand,
  readDigest,
  readReach,
  usageFailure,
  type WatchOptions,
} from "#output/terminal/index.js";
import { addTimeOptions, readTimes, type TimeOptions } from "./time-options.js";

/** The command-line options that control how a plan is applied. */
export interface ApplyOptions extends WatchOptions, TimeOptions {
  readonly check?: true;
  readonly digest?: string;
  readonly configuration?: string;
  readonly system?: readonly string[];
  readonly buildWith?: string;
  readonly persist?: "on-confirm" | "never";
  readonly oneByOne?: true;
  readonly pause?: true;
  readonly onFailure?: "revert-all" | "keep-confirmed";
  readonly waitConfirm?: true;
  readonly allPairs?: true;
  readonly drain?: true;
  readonly reboot?: "first" | "all";
  readonly skipCheck?: readonly string[];
  readonly accept?: readonly string[];
  readonly window?: string;
  readonly stopUnit?: readonly string[];
  readonly pinArp?: true;
  readonly yes?: true;
  readonly guarded?: true;
}

/** Adds these options to a command. Those of an ordinary run come first, and must fit the first screen of its help. */
export function addApplyOptions(command: Command): Command {
  command
    .option("--check", "only run the pre-flight checks, and change nothing; exits 0 if the run could start")
    .option("-y, --yes", "do not ask; this accepts no objection")
    .option("--guarded", "with --yes, allow steps that cannot be proved; they go to one host first")
    .option(
      "--accept <name>",
      "accept one thing that stopped the run, by the name that the stop printed",
      gather,
    )
    .optionsGroup("When the run may start:")
    .option("--digest <sha256>", "apply only if the plan has this digest and matches the checkout")
    .option(
      "--window <window>",
      'the maintenance window in which the run must end, such as "Sat 22:00-23:30"',
    )
    .optionsGroup("How the run proceeds:")
    .option("--one-by-one", "change one host at a time")
    .option("--pause", "change one host at a time, and ask before the next")
    .option("--wait-confirm", "wait for you to confirm each phase")
    .option("--drain", "drain each node before it restarts")
    .addOption(
      new Option(
        "--reboot <hosts>",
        "then test the new files by rebooting one host of each kind, or all, under a rollback timer",
      ).choices(["first", "all"]),
    )
    .addOption(
      new Option(
        "--on-failure <policy>",
        "what to do with confirmed phases if a later one fails (default: revert-all)",
      ).choices(["revert-all", "keep-confirmed"]),
    )
    .option("--all-pairs", "test all pairs of hosts (default: a sample above 16 hosts)")
    .option("--skip-check <name>", "turn off a test that sends traffic or needs root", gather)
    .optionsGroup("What is written to the hosts:")
    .addOption(
      new Option(
        "--persist <when>",
        "when to write to disk; with `never`, a reboot undoes the change (default: on-confirm)",
      ).choices(["on-confirm", "never"]),
    )
    .option("--configuration <dir|git:rev>", "the new config files (default: as in the plan)")
    .option("--system <host=path>", "the store path of a NixOS system that is already on its host", gather)
    .option(
      "--build-with <command>",
      "a program that builds the new NixOS system of `{host}` and prints its path (default: the flake or hive of the new files)",
    )
    .optionsGroup("For a fix from `diagnose`:")
    .option("--stop-unit <unit>", "let a fix from `diagnose` stop this systemd unit", gather)
    .option("--pin-arp", "let a fix reach a lost host by pinning its ARP entry on a neighbour");
  return addTimeOptions(addWatchOptions(command));
}

/** Whether the operator is there to answer questions. Without a terminal, one of these options is required. */
export function isAttended({ yes, check }: ApplyOptions): boolean {
  return yes !== true && check !== true;
}

/** The part of a request that comes from the options. */
export type OwnRequest = Omit<ApplyRequest, keyof RunSurroundings | "mayAccept" | "mayBegin" | "tell">;

/** Builds the `apply` request, without its environment. */
export function readRequest(planPath: string, options: ApplyOptions): OwnRequest {
  return {
    planPath,
    ...(options.digest === undefined ? {} : { digest: readDigest(options.digest) }),
    fleetPath: options.fleet ?? null,
    reach: readReach(options) ?? { kind: "ssh", configFile: null },
    policy: readPolicy(options),
    configuration: options.configuration ?? null,
    systems: readSystems(options.system ?? []),
    ...readBuilder(options),
    // A script has not seen the plan, and expects a proof unless it says otherwise.
    guarded: options.guarded === true || options.yes !== true,
    stopUnits: options.stopUnit ?? [],
    mayPinArp: options.pinArp === true,
    skippedChecks: options.skipCheck ?? [],
    accepted: options.accept ?? [],
    window: options.window ?? null,
    isCheck: options.check === true,
  };
}

function readPolicy(options: ApplyOptions): Partial<RunPolicy> {
  const { persist, oneByOne, pause, onFailure, waitConfirm, drain, reboot, allPairs } = options;
  return {
    ...(persist === undefined ? {} : { persist }),
    ...(oneByOne === true || pause === true ? { order: "one-by-one" } : {}),
    ...(pause === true ? { pauses: true } : {}),
    ...(onFailure === undefined ? {} : { onFailure }),
    ...(waitConfirm === true ? { awaitsConfirmation: true } : {}),
    ...(drain === true ? { drains: true } : {}),
    ...(reboot && { reboots: reboot }),
    ...(allPairs && { allPairs }),
    ...readTimes(options),
  };
}

function readSystems(given: readonly string[]): ReadonlyMap<string, string> {
  const systems = new Map<string, string>();
  for (const one of given) {
    const [, host, path] = /^([^=]+)=(\/.*)$/.exec(one) ?? [];
    if (host === undefined || path === undefined || systems.has(host)) {
      throw usageFailure(
        `Expected \`--system HOST=PATH\`, once for each host, found \`${one}\`.`,
        "Use `--system HOST=/nix/store/...` with the store path of the host's new system.",
      );
    }
    systems.set(host, path);
  }
  return systems;
}

function readBuilder({ buildWith }: ApplyOptions): Pick<ApplyRequest, "buildWith"> {
  const words = readCommand("build-with", buildWith);
  return words === null ? {} : { buildWith: words };
}
