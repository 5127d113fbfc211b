import { formatIp, IPV6, type Ip, type Mac, UNSPECIFIED } from "#model/ip/index.js";
import { POD_NETWORKS } from "#model/software/index.js";
import type { Domain } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import type { SpreadFrame } from "../layer2/spread-frames.js";
import { type ArpAnswer, type ArpRequest, answerArp, arpSender } from "../routing/arp-answer.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { HOP_RULE, type UnknownWay } from "../routing/stop.js";
import type { Hop } from "../walk/explanation.js";
import {
  cachedMac,
  domainOf,
  isInFog,
  learn,
  mayHear,
  note,
  overheard,
  recallNeighbour,
  stateOf,
  type Walk,
} from "../walk/walk.js";
import { answerMac, doubtStray, expectOverride, holdsIpv6, receiveOverride } from "./advertisements.js";
import { doubtSilence } from "./doubt-silence.js";
import type { Egress } from "./egress.js";
import { type NeighbourQuestion, passesRules } from "./filter-discovery.js";
import {
  doubtSpread,
  dropsIsolated,
  dropsSpread,
  findBondLoss,
  sendBroadcast,
  sendUnicast,
} from "./frame.js";

export type Resolution =
  { readonly kind: "resolved"; readonly mac: Mac } | { readonly kind: "failed" } | UnknownWay;

const POD_ENTRIES: ReadonlySet<string> = new Set(
  POD_NETWORKS.flatMap(({ podNetwork }) => podNetwork?.podEntry ?? []),
);

/** Finds the next hop's MAC address, from the cache or else by ARP, where the kernel may use any of several replies. */
export function resolveNeighbour(walk: Walk, egress: Egress): Resolution {
  const { host, link, nextHop } = egress;
  receiveOverride(walk, egress);
  const cached = cachedMac(walk, host, link, nextHop);
  if (cached !== null) {
    noteCached(walk, egress, cached);
    return { kind: "resolved", mac: cached };
  }
  if (link.link.isNoArp || POD_ENTRIES.has(link.name))
    return { kind: "unknown", why: `\`${link.name}\` does not use ${walk.world.traits.words.arp}` };
  return askArp(walk, egress);
}

/** Adds a cached neighbour to the trace. */
export function noteCached(walk: Walk, { host, link, nextHop }: Egress, mac: Mac): void {
  if (walk.hops === null) return;
  const old = recallNeighbour(walk, { host, link: link.name, ip: nextHop });
  const isOld = old?.entry.kind === "neighbour" && old.entry.mac === mac;
  const why = `\`${formatIp(nextHop)}\` is at ${mac}`;
  note(walk, host, {
    link: link.name,
    decision: "resolve",
    rule: isOld ? "stale neighbour" : HOP_RULE.neighbourCache,
    why: isOld
      ? `${why} (stale): \`${old.of}\` used to have the address, and the ${walk.world.traits.words.cache} cache was not flushed`
      : why,
  });
}

interface Asked {
  readonly mac: Mac;
  readonly leg: Leg;
  readonly as: ArpAnswer;
}

interface Answer extends Asked {
  readonly as: "own" | "proxy";
}

function askArp(walk: Walk, egress: Egress): Resolution {
  const { host, link, nextHop } = egress;
  const domain = domainOf(walk, host, link.name);
  const own = domain === null ? null : ownLeg(domain, host, link);
  if (domain === null || own === null) return failed(walk, egress, { why: sayDeaf(link) });
  if (domain.unknown !== null) return { kind: "unknown", why: domain.unknown };
  const sender = arpSender(stateOf(walk, host), link, nextHop, egress.packetSource);
  if (sender === IPV6.unspecified)
    return failed(walk, egress, {
      why: `\`${link.name}\` has no link-local address from which to ask for \`${formatIp(nextHop)}\``,
    });
  sendBroadcast(walk, domain, own);
  const received = collectAnswers(walk, { domain, own, sender, target: nextHop });
  if (received.kind === "unknown") return received;
  const meanwhile = received.answers.length === 0 ? overheard(walk, domain, own, nextHop) : null;
  const isRepeated = received.answers.length === 0 && meanwhile === null;
  // Only its target learns from a neighbour solicitation.
  if (teaches(walk, own, sender) && walk.world.family !== IPV6) {
    walk.announcements.push({
      domain,
      ip: sender,
      from: own,
      isRepeated,
      withheldBy: received.withheldBy,
    });
  }
  if (meanwhile !== null && meanwhile !== own.mac) {
    learn(walk, host, link.name, { ip: nextHop, mac: meanwhile });
    return { kind: "resolved", mac: meanwhile };
  }
  return chooseAnswer(walk, egress, { answers: received.answers, domain, own, sender });
}

