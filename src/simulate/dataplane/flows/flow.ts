import { type FlowPort, type HostId, hostId, type KeptMtus, type MovingHost } from "#model/index.js";
import { formatIp, formatUrlHost, type Ip } from "#model/ip/index.js";
import { HOP_RULE } from "../routing/stop.js";
import { isOpen, type Question } from "../walk/asked.js";
import { buildChooser } from "../walk/chooser.js";
import type { Hop, SentRedirect } from "../walk/explanation.js";
import type { Packet } from "../walk/packet.js";
import { startWalk, type Walk } from "../walk/walk.js";
import type { World } from "../walk/world.js";
import { walkToHost } from "./host-flow.js";
import { type Asking, type Verdict, walkPing } from "./ping.js";
import { walkToService } from "./service-route.js";
import { type FlowSize, walkSized } from "./sized-flow.js";

export type { Verdict };

const SEVERITY: readonly Verdict[] = ["delivered", "unknown", "lost-reply", "lost", "loop"];

/** One ping and its reply, as host indices, for one combination of choices. */
export interface FlowOutcome {
  readonly verdict: Verdict;
  readonly path: readonly number[];
  readonly back: readonly number[];
  /** The questions put to unknown firewalls. The other fields assume that they pass the packets unchanged. */
  readonly questions: readonly Question[];
  /** The request as it was accepted. */
  readonly accepted: Packet | null;
  /** A rule dropped the request. */
  readonly isFiltered: boolean;
  /** The final packet size, if sizes are checked. */
  readonly bytes?: number;
  /** The address that was tried, if the flow follows a host. */
  readonly to?: Ip;
}

/** The verdict of one flow in one state of the fleet: everything that the kernel may decide. `matrix --json` has its public form. */
export interface FlowResult {
  readonly from: HostId;
  readonly to: string;
  /** The destination port and the sending pod; missing for a ping from the host. */
  readonly port?: FlowPort;
  readonly pod?: string;
  /** The possible receivers of the request, if translation changes its destination. */
  readonly endpoints?: readonly string[];
  /** The reasons for an `unknown` verdict: rules with their locations, missing files. */
  readonly reasons?: readonly string[];
  /** The worst of `verdicts`. */
  readonly verdict: Verdict;
  readonly verdicts: readonly Verdict[];
  /** The verdict of routing alone, if unknown firewalls are on the path; otherwise missing. */
  readonly routing?: Verdict;
  /** The hosts with those firewalls, in path order. */
  readonly filters?: readonly HostId[];
  readonly path: readonly HostId[];
  readonly back: readonly HostId[];
  readonly paths: readonly (readonly HostId[])[];
  readonly backs: readonly (readonly HostId[])[];
  readonly hops: readonly Hop[];
  readonly findings: readonly string[];
  /** The ICMP redirects among the findings; missing if there are none. Not in JSON output. */
  readonly redirects?: readonly SentRedirect[];
  /** The requested size; missing for small packets. */
  readonly size?: FlowSize;
  /** The final packet size on the path shown. */
  readonly bytes?: number;
}

/** A flow from a host, by index, to an address. Packets are small unless a size is given. */
export interface FlowKey extends Asking {
  readonly size?: FlowSize;
  readonly keptMtus?: KeptMtus;
  readonly isService?: true;
  /** Also explores, as a choice, what unknown firewalls may do to the packets. */
  readonly followsFilters?: true;
  readonly follows?: MovingHost;
}

/** Walks request and reply once, with the choices of the walk's chooser. */
export function walkFlow(walk: Walk, key: FlowKey): FlowOutcome {
  const { to, follows } = key;
  if (follows === undefined) return walkToAddress(walk, key);
  return walkToHost(walk, { to, follows }, (attempt, address) =>
    walkToAddress(attempt, { ...key, to: address }),
  );
}

function walkToAddress(walk: Walk, key: FlowKey): FlowOutcome {
  const { size, followsFilters } = key;
  walk.followsFilters = followsFilters === true;
  const sized = size === undefined ? null : walkSized(walk, { ...key, size });
  const { verdict, path, back, accepted } =
    sized?.echo ?? (key.isService ? walkToService : walkPing)(walk, key);
  const { questions } = walk;
  const outcome = {
    verdict,
    path,
    back,
    questions,
    accepted,
    isFiltered: accepted === null && walk.isDroppedByRule,
  };
  return typeof sized?.bytes === "number" ? { ...outcome, bytes: sized.bytes } : outcome;
}

