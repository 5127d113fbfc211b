import type { Ip } from "#model/ip/index.js";
import { sortVerdicts, type Verdict } from "#simulate/dataplane/index.js";
import type { Graphs } from "./graphs.js";
import type { GraphPort, Router } from "./router.js";
import { type Ends, LEAST_MTU, spread } from "./spread.js";
import { Reading, Trail } from "./trail.js";

/** An over-approximation of a flow's outcomes in all states of a world. It is exact if it has a single verdict. */
export interface OverApproximation {
  /** Worst last; equal verdicts share one list. null if the flow meets something that the graphs do not model. */
  readonly verdicts: readonly Verdict[] | null;
  /** The last hosts that a small request may reach, if it cannot loop. */
  readonly exits: readonly number[];
  readonly echo: GraphPing;
  readonly trail: Trail;
}

/** A ping from a router to an address. */
export interface GraphPing {
  readonly from: Router;
  readonly to: Ip;
  readonly isFullSize: boolean;
}

/** Follows request and reply through the graphs of their destinations, and for a full-size packet the ICMP errors too. */
export function findOverApproximation(
  graphs: Graphs,
  echo: GraphPing,
  stage: Trail["stage"] = null,
): OverApproximation {
  const { from, to, isFullSize } = echo;
  const trail = new Trail(graphs, stage);
  const found: Found = { verdicts: new Set(), exits: new Set() };
  const cell = new Reading(trail, to, null).cellAt(from);
  if (cell.mayDrop) {
    found.verdicts.add("lost");
    found.exits.add(from.host);
  }
  for (const source of cell.sources) {
    const exchange = { trail, from, to, source, found };
    const sizes = exchangeOnce(exchange, 0, isFullSize);
    // Sizes never grow, and each is tried once.
    for (const bytes of sizes) for (const less of exchangeOnce(exchange, bytes, false)) sizes.add(less);
  }
  // Once a loop is found, not every path is followed.
  if (found.verdicts.has("loop")) found.verdicts.add("delivered").add("lost-reply").add("lost");
  // A rule that drops a redirect counts as one that drops the request.
  const isOdd = trail.isOdd || (trail.isHandedBack && graphs.world.hasRules);
  return { verdicts: isOdd ? null : share(found.verdicts), exits: [...found.exits], echo, trail };
}

/** Whether every verdict of an over-approximation is certain to occur in the first or last state of its world. If so, it is exact. */
export function isShownByEnds({ verdicts, echo, trail }: OverApproximation): boolean {
  if (verdicts?.length !== 2 || trail.isRecalled) return false;
  const [first, last] = (["first", "last"] as const).map(
    (stage) => findOverApproximation(trail.graphs, echo, stage).verdicts,
  );
  return first?.length === 1 && last?.length === 1 && first !== last;
}

interface Found {
  readonly verdicts: Set<Verdict>;
  readonly exits: Set<number>;
}

interface Exchange {
  readonly trail: Trail;
  readonly from: Router;
  readonly to: Ip;
  readonly source: Ip;
  readonly found: Found;
}

/** Records the verdicts of one request and its reply, and returns the sizes that the sender retries with. */
function exchangeOnce(exchange: Exchange, bytes: number, isTrial: boolean): Set<number> {
  const { trail, from, to, source, found } = exchange;
  const request = spread(trail, { from, to, source, isChosen: true, bytes, mayFragment: false });
  const sizes = new Set(request.tooLong.flatMap((port) => tellSender(exchange, port, bytes)));
  noteRequest(found, request);
  for (const responder of request.accepted) {
    const reply = answer(exchange, responder, bytes);
    if (reply?.accepted.includes(from) !== true) continue;
    if (!isTrial || responder === from) found.verdicts.add("delivered");
    if (isTrial) for (const size of fullSizes(request, reply)) sizes.add(size);
  }
  return sizes;
}

function noteRequest({ verdicts, exits }: Found, { lost, accepted, mayLoop }: Ends): void {
  if (lost.length > 0) verdicts.add("lost");
  if (mayLoop) verdicts.add("loop");
  for (const { host } of lost) exits.add(host);
  for (const { host } of accepted) exits.add(host);
}

/** Where the reply ends, recording all verdicts except `delivered`; null if no reply is ever sent. */
function answer({ trail, from, to, source, found }: Exchange, responder: Router, bytes: number): Ends | null {
  const silent = responder.stages.filter(({ ignoresEcho }) => ignoresEcho).length;
  if (silent > 0) found.verdicts.add("lost-reply");
  if (silent === responder.stages.length) return null;
  const reply = spread(trail, {
    from: responder,
    to: source,
    source: to,
    isChosen: false,
    bytes,
    mayFragment: true,
  });
  if (reply.lost.length > 0 || reply.accepted.some((router) => router !== from))
    found.verdicts.add("lost-reply");
  if (reply.mayLoop) found.verdicts.add("loop");
  return reply;
}

/** The sizes that the links of both endpoints accept. */
function fullSizes(request: Ends, reply: Ends): readonly number[] {
  return request.outs.flatMap((there) =>
    reply.outs.flatMap((back) =>
      mtusOf(there).flatMap((one) => mtusOf(back).map((other) => Math.min(one, other))),
    ),
  );
}

function mtusOf({ router, link }: GraphPort): readonly number[] {
  return [...new Set(router.stages.flatMap((stage) => stage.linkByName.get(link)?.link.mtu ?? []))];
}

/**
 * A router reports that the request is too long. Returns the path MTUs that the sender may learn. If the report is lost, so is the
 * flow.
 */
function tellSender(
  { trail, from, source: to, found }: Exchange,
  port: GraphPort,
  bytes: number,
): readonly number[] {
  const cell = new Reading(trail, to, null).cellAt(port.router);
  const errors = cell.sources.map((source) =>
    spread(trail, { from: port.router, to, source, isChosen: true, bytes: 0, mayFragment: true }),
  );
  const isUnheard = ({ lost, accepted }: Ends): boolean =>
    lost.length > 0 || accepted.some((each) => each !== from);
  if (cell.mayDrop || errors.some(isUnheard)) found.verdicts.add("lost");
  trail.isOdd ||= port.leastMtu < LEAST_MTU;
  return errors.some(({ accepted }) => accepted.includes(from))
    ? mtusOf(port).filter((mtu) => mtu < bytes)
    : [];
}

const VERDICTS: readonly Verdict[] = ["delivered", "lost-reply", "lost", "loop"];

/** Every subset of the verdicts, indexed by bitmask. */
const LISTS = Array.from({ length: 2 ** VERDICTS.length }, (_, bits) =>
  sortVerdicts(VERDICTS.filter((_, bit) => (bits >> bit) & 1)),
);

function share(verdicts: ReadonlySet<Verdict>): readonly Verdict[] {
  return (
    LISTS[VERDICTS.reduce((bits, verdict, bit) => bits | (Number(verdicts.has(verdict)) << bit), 0)] ?? []
  );
}
