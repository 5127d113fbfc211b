import { distinctBy, type Host, type HostId, hostId, isUnread, type Snapshot } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import {
  type BalancedService,
  type Balancers,
  isInRange,
  listHeld,
  type MovingAddress,
  nameObject,
} from "#model/pools/index.js";
import { type ArpAnswers, countHolders, type HolderSighting, isUnanswered } from "#model/probes/index.js";
import { fewQuoted, quotedAnd } from "#model/text/index.js";

/** A running network, and the addresses that move in it. */
interface Elections {
  readonly snapshot: Snapshot;
  readonly balancers?: Balancers | undefined;
  readonly moving: readonly MovingAddress[];
  /** Missing if no requests were sent. */
  readonly replies?: ArpAnswers["ofServices"];
}

/** A Service whose address no node answers for in layer 2, or several. */
export interface MisheldService {
  /** `NAMESPACE/NAME`. */
  readonly name: string;
  readonly address: MovingAddress;
  /** Empty, or at least two. */
  readonly holders: readonly string[];
  /** What shows it: replies to ARP, the hosts' interfaces, or MetalLB's ServiceL2Status. */
  readonly seenIn: "arp" | "interfaces" | "status";
  /** The node that MetalLB has elected, if it has none of the interfaces on which it may answer. */
  readonly mute?: { readonly host: HostId; readonly interfaces: readonly string[] };
}

type Holding = Pick<MisheldService, "holders" | "seenIn" | "mute">;

/**
 * The Services with several holders, and those with a ready endpoint and none. Replies to ARP count before what a program reports: MetalLB
 * keeps a status while its node cannot answer, and two speakers that both answer share one.
 */
export function findMisheldServices(network: Elections): readonly MisheldService[] {
  const found = (network.balancers?.services ?? [])
    .filter(({ isInLayer2, object }) => isInLayer2 && object.server !== null)
    .flatMap((service) =>
      network.moving
        .filter(({ ip, isOfService }) => isOfService && service.assigned.includes(ip))
        .flatMap((address) => {
          const stated = readState(service, address, network);
          const holding = readReplies(address.ip, network, stated) ?? stated;
          if (holding === null || holding.holders.length === 1) return [];
          const isNeeded = service.object.reported?.isReady === true && !service.isRouted;
          return holding.holders.length > 0 || isNeeded
            ? { name: nameObject(service.object), address, ...holding }
            : [];
        }),
    );
  return distinctBy(found, ({ name }) => name);
}

/** null if they do not tell. */
function readReplies(ip: Ip, { snapshot, replies = [] }: Elections, stated: Holding | null): Holding | null {
  const own = replies.filter((reply) => reply.ip === ip);
  if (own.length === 0) return null;
  const count = countHolders(
    [...snapshot.hosts.values()].map(
      (host): HolderSighting => ({
        observer: host.id,
        isHolder: listHeld(host, ip).length > 0,
        macs: own.find(({ observer }) => observer === host.id)?.macs ?? null,
        ownMacs: host.links.flatMap(({ mac }) => mac ?? []),
      }),
    ),
  );
  if (isUnanswered(count)) return { holders: [], seenIn: "arp", ...(stated?.mute && { mute: stated.mute }) };
  return count.isHeard ? { holders: count.holders, seenIn: "arp" } : null;
}

/** null if the snapshot does not tell. */
function readState(service: BalancedService, address: MovingAddress, network: Elections): Holding | null {
  if (address.program === "MetalLB") return readStatus(service, network.snapshot);
  if (address.program !== "kube-vip") return null;
  const { snapshot, balancers } = network;
  const { ip, candidates } = address;
  const holders = candidates.filter((id) => isHolder(snapshot.hosts.get(id), ip));
  // Another load balancer may serve a Service that has not asked kube-vip for its address.
  const isOwn =
    service.requested.includes(ip) ||
    balancers?.pools.some(({ ranges }) => ranges.some((range) => isInRange(range, ip))) === true;
  const isKnown = candidates.length > 0 && candidates.every((id) => isRead(snapshot.hosts.get(id)));
  return holders.length > 0 || (isOwn && isKnown) ? { holders, seenIn: "interfaces" } : null;
}

function isHolder(host: Host | undefined, ip: Ip): boolean {
  return isRead(host) && listHeld(host, ip).length > 0;
}

function isRead(host: Host | undefined): host is Host {
  return host !== undefined && !isUnread(host);
}

/** MetalLB never answers on a port of a bond or bridge (internal/layer2/announcer.go). */
function readStatus({ object }: BalancedService, { hosts }: Snapshot): Holding | null {
  const speakers = object.reported?.speakers;
  if (speakers === undefined) return null;
  const holders = [...new Set(speakers.map(({ node }) => node))];
  const { node = "", interfaces = [] } = speakers[0] ?? {};
  const host = holders.length === 1 && interfaces.length > 0 ? hosts.get(hostId(node)) : undefined;
  if (!isRead(host) || host.links.some(({ name, master }) => master === null && interfaces.includes(name)))
    return { holders, seenIn: "status" };
  return { holders: [], seenIn: "status", mute: { host: host.id, interfaces } };
}

/** What is wrong, in sentences. */
export function describeMisheld({ name, address, holders, seenIn, mute }: MisheldService): string {
  const what = `\`${formatIp(address.ip)}\` of the Service \`${name}\``;
  if (holders.length > 0)
    return `${quotedAnd(holders)} each ${seenIn === "arp" ? "answer ARP for" : "announce"} ${what}.`;
  const none = `No node ${seenIn === "arp" ? "answers ARP for" : "announces"} ${what}, which has a ready endpoint.`;
  if (mute === undefined) return none;
  return `${none} MetalLB has elected \`${mute.host}\`, where it cannot answer on ${fewQuoted(mute.interfaces)}.`;
}

/** What to do about it, in sentences. */
export function adviseOnMisheld({ address: { program }, holders, mute }: MisheldService): string {
  if (mute !== undefined)
    return `Add the interface that has the address of \`${mute.host}\` to \`interfaces\` of the L2Advertisement.`;
  const unless = "Unless a failover was under way,";
  if (program === "MetalLB")
    return holders.length > 0
      ? `${unless} the speakers cannot reach each other. Allow TCP and UDP port 7946 between the nodes.`
      : `${unless} read the Service's events with \`kubectl describe service\`. With \`externalTrafficPolicy\` set to \`Local\`, a node that MetalLB may use must have one of its pods.`;
  return holders.length > 0
    ? `${unless} a former holder has kept the address. Compare with the holder of its Lease: \`kubectl get leases -A\`.`
    : `${unless} read the logs of the pods of ${program ?? "its load balancer"}.`;
}
