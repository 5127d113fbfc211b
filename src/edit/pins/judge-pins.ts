import { holds, leaves, type MovedAddress } from "#edit/firewall/index.js";
import type { PinKind } from "#formats/pins/index.js";
import { valueOfIp } from "#model/filter/index.js";
import { holdsIp, hostId, indexHomes, listRemoteServers, networkOf, roleOf, viewOf } from "#model/index.js";
import { contains, familyOf, type Ip, isIPv6, parseIp } from "#model/ip/index.js";
import { readRules } from "#plan/differential/index.js";
import type { LostUse, Pin } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { Searched } from "./find-pins.js";
import { type Losses, parseSpan } from "./losses.js";

/** One address, network or range of a setting, which the change makes stale. */
interface StaleWord {
  readonly pin: Pin;
  readonly kind: PinKind;
  readonly old: string;
}

interface ScannedChange extends NetworkEnds {
  readonly losses: Losses;
  readonly searched: readonly Searched[];
}

type Effect = LostUse["effect"] | null;

/** These name who may connect. Nobody connects to an address because it is listed there. */
const ALLOW_LISTS: readonly PinKind[] = ["nfs-export", "access", "firewall", "network-policy"];
/** Of dnsmasq, OpenWrt, ISC's server and Kea. */
const RESERVATION = /^(?:dhcp-host|host|fixed-address6?|ip-address(?:es)?)$/;

/** What a stale reference costs. It is a certain loss only if something is known to follow it, and null if nothing would. */
export function judgePin(word: StaleWord, change: ScannedChange): Effect {
  const { pin, kind, old } = word;
  if (isIdle(word, change)) return null;
  if (isOpenSocket(pin)) return hasClients(word, change) ? "cuts-off" : "may-cut-off";
  if (kind === "resolver" && mayBeRewritten(word, change)) return "may-cut-off";
  const span = parseSpan(old);
  // A setting that points at one address simply breaks. A list of clients or peers, or a range, can hold the old and
  // the new address at once, so the operator may have prepared it already.
  const mayNameBoth = ALLOW_LISTS.includes(kind) || kind === "bgp-peer" || span?.from !== span?.to;
  if (span === null || !mayNameBoth) return "cuts-off";
  const movers = [...change.losses.moves.values()]
    .map((move) => ({ ...move, to: move.to ?? findNextSource(move, change) }))
    .filter((move) => leaves(span, move, []));
  const shutOut = movers.filter((move) => !isPrepared(pin, move, change.searched));
  if (movers.length > 0 && shutOut.length === 0) return null;
  const isKnown = !ALLOW_LISTS.includes(kind) || shutOut.some(({ to }) => to !== null);
  return isKnown || isForwardedTo(word, change.before) ? "cuts-off" : "may-cut-off";
}

/**
 * Whether nothing would follow a stale reference, so that it must not stop a plan. The old address stays in `tls-san`
 * on purpose. A deny-list only keeps someone out. A DHCP reservation for an address that its owner gives up has no
 * client left. `known_hosts` and a workstation's /etc/hosts serve only what the operator types.
 */
function isIdle({ pin, kind, old }: StaleWord, change: ScannedChange): boolean {
  const { key = "", place } = pin;
  if (kind === "known-hosts" || /tls-san|extraSANs|^deny$/.test(key) || place.endsWith("hosts.deny"))
    return true;
  if (kind === "hosts") return isOfWorkstation(pin, change.before);
  const ip = parseIp(old);
  if (kind === "dhcp" && (RESERVATION.test(key) || place.endsWith("ethers")))
    return ip !== null && change.losses.moves.has(ip);
  return isOfNodeStatus(pin, kind, change);
}

function isOfWorkstation({ hosts, place }: Pin, { fleet }: Network): boolean {
  const operator = fleet?.hosts.find(({ id, role }) => id === fleet.operator && role === "other");
  if (fleet === null || operator === undefined) return false;
  const owners = hosts.length > 0 ? hosts : [indexHomes(fleet.hosts)(place)];
  return owners.every((host) => host === operator.id);
}

/** Whether a Service's status has the addresses of nodes. ServiceLB writes those itself (k3s, pkg/cloudprovider/servicelb.go). */
export function isOfNodeStatus({ place, key, names }: Pin, kind: PinKind, { before }: NetworkEnds): boolean {
  if (kind !== "service" || key !== "ip" || !place.startsWith("Service ")) return false;
  return names.every(({ old }) => {
    const ip = parseIp(old);
    return ip !== null && isOfNode(ip, before);
  });
}

