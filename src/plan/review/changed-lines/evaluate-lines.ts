import { grouped, isWrittenFormat } from "#model/index.js";
import { few, plural } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import { type PlanOutcome, type UnknownOutcome, unproved } from "#plan/planner/index.js";
import type { AccountedLines } from "./account-for-lines.js";
import { type ChangedLine, describeLine } from "./changed-line.js";

/** An unmodelled changed line blocks the plan. An existing refusal is more informative, and is kept. */
export function stopAtLines(outcome: PlanOutcome, { unmodelled }: AccountedLines): UnknownOutcome | null {
  const isPlan = outcome.kind === "proved" || outcome.kind === "nothing-to-do";
  if (!isPlan || unmodelled.length === 0) return null;
  const lines = plural(unmodelled.length, "changed line is", "changed lines are");
  return unproved(`${lines} not modelled, so the effect on the network is unknown.`);
}

/** Lists the DNS settings that no guarded step activates, and when they take effect. */
export function findDnsCaveats(
  outcome: PlanOutcome,
  { dns }: AccountedLines,
  isGuarded: boolean,
): readonly Caveat[] {
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do") return [];
  const changing = new Set(outcome.kind === "proved" ? outcome.change.changes.map(({ host }) => host) : []);
  const whenOf = ({ dialect, hosts, key }: ChangedLine): string => {
    if (!isWrittenFormat(dialect))
      return "`pointsman apply` does not write these files: deploy them yourself.";
    if (!hosts.every((host) => changing.has(host)))
      return "Some of these hosts have no step in the plan: activate the settings there yourself.";
    // OpenWrt reloads its network, and not dnsmasq.
    return dialect === "ifupdown" || dialect === "nixos" || (dialect === "uci" && key.startsWith("dhcp."))
      ? "They are written when the change is confirmed, and take effect at the next boot."
      : "They are written and activated with the change.";
  };
  const isActivated = ({ dialect }: ChangedLine): boolean =>
    isGuarded && (isWrittenFormat(dialect) || dialect === "dnsmasq");
  return grouped(
    dns.filter((line) => !isActivated(line)),
    whenOf,
  ).map((lines) => ({
    kind: "dns",
    message: `DNS settings change, but name resolution is not checked: ${few(lines.map(describeLine))}. ${whenOf(lines[0])}`,
  }));
}
