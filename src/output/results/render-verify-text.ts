import { groupBy, grouped } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { hostList, list, plural } from "#model/text/index.js";
import {
  describeComponent,
  type EvaluatedPair,
  type EvaluatedPairs,
  groupPairs,
  isFailed,
  joinFamilies,
  type PairDestination,
  type PairGroup,
} from "#monitor/verify/index.js";
import { wrap } from "./layout.js";
import { PLAIN, type TextStyle } from "./style-text.js";
import { renderVerifyTable } from "./verify-table.js";
import type { VerifyView } from "./verify-view.js";

/** How many hosts, or addresses of one host, a line names before it counts the rest. */
const MAX_NAMED = 6;
const MAX_GROUPS = 20;

/** The verdict, the unexpected results in groups, then a table of hosts. */
export function renderVerifyText(view: VerifyView, style: TextStyle = PLAIN): string {
  const verdict = renderVerifyVerdict(view, style);
  const both = joinFamilies(view);
  const details = [
    ...renderFailed(view),
    ...section("Unexpectedly unreachable:", view, "lost"),
    ...section("Unexpectedly reachable:", view, "delivered"),
    ...(view.ipv6 === undefined ? [] : section("Unexpectedly unreachable over IPv6:", view.ipv6, "lost")),
    ...(view.ipv6 === undefined ? [] : section("Unexpectedly reachable over IPv6:", view.ipv6, "delivered")),
    ...renderDeadDns(view),
    ...renderNotMeasured(both),
    ...renderOnlyPinged(both),
  ];
  return [
    wrap([verdict, "", ...details].join("\n"), style),
    ...renderVerifyTable({ ...view, ...both }, style),
    "",
  ].join("\n");
}

function isLostPing({ probe, observed }: EvaluatedPair<Ip>): boolean {
  return probe.kind === "echo" && observed === "lost";
}

/** How many probes are as expected, in one line. */
export function renderVerifyVerdict(view: VerifyView, style: TextStyle = PLAIN): string {
  const { ipv6, dns = [], components = [] } = view;
  const { pairs, counts } = joinFamilies(view);
  const all = `${plural(pairs.length, "probe")}${ipv6 === undefined ? "" : ` over ${view.pairs.length === 0 ? "" : "IPv4 and "}IPv6`}`;
  const unmeasured = counts["not-measured"];
  const free = counts["nothing-expected"];
  const answered = pairs.filter(
    ({ outcome, observed }) => outcome === "nothing-expected" && observed === "delivered",
  ).length;
  const blocked = pairs.filter(({ isBlocked, observed }) => isBlocked && observed === "lost").length;
  const parts = [
    ...(blocked === 0
      ? []
      : [`A firewall rule, route or sysctl blocks ${blocked} (see \`pointsman diagnose\`).`]),
    ...(unmeasured === 0 ? [] : [`${unmeasured} could not be measured.`]),
    ...(free === 0
      ? []
      : [`The model has no prediction for ${free}: ${answered} got a reply, ${free - answered} did not.`]),
  ];
  const dead = new Set(dns.flatMap(({ address, answers }) => (answers ? [] : address))).size;
  const failed = components.filter(isFailed).length;
  const faults = [
    ...(counts.differs === 0 ? [] : [`${counts.differs} of ${all}`]),
    ...(failed === 0 ? [] : [plural(failed, "failed Kubernetes component")]),
    ...(dead === 0 ? [] : [`no reply from ${plural(dead, "DNS server")}`]),
  ];
  if (faults.length === 0) return [headOf(counts, all, style), ...parts].join(" ");
  return [`${style.bold(style.red("Not as expected"))}: ${faults.join(", and ")}.`, ...parts].join(" ");
}

function headOf(counts: VerifyView["counts"], all: string, style: TextStyle): string {
  const agreed = counts["as-expected"];
  if (agreed === 0) return `${style.bold("Nothing to compare")}: ${all}.`;
  const isAll = counts["not-measured"] === 0;
  const words = isAll ? style.green("As expected") : style.yellow("As expected, but incomplete");
  return `${style.bold(words)}: ${agreed} of ${all}.`;
}

function section(
  title: string,
  { pairs }: EvaluatedPairs<Ip>,
  seen: EvaluatedPair<Ip>["observed"],
): readonly string[] {
  const lost = new Set(pairs.filter(isLostPing).map(({ from, to }) => `${from} ${to}`));
  // If no packet arrives at all, the loss of a large one adds no information.
  const isNews = ({ from, to, probe }: EvaluatedPair<Ip>): boolean =>
    probe.kind !== "full-size" || !lost.has(`${from} ${to}`);
  const isWanted = ({ outcome, observed }: EvaluatedPair<Ip>): boolean =>
    outcome === "differs" && observed === seen;
  const groups = groupPairs(pairs, (pair) => isWanted(pair) && isNews(pair));
  if (groups.length === 0) return [];
  const left = groups.length - MAX_GROUPS;
  const more = left > 0 ? [`  and ${left} more groups (see \`--json\`)`] : [];
  return [title, ...groups.slice(0, MAX_GROUPS).flatMap(renderGroup), ...more, ""];
}

