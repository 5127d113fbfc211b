import type { Recollection } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type HostAge, keepingOf, mayHaveMet } from "./ages.js";
import {
  type AskedNextHop,
  type Known,
  nameOf,
  type Recalled,
  recallGiven,
  type StageOf,
  spanOf,
} from "./recollection.js";
import { changingLessons, lessonsOf, type RedirectLesson } from "./redirect-lessons.js";

/** The next hops that the host may have learnt from redirects for a destination but would not learn now. */
export function recallRedirects(known: Known, asked: AskedNextHop, stageOf: StageOf): Recalled {
  const { host, link } = asked;
  if (known.only !== null) return recallGivenRedirect(known, asked, stageOf);
  const lessons = changingLessons(known, asked);
  if (lessons.length === 0) return [];
  const present = taughtNow(lessons, asked, stageOf);
  const keeping = keepingOf(known.ages, host, stageOf(host), { kind: "redirect", link });
  const span = spanOf(known, host, keeping, stageOf);
  const isRemembered = ({ own, teacher, peer }: RedirectLesson): boolean =>
    own >= keeping.from &&
    own <= stageOf(host) &&
    [teacher, peer ?? teacher].every(
      (other) =>
        other.stage <= stageOf(other.host) &&
        mayHaveMet(known.ages, keeping.phase, [{ host, stage: own }, other]),
    ) &&
    known.past.haveMet({ host, link }, { host: teacher.host, link: teacher.link }, span);
  const kept = new Map<Ip, Recollection>();
  for (const lesson of lessons) {
    const { nextHop, own } = lesson;
    const teacher = causeOf(known, lesson, stageOf);
    if (present.has(nextHop) || (kept.get(nextHop)?.stage ?? -1) >= teacher.stage || !isRemembered(lesson))
      continue;
    kept.set(nextHop, {
      host: nameOf(known, host),
      learntIn: { from: own, to: own },
      until: keeping.until,
      of: nameOf(known, teacher.host),
      stage: teacher.stage,
      entry: { kind: "redirect", link, gateway: asked.gateway, destination: asked.destination, nextHop },
    });
  }
  return [...kept.values()];
}

/** The host whose change ended this redirect: the node that announced its next hop, else its sender. */
function causeOf({ ages }: Known, { teacher, peer, nextHop }: RedirectLesson, stageOf: StageOf): HostAge {
  if (peer === undefined) return teacher;
  const now = ages.stages[peer.host]?.[stageOf(peer.host)]?.host.owners?.announced?.ip;
  return now === nextHop ? teacher : peer;
}

function recallGivenRedirect(known: Known, asked: AskedNextHop, stageOf: StageOf): Recalled {
  const { host, link, gateway, destination } = asked;
  const isAsked = (entry: Recollection["entry"]): boolean => {
    if (entry.kind !== "redirect" || entry.link !== link) return false;
    return entry.gateway === gateway && entry.destination === destination;
  };
  const given = recallGiven(known, host, stageOf, isAsked);
  if (given === "impossible" || given.length === 0) return given;
  const present = taughtNow(lessonsOf(known, asked), asked, stageOf);
  return given.filter(({ entry }) => entry.kind === "redirect" && !present.has(entry.nextHop));
}

/** The next hops that the gateways would give the host now. */
function taughtNow(
  lessons: readonly RedirectLesson[],
  { host }: AskedNextHop,
  stageOf: StageOf,
): ReadonlySet<Ip> {
  const isNow = ({ own, teacher, peer }: RedirectLesson): boolean =>
    own === stageOf(host) && [teacher, peer ?? teacher].every((other) => other.stage === stageOf(other.host));
  return new Set(lessons.filter(isNow).map(({ nextHop }) => nextHop));
}