interface Walked {
  readonly outcome: FlowOutcome;
  readonly walk: Walk;
}

/**
 * Evaluates one flow. Returns all outcomes that the kernel may produce, and explains the worst.
 * If bonds leave a flow of a snapshot unknown, it is walked again cable by cable. That decides it, or names the cable that loses it.
 */
export function evaluateFlow(world: World, key: FlowKey, isTraced: boolean): FlowResult {
  const outcomes = walkChoices(world, key, isTraced);
  const only = outcomes.length === 1 ? outcomes[0] : undefined;
  if (only !== undefined && only.walk.redirects.length === 0 && isPlain(key, only.outcome))
    return summarisePlain(world, key, only);
  const result = summarise(world, key, outcomes);
  const doubt = world.bondPorts && result.verdicts.includes("unknown") ? findBondDoubt(outcomes) : undefined;
  if (doubt === undefined || world.indexCables === undefined) return result;
  const followed = walkChoices({ ...world, cabling: world.indexCables() }, key, isTraced);
  const closer = summarise(world, key, followed);
  const { verdicts } = closer;
  if (!verdicts.includes("unknown") && (verdicts.length === 1 || !verdicts.includes("delivered")))
    return { ...closer, findings: [...closer.findings, doubt] };
  const why = followed.some(({ outcome }) => outcome.verdict === "delivered") && findBondDoubt(followed);
  for (const { walk } of outcomes)
    if (why && walk.bondDoubt)
      walk.hops &&= walk.hops.map((hop) => (hop.rule === HOP_RULE.notModelled ? { ...hop, why } : hop));
  return summarise(world, key, outcomes);
}

function findBondDoubt(outcomes: readonly Walked[]): string | undefined {
  return outcomes.find(({ walk }) => walk.bondDoubt)?.walk.bondDoubt;
}

function walkChoices(world: World, key: FlowKey, isTraced: boolean): readonly Walked[] {
  const outcomes: Walked[] = [];
  const chooser = buildChooser();
  do {
    const walk = startWalk(world, chooser, isTraced);
    outcomes.push({ outcome: walkFlow(walk, key), walk });
  } while (chooser.advance());
  return outcomes;
}

/** True for most flows of a matrix: a small ping that takes a single path, unchanged, and meets nothing unknown. */
function isPlain({ to, size, port, pod }: FlowKey, { verdict, questions, accepted }: FlowOutcome): boolean {
  return (
    (size ?? port ?? pod) === undefined &&
    verdict !== "unknown" &&
    questions.length === 0 &&
    (accepted?.destination ?? to) === to
  );
}

function summarisePlain(world: World, key: FlowKey, { outcome, walk }: Walked): FlowResult {
  const name = (host: number): HostId => world.hosts[host]?.id ?? hostId("");
  const { verdict } = outcome;
  const path = outcome.path.map(name);
  const back = outcome.back.map(name);
  return {
    from: name(key.host),
    to: formatIp(key.to),
    verdict,
    verdicts: [verdict],
    path,
    back,
    paths: [path],
    backs: [back],
    hops: walk.hops ?? [],
    findings: [...walk.findings],
  };
}

function summarise(world: World, key: FlowKey, outcomes: readonly Walked[]): FlowResult {
  const name = (host: number): HostId => world.hosts[host]?.id ?? ("" as HostId);
  const knownVerdict = findKnown(outcomes.map(({ outcome }) => outcome));
  const verdicts = sortVerdicts(outcomes.map(({ outcome }) => knownVerdict(outcome)));
  const verdict = verdicts.at(-1) ?? "unknown";
  const candidates = outcomes.filter(({ outcome }) => knownVerdict(outcome) === verdict);
  const routing = sortVerdicts(candidates.map(({ outcome }) => outcome.verdict)).at(-1);
  const shown = candidates.find(({ outcome }) => outcome.verdict === routing);
  const redirects = outcomes.flatMap(({ walk }) => walk.redirects);
  const filters = [
    ...new Set(outcomes.flatMap(({ outcome }) => outcome.questions.filter(isOpen).map(({ host }) => host))),
  ];
  return {
    from: name(key.host),
    to: formatIp(key.to),
    ...describeEnds(key, outcomes),
    verdict,
    verdicts,
    ...(verdicts.includes("unknown")
      ? { reasons: [...new Set(outcomes.flatMap(({ walk }) => reasonsOf(walk)))] }
      : {}),
    ...(filters.length === 0 ? {} : { routing: routing ?? verdict, filters: filters.map(name) }),
    path: (shown?.outcome.path ?? []).map(name),
    back: (shown?.outcome.back ?? []).map(name),
    paths: distinct(outcomes.map(({ outcome }) => outcome.path.map(name))),
    backs: distinct(outcomes.map(({ outcome }) => outcome.back.map(name))),
    hops: shown?.walk.hops ?? [],
    findings: [...new Set(outcomes.flatMap(({ walk }) => [...walk.findings]))],
    ...(redirects.length > 0 && { redirects }),
    ...(key.size === undefined ? {} : { size: key.size }),
    ...(shown?.outcome.bytes === undefined ? {} : { bytes: shown.outcome.bytes }),
  };
}

