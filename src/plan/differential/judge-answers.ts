import { fixedAddresses, type Host, holdsIp, isDevice, networkOf, readSysctl } from "#model/index.js";
import { contains, formatIp, type Ip } from "#model/ip/index.js";
import { isInRange } from "#model/pools/index.js";
import { type AnswerUse, buildFateOfVip, isVirtualIn, type Use } from "#plan/uses/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { Harmed, Judge, JudgedChange } from "./judge.js";
import { isDeafAt, mayPublishPorts } from "./judge-resolvers.js";

const WHAT = { router: "router", dns: "DNS server" } as const;

/**
 * Whether a DHCP or DNS server sends its clients to the wrong place. An option counts as a host's own gateway does: it must lead to a
 * machine that the site knows. A record may well be for a new machine, unless its name is in use, or that of a host that stays where it is.
 *
 * @accept `dhcp-router:ADDRESS`: A DHCP server hands out a router that its clients cannot use.
 * @accept `dhcp-dns:ADDRESS`: A DHCP server hands out a DNS server that its clients cannot use.
 */
export function judgeAnswers(change: JudgedChange, uses: readonly Use[]): Judge<"answer"> {
  const { before, after } = change;
  return (use) => {
    const { host, told, addresses, old } = use;
    // A machine outside the fleet may move along with its subnet.
    const mayMove = old.some((ip) => !findOwner(before, ip) && isOnLink(before, ip) && !isOnLink(after, ip));
    const isStray = (ip: Ip): boolean => !mayMove && isOnLink(after, ip) && !isKnown(ip, use, after, uses);
    if (told === "record") {
      const live = old.find((ip) => isOfService(ip, change, uses));
      if (addresses.length > 0 && addresses.every(isStray)) return judgeRecord(use, after, live);
      if (addresses.some((ip) => isKnown(ip, use, after, uses))) return null;
      return doubtRecord(use, after, live);
    }
    const faults = addresses.map((ip) =>
      isStray(ip) ? "no host, device, reservation or file has that address" : findFault(ip, use, change),
    );
    const [[ip], [fault]] = [addresses, faults];
    if (ip === undefined || faults.includes(null)) return null;
    const address = formatIp(ip);
    return {
      name: `dhcp-${told}:${address}`,
      effect: "cuts-off",
      what: `the DHCP clients of \`${host}\`, which get the ${WHAT[told]} \`${address}\``,
      why: `\`${host}\` hands out the ${WHAT[told]} \`${address}\`, but ${fault}. Clients fail when they renew their leases.`,
    };
  };
}

/** Whether a Service or a virtual IP has an address, and keeps it. An address of a pool need not be assigned. */
function isOfService(ip: Ip, ends: JudgedChange, uses: readonly Use[]): boolean {
  const isHeld = ({ fleet, vrrp = [], balancers }: Network): boolean =>
    (fleet?.clusters ?? []).some(({ vip }) => vip === ip) ||
    vrrp.some(({ addresses }) => addresses.includes(ip)) ||
    (balancers?.services ?? []).some(({ requested }) => requested.includes(ip));
  const isAssigned = uses.some(
    (use) => use.kind === "address" && use.ip === ip && use.evidence.place.startsWith("Service "),
  );
  return (isAssigned || isHeld(ends.before)) && buildFateOfVip(ends)(ip) === "kept";
}

function judgeRecord(use: AnswerUse, after: Network, live: Ip | undefined): Harmed | null {
  const { host, name, addresses, old } = use;
  const owner = old.map((ip) => findOwner(after, ip)).find((each) => each?.id === name.split(".")[0]);
  const reason = describeNeed(use) ?? describeService(live) ?? (owner && `\`${owner.id}\` keeps its address`);
  if (reason === undefined) return null;
  const why = `\`${host}\` points \`${name}\` at \`${addresses.map(formatIp).join(", ")}\`, which no known machine has, although ${reason}.`;
  return { name: `dns-record:${name}`, effect: "cuts-off", what: `the name \`${name}\``, why };
}

