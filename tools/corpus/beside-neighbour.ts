import { parseFleet } from "#formats/fleet/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type Host,
  type HostConfiguration,
  hostId,
  isVrf,
  leasesOf,
  linkName,
  type Operation,
  operation,
  type Snapshot,
} from "#model/index.js";
import { DEFAULT_PREFIX, formatIp, type Ip, ipv4, offsetIp, prefix } from "#model/ip/index.js";
import { deriveSnapshot, readFormat } from "#simulate/boot/index.js";
import { buildSnapshotWorld, evaluateFlow } from "#simulate/dataplane/index.js";

/** One file, treated as a host's entire configuration. */
export interface HostFile {
  readonly dialect: string;
  readonly path: string;
  readonly tree: ConfigurationTree;
}

/** `part`: the file is fully understood but sets no address reachable over a cable, so it is not a complete host. */
export type Standing =
  { readonly kind: "definite" | "part" } | { readonly kind: "open"; readonly why: string };

/** The neighbour on one of the host's LANs. It leases `own` to the host on request. */
interface Lan {
  readonly own: Ip;
  readonly other: Ip;
  readonly length: number;
}

/** For files that name no port. */
const USUAL_PORT = "enp1s0";
const MATCHED_MAC = /match[\s\S]{0,80}?mac-?address\W+((?:[\da-f]{2}:){5}[\da-f]{2})/i;
const LEASED: Lan = { own: ipv4(0xc6120002), other: ipv4(0xc6120001), length: 24 };
const [HOST, NEIGHBOUR] = [hostId("host"), hostId("neighbour")];

/**
 * Puts a host on a LAN with a neighbour. The result is definite if, on one of the host's ports and with or without one of its VLAN
 * tags, each reaches the other, and neither does without the cable.
 */
export function evaluateBesideNeighbour(file: HostFile): Standing {
  const alone = boot(file, { port: USUAL_PORT, vlan: null, lan: null }).hosts.get(HOST);
  if (alone === undefined) return { kind: "open", why: "the fleet was refused" };
  const doubt = alone.unmodelled.find(({ concerns }) => concerns === undefined);
  const lans = lansOf(alone);
  if (lans.length === 0 && doubt === undefined) return { kind: "part" };
  const ports = alone.links.filter(({ type }) => type.kind === "ethernet" || type.kind === "bridge");
  const vlans = new Set([null, ...alone.links.flatMap(({ type }) => (type.kind === "vlan" ? type.id : []))]);
  const tries = lans.flatMap((lan) =>
    ports.flatMap(({ name }) => [...vlans].map((vlan) => ({ port: name, vlan, lan }))),
  );
  const isDefinite = tries.slice(0, MAX_TRIES).some((wiring) => {
    const snapshot = boot(file, wiring);
    const cut = { ...snapshot, segments: [] };
    return (
      // A link that represents a match has no name that a fleet file accepts.
      snapshot.hosts.size > 0 &&
      isReached(verdicts(snapshot, wiring.lan), alone) &&
      !verdicts(cut, wiring.lan).includes("delivered")
    );
  });
  return isDefinite
    ? { kind: "definite" }
    : {
        kind: "open",
        why: doubt?.message ?? alone.filter?.issue.message ?? "no neighbour is reached at any port",
      };
}

const MAX_TRIES = 200;

/** Locally generated traffic does not use a host's VRF routes, so with a VRF only the neighbour's packets have to arrive. */
function isReached(found: string, { links }: Host): boolean {
  return found === "delivered delivered" || (found === "lost delivered" && links.some(isVrf));
}

function lansOf(host: Host): readonly Lan[] {
  const stated = host.addresses.flatMap(({ ip, length, peer, link }): readonly Lan[] => {
    if (!hasCable(host, link)) return [];
    const first = offsetIp(prefix(ip, length).address, length < 31 ? 1 : 0);
    const gateway = host.routes.find((route) => route.link === link && route.gateway !== null)?.gateway;
    const other = peer ?? (length === 32 ? gateway : findFree(host, first));
    return other === null || other === undefined ? [] : [{ own: ip, other, length }];
  });
  return [...(leasesOf(host).length > 0 ? [LEASED] : []), ...stated.slice(0, 4)];
}

function findFree(host: Host, from: Ip): Ip {
  return host.addresses.some(({ ip }) => ip === from) ? findFree(host, offsetIp(from, 1)) : from;
}

function hasCable({ links }: Host, name: string): boolean {
  const kind = links.find((link) => link.name === name)?.type.kind;
  return kind === "bridge"
    ? links.some(({ master }) => master === name)
    : kind !== "dummy" && kind !== "loopback" && kind !== "vrf";
}

interface Wiring {
  readonly port: string;
  readonly vlan: number | null;
  readonly lan: Lan | null;
}

function boot({ dialect, path, tree }: HostFile, wiring: Wiring): Snapshot {
  const ports = [
    { host: HOST, link: wiring.port },
    { host: NEIGHBOUR, link: "eth0" },
  ];
  // What `init` would report for the NIC that the file matches.
  const mac = MATCHED_MAC.exec(tree.read(path) ?? "")?.[1];
  const macs = mac === undefined ? {} : { [USUAL_PORT]: mac };
  const hosts = { [HOST]: { configuration: [{ [dialect]: path }], macs }, [NEIGHBOUR]: {} };
  const read = parseFleet(
    JSON.stringify({ version: 1, name: "corpus", hosts, segments: { lan: { ports } } }),
    "fleet",
  );
  const entry = read.ok ? read.value.fleet.hosts[0]?.configuration[0] : undefined;
  if (!read.ok || entry === undefined) return { hosts: new Map(), segments: [] };
  const configurations = new Map([
    [HOST, readFormat(tree, entry)],
    [NEIGHBOUR, neighbourOf(wiring)],
  ]);
  return deriveSnapshot(read.value.fleet, configurations).snapshot;
}

function neighbourOf({ vlan, lan }: Wiring): HostConfiguration {
  if (lan === null) return emptyConfiguration();
  const lower = linkName("eth0");
  const link = vlan === null ? lower : linkName("tagged");
  const tagged =
    vlan === null ? [] : [operation.link({ name: link, type: { kind: "vlan", id: vlan, lower } })];
  const operations: readonly Operation[] = [
    { kind: "link-up", link: lower },
    ...tagged.map((each) => ({ kind: "link-add", link: each }) as const),
    { kind: "link-up", link },
    { kind: "address-add", address: operation.address({ link, ip: lan.other, length: lan.length }) },
    { kind: "route-add", route: operation.route({ destination: DEFAULT_PREFIX, link }) },
  ];
  const source = { file: formatIp(lan.other), line: 1, column: 1 };
  return {
    ...emptyConfiguration(),
    steps: operations.map((each) => ({ operation: each, source, unit: "neighbour", onRefusal: "continue" })),
    dhcpReservations: lan === LEASED ? [{ macs: [], name: HOST, ip: lan.own, source }] : [],
  };
}

function verdicts(snapshot: Snapshot, { own, other }: Lan): string {
  const world = buildSnapshotWorld(snapshot);
  return [other, own].map((to, host) => evaluateFlow(world, { host, to }, false).verdicts.join()).join(" ");
}