/**
 * The certain part of an outcome. A firewall may drop a packet, or divert it anywhere along its path, so after the first unknown
 * firewall neither arrival nor loss is certain. Everything before it is: without a route, no firewall is consulted. Rules whose answers
 * are all explored matter only if one answer delivers the flow and another does not.
 */
function findKnown(outcomes: readonly FlowOutcome[]): (outcome: FlowOutcome) => Verdict {
  const asked = outcomes.filter(({ questions }) => questions.length > 0);
  const isSure = ({ verdict, questions }: FlowOutcome): boolean =>
    verdict !== "unknown" &&
    !questions.some(isOpen) &&
    (verdict === "delivered") === (asked[0]?.verdict === "delivered");
  const isMoot = asked.every(isSure);
  return ({ verdict, questions }) => (isMoot || questions.length === 0 ? verdict : "unknown");
}

function describeEnds(
  { to, port, pod }: FlowKey,
  outcomes: readonly Walked[],
): Pick<FlowResult, "port" | "pod" | "endpoints"> {
  const endpoints = outcomes.flatMap(({ outcome: { accepted } }) => {
    const number = port && accepted?.header?.destinationPort;
    if (accepted === null || (accepted.destination === to && number === port?.number)) return [];
    return [
      number === undefined
        ? formatIp(accepted.destination)
        : `${formatUrlHost(accepted.destination)}:${number}`,
    ];
  });
  return {
    ...(port === undefined ? {} : { port }),
    ...(pod === undefined ? {} : { pod: formatIp(pod) }),
    ...(endpoints.length === 0 ? {} : { endpoints: [...new Set(endpoints)] }),
  };
}

function reasonsOf({ questions, hops }: Walk): readonly string[] {
  const last = hops?.find(({ rule }) => rule === HOP_RULE.notModelled);
  return [
    ...questions.map(({ state, reason }) => `${state.host.id}: ${reason}`),
    ...(last === undefined ? [] : [`${last.host}: ${last.why}`]),
  ];
}

/** Where a flow's request may end, over all kernel choices: the last host reached, or `self` if that is the sender or a rule drops it. */
export function evaluateExits(world: World, key: FlowKey): readonly (HostId | "self")[] {
  const exits = new Set<HostId | "self">();
  const chooser = buildChooser();
  do {
    const { path, isFiltered, questions } = walkFlow(startWalk(world, chooser, false), key);
    if (isFiltered && questions.some(({ answer }) => answer)) continue;
    const last = isFiltered ? undefined : path.at(-1);
    const host = last === undefined || last === key.host ? undefined : world.hosts[last]?.id;
    exits.add(host ?? "self");
  } while (chooser.advance());
  return [...exits];
}

/** Whether a rule may drop the request even if everything unknown lets it pass. */
export function isFilteredOut(world: World, key: FlowKey): boolean {
  if (!world.hasRules) return false;
  const chooser = buildChooser();
  do {
    const { isFiltered, questions } = walkFlow(startWalk(world, chooser, false), key);
    if (isFiltered && !questions.some(({ answer }) => answer)) return true;
  } while (chooser.advance());
  return false;
}

const SORTED: (readonly Verdict[])[] = [];

/** The distinct verdicts, the worst last. Equal lists are one value. */
export function sortVerdicts(verdicts: Iterable<Verdict>): readonly Verdict[] {
  let bits = 0;
  for (const verdict of verdicts) bits |= 1 << SEVERITY.indexOf(verdict);
  const sorted = SORTED[bits] ?? SEVERITY.filter((_, at) => bits & (1 << at));
  SORTED[bits] = sorted;
  return sorted;
}

function distinct(paths: readonly (readonly HostId[])[]): readonly (readonly HostId[])[] {
  return [...new Map(paths.map((path) => [path.join(" "), path])).values()];
}
