import {
  type Address,
  findPlug,
  type Host,
  type HostId,
  indexSockets,
  isDescribedByFacts,
  plugText,
  type Snapshot,
  type Sockets,
} from "#model/index.js";
import {
  contains,
  formatIp,
  formatPrefix,
  hostsDownward,
  type Ip,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { routeTo } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type CompiledHost, compileHost } from "#simulate/dataplane/index.js";
import { caveat } from "./messages.js";

/**
 * Networks behind other hosts that a host treats as on-link once its prefix is wider. Fleet hosts in them are checked like all others,
 * but most networks contain more hosts.
 */
export function findOnLinkCaveats(before: Network, after: Network): readonly Caveat[] {
  const movers = [...after.snapshot.hosts.values()].flatMap((young) => {
    const old = before.snapshot.hosts.get(young.id);
    if (old === undefined || !isWider(old, young)) return [];
    return [{ host: young, was: compileHost(old), is: compileHost(young) }];
  });
  if (movers.length === 0) return [];
  const sockets = indexSockets(before.snapshot.segments);
  return findNetworks(before.snapshot, sockets).flatMap((far) => {
    const swallowed = movers.flatMap((mover) => gatewayLost(mover, far, sockets) ?? []);
    const [first] = swallowed;
    if (first === undefined) return [];
    const by = { owner: far.owner, gateway: formatIp(first.gateway) };
    return [
      caveat.onLink(
        swallowed.map(({ host }) => host),
        formatPrefix(far.network),
        by,
      ),
    ];
  });
}

function isWider(old: Host, young: Host): boolean {
  const lengths = new Map(
    old.addresses.filter(({ peer }) => peer === null).map(({ ip, length }) => [ip, length]),
  );
  return young.addresses.some(
    ({ ip, length }) =>
      lengths.get(ip) !== length &&
      !old.addresses.some((own) => own.length <= length && contains(networkOf(own), ip)),
  );
}

/** A host whose prefix becomes wider. */
interface Mover {
  readonly host: Host;
  readonly was: CompiledHost;
  readonly is: CompiledHost;
}

interface FarNetwork {
  readonly owner: HostId;
  readonly network: Prefix;
  /** The wire that it is on; null if no other fleet host is on it. */
  readonly wire: string | null;
  /** An address there that no host of the fleet has. */
  readonly stranger: Ip;
}

/** The distinct networks on wires. A host's networks for its own pods or containers are not on a wire. */
function findNetworks({ hosts }: Snapshot, sockets: Sockets): readonly FarNetwork[] {
  const owned = new Set([...hosts.values()].flatMap(({ addresses }) => addresses.map(({ ip }) => ip)));
  const legs = [...hosts.values()].flatMap((host) =>
    host.addresses.flatMap((address) => {
      const plug = findPlug(host, address.link, sockets);
      if (plug === null && !isDescribedByFacts(host)) return [];
      return [{ owner: host.id, network: networkOf(address), wire: plug === null ? null : plugText(plug) }];
    }),
  );
  const once = new Map(legs.map((leg) => [`${formatPrefix(leg.network)} ${leg.wire}`, leg]));
  return [...once.values()].flatMap((leg) => {
    const stranger = findStranger(leg.network, owned);
    return stranger === null ? [] : [{ ...leg, stranger }];
  });
}

function findStranger(network: Prefix, owned: ReadonlySet<Ip>): Ip | null {
  for (const address of hostsDownward(network)) if (!owned.has(address)) return address;
  return null;
}

/** The next hop that a host used for a network that it now wrongly treats as on-link. */
function gatewayLost(
  { host, was, is }: Mover,
  { network, wire, stranger }: FarNetwork,
  sockets: Sockets,
): { readonly host: HostId; readonly gateway: Ip } | null {
  const isCovered = host.addresses.some(
    (own) => own.length < network.length && contains(networkOf(own), network.address),
  );
  const [old, young] = isCovered ? [routeTo(was, stranger), routeTo(is, stranger)] : [null, null];
  if (!old?.gateway || young === null || young.gateway !== null || young.link === null) return null;
  const plug = findPlug(host, young.link, sockets);
  return plug !== null && plugText(plug) === wire ? null : { host: host.id, gateway: old.gateway };
}

function networkOf({ ip, length }: Pick<Address, "ip" | "length">): Prefix {
  return prefix(ip, length);
}
