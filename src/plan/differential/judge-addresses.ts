import { configuredAddresses, type Host, type HostId, leasesOf, linkOf, viewOf } from "#model/index.js";
import { familyOf, formatIp, type Ip, isLinkLocalIp } from "#model/ip/index.js";
import { isInRange } from "#model/pools/index.js";
import { isNic, listExits, walkStack } from "#model/stack/index.js";
import { indexOwners, type NetworkEnds, stageHosts } from "#plan/planner/index.js";
import { findNewVips, type Use } from "#plan/uses/index.js";
import { type Harmed, isFreed, type Judge, type JudgedChange } from "./judge.js";
import { isCollected } from "./sides.js";

type AddressUse = Extract<Use, { kind: "address" }>;

/** Whether a host takes the address of another machine, as its own or as a virtual IP. */
export function judgeAddresses(change: JudgedChange): Judge<"address"> {
  const { before, after, intent } = change;
  const had = indexOwners(stageHosts(before.snapshot, []));
  const has = indexOwners(stageHosts(after.snapshot, []));
  const vips = findNewVips(change);
  const moving = new Set([...had].flatMap(([ip, host]) => (has.has(ip) || isLinkLocalIp(ip) ? [] : host)));
  return (use) => {
    const { ip, names = [] } = use;
    const vip = vips.get(ip);
    const taker = had.has(ip) ? undefined : (vip?.host ?? has.get(ip));
    if (taker === undefined || isFreed(intent, taker, ip)) return null;
    if (names.some((name) => (vip?.names ?? [taker]).some((own) => isSameName(name, own)))) return null;
    if (vip !== undefined) return isOfApi(use) ? null : takeOver(use, "The new virtual IP is");
    return mayBeOwn(change, use, taker, moving) ? null : takeOver(use, `\`${taker}\` takes`);
  };
}

/** The clients of an API may be pointed at its virtual IP beforehand. */
function isOfApi({ evidence: { purpose } }: AddressUse): boolean {
  return purpose === "kubeconfig" || purpose === "cluster-config";
}

function takeOver({ ip }: AddressUse, start: string): Harmed {
  const what = formatIp(ip);
  const why = `${start} \`${what}\`, which another machine may have. Both would then answer for it.`;
  return { name: what, effect: "takes-over", what, why };
}

/** With or without a domain. */
function isSameName(one: string, other: string): boolean {
  const [a, b] = [`${one}.`.toLowerCase(), `${other}.`.toLowerCase()];
  return a.startsWith(b) || b.startsWith(a);
}

/** A host that moves is meant to get a reservation beforehand. Only known MAC addresses show that it is for another machine. */
function mayBeOwn(
  { before, after }: NetworkEnds,
  { host, ip, macs = [], evidence }: AddressUse,
  taker: HostId,
  moving: ReadonlySet<HostId>,
): boolean {
  const [old, next] = [before, after].map(({ snapshot }) => snapshot.hosts.get(taker));
  if (!old || !next) return true;
  if ([...old.links, ...next.links].some(({ mac }) => mac !== null && macs.includes(mac))) return true;
  const link = viewOf(next, familyOf(ip)).addresses.find((own) => own.ip === ip)?.link;
  const nics = walkStack(next, link === undefined ? null : linkOf(next, link), () => true).filter((hop) =>
    isNic(hop.link),
  );
  const stated = after.fleet?.hosts.find(({ id }) => id === taker)?.macs;
  const knowsMacs =
    isCollected(before) || (nics.length > 0 && nics.every((nic) => stated?.has(nic.link.name)));
  if (macs.length > 0 && knowsMacs) return false;
  if (mayHaveLeased(old, next, ip)) return true;
  return evidence.purpose === "dhcp" ? moving.has(taker) : evidence.purpose === "other" && host === taker;
}

/** Whether a host has an unknown lease on the link or wire on which it gets an address, and so may have that address already. */
function mayHaveLeased(old: Host, next: Host, ip: Ip): boolean {
  const link = viewOf(next, familyOf(ip)).addresses.find((own) => own.ip === ip)?.link;
  const exits = link === undefined ? [] : listExits(next, link);
  return leasesOf(viewOf(old, familyOf(ip))).some(
    (lease) => lease.link === link || listExits(old, lease.link).some((exit) => exits.includes(exit)),
  );
}

