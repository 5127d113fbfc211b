import { cached, type LinkName, type Recollection } from "#model/index.js";
import { isIPv6, type Mac } from "#model/ip/index.js";
import type { Domain } from "../layer2/layer2.js";
import { keepingOf, stageAtStart } from "./ages.js";
import type { AddressClaim } from "./claims.js";
import type { LinkOf } from "./past-layer2.js";
import {
  type AskedNeighbour,
  type Known,
  nameOf,
  type Recalled,
  recallGiven,
  type StageOf,
  spanOf,
} from "./recollection.js";

/** The MAC addresses that the host may have cached for a neighbour but would not learn now. */
export function recallNeighbours(known: Known, asked: AskedNeighbour, stageOf: StageOf): Recalled {
  const { host, link, ip } = asked;
  if (known.only !== null) return recallGivenNeighbour(known, asked, stageOf);
  const claims = known.claims.of(asked, ip);
  if (claims.length === 0) return [];
  const present = taughtNow(claims, asked, stageOf);
  if (claims.every(({ mac }) => present.has(mac))) return [];
  const keeping = keepingOf(known.ages, host, stageOf(host), { kind: "neighbour", link, ip });
  const span = spanOf(known, host, keeping, stageOf);
  const kept = new Map<Mac, AddressClaim>();
  // A link claims the address in many stages, and whether the claim was received is the same for all.
  const met = new Map<LinkOf, boolean>();
  for (const claim of claims) {
    const { mac, stage, host: of } = claim;
    const isPast = stage <= stageOf(of) && stage >= stageAtStart(known.ages, of, keeping.phase);
    if (present.has(mac) || !isPast || (kept.get(mac)?.stage ?? -1) >= stage) continue;
    const since = announcedAt(known, of, asked, stageOf(of));
    if (stage < since) continue;
    const from = (other: number): number => Math.max(span.from(other), other === of ? since : 0);
    if (cached(met, claim.by, () => known.past.haveMet(asked, claim.by, { from, to: span.to })))
      kept.set(mac, claim);
  }
  return [...kept.values()].map(({ mac, stage, host: of }) => ({
    host: nameOf(known, host),
    learntIn: { from: keeping.from, to: keeping.until },
    until: keeping.until,
    of: nameOf(known, of),
    stage,
    entry: { kind: "neighbour", link, ip, mac },
  }));
}

/** The stage from which a host's last gratuitous ARP for the address has replaced all that the asker knew of it; 0 if there was none. */
function announcedAt({ ages }: Known, host: number, asked: AskedNeighbour, now: number): number {
  // Only a host with a static IPv6 address sends unsolicited neighbour advertisements too.
  const own = ages.stages[host]?.[0]?.host.addresses ?? [];
  if (isIPv6(asked.ip) && !own.some(({ origin, scope }) => origin === undefined && scope === "global"))
    return 0;
  const isHeard = (link: LinkName): boolean =>
    asked
      .domain()
      ?.byHost.get(host)
      ?.some((leg) => leg.link === link) === true;
  return (
    1 +
    (ages.ways[host]?.operations ?? []).findLastIndex((operation, at) => {
      if (operation.kind !== "cutover-end" || at >= now) return false;
      const addresses = ages.stages[host]?.[at]?.host.addresses ?? [];
      return addresses.some(
        ({ ip, link }) => ip === asked.ip && operation.links.includes(link) && isHeard(link),
      );
    })
  );
}

function recallGivenNeighbour(known: Known, asked: AskedNeighbour, stageOf: StageOf): Recalled {
  const { host, link, ip } = asked;
  const isAsked = (entry: Recollection["entry"]): boolean =>
    entry.kind === "neighbour" && entry.link === link && entry.ip === ip;
  const given = recallGiven(known, host, stageOf, isAsked);
  if (given === "impossible" || given.length === 0) return given;
  const present = taughtNow(known.claims.all(host, ip), asked, stageOf);
  return given.filter(({ entry }) => entry.kind === "neighbour" && !present.has(entry.mac));
}

/** The MAC addresses that the current claimants of the neighbour's address would give. */
function taughtNow(
  claims: readonly AddressClaim[],
  asked: AskedNeighbour,
  stageOf: StageOf,
): ReadonlySet<Mac> {
  const domain = asked.domain();
  const present = new Set<Mac>();
  let host = -1;
  let stage = -1;
  for (const claim of claims) {
    if (claim.host !== host) stage = stageOf(claim.host);
    host = claim.host;
    if (claim.stage === stage && isReceived(domain, claim)) present.add(claim.mac);
  }
  return present;
}

function isReceived(domain: Domain | null, { host, link, mac }: AddressClaim): boolean {
  return domain?.byHost.get(host)?.some((leg) => leg.link === link && leg.mac === mac) === true;
}
