import { addTo } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { plural } from "#model/text/index.js";
import { type Destination, groupPairs, type JudgedPair, type PairGroup } from "#monitor/verify/index.js";
import { PLAIN, type TextStyle } from "./style-text.js";
import { renderVerifyTable } from "./verify-table.js";
import type { VerifyView } from "./verify-view.js";

/** Hosts, and addresses of one host, that a line names before it counts the rest. */
const MAX_NAMED = 6;
const MAX_GROUPS = 20;

/** The verdict, a table of hosts, and what is not as expected in groups; the verdict once more where much stands below it. */
export function renderVerifyText(view: VerifyView, style: TextStyle = PLAIN): string {
  const verdict = renderVerifyVerdict(view, style);
  const details = [
    ...section("Expected to answer, and did not:", view, isLostWrongly),
    ...section("Expected not to answer, and did:", view, isReachedWrongly),
    ...renderNotMeasured(view),
  ];
  const rest = details.length === 0 ? [] : [...details, verdict, ""];
  return [verdict, "", ...renderVerifyTable(view, style), "", ...rest].join("\n");
}

function isLostWrongly({ outcome, observed }: JudgedPair): boolean {
  return outcome === "differs" && observed === "lost";
}

function isLostEcho({ probe, observed }: JudgedPair): boolean {
  return probe.kind === "echo" && observed === "lost";
}

function isReachedWrongly({ outcome, observed }: JudgedPair): boolean {
  return outcome === "differs" && observed === "delivered";
}

/** How many probes are as expected, in one line. */
export function renderVerifyVerdict({ pairs, counts }: VerifyView, style: TextStyle = PLAIN): string {
  const all = plural(pairs.length, "probe");
  const unmeasured = counts["not-measured"];
  const free = counts["nothing-expected"];
  const answered = pairs.filter(
    ({ outcome, observed }) => outcome === "nothing-expected" && observed === "delivered",
  ).length;
  const parts = [
    ...(unmeasured === 0 ? [] : [`${unmeasured} could not be measured.`]),
    ...(free === 0
      ? []
      : [
          `Nothing is expected of ${free}, whose way is not known: ${answered} answered, ${free - answered} did not.`,
        ]),
  ];
  return [headOf(counts, all, style), ...parts].join(" ");
}

function headOf(counts: VerifyView["counts"], all: string, style: TextStyle): string {
  const { differs, "as-expected": agreed } = counts;
  if (differs > 0) return `${style.bold(style.red("Not as expected"))}: ${differs} of ${all}.`;
  if (agreed === 0) return `${style.bold("Nothing to compare")}: ${all}.`;
  const isAll = counts["not-measured"] === 0;
  const words = isAll ? style.green("As expected") : style.yellow("As expected where it was measured");
  return `${style.bold(words)}: ${agreed} of ${all}.`;
}

function section(
  title: string,
  { pairs }: VerifyView,
  isWanted: (pair: JudgedPair) => boolean,
): readonly string[] {
  const lost = new Set(pairs.filter(isLostEcho).map(({ from, to }) => `${from} ${to}`));
  // Where no packet arrives, that a large one does not says nothing more.
  const isNews = ({ from, to, probe }: JudgedPair): boolean =>
    probe.kind !== "full-size" || !lost.has(`${from} ${to}`);
  const groups = groupPairs(pairs, (pair) => isWanted(pair) && isNews(pair));
  if (groups.length === 0) return [];
  const left = groups.length - MAX_GROUPS;
  const more = left > 0 ? [`  and ${left} more groups; \`--json\` has every probe`] : [];
  return [title, ...groups.slice(0, MAX_GROUPS).flatMap(renderGroup), ...more, ""];
}

/** On one line where it is about one host, else with a line for each. */
function renderGroup(group: PairGroup): readonly string[] {
  const why = group.why === "" ? "" : `: ${group.why}`;
  const hosts = [...byOwner(group.destinations)];
  const [only] = hosts;
  if (hosts.length === 1 && only !== undefined)
    return [`  ${subjectOf(group)} ${only[0]} at ${renderAddresses(only[1])}${why}`];
  const all = group.observed === "lost" ? "anybody" : "everybody";
  if (group.isEveryDestination) return [`  ${subjectOf(group)} ${all}${why}`];
  const lines = hosts.slice(0, MAX_NAMED).map(([host, own]) => `    ${host} at ${renderAddresses(own)}`);
  const left = hosts.length - lines.length;
  return [`  ${subjectOf(group)} these${why}`, ...lines, ...(left > 0 ? [`    and ${left} more`] : [])];
}

function subjectOf(group: PairGroup): string {
  const { senders, isEverySender, observed } = group;
  if (isEverySender) return observed === "lost" ? "nobody reaches" : "everybody reaches";
  return `${named(senders, ", ")} ${reaches(group, senders.length)}`;
}

function reaches({ observed }: PairGroup, count: number): string {
  if (observed === "delivered") return count === 1 ? "reaches" : "reach";
  return count === 1 ? "does not reach" : "do not reach";
}

function byOwner(destinations: readonly Destination[]): ReadonlyMap<string, readonly Destination[]> {
  const hosts = new Map<string, Destination[]>();
  for (const destination of destinations) {
    const owner = destination.owners.length === 0 ? "whoever is" : destination.owners.join(" or ");
    addTo(hosts, owner, destination);
  }
  return hosts;
}

/** `10.0.0.3 (ping, TCP 10250), 10.42.3.0`: an address alone was asked by ping. */
function renderAddresses(destinations: readonly Destination[]): string {
  const ways = new Map<string, string[]>();
  for (const { to, probe } of destinations) {
    const address = formatIPv4(to);
    ways.set(address, [...(ways.get(address) ?? []), describeProbe(probe)]);
  }
  return named(
    [...ways].map(([address, own]) =>
      own.join() === describeProbe({ kind: "echo" }) ? address : `${address} (${own.join(", ")})`,
    ),
    ", ",
  );
}

function describeProbe(probe: Destination["probe"]): string {
  switch (probe.kind) {
    case "echo":
      return "ping";
    case "full-size":
      return `${probe.bytes} bytes`;
    case "tcp":
      return `TCP ${probe.port}`;
  }
}

function named(names: readonly string[], separator: string): string {
  const left = names.length - MAX_NAMED;
  return left <= 1 ? names.join(separator) : `${names.slice(0, MAX_NAMED).join(separator)} and ${left} more`;
}

/** By host and reason: a host that has no session has one line. */
function renderNotMeasured({ pairs }: VerifyView): readonly string[] {
  const reasons = new Map<string, number>();
  for (const { from, outcome, why } of pairs) {
    if (outcome !== "not-measured") continue;
    const key = `${from}\n${why}`;
    reasons.set(key, (reasons.get(key) ?? 0) + 1);
  }
  if (reasons.size === 0) return [];
  const lines = [...reasons].map(([key, count]) => {
    const [from, why] = key.split("\n");
    return `  ${plural(count, "probe")} of ${from}: ${why}`;
  });
  return ["Could not be measured:", ...lines, ""];
}