/** A DHCP range grows over an address that no reservation keeps for its machine. The checks cover the addresses of hosts. */
export function judgeRanges({ before, after }: JudgedChange): Judge<"address"> {
  const [old = [], next = []] = [before, after].map(({ configurations }) =>
    [...configurations].flatMap(([host, { dhcpRanges }]) => dhcpRanges.map((range) => ({ ...range, host }))),
  );
  const reserved = new Set(
    [...after.configurations.values()].flatMap(({ dhcpReservations = [] }) =>
      dhcpReservations.map(({ ip }) => ip),
    ),
  );
  return ({ ip, evidence }) => {
    const [was, is] = [old, next].map((ranges) => ranges.find((range) => isInRange(range, ip)));
    if (was !== undefined || is === undefined || reserved.has(ip) || evidence.purpose === "dhcp") return null;
    const what = formatIp(ip);
    const why = `The DHCP server on \`${is.host}\` may lease \`${what}\` to a client, although another machine may have it. Reserve it, or leave it out of the range.`;
    return { name: what, effect: "takes-over", what, why };
  };
}

/** A range that no check sees grows over the static address of a host. */
export function judgeGrownRange(
  { before, after }: JudgedChange,
  { host }: Extract<Use, { kind: "offer" }>,
): readonly Harmed[] {
  const [old, next] = [before, after].map(({ configurations }) => configurations.get(host));
  const grown = (next?.dhcpRanges ?? []).filter(({ isOfCopy }) => isOfCopy);
  if (grown.length === 0) return [];
  const isNew = (ip: Ip): boolean =>
    grown.some((range) => isInRange(range, ip)) &&
    !old?.dhcpRanges.some((range) => isInRange(range, ip)) &&
    !next?.dhcpReservations?.some((each) => each.ip === ip);
  return [...after.snapshot.hosts.values()].flatMap((other) =>
    configuredAddresses(other).flatMap(({ ip }): readonly Harmed[] => {
      if (other.id === host || !isNew(ip)) return [];
      const what = formatIp(ip);
      const why = `The DHCP server on \`${host}\` may lease \`${what}\` to a client, although \`${other.id}\` has it. Reserve it, or leave it out of the range.`;
      return [{ name: what, effect: "takes-over", what, why }];
    }),
  );
}

/**
 * The addresses that hosts take from a DHCP range. The checks cover the ranges of the fleet's own DHCP files. A server leases neither a
 * reserved address nor its own.
 */
export function judgeLeasable(
  change: JudgedChange,
  uses: readonly Use[],
): (use: Extract<Use, { kind: "range" }>) => readonly Harmed[] {
  const { before, after, intent } = change;
  return (range) => {
    const had = indexOwners(stageHosts(before.snapshot, []));
    const reserved = new Set(
      uses.flatMap((use) => (use.kind === "address" && use.evidence.purpose === "dhcp" ? use.ip : [])),
    );
    const checked = [...after.configurations.values()].flatMap(({ dhcpRanges }) =>
      dhcpRanges.filter(({ isOfCopy }) => !isOfCopy),
    );
    const ofHosts = [...after.snapshot.hosts.values()].flatMap((next) => {
      const old = before.snapshot.hosts.get(next.id) ?? next;
      return configuredAddresses(next)
        .filter(({ ip }) => isInRange(range, ip) && !checked.some((each) => isInRange(each, ip)))
        .flatMap(({ ip }) =>
          next.id === range.host || mayHaveLeased(old, next, ip) ? [] : { ip, host: next.id },
        );
    });
    const vips = [...findNewVips(change)].flatMap(([ip, { host }]) =>
      isInRange(range, ip) ? { ip, host } : [],
    );
    return [...ofHosts, ...vips]
      .filter(({ ip, host }) => !had.has(ip) && !reserved.has(ip) && !isFreed(intent, host, ip))
      .map(({ ip, host }) => {
        const what = formatIp(ip);
        const why = `\`${host}\` takes \`${what}\`, which a DHCP client may have or get. Reserve it, or choose an address outside the range \`${formatIp(range.first)}\` to \`${formatIp(range.last)}\`.`;
        return { name: what, effect: "takes-over", what, why };
      });
  };
}
