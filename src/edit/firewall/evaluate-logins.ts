import { distinctBy, HOST_WORD, type Snapshot } from "#model/index.js";
import {
  about,
  keepFilters,
  type PlanIntent,
  type PlanOutcome,
  planIntent,
  type RefusedOutcome,
  refused,
} from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findLostLogins, type LostLogins } from "./lost-logins.js";
import { say } from "./messages.js";
import { findRuledHosts, withRulesOf } from "./with-rules.js";

/** A change, and the result of planning it under the current rules. */
export interface Planned extends OpenedChange {
  readonly outcome: PlanOutcome;
}

const NONE: LostLogins = { needed: [], others: [] };

/**
 * Checks SSH access in the cases that a plan's proof does not cover: under the rules of the next reload or boot, and from any host if
 * the fleet file names no operator. Returns a refusal if a needed one breaks, and notes on all that do.
 */
export function evaluateLogins(
  { before, after, quorums, outcome }: Planned,
  hasOtherRules: boolean,
): { readonly refusal: RefusedOutcome | null; readonly messages: readonly string[] } {
  const isChange = outcome.kind === "proved" || (outcome.kind === "nothing-to-do" && hasOtherRules);
  if (!isChange) return { refusal: null, messages: [] };
  const intent = planIntent({ before, after, quorums });
  const isNamed = intent.operator !== null;
  const ruled = findRuledHosts(before, after);
  const booted = (network: Network): Snapshot => withRulesOf(network, network.configurations, ruled).snapshot;
  const atOnce = findLostAtOnce(before.snapshot, after.snapshot, intent);
  const later =
    hasOtherRules || namesOwnNetwork(after) ? findLostLogins(booted(before), booted(after), intent) : NONE;
  const broken = distinctBy([...atOnce.needed, ...later.needed], ({ from, to }) => `${from} ${to}`);
  const messages = describeLost([atOnce, later], isNamed);
  if (broken.length === 0) return { refusal: null, messages };
  const refusal =
    atOnce.needed.length > 0
      ? refused(say.endsSsh(isNamed), broken)
      : { ...refused(say.endsSshLater(isNamed), broken), reloaded: booted(after) };
  return {
    refusal: about(
      broken.map(({ to }) => to),
      refusal,
    ),
    messages,
  };
}

/**
 * Describes the SSH connections that the current rules break in a fleet without an operator, using only the two networks of a plan
 * file.
 */
export function describeLostLogins(before: Snapshot, after: Snapshot, intent: PlanIntent): readonly string[] {
  return describeLost([findLostAtOnce(before, after, intent)], false);
}

/** The operator's SSH is part of the proof. */
function findLostAtOnce(before: Snapshot, after: Snapshot, intent: PlanIntent): LostLogins {
  return intent.operator === null ? findLostLogins(before, keepFilters(before, after), intent) : NONE;
}

function describeLost(found: readonly LostLogins[], hasOperator: boolean): readonly string[] {
  const lost = found.flatMap(({ needed, others }) => [...needed, ...others]);
  const names = new Set(lost.map(({ from, to }) => `\`${from}\` to \`${to}\``));
  return names.size === 0 ? [] : [say.lostSsh([...names], hasOperator)];
}

/** Such rules change although no file does: the daemon of Proxmox VE looks its network up once, at its start (`local_network` in PVE/Firewall.pm). */
function namesOwnNetwork({ configurations }: Network): boolean {
  return [...configurations.values()].some(({ rules = [] }) =>
    rules.some(({ text }) => text.includes(HOST_WORD.network)),
  );
}
