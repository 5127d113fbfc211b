import { dirname } from "node:path";
import { type Failure, hostId, type Result, type Snapshot } from "#model/index.js";
import {
  type CommandContext,
  findFleet,
  noteTaken,
  openState,
  orFail,
  usageFailure,
} from "#output/terminal/index.js";
import { changeBetween, type Network, type OpenedChange } from "#simulate/boot/index.js";
import {
  changeLive,
  findSource,
  isIdle,
  leaveOut,
  loadLive,
  type NetworkSource,
  openNetwork,
  openWholeNetwork,
} from "#workspace/index.js";
import { type ChangeOptions, type EditedChange, nixOf } from "./change-option.js";
import { findCheckoutEnds } from "./checkout-ends.js";
import type { GivenInputs } from "./name-inputs.js";
import { isHome } from "./outdated.js";

/** A change, and how the operator named its start and target. */
export interface PlanEnds {
  readonly change: OpenedChange;
  readonly inputs: GivenInputs;
}

/** The same before it is read. */
interface NamedEnds {
  readonly from: NetworkSource;
  readonly to: NetworkSource;
  readonly inputs: GivenInputs;
}

/**
 * Fills in the defaults. Without `--fleet` and `--snapshot`, uses the working directory's fleet file and its newest snapshot, like
 * every command. If `--from` names files, they are the start. Without a target, the checkout is the target.
 */
export function findStart<Options extends ChangeOptions>(options: Options, context: CommandContext): Options {
  const { fleet, snapshot, toSnapshot, to, change, from } = options;
  if (options.load !== undefined) return findLoadStart(options, context);
  const hasNoStart = from === undefined && snapshot === undefined;
  if (fleet !== undefined && change !== undefined && hasNoStart) return { ...options, from: dirname(fleet) };
  const isNamed = [fleet, snapshot, toSnapshot].some((given) => given !== undefined);
  const isCheckout = [from, to, change, options.toFleet, toSnapshot].every((given) => given === undefined);
  if (isCheckout && (fleet !== undefined || !isNamed))
    return { ...options, ...findCheckoutEnds(options, context) };
  if (isNamed || (to === undefined && change === undefined)) return options;
  const found = orFail(findSource(".", { tree: from ?? null, nowMs: Date.now() }));
  noteTaken(found, context);
  const { source } = found;
  if (source.kind === "live") return { ...options, fleet: source.fleet.file, snapshot: source.directory };
  return { ...options, fleet: source.file, from: from ?? "." };
}

/** Only live state shows what is not loaded. */
function findLoadStart<Options extends ChangeOptions>(options: Options, context: CommandContext): Options {
  const found = findFleet(options.fleet);
  const snapshot = options.snapshot ?? found.snapshot;
  if (snapshot === null)
    throw usageFailure("`--load` needs a snapshot.", "Add `--refresh`, or pass `--snapshot DIR`.");
  if (options.snapshot === undefined)
    noteTaken(orFail(findSource(dirname(found.file), { nowMs: Date.now() })), context);
  return { ...options, fleet: found.file, snapshot, to: dirname(found.file) };
}

/** The start and target from the options or a change file. Starts from live state if the fleet comes with a snapshot. */
export function readEnds(
  options: ChangeOptions,
  edited: EditedChange | null,
  context: CommandContext,
): PlanEnds {
  const { fleet, snapshot, toSnapshot } = options;
  const given = edited ?? readNamedEnds(options, context);
  if (toSnapshot !== undefined && options.leaveOut !== undefined)
    throw usageFailure(
      "`--leave-out` and `--to-snapshot` cannot be used together.",
      "Plan from a change file or from config files.",
    );
  const { inputs } = given;
  if (fleet === undefined || toSnapshot !== undefined) return { change: openGiven(given), inputs };
  const collected =
    snapshot === undefined ? undefined : openNetwork({ kind: "snapshot", directory: snapshot });
  const state = collected?.ok ? collected.value.snapshot : undefined;
  const ends = orFail(leaveOut(openGiven(given, state), options.leaveOut));
  if (snapshot === undefined) return { change: ends, inputs };
  const live = openOnHosts({ ...options, snapshot }, ends, collected);
  for (const { code, message } of live.before.issues)
    if (code.startsWith("live/")) context.note(`${message}\n`);
  return { change: live, inputs };
}

