import {
  type Address,
  distinctBy,
  fixedAddresses,
  type Host,
  type HostId,
  holdsIp,
  networkOf,
  type Source,
} from "#model/index.js";
import { contains, type Ip, isIPv6, UNSPECIFIED } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import { findSameOffer, listClientsOf, listOffers } from "./offers.js";
import type { FileEvidence, FlowUse, LeaseUse, OfferUse, Use } from "./use.js";

/** The first address of a range, or a reserved one. */
interface Served {
  readonly client: Ip;
  readonly evidence: FileEvidence;
}

/**
 * The DHCP servers and clients that a change keeps, and the DNS servers in the fleet that those servers go on handing out. Of the ranges
 * in `named`, only dnsmasq's count: ISC's server and Kea receive through raw sockets, which no firewall rule sees.
 */
export function listLeases(ends: NetworkEnds, named: readonly Use[]): readonly Use[] {
  const { before, after } = ends;
  const scanned = named.flatMap((use) =>
    use.kind === "range" && use.evidence.key === "dhcp-range" ? use : [],
  );
  const ofHosts = [...before.snapshot.hosts.values()].flatMap((old) => {
    const next = after.snapshot.hosts.get(old.id);
    if (next === undefined) return [];
    const own = scanned.flatMap(({ host, first: client, evidence }) =>
      host === old.id ? { client, evidence } : [],
    );
    const [was = [], is = []] = [before, after].map((end) => [...listServed(end, old.id), ...own]);
    const servers = was.flatMap(({ client, evidence }) => {
      const lease = buildLease([old, next], "server", client, evidence);
      return lease && is.some((each) => contains(networkOf(lease.own.after), each.client)) ? lease : [];
    });
    const clients = old.routes.flatMap(({ protocol, gateway }) =>
      protocol === "dhcp" && gateway !== null
        ? (buildLease([old, next], "client", gateway, { kind: "lease" }) ?? [])
        : [],
    );
    return [
      ...distinctBy([...servers, ...clients], ({ role, own }) => `${role} ${own.before.link}`),
      ...distinctBy(servers, ({ own }) => own.before.ip).map(
        ({ host, peer: client }): Use => ({ kind: "internet", host, client, evidence: { kind: "lease" } }),
      ),
      ...listToldServers(ends, old, next),
    ];
  });
  return [...ofHosts, ...listOfferUses(ends)];
}

function listOfferUses({ before, after }: NetworkEnds): readonly OfferUse[] {
  const later = listOffers(after);
  return listOffers(before).map((offer) => {
    const next = findSameOffer(later, offer) ?? null;
    const staying = listClientsOf(after, next ?? offer);
    return {
      kind: "offer",
      host: offer.host,
      before: offer,
      after: next,
      clients: listClientsOf(before, offer).filter((id) => staying.includes(id)),
      evidence: evidenceAt(before, offer.source),
    };
  });
}

/**
 * One client for each range and reservation that a host serves. The ranges of NetworkManager's shared connections are
 * left out. It opens the firewall for them by itself, so rules that seem to drop their DHCP do no harm.
 */
function listServed(network: Network, id: HostId): readonly Served[] {
  const { dhcpRanges = [], dhcpReservations = [] } = network.configurations.get(id) ?? {};
  if (dhcpRanges.length + dhcpReservations.length === 0) return [];
  const entries = network.fleet?.hosts.find((host) => host.id === id)?.configuration ?? [];
  const shares = entries.some(({ dialect }) => dialect === "networkmanager");
  return [
    ...dhcpRanges.flatMap(({ link, first: ip, source }) => (shares && link !== null ? [] : { ip, source })),
    ...dhcpReservations,
  ].map(({ ip, source }) => ({ client: ip, evidence: evidenceAt(network, source) }));
}

function evidenceAt(network: Network, source: Source): FileEvidence {
  const { file: place, line } = network.placeOf(source);
  return { kind: "file", purpose: "dhcp", on: null, place, line };
}

function buildLease(
  [old, next]: readonly [Host, Host],
  role: LeaseUse["role"],
  peer: Ip,
  evidence: LeaseUse["evidence"],
): LeaseUse | null {
  const [before, after] = [findNear(old, peer), findNear(next, peer)];
  if (before === undefined || after === undefined || isIPv6(peer)) return null;
  const port = { protocol: "udp", number: role === "server" ? 67 : 68 } as const;
  return { kind: "lease", host: old.id, role, own: { before, after }, peer, port, evidence };
}

function findNear(host: Host, peer: Ip): Address | undefined {
  return fixedAddresses(host).find((own) => contains(networkOf(own), peer));
}

function listToldServers({ before, after }: NetworkEnds, old: Host, next: Host): readonly FlowUse[] {
  const [was = [], is = []] = [before, after].map(({ configurations }, at) => {
    const [only, ...others] = configurations.get(old.id)?.dnsmasq ?? [];
    // The options of one entry may apply to the ranges of another.
    return (only === undefined || others.length > 0 ? [] : only.told).flatMap(
      ({ client, servers, source }) => {
        const own = findNear(at === 0 ? old : next, client);
        return own === undefined
          ? []
          : servers.map((ip) => ({ client, own, source, server: ip === UNSPECIFIED ? own.ip : ip }));
      },
    );
  });
  return was
    .filter(({ client, server }) =>
      is.some((each) => each.server === server && contains(networkOf(each.own), client)),
    )
    .filter(({ server }) => [...before.snapshot.hosts.values()].some((host) => holdsIp(host, server)))
    .map(({ client, server, source }) => ({
      kind: "flow",
      host: old.id,
      from: { kind: "address", ip: client },
      to: { kind: "address", ip: server },
      port: { protocol: "udp", number: 53 },
      isTold: true,
      evidence: evidenceAt(before, source),
    }));
}
