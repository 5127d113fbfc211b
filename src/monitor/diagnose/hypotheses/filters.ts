import { formatSource, type Group, grouped, type Host } from "#model/index.js";
import type { Hop } from "#simulate/dataplane/index.js";
import { quoteRule } from "../scene/fact.js";
import { lastDrop, type SceneFlow, touches, walk } from "../scene/flows.js";
import { termsOn } from "../scene/routers.js";
import type { Scene } from "../scene/scene.js";
import type { Hypothesis, Suspect } from "./hypothesis.js";

/** The rules at which the model drops a symptom's flow, and full conntrack tables. */
export const suspectFilters: Suspect = (scene, { symptoms }) => {
  const drops = symptoms.flatMap((flow): readonly Drop[] => {
    const hop = lastDrop(scene.snapshot, flow);
    const host = hop && scene.snapshot.hosts.get(hop.host);
    return hop?.filter === undefined || host === undefined ? [] : [{ ...hop.filter, hop, host, flow }];
  });
  const keyOf = (drop: Drop): string => `${drop.host.id} ${formatSource(drop.source)} ${classOf(drop)}`;
  return [
    ...grouped(drops, keyOf).map((same) => describeRule(scene, same)),
    ...scene.hosts.flatMap((host) => findFullTable(scene, host)),
  ];
};

interface Drop extends NonNullable<Hop["filter"]> {
  readonly hop: Hop;
  readonly host: Host;
  readonly flow: SceneFlow;
}

function classOf({ carrying, hook, isOfDiscovery }: Drop): Hypothesis["class"] {
  if (isOfDiscovery) return "arp-off";
  if (carrying === "tunnel") return "vxlan-port-blocked";
  return hook === "forward" ? "forward-drop" : "host-firewall-drops-cluster-ports";
}

function packetsOf({ flow, port, carrying, isOfDiscovery }: Drop): string {
  if (isOfDiscovery) return "neighbour discovery (ICMPv6 types 135 and 136)";
  if (carrying === "tunnel") return `UDP ${port?.number} (the pod network tunnel)`;
  const what =
    flow.probe.kind === "tcp" ? `TCP ${flow.probe.port}` : flow.pod === undefined ? "pings" : "pod traffic";
  return carrying === "reply" ? `replies to ${what}` : what;
}

function describeRule({ nodes }: Scene, same: Group<Drop>): Hypothesis {
  const [{ host, source, hook, hop }] = same;
  const isNft = source.file.endsWith(".json");
  const lost = new Set(same.map(({ flow }) => flow));
  // Pod traffic rarely passes a third node, so a route that sends it there is the better explanation.
  const isAstray =
    nodes.has(host.id) && same.every(({ flow }) => flow.pod !== undefined && !touches(flow, host.id));
  const isLost = (flow: SceneFlow): boolean => lost.has(flow);
  return {
    class: classOf(same[0]),
    subject: `${hook} ${[...new Set(same.map(({ port }) => port?.number))].sort()}`,
    hosts: [host.id],
    standing: "oddity",
    summary: `The firewall on \`${host.id}\` drops ${[...new Set(same.map(packetsOf))].slice(0, 4).join(", ")} in the \`${hook}\` hook.`,
    evidence: [quoteRule(host, source, hop.rule)],
    rival: "The packets are lost before they reach the rule.",
    decide: isNft
      ? ["nft monitor trace", "that this rule drops the packets (first mark them with `meta nftrace set 1`)"]
      : [`${termsOn(host).iptables}-save -c`, "a rising counter on this rule"],
    ...(isAstray ? { mayLose: isLost } : { loses: isLost }),
  };
}

/** The kernel frees unanswered entries when the table is full, so the count stays a little below the limit. */
const FULL = 0.9;

function findFullTable({ snapshot }: Scene, { id, firewall }: Host): readonly Hypothesis[] {
  const { count = 0, limit = 0 } = firewall?.connections ?? {};
  if (limit === 0 || count < FULL * limit) return [];
  return [
    {
      class: "conntrack-full",
      subject: "table",
      hosts: [id],
      standing: "fault",
      summary: `The conntrack table on \`${id}\` is full (${count} of ${limit}). New connections are dropped. Established ones keep working.`,
      evidence: [[id, "sysctl", `net.netfilter.nf_conntrack_count = ${count}, nf_conntrack_max = ${limit}`]],
      rival: "The kernel can evict the entries early, so no packets are dropped.",
      decide: ["journalctl -k --grep 'table full'", "`nf_conntrack: table full, dropping packet`"],
      mayLose: (flow) => flow.isMeasured && (touches(flow, id) || walk(snapshot, flow).path.includes(id)),
    },
  ];
}