/** A machine beyond the fleet's subnets may exist, and a DNS server may know a name that a file loses. */
function doubtRecord(use: AnswerUse, after: Network, live: Ip | undefined): Harmed | null {
  const { host, name, addresses, need } = use;
  const isServed = [...after.configurations.values()].some(({ answers = [] }) =>
    answers.some((each) => each.name === name),
  );
  const reason = need?.by === "mount" ? describeNeed(use) : describeService(live);
  if (reason === undefined || (addresses.length === 0 && isServed)) return null;
  const change =
    addresses.length === 0
      ? `no longer has an address for \`${name}\``
      : `points \`${name}\` at \`${addresses.map(formatIp).join(", ")}\`, where no machine is known`;
  const why = `\`${host}\` ${change}, although ${reason}.`;
  return { name: `dns-record:${name}`, effect: "may-cut-off", what: `the name \`${name}\``, why };
}

function describeService(live: Ip | undefined): string | undefined {
  return live === undefined ? undefined : `a Service or virtual IP stays at \`${formatIp(live)}\``;
}

function describeNeed({ need, old }: AnswerUse): string | undefined {
  if (need === undefined) return undefined;
  return need.by === "mount"
    ? `\`${need.host}\` mounts from that name in \`/etc/fstab\``
    : `\`${need.host}\` is connected to its old address \`${old.map(formatIp).join(", ")}\``;
}

/** Why the host of the fleet with this address cannot serve as what it is handed out for; null if it may. */
function findFault(
  ip: Ip,
  { told, getsPrograms }: AnswerUse,
  { before, after }: JudgedChange,
): string | null {
  const owner = findOwner(after, ip);
  if (owner === undefined || isDevice(owner) || getsPrograms(owner.id)) return null;
  if (told === "router") return mayForward(owner) ? null : `\`${owner.id}\` does not forward packets`;
  const running = findOwner(before, ip);
  const isDeaf =
    running?.id === owner.id &&
    isDeafAt(running, ip, { protocol: "udp", number: 53 }) &&
    !mayPublishPorts(running);
  return isDeaf ? `no program on \`${owner.id}\` listens on udp/53 at that address` : null;
}

function mayForward({ sysctls, unmodelled }: Host): boolean {
  return (
    readSysctl(sysctls, "ip_forward") !== 0 ||
    [...sysctls].some(([key, value]) => key.endsWith(".forwarding") && value !== 0) ||
    unmodelled.some(({ concerns }) => concerns === undefined || concerns === "forwarding")
  );
}

/** Whether anything but this line shows a machine at an address. A client may have any address of a DHCP range, but no router or server does. */
function isKnown(ip: Ip, { told }: AnswerUse, after: Network, uses: readonly Use[]): boolean {
  const isUsed = (use: Use): boolean =>
    use.kind === "flow"
      ? [use.from, use.to].some((end) => end.kind === "address" && end.ip === ip)
      : use.kind === "address" && use.ip === ip;
  const isSeenBy = (host: Host): boolean =>
    holdsIp(host, ip) ||
    host.routes.some(({ gateway }) => gateway === ip) ||
    host.neighbours.some((entry) => entry.ip === ip && entry.mac !== null);
  return (
    [...after.snapshot.hosts.values()].some(isSeenBy) ||
    isVirtualIn(after, ip) ||
    uses.some(isUsed) ||
    [...after.configurations.values()].some(
      ({ dhcpRanges, dhcpReservations = [], answers = [] }) =>
        (told === "record" && dhcpRanges.some((range) => isInRange(range, ip))) ||
        dhcpReservations.some((each) => each.ip === ip) ||
        (told !== "record" && answers.some((each) => each.kind === "record" && each.addresses.includes(ip))),
    )
  );
}

function findOwner({ snapshot }: Network, ip: Ip): Host | undefined {
  return [...snapshot.hosts.values()].find((host) => holdsIp(host, ip));
}

function isOnLink({ snapshot }: Network, ip: Ip): boolean {
  return [...snapshot.hosts.values()].some((host) =>
    fixedAddresses(host).some((own) => own.scope === "global" && contains(networkOf(own), ip)),
  );
}