/**
 * Whether the neighbours are sure to learn the sender's MAC address from its request. A NIC that takes over in a cutover may have had them
 * in its cache since its trial. It then asks nothing, and they reply to the old MAC address until the cutover announces the new one.
 */
function teaches(walk: Walk, { host }: Leg, sender: Ip): boolean {
  return sender !== UNSPECIFIED && stateOf(walk, host).host.isInCutover !== true;
}

/** Why a link is no leg of any domain. */
export function sayDeaf({ name, vrf, link: { master, hasCarrier } }: CompiledLink): string {
  return hasCarrier && master !== null && vrf === null
    ? `\`${name}\` is a port of \`${master}\`, which takes all frames that arrive on it`
    : `\`${name}\` is down or has no carrier`;
}

/** The link as a leg of its domain, with the link's own address. */
export function ownLeg(domain: Domain, host: number, { name, link }: CompiledLink): Leg | null {
  return domain.byHost.get(host)?.find((leg) => leg.link === name && leg.mac === link.mac) ?? null;
}

interface Received {
  readonly answers: readonly Answer[];
  readonly domain: Domain;
  readonly own: Leg;
  readonly sender: Ip;
}

/** The kernel uses the first reply, and any may arrive first. */
function chooseAnswer(walk: Walk, egress: Egress, received: Received): Resolution {
  const { answers, domain, own } = received;
  const { host, link, nextHop } = egress;
  const macs = [...new Set(answers.map((answer) => answer.mac))];
  const mac = macs[walk.chooser.choose(macs.length)];
  const chosen = answers.find((answer) => answer.mac === mac);
  if (mac === undefined || chosen === undefined) return explainSilence(walk, egress, received);
  const frames = walk.world.hasStaticBonds || walk.world.bondPorts ? listExchanges(own, [chosen.leg]) : [];
  const [doubt] = frames.flatMap((frame) => doubtSpread(walk, domain, frame) ?? []);
  if (doubt !== undefined) return doubt;
  if (macs.length > 1)
    expectOverride(
      walk,
      egress,
      answers.flatMap(({ leg }) => (leg.mac === mac ? [] : leg)),
    );
  describeAnswer(walk, egress, chosen, macs.length);
  learn(walk, host, link.name, { ip: nextHop, mac });
  return { kind: "resolved", mac };
}

function explainSilence(walk: Walk, egress: Egress, { domain, own, sender }: Received): Resolution {
  const { nextHop } = egress;
  if (domain.fog !== null && mayHideAnswer(walk, domain, egress)) return { kind: "unknown", why: domain.fog };
  const { words } = walk.world.traits;
  const asked = formatIp(nextHop);
  const doubt = doubtSilence(walk, domain, egress);
  if (doubt !== null) return doubt;
  const owners = (walk.world.owners.get(nextHop) ?? []).flatMap((owner) => domain.byHost.get(owner) ?? []);
  if (owners.some((leg) => dropsIsolated(walk, domain, own, leg))) return { kind: "failed" };
  if (listExchanges(own, owners).some((frame) => dropsSpread(walk, domain, frame))) return { kind: "failed" };
  // A rule has dropped the solicitation or its answer, and has said so.
  if (walk.hops?.at(-1)?.decision === "drop" && walk.world.family === IPV6) return { kind: "failed" };
  const why = `no ${words.reply} for \`${asked}\` (requested by \`${formatIp(sender)}\`)`;
  return failed(walk, egress, { why, unanswered: asked });
}

function listExchanges(own: Leg, asked: readonly Leg[]): readonly SpreadFrame[] {
  return asked.flatMap((leg) => [
    { kind: "arp-request", from: own, to: leg },
    { kind: "arp-reply", from: leg, to: own },
  ]);
}

function mayHideAnswer(walk: Walk, { mayHide }: Domain, { host, nextHop }: Egress): boolean {
  return (
    mayHide === undefined ||
    [...candidates(walk, nextHop), ...walk.world.tenants].some((other) => mayHide(other, host))
  );
}

type Answers =
  | { readonly kind: "heard"; readonly answers: readonly Answer[]; readonly withheldBy: readonly Leg[] }
  | UnknownWay;

/** The replies that reach the requester. */
function collectAnswers(walk: Walk, question: NeighbourQuestion): Answers {
  const { domain, target } = question;
  const asked: Asked[] = [];
  for (const candidate of candidates(walk, target)) {
    const legs = domain.byHost.get(candidate) ?? [];
    const hidden = legs.length === 0 && doubtHidden(walk, question, candidate);
    if (hidden) return hidden;
    for (const leg of legs) asked.push({ mac: leg.mac, leg, as: answerOn(walk, leg, question) });
    if (asked.some(({ as }) => as === "unknown")) return unknownAnswer(walk, candidate, target);
  }
  const answers = asked.filter((each): each is Answer => each.as === "own" || each.as === "proxy");
  return (
    doubtStray(walk, question, answers) ?? {
      kind: "heard",
      answers: answers.filter((answer) => isReceived(walk, question, answer)),
      withheldBy: asked.filter(({ as }) => as === "withheld").map(({ leg }) => leg),
    }
  );
}