/** A single line for one host; otherwise a line per host. */
function renderGroup(group: PairGroup): readonly string[] {
  const why = group.why === "" ? "" : `: ${group.why}`;
  const hosts = [...groupBy(group.destinations, ownerOf)];
  const [only] = hosts;
  if (hosts.length === 1 && only !== undefined)
    return [`  ${subjectOf(group)} ${only[0]} at ${renderAddresses(only[1])}${why}`];
  const all = group.observed === "lost" ? "any host" : "every host";
  if (group.isEveryDestination) return [`  ${subjectOf(group)} ${all}${why}`];
  const lines = hosts.slice(0, MAX_NAMED).map(([host, own]) => `    ${host} at ${renderAddresses(own)}`);
  const left = hosts.length - lines.length;
  return [`  ${subjectOf(group)} these hosts${why}`, ...lines, ...(left > 0 ? [`    and ${left} more`] : [])];
}

function subjectOf(group: PairGroup): string {
  const { senders, isEverySender, observed } = group;
  if (isEverySender) return observed === "lost" ? "no host can reach" : "every host can reach";
  return `${hostList(senders, MAX_NAMED)} ${observed === "lost" ? "cannot" : "can"} reach`;
}

function ownerOf({ owners }: PairDestination): string {
  return owners.length === 0 ? "an unknown host" : owners.join(" or ");
}

/** `10.0.0.3 (ping, TCP 10250), 10.42.3.0`: a bare address was probed by ping. */
function renderAddresses(destinations: readonly PairDestination[]): string {
  const texts = [...groupBy(destinations, ({ to }) => formatIp(to))].map(([address, own]) => {
    const isPingOnly = own.length === 1 && own[0].probe.kind === "echo";
    return isPingOnly ? address : `${address} (${own.map(({ probe }) => describeProbe(probe)).join(", ")})`;
  });
  return named(texts);
}

function describeProbe(probe: PairDestination["probe"]): string {
  switch (probe.kind) {
    case "echo":
      return "ping";
    case "full-size":
      return `${probe.bytes} bytes`;
    case "tcp":
      return `TCP ${probe.port}`;
  }
}

function named(names: readonly string[]): string {
  return names.length > MAX_NAMED + 1 ? list(names, MAX_NAMED) : list(names);
}

function renderFailed({ components = [] }: VerifyView): readonly string[] {
  const lines = components.filter(isFailed).map((each) => `  ${describeComponent(each)}`);
  return lines.length === 0 ? [] : ["Failed components (run `pointsman diagnose` for a fix):", ...lines, ""];
}

function renderDeadDns({ dns = [] }: VerifyView): readonly string[] {
  const lines = grouped(
    dns.filter(({ answers }) => !answers),
    ({ address }) => address,
  ).map(
    (same) =>
      `  ${same[0].address} does not answer ${hostList(
        same.map(({ from }) => from),
        MAX_NAMED,
      )}`,
  );
  return lines.length === 0 ? [] : ["Dead DNS servers:", ...lines, ""];
}

/** One line for each reason, with its hosts. */
function renderNotMeasured({ pairs }: EvaluatedPairs<Ip>): readonly string[] {
  const unmeasured = pairs.filter(({ outcome }) => outcome === "not-measured");
  if (unmeasured.length === 0) return [];
  const lines = grouped(unmeasured, ({ why }) => why).map(
    (same) =>
      `  ${plural(same.length, "probe")} from ${hostList([...new Set(same.map(({ from }) => from))], MAX_NAMED)}: ${same[0].why}`,
  );
  return ["Could not be measured:", ...lines, ""];
}

/** Hosts that answer pings although no connection got as far as a login, as after a renumbering. */
function renderOnlyPinged({ pairs }: EvaluatedPairs<Ip>): readonly string[] {
  const silent = new Set<string>(
    pairs.flatMap(({ from, noSession }) => (noSession && noSession.login === undefined ? from : [])),
  );
  const replies = pairs.filter(
    (pair) => pair.probe.kind === "echo" && pair.observed === "delivered" && silent.has(ownerOf(pair)),
  );
  if (replies.length === 0) return [];
  const lines = [...groupBy(replies, ownerOf)].map(
    ([host, own]) => `  ${host} at ${named([...new Set(own.map(({ to }) => formatIp(to)))])}`,
  );
  return [
    "No session, but pings are answered:",
    ...lines.slice(0, MAX_NAMED),
    ...(lines.length > MAX_NAMED ? [`  and ${lines.length - MAX_NAMED} more`] : []),
    "  If SSH tried an old address, update your SSH config, DNS or `ssh:` in the fleet file.",
    "",
  ];
}
