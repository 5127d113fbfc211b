import { type Command, Option } from "commander";
import { gather, noNixOption, type ReachOptions, refreshOptions } from "#output/terminal/index.js";
import type { ChangeOptions } from "./change-option.js";
import type { PlanRequest } from "./plan-request.js";

/** The options that `plan` and `apply` share when they make a plan. */
export interface PlanOptions extends ChangeOptions, ReachOptions {
  /** True after `--refresh`, false after `--no-refresh`. */
  readonly refresh?: boolean;
  readonly measure?: true;
  readonly strategy: NonNullable<PlanRequest["strategy"]>;
  readonly helpers: "auto" | "none";
  readonly output?: string;
  readonly runbook?: string;
  readonly witnessScript?: string;
  readonly guarded?: true;
  readonly strict?: true;
  readonly allowGuarded?: true;
}

/** New instances of those options, by topic. Each command adds `--fleet` and `--json` itself. */
export function buildPlanOptions(): Readonly<
  Record<"change" | "usual" | "current" | "desired" | "choices" | "output" | "strict", readonly Option[]>
> {
  return {
    change: [new Option("--change <file>", "the change to make, as a change file")],
    usual: [
      new Option("-o, --output <file>", "write the plan file"),
      new Option("--verbose", "also show the diff, rollback commands, proof details and existing findings"),
      new Option("--guarded", "try what cannot be proved on one host first, under the rollback timer"),
    ],
    current: [
      ...refreshOptions(),
      new Option("--measure", "when the hosts are read, also run `verify` and plan with its results")
        .implies({ refresh: true })
        .conflicts(["snapshot", "toSnapshot"]),
      new Option("--from <dir|git:rev>", "the current config files"),
      new Option(
        "--snapshot <dir>",
        "the current network, as a snapshot; with --fleet the plan starts from it",
      ),
      noNixOption(),
    ],
    desired: [
      new Option("--to <dir|git:rev>", "the desired config files"),
      new Option("--to-fleet <file>", "the desired fleet file, if the cabling changes"),
      new Option(
        "--own-fleets",
        "read each of --from and --to with the fleet file that it contains",
      ).conflicts(["change", "toSnapshot"]),
      new Option("--to-snapshot <dir>", "the desired network, as a snapshot directory"),
      new Option(
        "--load <hosts...>",
        "load the settings that these hosts' config files contain, but that are not active",
      ).conflicts(["change", "from", "to", "toFleet", "ownFleets", "toSnapshot"]),
    ],
    choices: [
      new Option("--strategy <strategy>", "how much downtime is allowed")
        .choices(["auto", "live", "rolling-stop", "full-stop"])
        .default("auto"),
      new Option(
        "--helpers <helpers>",
        "allow temporary addresses, routes or settings if no order is safe without them",
      )
        .choices(["auto", "none"])
        .default("auto"),
      new Option(
        "--leave-out <host>",
        "change the other hosts without one that is down (repeatable)",
      ).argParser(gather),
    ],
    output: [
      new Option("--runbook <file>", "write the plan as a Markdown runbook, to follow by hand"),
      new Option(
        "--witness-script <file>",
        "if the change is refused, write a script that reproduces the failure in network namespaces",
      ),
    ],
    strict: [
      new Option(
        "--strict",
        "also exit 3 for a guarded plan, a new warning, a possible loss, a hard-coded old address or interface, an unknown effect on the cluster, or a new change file that is not planned",
      ),
      new Option("--allow-guarded", "let a guarded plan pass --strict"),
    ],
  };
}

/** Adds options to a command's current group. */
export function addOptions(command: Command, options: readonly Option[]): Command {
  for (const option of options) command.addOption(option);
  return command;
}