function doubtHidden(walk: Walk, { domain, own }: NeighbourQuestion, host: number): UnknownWay | null {
  const { fog, mayHide } = domain;
  return fog !== null && (mayHide?.(host, own.host) ?? isInFog(walk, host))
    ? { kind: "unknown", why: fog }
    : null;
}

/** Whether the reply, a separate frame, reaches the requester. One from the requester's own address never does. */
function isReceived(walk: Walk, question: NeighbourQuestion, { leg, mac }: Answer): boolean {
  const { domain, own, sender } = question;
  if (findBondLoss(walk, domain, { kind: "arp-reply", from: leg, to: own })?.kind === "lost") return false;
  const takers = sendUnicast(walk, domain, leg, answerMac(walk, leg, { ip: sender, mac: own.mac }));
  if (holdsIpv6(walk, own, question.target)) return false;
  const isTaken = takers.some(({ host, link }) => host === own.host && link === own.link);
  return mac !== own.mac && isTaken && passesRules(walk, question, leg, "back");
}

function unknownAnswer(walk: Walk, asked: number, target: Ip): Answers {
  const { host, doubt } = stateOf(walk, asked);
  const why = `it is unknown whether \`${host.id}\` answers ${walk.world.traits.words.arp} for \`${formatIp(target)}\``;
  return doubt?.why ? { ...doubt, why: `${why}: ${doubt.why}` } : { kind: "unknown", why };
}

/** Sends the request to one leg. A host that replies caches the sender. */
function answerOn(walk: Walk, leg: Leg, question: NeighbourQuestion): ArpAnswer {
  const { domain, own, sender, target } = question;
  if (leg === own) return "silent";
  const state = stateOf(walk, leg.host);
  const link = state.linkByName.get(leg.link);
  if (link === undefined || leg.mac !== link.link.mac || !mayHear(walk, domain, own, leg)) return "silent";
  const as = answerIfKnown(state, { link, sender, target });
  const hasAnswered = as === "own" || as === "proxy";
  if (hasAnswered && !passesRules(walk, question, leg, "there")) return "silent";
  if (hasAnswered && teaches(walk, own, sender))
    learn(walk, leg.host, leg.link, { ip: sender, mac: own.mac });
  return as;
}

/** A reply depends on the host's routes, so a host that is not fully understood cannot be assumed silent. */
export function answerIfKnown(state: CompiledHost, request: ArpRequest): ArpAnswer {
  const known = state.hasUnknownSysctls ? "unknown" : answerArp(state, request);
  return (known === "silent" || known === "withheld") && state.isUncertain ? "unknown" : known;
}

/** Only hosts that may own the address in some stage, or may answer for others, can reply. No other host is queried. */
export function candidates(walk: Walk, target: Ip): Iterable<number> {
  const owners = walk.world.owners.get(target) ?? walk.world.partlyRead;
  const others = walk.world.proxies.concat(walk.world.anycast(target));
  return others.length === 0 ? owners : new Set([...owners, ...others]);
}

function failed(walk: Walk, egress: Egress, cause: Pick<Hop, "why" | "unanswered">): Resolution {
  note(walk, egress.host, {
    link: egress.link.name,
    decision: "drop",
    rule: HOP_RULE.noNeighbour,
    ...cause,
  });
  return { kind: "failed" };
}

/** Adds the chosen reply to the trace and the findings. */
export function describeAnswer(walk: Walk, egress: Egress, answer: Answer, choices: number): void {
  if (walk.hops === null) return;
  const name = walk.world.hosts[answer.leg.host]?.id ?? "";
  const target = formatIp(egress.nextHop);
  const { arp } = walk.world.traits.words;
  const role = answer.as === "proxy" ? "as a proxy" : "as its owner";
  const others = choices > 1 ? `, one of ${choices} competing replies` : "";
  note(walk, egress.host, {
    link: egress.link.name,
    decision: "resolve",
    rule: answer.as === "proxy" ? `proxy ${arp}` : arp,
    why: `\`${name}\` answers for \`${target}\` ${role} with ${answer.mac}${others}`,
  });
  if (answer.as === "proxy") walk.findings.add(`\`${name}\` answers ${arp} for \`${target}\` as a proxy`);
  if (choices > 1) walk.findings.add(`${choices} hosts answer ${arp} for \`${target}\``);
}
