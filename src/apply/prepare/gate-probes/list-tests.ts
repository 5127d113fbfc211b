import { addressOfDnsServer } from "#model/dns/index.js";
import type { HostId, Snapshot } from "#model/index.js";
import { contains, formatIp, parsePrefix } from "#model/ip/index.js";
import {
  API_PORT,
  type ClusterNode,
  gatedPortsBetween,
  nodeAddressesOf,
  portsBetween,
} from "#model/nodes/index.js";
import { nameTarget, PUBLIC_DOMAIN, readCellTarget, sizedCell } from "#model/probes/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { type FindStated, mayStop } from "#plan/review/index.js";
import type { Endpoint, HostEndpoints } from "./endpoints.js";
import type { FleetSurvey } from "./survey.js";

/** A cell that has to work if another one of its sender worked before the run. Usually both are the same. */
export interface UseTest {
  /** `path`: packets that the model follows. The others also need a program or a machine that it does not know. */
  readonly use: "path" | "cluster" | "quorum" | "gateway" | "dns";
  readonly from: HostId;
  readonly to: string;
  readonly before: string;
  readonly stated: ReturnType<FindStated>;
}

/** A fleet at one gate. */
export interface GateScene {
  /** After the proved phases. */
  readonly state: Snapshot;
  readonly survey: FleetSurvey;
  readonly nodes: ReadonlyMap<HostId, ClusterNode>;
  /** The nodes whose ports a node tries. */
  readonly partners: ReadonlyMap<HostId, readonly HostId[]>;
  /** The TCP ports of corosync and Ceph that a host tries, as `ADDRESS:PORT`. */
  readonly quorumPorts: ReadonlyMap<HostId, readonly string[]>;
  readonly endpoints: ReadonlyMap<HostId, HostEndpoints>;
  /** Each with the address that it had before the run. */
  readonly virtualAddresses: Targets;
  /** Single addresses that invariants name. */
  readonly named: readonly string[];
  /** A change of IPv6 addresses is under way, so a host's gateway may be behind or ahead. */
  readonly movesIpv6: boolean;
  readonly findStated: FindStated;
  /** The hosts that lose a DNS server in a proved phase, and learn its new address in their guarded step. */
  readonly dnsGap: ReadonlySet<string>;
  /** The guarded steps that are active by then. */
  readonly done: ReadonlyMap<string, GuardedStep>;
}

type Targets = readonly (readonly [to: string, before: string])[];

/** Everything that one host sends to another. To itself it sends only pings, which show that it still has its addresses. */
export function listPairTests(scene: GateScene, from: HostId, to: HostId): readonly UseTest[] {
  const [own, others] = [endpointsIn(scene, from), endpointsIn(scene, to)];
  const known = others.find(({ origin, isOfPods }) => origin !== null && !isOfPods)?.origin;
  // Between an old and a new IPv6 prefix there is only the router, which changes last.
  const isMoving = [from, to].some((host) => givesUp(scene, host).some(({ isIpv6 }) => isIpv6));
  const left = givesUp(scene, from).filter((old) => own.every(({ origin }) => origin !== old.origin));
  const wanted = others.filter((target) => left.every(({ network }) => network !== target.network));
  return wanted.flatMap((target) => {
    const near = own.find(({ network }) => network === target.network);
    const isNew = target.origin === null || (target.isIpv6 && (isMoving || near?.origin === null));
    const origin = target.origin !== null && near?.origin !== null ? target.origin : (known ?? target.origin);
    if (origin === null || (isNew && near === undefined)) return [];
    const stated = scene.findStated(from, target.address, to);
    const ping = testsOf("path", from, [[target.address, origin.address]], stated);
    if (from === to || isNew) return ping;
    return [
      ...ping,
      ...testsOf("path", from, listSized(from, own, target), stated),
      ...testsOf("cluster", from, listPorts(scene, [from, to], target), stated),
    ];
  });
}

function endpointsIn({ endpoints, done }: GateScene, host: HostId): readonly Endpoint[] {
  return endpoints.get(host)?.[done.has(host) ? "changed" : "waiting"] ?? [];
}

/** The addresses of a host whose networks it has left by now. */
function givesUp(scene: GateScene, host: HostId): readonly Endpoint[] {
  const own = endpointsIn(scene, host);
  return (scene.endpoints.get(host)?.waiting ?? []).filter((old) =>
    own.every(({ network }) => network !== old.network),
  );
}

function testsOf(
  use: UseTest["use"],
  from: HostId,
  targets: Targets,
  stated: UseTest["stated"],
): readonly UseTest[] {
  return targets.map(([to, before]) => ({ use, from, to, before, stated }));
}

function listSized(from: HostId, own: readonly Endpoint[], target: Endpoint): Targets {
  const source =
    own.find(({ network }) => network === target.network) ??
    own.find(({ isIpv6, isOfPods }) => isIpv6 === target.isIpv6 && isOfPods === target.isOfPods);
  if (!source?.origin || target.origin === null) return [];
  const sized = ({ address, mtu }: NonNullable<Endpoint["origin"]>, most: number): string =>
    sizedCell({ from, to: address, expected: "any" }, Math.min(mtu, most)).to;
  return [[sized(target, source.mtu), sized(target.origin, source.origin.mtu)]];
}

