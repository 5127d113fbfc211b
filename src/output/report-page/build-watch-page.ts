import { formatIp } from "#model/ip/index.js";
import { countHosts, formatShard, isThere, type WatchView } from "#monitor/watch/index.js";
import { mapTexts, tidyText } from "./document/map-texts.js";
import type { Answer, Badge, Block, Page, PageSection } from "./document/page.js";
import { duration, list, many, moment, number, someOf, table, value } from "./document/words.js";
import { buildMatrix } from "./flows/build-matrix.js";
import { MEASURED, type ShownFlow } from "./flows/flow-set.js";
import { PacketPaths } from "./flows/packet-paths.js";
import { showAlerted } from "./flows/reported-flows.js";

const MAX_ALERTS = 100;

/** The report of a running watch, as of its last round. Nothing is folded, because a reload would close it. */
export function buildWatchPage(view: WatchView): Page {
  const { fleet, shard, question, standing, intervalMs } = view;
  const paths = new PacketPaths(null);
  const [alerts, hosts] = [describeAlerts(view), describeHosts(view)];
  const sections: readonly PageSection[] = [
    { label: "Summary", blocks: [{ kind: "answers", answers: [alerts, hosts, ...describeOthers(view)] }] },
    { label: "Alerts", blocks: listAlerts(view) },
    { label: "Drift", blocks: listDrift(view) },
    { label: "Connectivity", blocks: showFlows(view, paths) },
    { label: "Silences", blocks: list([...standing.silences.values()]) },
    { label: "Traces", blocks: paths.list() },
  ];
  const page = {
    subject: "Live report",
    title: `Watch: ${value(fleet)}${shard.count > 1 ? `, shard ${formatShard(shard)}` : ""}`,
    badges: [rate(alerts, hosts)],
    facts: [
      { label: "Last round", text: moment(question.nowMs) },
      { label: "Interval", text: duration(intervalMs) },
    ],
    sections: sections.filter(({ blocks }) => blocks.length > 0),
  };
  return mapTexts(page, tidyText);
}

function describeAlerts({ standing: { alarms } }: WatchView): Answer {
  const silenced = alarms.open.filter(({ isSilenced }) => isSilenced).length;
  const firing = alarms.open.length - silenced;
  const quiet = silenced > 0 ? "open" : "good";
  const lines = [`${number(firing)} firing, ${number(silenced)} silenced.`];
  return { label: "Alerts", tone: firing > 0 ? "bad" : quiet, lines };
}

function describeHosts({ question: { hosts, heard } }: WatchView): Answer {
  const missing = hosts.read.filter((host) => hosts.own.has(host) && heard.get(host)?.kind !== "seen");
  const answered = `${number(hosts.own.size - missing.length)} of ${many(hosts.own.size, "host")} answered.`;
  return missing.length === 0
    ? { label: "Hosts", tone: "good", lines: [answered] }
    : { label: "Hosts", tone: "open", lines: [answered, `No answer from ${someOf(missing)}.`] };
}

function describeOthers({ shard, question }: WatchView): readonly Answer[] {
  if (shard.count === 1) return [];
  const { sampled, pinged, unprobed } = countHosts(question);
  const lines = [
    "Their alerts are not shown here.",
    `Of their hosts, this shard sends all probes to ${number(sampled)}, pings to ${number(pinged)}, and nothing to ${number(unprobed)}.`,
  ];
  return [{ label: "Other shards", tone: "plain", lines }];
}

function rate(alerts: Answer, hosts: Answer): Badge {
  if (alerts.tone === "bad") return { label: "Alerts firing", tone: "bad" };
  if (alerts.tone === "open") return { label: "Alerts silenced", tone: "open" };
  return { label: hosts.tone === "good" ? "No alerts" : "Partly unknown", tone: hosts.tone };
}

function listAlerts({ standing, question }: WatchView): readonly Block[] {
  const rows = standing.alarms.open
    .toSorted((a, b) => Number(a.isSilenced) - Number(b.isSilenced) || a.sinceMs - b.sinceMs)
    .map(({ kind, isSilenced, sinceMs, summary }) => [
      value(kind),
      `${isSilenced ? "(silenced) " : ""}${summary}`,
      duration(Math.max(0, question.nowMs - sinceMs)),
    ]);
  return table(["kind", "problem", "age"], rows, MAX_ALERTS);
}

function listDrift({ findings }: WatchView): readonly Block[] {
  const rows = findings.flatMap(({ hosts, difference }) => {
    if (difference === undefined) return [];
    const { subject, wanted, found } = difference;
    return [
      [someOf(hosts), ...[subject, wanted, found].map((text) => (text === null ? "none" : value(text)))],
    ];
  });
  return table(["host", "setting", "baseline", "now"], rows);
}

function showFlows({ question, findings }: WatchView, paths: PacketPaths): readonly Block[] {
  const { ring, heard, blind } = question;
  const failing = findings.flatMap(({ flow }) => (flow === undefined ? [] : showAlerted(flow)));
  const broken = new Set(failing.map(({ from, to }) => `${from} ${to}`));
  const others = [...ring.turns.values()].flat().flatMap((probes): readonly ShownFlow[] => {
    const ping = probes.find((pair) => pair.probe.kind === "echo" && isThere(pair, heard));
    if (ping === undefined || broken.has(`${ping.from} ${ping.target}`)) return [];
    const { from, target: to } = ping;
    const isMeasured = heard.get(from)?.kind === "seen" && blind.get(from)?.why === null;
    const fates = ["delivered", isMeasured ? "delivered" : "not-measured"] as const;
    return [
      {
        from,
        to,
        address: formatIp(ping.to),
        probe: "ping",
        count: 1,
        fates,
        tone: isMeasured ? "good" : "open",
      },
    ];
  });
  const set = {
    title: "Latest probes",
    label: MEASURED,
    flows: [...failing, ...others],
    basis:
      "A pair without failures counts as one ping, if this watch reads both hosts. Pairs take turns, so a result may be several rounds old.",
  };
  const hosts = { snapshot: null, names: question.hosts.read, roleOf: () => "host", ownerOf: String };
  return buildMatrix(set, hosts, paths).flatMap((block) => (block.kind === "fold" ? block.blocks : block));
}
