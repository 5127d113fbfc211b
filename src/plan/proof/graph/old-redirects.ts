import type { Ip } from "#model/ip/index.js";
import {
  buildChooser,
  type Domain,
  departPacket,
  type Leg,
  startWalk,
  type World,
} from "#simulate/dataplane/index.js";
import type { Router } from "./router.js";
import { type Exit, exitOf, treatmentOf } from "./treatment.js";

/** The exits that a router may take for an address if it has cached a redirect; null if it cannot have one. */
export type RecallExits = (router: Router, address: Ip, exits: readonly Exit[]) => readonly Exit[] | null;

/**
 * Queries a world's memory, but only if a host could have sent a redirect: in some stage, a host on the segment forwards packets for
 * the address back onto it, and either that host or the querying one has changed.
 */
export function buildRecall(world: World, routers: readonly Router[]): RecallExits {
  if (world.memory === null) return () => null;
  const isRewired = routers.some(hasChangedLinks);
  const teachersOf = indexTeachers(routers);
  const mayBeTaught = (router: Router, address: Ip, { link }: Exit): boolean => {
    const domain = world.layer2(() => 0).domainOf(router.host, link);
    const teachers = domain === null ? [] : teachersOf(domain, address);
    return teachers.some(({ life }) => life.length > 1 || router.life.length > 1);
  };
  return (router, address, exits) => {
    if (!exits.some((exit) => isRewired || mayBeTaught(router, address, exit))) return null;
    router.hasRecalled = true;
    return recall(world, router, address);
  };
}

function hasChangedLinks({ life: [first, ...others] }: Router): boolean {
  return others.some(({ host }) => host.links !== first?.host.links || host.fdb !== first.host.fdb);
}

interface Segment {
  readonly redirecting: readonly Leg[];
  readonly teachers: Map<Ip, readonly Router[]>;
}

function indexTeachers(routers: readonly Router[]): (domain: Domain, address: Ip) => readonly Router[] {
  const segments = new Map<Domain, Segment>();
  const redirects = ({ host, link }: Leg): boolean =>
    (routers[host]?.life ?? []).some(({ linkByName }) => {
      const own = linkByName.get(link);
      return own?.forwards === true && own.sendsRedirects;
    });
  const handsBack = ({ host, link }: Leg, address: Ip): boolean =>
    (routers[host]?.life ?? []).some((stage) => {
      const { kind, exits } = treatmentOf(stage, address);
      return kind === "odd" || exits.some((exit) => exit.link === link);
    });
  return (domain, address) => {
    const segment = segments.get(domain) ?? {
      redirecting: domain.legs.filter(redirects),
      teachers: new Map(),
    };
    segments.set(domain, segment);
    const teachers =
      segment.teachers.get(address) ??
      segment.redirecting.filter((leg) => handsBack(leg, address)).flatMap(({ host }) => routers[host] ?? []);
    segment.teachers.set(address, teachers);
    return teachers;
  };
}

function recall(world: World, { host }: Router, destination: Ip): readonly Exit[] | null {
  const exits: Exit[] = [];
  let hasMemories = false;
  const chooser = buildChooser();
  do {
    const walk = startWalk(world, chooser, false);
    const departure = departPacket(walk, { host, source: null, destination });
    if (departure.kind === "leaves") exits.push(exitOf(departure));
    hasMemories ||= walk.hasHadMemories;
  } while (chooser.advance());
  return hasMemories ? exits : null;
}