function listPorts(
  scene: GateScene,
  [from, to]: readonly [HostId, HostId],
  { address, origin }: Endpoint,
): Targets {
  if (!scene.partners.get(from)?.includes(to)) return [];
  const node = scene.nodes.get(to);
  const [ip = null] = nodeAddressesOf(node?.host);
  if (ip === null || origin?.address !== formatIp(ip)) return [];
  const sender = scene.nodes.get(from);
  // Cilium listens on the address that the node had when its agent started; pkg/health/server/server.go, getAddresses.
  const ports =
    address === origin.address
      ? gatedPortsBetween(sender, node)
      : portsBetween(sender, node).map(({ number }) => number);
  return ports.map((number) => [withPort(address, number), withPort(origin.address, number)]);
}

/** The `to` of a cell that connects. */
export function withPort(address: string, port: number): string {
  return `${address.includes(":") ? `[${address}]` : address}:${port}`;
}

function unchanged(target: string): Targets[number] {
  return [target, target];
}

/** Stands for the networks behind a default route when invariants are matched; nothing is sent to it. */
const OUTSIDE = "0.0.0.0";

/** What a host needs besides its peers: gateways, virtual addresses, addresses that invariants name, quorums and DNS. */
export function listHostTests(scene: GateScene, from: HostId): readonly UseTest[] {
  const isNode = scene.nodes.has(from);
  const test = (address: string, ofNodes: readonly string[]): readonly UseTest[] =>
    testsOf(
      "path",
      from,
      [address, ...(isNode ? ofNodes : [])].map(unchanged),
      scene.findStated(from, address),
    );
  const gateways = listGateways(scene, from);
  const mayLeave = [OUTSIDE, ...gateways.slice(0, 1)].some((each) => mayStop(scene.findStated(from, each)));
  const needsIpv6 =
    !scene.movesIpv6 &&
    !mayStop(scene.findStated(from, "::")) &&
    endpointsIn(scene, from).some(({ isIpv6 }) => isIpv6);
  const routed = needsIpv6 ? ["IPv4", "IPv6"] : ["IPv4"];
  const defaults = mayLeave ? [] : routed.map((family) => nameTarget("gateway", family));
  return [
    ...testsOf("gateway", from, defaults.map(unchanged), undefined),
    ...gateways.flatMap((address) => test(address, [nameTarget("from-pod", address)])),
    ...scene.virtualAddresses.flatMap(([address, old]) =>
      testsOf(
        "path",
        from,
        [
          [address, old],
          ...(isNode ? [[withPort(address, API_PORT), withPort(old, API_PORT)] as const] : []),
        ],
        scene.findStated(from, address),
      ),
    ),
    ...scene.named.flatMap((address) =>
      scene.findStated(from, address) === "delivered" ? test(address, []) : [],
    ),
    ...(scene.quorumPorts.get(from) ?? []).flatMap((to) =>
      testsOf("quorum", from, [unchanged(to)], scene.findStated(from, readCellTarget(to).address)),
    ),
    ...listDnsTests(scene, from),
  ];
}

/** A host-gw node has a route through every other node, and those are peers. */
const MAX_GATEWAYS = 4;

function listGateways(scene: GateScene, from: HostId): readonly string[] {
  const networks = endpointsIn(scene, from).flatMap(({ network, isOfPods }) =>
    isOfPods ? [] : (parsePrefix(network) ?? []),
  );
  const routes = [scene.state.hosts.get(from), scene.survey.get(from)?.state].map((host) =>
    (host?.routes ?? []).filter(
      ({ gateway }) => gateway !== null && networks.some((each) => contains(each, gateway)),
    ),
  );
  const widestFirst = (routes.find(({ length }) => length > 0) ?? []).toSorted(
    (a, b) => a.destination.length - b.destination.length,
  );
  return [...new Set(widestFirst.flatMap(({ gateway }) => gateway ?? []))]
    .slice(0, MAX_GATEWAYS)
    .map(formatIp);
}

function listDnsTests({ survey, done, dnsGap, findStated }: GateScene, from: HostId): readonly UseTest[] {
  if (dnsGap.has(from) && !done.has(from)) return [];
  const { servers = [], search = [], asked = [] } = survey.get(from)?.resolver ?? {};
  const added = done.get(from)?.newDnsServers ?? [];
  const used = added.length > 0 ? added : servers;
  const kept = used.filter((server) => !mayStop(findStated(from, addressOfDnsServer(server))));
  if (asked.length === 0 || (kept.length === 0 && used.length > 0)) return [];
  const targets = [
    nameTarget("own-dns", "any"),
    ...(kept.length === used.length ? [nameTarget("own-dns", "all")] : []),
    ...[...search, PUBLIC_DOMAIN].map((domain) => nameTarget("names", domain)),
  ];
  return testsOf("dns", from, targets.map(unchanged), undefined);
}