function isOfNode(ip: Ip, { fleet, snapshot }: Network): boolean {
  return [...snapshot.hosts.values()].some(
    (host) => holdsIp(host, ip) && fleet?.clusters.some((cluster) => roleOf(cluster, host.id) !== null),
  );
}

/** Whether a reference is a socket that a scan found open, and not a setting that opens one. */
export function isOpenSocket({ place, line }: Pin): boolean {
  return line === undefined && /^(?:tcp|udp) port \d+$/.test(place);
}

/** The other addresses of that family at which the program of an open socket listens on its port. */
export function listSiblings(pin: Pin, host: string, searched: readonly Searched[]): readonly Ip[] {
  const own = pin.names.flatMap(({ old }) => parseIp(old) ?? []);
  return searched
    .filter((each) => each.host === host)
    .flatMap(({ found }) => found.flatMap(({ place, lines }) => (place === pin.place ? lines : [])))
    .flatMap(({ key, addresses }) => (key === pin.key ? addresses : []))
    .flatMap((word) => parseIp(word) ?? [])
    .filter((ip) => !own.includes(ip) && own.some((each) => isIPv6(each) === isIPv6(ip)));
}

/**
 * Whether an open socket has a client that would certainly lose it. Two kinds of program do not count. One on a node
 * that only its own cluster talks to is most likely a pod, which the run replaces. One that also listens on other
 * addresses may open a socket for the new address by itself.
 */
function hasClients({ pin, old }: StaleWord, { before, searched }: ScannedChange): boolean {
  const clusters = before.fleet?.clusters ?? [];
  const isOfCluster = (ip: Ip): boolean =>
    isOfNode(ip, before) || clusters.some(({ podCidr }) => contains(podCidr, ip));
  return pin.hosts
    .filter((host) => listSiblings(pin, host, searched).length === 0)
    .flatMap((host) => before.snapshot.hosts.get(hostId(host))?.traffic?.connections ?? [])
    .filter(
      ({ server, port }) => server === parseIp(old) && pin.place === `${port.protocol} port ${port.number}`,
    )
    .some(({ client, server }) => !isOfCluster(client) || !isOfCluster(server));
}

/** `resolv.conf` is usually made from the network files, so it loses a server that the change takes out of those. */
function mayBeRewritten({ pin, old }: StaleWord, { before, after }: NetworkEnds): boolean {
  const states = ({ configurations }: Network, host: string): boolean =>
    listRemoteServers(configurations.get(hostId(host))?.dns).some(({ ip }) => ip === parseIp(old));
  return (
    pin.place.endsWith("/resolv.conf") &&
    pin.hosts.length > 0 &&
    pin.hosts.every((host) => states(before, host) && !states(after, host))
  );
}

/** A host that gives up its first address in a subnet sends from the next one there. */
function findNextSource({ host, from }: MovedAddress, { before, after }: NetworkEnds): Ip | null {
  const [old = [], kept = []] = [before, after].map(({ snapshot }) => {
    const state = snapshot.hosts.get(host);
    return state && viewOf(state, familyOf(from)).addresses.filter((own) => contains(networkOf(own), from));
  });
  return old[0]?.ip === from ? (kept[0]?.ip ?? null) : null;
}

/** Whether each copy of a file names the new address too. A network that has both addresses was not added for it. */
function isPrepared({ hosts, place, key }: Pin, move: MovedAddress, searched: readonly Searched[]): boolean {
  const namesNew = (word: string): boolean => {
    const span = parseSpan(word);
    return span !== null && holds(span, move.to) && !holds(span, move.from);
  };
  return searched
    .filter(({ host }) => hosts.length === 0 || (host !== null && hosts.includes(host)))
    .flatMap(({ found }) => found.filter((each) => each.place === place))
    .every(({ lines }) =>
      // A NixOS module holds the settings of many programs.
      lines.some((line) => (!place.endsWith(".nix") || line.key === key) && line.addresses.some(namesNew)),
    );
}

/** A scan does not tell a port forward from a rule that admits a client, but the loaded rules do. */
function isForwardedTo({ kind, old }: StaleWord, { snapshot }: Network): boolean {
  const ip = parseIp(old);
  if (kind !== "firewall" || ip === null) return false;
  return [...snapshot.hosts.values()].some((host) =>
    readRules(viewOf(host, familyOf(ip))).translations.includes(valueOfIp(ip)),
  );
}
