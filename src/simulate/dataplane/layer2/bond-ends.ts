import { attributeOf, type Host, type Link, portsOfLink } from "#model/index.js";

/** What a bond needs of the other end: LACP, a static group of ports, or nothing. */
type BondGrouping = "lacp" | "static" | "none";

/** The ports that may carry a bond's frames, as far as its own host shows. */
export interface BondEnd {
  readonly bond: Link;
  readonly grouping: BondGrouping;
  readonly ports: readonly Link[];
  /** All of them receive, and any may send. Otherwise only one is sure to work, and it is not known which. */
  readonly usesAll: boolean;
  /** The one of them that carries broadcasts in the modes `balance-tlb` and `balance-alb`, if known. It is listed first. */
  readonly main?: Link;
  /** A snapshot shows the state of the ports. */
  readonly isObserved: boolean;
}

const STATIC_MODES: readonly string[] = ["balance-rr", "balance-xor", "broadcast"];

/** A backup port drops what it receives; drivers/net/bonding/bond_main.c, bond_should_deliver_exact_match. */
export function readBondEnd(host: Host, bond: Link): BondEnd {
  const mode = attributeOf(bond, "bond.mode") ?? "";
  const all = portsOfLink(host, bond.name);
  const live = all.filter(isLive);
  const isObserved = all.every(({ bondState }) => bondState !== undefined);
  const end: BondEnd = { bond, grouping: "none", ports: live, usesAll: false, isObserved };
  if (isStaticBond(bond)) return { ...end, grouping: "static", usesAll: true };
  const hearsAll = attributeOf(bond, "bond.all_slaves_active") === "1";
  if (mode === "802.3ad") {
    const ports = isObserved && !hearsAll ? live.filter(isActive) : live;
    const hasEnough = ports.length >= Number(attributeOf(bond, "bond.min_links"));
    return { ...end, grouping: "lacp", ports: hasEnough ? ports : [], usesAll: isObserved };
  }
  if (mode !== "active-backup") {
    const [main, other] = live.filter(isActive);
    return hearsAll || !main || other ? end : { ...end, main, ports: [...new Set([main, ...live])] };
  }
  const ports = findActive(bond, all);
  return hearsAll && ports.every(isLive) ? { ...end, usesAll: true } : { ...end, ports };
}

/** A bond with its host and mode, for messages. */
export function describeBond(host: Host, bond: Link): string {
  return `\`${bond.name}\` on \`${host.id}\` (${attributeOf(bond, "bond.mode")})`;
}

/** Whether a link is a bond that sends on all its ports without asking the other end. */
export function isStaticBond({ type }: Link): boolean {
  return type.kind === "bond" && STATIC_MODES.includes(type.mode);
}

/** Whether two bonds that face each other disagree. LACP uses several ports only with a partner, which is then a switch in between. */
export function areMismatched(one: BondEnd, other: BondEnd): boolean {
  const hasPartner = [one, other].some(({ grouping, ports }) => grouping === "lacp" && ports.length > 1);
  return one.grouping !== other.grouping && !(one.isObserved && other.isObserved && hasPartner);
}

/** A bond without a monitor stays on a port that has failed. Without a primary, the port that came up first wins. */
function findActive(bond: Link, all: readonly Link[]): readonly Link[] {
  const isMonitored = ["bond.miimon", "bond.arp_interval"].some((name) => attributeOf(bond, name) !== "0");
  const eligible = isMonitored || bond.hasUnreadAttributes ? all.filter(isLive) : all;
  const isPreferred = ({ name }: Link): boolean =>
    name === attributeOf(bond, "bond.primary") && attributeOf(bond, "bond.primary_reselect") === "always";
  const active = eligible.find(isActive) ?? eligible.find(isPreferred);
  return active === undefined ? eligible : [active];
}

function isLive({ isUp, hasCarrier }: Link): boolean {
  return isUp && hasCarrier;
}

function isActive({ bondState }: Link): boolean {
  return bondState === "active";
}
