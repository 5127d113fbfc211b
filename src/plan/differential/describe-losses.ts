import { distinctBy, type Group, grouped, type Invariant } from "#model/index.js";
import { formatIp, formatPrefix, hostPrefix } from "#model/ip/index.js";
import { few, fewQuoted, list, plural } from "#model/text/index.js";
import type { Caveat, LostUse } from "#plan/file/index.js";
import { type BrokenFlow, nameOfInvariant, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { isMutual, nameOfFlow } from "#plan/uses/index.js";
import { withoutSpared } from "./class-extent.js";
import type { PacketComparison } from "./compare-packets.js";
import { joinLosses, type StoredLoss } from "./join-losses.js";
import { classOf } from "./list-classes.js";
import type { PacketLoss } from "./packet-class.js";
import {
  adviseOn,
  clientsOf,
  describeUse,
  explainHarm,
  HARMS,
  nameNamed,
  nameOfLoss,
  nearHostOf,
  peerOf,
  storeEvidence,
} from "./word-harms.js";

/** Refuses a change that affects traffic which is in use or needed, unless an invariant allows it; otherwise null. */
export function refuseLosses(losses: readonly PacketLoss[]): RefusedOutcome | null {
  const broken = distinctBy(losses.filter(isRefusal).map(asBrokenFlow), ({ waiver }) => waiver);
  return broken.length === 0
    ? null
    : refused("The change would break traffic that is in use or needed.", broken);
}

/** The same losses as caveats, for a change that is refused for another reason. */
export function describeNeededLosses(losses: readonly PacketLoss[]): readonly Caveat[] {
  const needed = losses.filter((loss) => isRefusal(loss) && isCertainLoss(loss));
  return distinctBy(needed, nameOfLoss).map((loss) => {
    const { from, to, why } = asBrokenFlow(loss);
    const place = `${loss.use?.port?.protocol} port ${loss.use?.port?.number}`;
    const what = `the traffic between \`${from}\` and \`${to}\``;
    const use = { name: nameOfLoss(loss), effect: "cuts-off" as const, what, place, hosts: [] };
    return { kind: "loss", message: `${why}.`, uses: [use] };
  });
}

/**
 * What is only configured may not work now either, so it takes a certain loss. What another program's file names may be long gone, and
 * what the model does not know may work: neither refuses anything. What hosts need of each other has names of its own.
 */
function isRefusal({ use, harm, allowedBy, objection }: PacketLoss): boolean {
  const { effect, isDoubt } = HARMS[harm.kind];
  if (use === undefined || use.evidence.kind === "file" || allowedBy !== null || isDoubt) return false;
  if (isMutual(use) && objection === undefined) return false;
  return use.evidence.kind === "connection" || effect === "lost";
}

/** Whether the packets are known not to arrive after the change. */
export function isCertainLoss({ harm }: PacketLoss): boolean {
  return HARMS[harm.kind].effect === "lost";
}

function asBrokenFlow(loss: PacketLoss): BrokenFlow {
  const { from, to, use, harm } = loss;
  const [host, peer] = [nearHostOf(loss), peerOf(loss)];
  const invariant = `{ flow: { from: ${host}, to: ${formatPrefix(hostPrefix(peer))} }, expect: free, why: REASON }`;
  return {
    from: host,
    to: formatIp(peer),
    ...(use?.port && peer === to.sample && { port: use.port }),
    ...(from?.kind === "pods" && { pod: formatIp(from.sample) }),
    before: ["delivered"],
    after: ["lost"],
    why: `${describeUse(loss)}. It ${HARMS[harm.kind].words}: ${explainHarm(harm)}`,
    waiver: nameOfLoss(loss),
    fix: `${adviseOn(harm)} To allow the loss, add the invariant \`${invariant}\` to the fleet file, or pass \`--accept ${nameOfLoss(loss)}\` for this plan.`.trimStart(),
  };
}

/** A guarded plan says anyway that the model cannot follow it. */
export function withoutDoubts(packets: PacketComparison): PacketComparison {
  return { ...packets, losses: packets.losses.filter(({ harm }) => harm.kind !== "unmodelled") };
}

/** The losses of a change that loads its new firewall rules last. What only the old rules lose works again then. */
export function withNewRules(underOld: PacketComparison, underNew: PacketComparison): PacketComparison {
  const keyOf = ({ host, from, to, harm }: PacketLoss): string =>
    `${host} ${from?.sample} ${to.sample} ${harm.kind}`;
  const lasting = new Set(underNew.losses.map(keyOf));
  const passing = underOld.losses
    .filter((loss) => !lasting.has(keyOf(loss)))
    .map(
      (loss): PacketLoss => (loss.harm.kind === "dropped" ? { ...loss, harm: { kind: "old-rules" } } : loss),
    );
  return {
    ...underOld,
    losses: [...underNew.losses, ...passing],
    isComplete: underOld.isComplete && underNew.isComplete,
  };
}

const TOO_MANY: Caveat = {
  kind: "partly-read",
  message:
    "This network has too many classes of packets to compare them all. The cluster's ports and the connections in use were checked.",
  notCovered: "some of the traffic that is not in use",
};

/** One caveat for each way in which a change affects packets. */
export function describeLosses({
  losses,
  isComplete,
}: Pick<PacketComparison, "losses" | "isComplete">): readonly Caveat[] {
  const keyOf = ({ harm, allowedBy }: PacketLoss): string =>
    `${harm.kind} ${"router" in harm && harm.router} ${allowedBy?.why}`;
  return [...grouped(losses, keyOf).map(describeGroup), ...(isComplete ? [] : [TOO_MANY])];
}

function describeGroup(group: Group<PacketLoss>): Caveat {
  const { harm, allowedBy } = group.find(({ use }) => use === undefined) ?? group[0];
  const losses = withoutSpared(group);
  const { words, kind = "loss" } = HARMS[harm.kind];
  const packets = joinLosses(losses);
  const ranges = joinLosses(losses.filter(({ use }) => use === undefined));
  const shown = withoutImplied(ranges.length > 0 ? ranges : packets);
  const sentences = [
    `Traffic ${list(grouped(shown, ({ to, ports }) => `${to} ${ports}`).map(describeEnds), 2)} ${words}: ${explainHarm(harm)}.`,
    allowedBy === null ? adviseOn(harm) : describeAllowance(allowedBy),
    ...losses
      .filter(({ use }) => use !== undefined && use.evidence.kind !== "ping")
      .slice(0, 1)
      .map((loss) => `${describeUse(loss)}.`),
    describeUnlisted(losses),
  ];
  const message = sentences.filter((each) => each !== "").join(" ");
  const isLost = HARMS[harm.kind].effect === "lost";
  const uses = distinctBy([...losses, ...losses.flatMap(listUnlisted)].flatMap(storeUse), ({ name }) => name);
  const named = uses.length > 0 && { uses: [...uses] };
  if (allowedBy !== null) {
    const waiver = nameOfInvariant(allowedBy);
    return { kind: "freed", message, packets: [...packets], ...(waiver !== null && { waiver, ...named }) };
  }
  const caveat = { kind, message, notCovered: nameTraffic(shown), packets: [...packets] };
  const owner = harm.kind === "retired-router" ? `the old router \`${harm.router}\` at ` : "";
  return {
    ...caveat,
    ...named,
    ...(isLost && ranges.length > 0 && { unreachable: owner + nameEnds(shown) }),
  };
}

function describeAllowance(invariant: Invariant): string {
  return nameOfInvariant(invariant) === null
    ? `The invariant "${invariant.why}" allows this.`
    : `\`${invariant.why}\` allows this.`;
}

/** Several hosts may report the same machines. */
function describeUnlisted(losses: readonly PacketLoss[]): string {
  const count = distinctBy(losses, ({ use }) => use).reduce(
    (sum, { unlisted = [] }) => sum + unlisted.length,
    0,
  );
  return count === 0 ? "" : `The same goes for ${plural(count, "more machine")} named in files.`;
}

/** The same loss for each machine that was not tried. */
function listUnlisted(loss: PacketLoss): readonly PacketLoss[] {
  return (loss.unlisted ?? []).map((use) => {
    const { from, to } = use;
    return {
      ...loss,
      use,
      host: use.host ?? loss.host,
      owner: (from.kind === "address" && use.host) || loss.owner,
      from: from.kind === "address" ? classOf("others", from.ip) : loss.from,
      to: to.kind === "address" ? classOf(loss.to.kind, to.ip) : loss.to,
    };
  });
}

/** What is not modelled says nothing about this machine in particular. Only a certain loss may stop a run. */
function storeUse(loss: PacketLoss): readonly LostUse[] {
  const { use, harm } = loss;
  if (use?.evidence.kind !== "file" || harm.kind === "unmodelled") return [];
  const [host, peer] = [nearHostOf(loss), peerOf(loss)];
  const what = nameNamed(loss);
  // A network has a name like that of guests, which waives no connection from it.
  const name = loss.objection ?? (clientsOf(loss) ? `${host}-${what}` : nameOfFlow(use.host && host, peer));
  const server = formatIp(loss.to.sample);
  const told = use.isTold && {
    name: `dhcp-dns:${server}`,
    what: `the DNS server \`${server}\` of DHCP clients`,
  };
  const named = { name, what, ...told, ...storeEvidence(use.evidence) };
  if ("was" in harm)
    return [{ ...named, effect: "may-cut-off", what: `\`${what}\`, which will see a new source address` }];
  if (HARMS[harm.kind].effect !== "lost") return [{ ...named, effect: "may-cut-off" }];
  return [{ ...named, effect: "cuts-off" }];
}

/** Whoever reads that a host loses a network expects the same of its pods, and of the opposite direction. */
function withoutImplied(losses: readonly StoredLoss[]): readonly StoredLoss[] {
  const told = new Set(
    losses.flatMap(({ sender, ports, to }) => (sender === "host" && ports === undefined ? to : [])),
  );
  const isTold = (networks: readonly string[] | undefined): boolean =>
    networks?.every((each) => told.has(each)) === true;
  return losses.filter(({ sender, sources, to }) => sender === "host" || !(isTold(to) || isTold(sources)));
}

/** The losses have the same destinations and ports. */
function describeEnds(losses: Group<StoredLoss>): string {
  const [{ to, ports }] = losses;
  return `from ${nameSenders(losses)} to ${nameNetworks(to)}${ports === undefined ? "" : ` (${few(ports)})`}`;
}

/** As `describeEnds`, with the destinations first. */
function nameEnds(shown: readonly StoredLoss[]): string {
  const ends = grouped(shown, ({ to, ports }) => `${to} ${ports}`).map((same) => {
    const [{ to, ports }] = same;
    return `${ports === undefined ? "" : `${few(ports)} at `}${nameNetworks(to)} from ${nameSenders(same)}`;
  });
  return [...ends.slice(0, 2), ...(ends.length > 2 ? ["and more"] : [])].join("; ");
}

function nameSenders(losses: readonly StoredLoss[]): string {
  const senders = losses.flatMap(({ sender, hosts, sources = [] }) => {
    if (sender === "others") return sources.map(nameNetwork);
    return sender === "pods" ? `the pods of ${fewQuoted(hosts)}` : hosts.map((host) => `\`${host}\``);
  });
  return few([...new Set(senders)]);
}

function nameTraffic(shown: readonly StoredLoss[]): string {
  const networks = nameNetworks([...new Set(shown.flatMap(({ to }) => to))]);
  if (shown[0]?.effect === "new-source") return `the new source address towards ${networks}`;
  const ports = shown.every((each) => each.ports)
    ? [...new Set(shown.flatMap((each) => each.ports ?? []))]
    : [];
  // Without its sources, this would read as a loss of the fleet's own traffic.
  const isOfOthers = shown.every(({ sender }) => sender === "others");
  const from = isOfOthers ? ` from ${nameNetworks(shown.flatMap(({ sources = [] }) => sources))}` : "";
  return `${ports.length > 0 ? few(ports) : "traffic"}${from} to ${networks}`;
}

function nameNetworks(networks: readonly string[]): string {
  return few([...new Set(networks.map(nameNetwork))]);
}

function nameNetwork(network: string): string {
  return network.endsWith("/0") ? "the internet" : `\`${network.replace(/(?<=\.\d+)\/32$|\/128$/, "")}\``;
}