/** Hosts that have the files of the checkout may still lack what those set. Loading that is then the change. */
function openOnHosts(
  options: ChangeOptions & { readonly snapshot: string },
  ends: OpenedChange,
  collected: Result<Network, Failure> | undefined,
): OpenedChange {
  const { snapshot, load } = options;
  if (load !== undefined) return orFail(loadLive(snapshot, ends, load.map(hostId)));
  const loading = isForCheckout(options) && isIdle(ends) ? orFail(loadLive(snapshot, ends)) : null;
  return loading?.loaded.length ? loading : orFail(changeLive(snapshot, ends, collected));
}

/** `state` is that of the live hosts, whose ports decide which link a file means. */
function openGiven(given: EditedChange | NamedEnds, state?: Snapshot): OpenedChange {
  const open = (end: NetworkSource): Network =>
    orFail(openWholeNetwork(end.kind === "fleet" && state !== undefined ? { ...end, state } : end));
  if (!("result" in given)) return changeBetween(open(given.from), open(given.to));
  const { before, after, details } = given.result;
  const whole = (network: Network): Network => open({ kind: "open", network });
  return { ...details, before: whole(before), after: whole(after ?? before) };
}

/** Whether the plan is to make the hosts match the checkout, whose fleet file has no edit. */
function isForCheckout({ fleet, to, toFleet, ownFleets }: ChangeOptions): boolean {
  return fleet !== undefined && to !== undefined && (toFleet ?? ownFleets) === undefined && isHome(fleet, to);
}

const NEXT =
  "Pass `--change FILE` (`pointsman init` writes an example). To compare two config directories, pass `--fleet FILE --from DIR --to DIR`. To compare two snapshots, pass `--snapshot DIR --to-snapshot DIR`.";

/** Either a fleet with two config directories, or two snapshots. */
function readNamedEnds(options: ChangeOptions, context: CommandContext): NamedEnds {
  const { fleet, from, to, toFleet, snapshot, toSnapshot } = options;
  if (fleet !== undefined && toSnapshot === undefined) {
    if (to === undefined)
      throw usageFailure("The desired state is missing: no `--change` or `--to` was given.", NEXT);
    if ((from ?? snapshot) === undefined)
      throw usageFailure("The current state is missing: no `--from` or `--snapshot` was given.", NEXT);
    const held = options.load === undefined ? snapshot : undefined;
    const isInTree = options.ownFleets === true;
    const shared = { isInTree, nix: nixOf(options) };
    return {
      from: {
        kind: "fleet",
        file: fleet,
        tree: from ?? null,
        ...shared,
        standIn: options.standIns?.from,
        held,
      },
      to: { kind: "fleet", file: toFleet ?? fleet, tree: to, ...shared, standIn: options.standIns?.to },
      inputs: { kind: "files", fleet, from: from ?? null, to, toFleet, ownFleets: isInTree },
    };
  }
  if (to !== undefined && toSnapshot === undefined)
    throw usageFailure(
      "`--snapshot` with `--to` also needs the fleet file.",
      "Add `--fleet pointsman.yaml`.",
    );
  return readSnapshotEnds(options, context);
}

function readSnapshotEnds(options: ChangeOptions, context: CommandContext): NamedEnds {
  const { fleet, from, to, toFleet, snapshot, toSnapshot } = options;
  const trees = [...(fleet === undefined ? [from] : []), to, toFleet];
  const hasTrees = trees.some((given) => given !== undefined);
  if (hasTrees || snapshot === undefined || toSnapshot === undefined) {
    const found = describe({ fleet, from, to, "to-fleet": toFleet, snapshot, "to-snapshot": toSnapshot });
    throw usageFailure(`Cannot plan with ${found}. A plan needs a current and a desired state.`, NEXT);
  }
  const state = (directory: string): NetworkSource => {
    if (fleet === undefined) return { kind: "snapshot", directory };
    const files = { kind: "fleet", file: fleet, tree: from ?? null, nix: nixOf(options) } as const;
    return openState({ kind: "live", directory, fleet: files }, context);
  };
  const inputs = { kind: "snapshots", fleet: fleet ?? null, from: snapshot, to: toSnapshot } as const;
  return { from: state(snapshot), to: state(toSnapshot), inputs };
}

function describe(options: Readonly<Record<string, string | undefined>>): string {
  const given = Object.entries(options).flatMap(([name, value]) =>
    value === undefined ? [] : [`\`--${name}\``],
  );
  return given.join(", ");
}
