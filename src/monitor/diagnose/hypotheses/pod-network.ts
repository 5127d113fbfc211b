import {
  factsOfService,
  familyOfHost,
  findFlannels,
  type Group,
  grouped,
  type Host,
  isFlannelVxlanName,
  type Link,
  MAIN_TABLE,
  networkOf,
  type Operation,
  operation,
  podLengthsOf,
  type Route,
  restartFlannelPod,
  roleOf,
  routeText,
} from "#model/index.js";
import {
  contains,
  formatIp,
  formatPrefix,
  type Ip,
  type Prefix,
  prefix,
  samePrefix,
} from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { shellQuote } from "#model/text/index.js";
import type { SceneFact } from "../scene/fact.js";
import { type SceneFlow, touches } from "../scene/flows.js";
import { termsOn } from "../scene/routers.js";
import { isRead, type Scene } from "../scene/scene.js";
import { fixed, type Hypothesis, type Suspect, some } from "./hypothesis.js";

/** Missing entries that flannel should have created on each node for every other node. */
export const suspectPodNetwork: Suspect = (scene, { symptoms }) =>
  grouped([...scene.nodes.values()], ({ cluster }) => cluster).flatMap((nodes) => {
    const hosts = nodes.map(({ host }) => host).filter(isRead);
    const ends = hosts.flatMap(endOf);
    const tunnels = ends.filter(({ tunnel }) => tunnel !== null);
    const isHostGateway = scene.clusters.some(
      ({ name, backend }) =>
        name === nodes[0].cluster &&
        (backend === "host-gw" || (backend === "none" && areRoutedDirectly(scene, ends, symptoms))),
    );
    const peers = tunnels.length > 0 || !isHostGateway ? tunnels : ends;
    const gaps = peers.flatMap((holder) =>
      peers.flatMap((peer) => (peer === holder ? [] : findGaps(scene, holder, peer))),
    );
    // Without a fleet file, a node that has lost its links can be recognised only from the other nodes' entries.
    const remotes = new Set(
      tunnels.flatMap(({ host, tunnel }) =>
        host.fdb.flatMap(({ link, remote }) => (link === tunnel?.name ? (remote ?? []) : [])),
      ),
    );
    // A host that merely duplicates a node's address is no node.
    const named = [...remotes]
      .map((ip) => scene.ownersOf(ip))
      .filter((owners) => !owners.some(({ id }) => scene.nodes.has(id)))
      .flatMap((owners) => owners.filter(isRead));
    const server = nodes.find(({ host, isServer }) => isServer === true && isRead(host))?.host;
    const restartOn = findRestarts(scene, nodes[0].cluster, server);
    const whole = new Set(tunnels.map(({ host }) => host));
    const without = [...new Set([...hosts, ...named])].filter((host) => !whole.has(host));
    return [
      ...(tunnels.length >= without.length
        ? without.map((host) => lacksTunnel(host, tunnels, restartOn(host)))
        : []),
      ...grouped(gaps, ({ kind }) => kind).flatMap((same) => blame(same, peers.length, server)),
    ];
  });

/** A node as the others should know it. */
export interface End {
  readonly host: Host;
  readonly subnet: Prefix;
  readonly address: Ip;
  readonly tunnel: Link | null;
}

/** Empty if the host has no flannel pod network. */
export function endOf(host: Host): readonly End[] {
  const tunnel =
    host.links.find(
      ({ name, type }) => type.kind === "vxlan" && isFlannelVxlanName(name, familyOfHost(host)),
    ) ?? null;
  const [bridge, own] = ["cni0", tunnel?.name].map((name) =>
    host.addresses.find(({ link, origin }) => link === name && origin !== "kernel"),
  );
  const subnet = bridge
    ? prefix(bridge.ip, bridge.length)
    : own && prefix(own.ip, podLengthsOf(familyOfHost(host)).slice);
  const address = (tunnel?.type.kind === "vxlan" ? tunnel.type.local : null) ?? nodeAddressOf(host);
  return subnet === undefined || address === null ? [] : [{ host, subnet, address, tunnel }];
}

/** Whether the nodes share a subnet, and some route another's pods through that node, or only pods are cut off and nothing routes to them. */
function areRoutedDirectly(
  { hosts, files }: Scene,
  ends: readonly End[],
  lost: readonly SceneFlow[],
): boolean {
  const subnets = new Map(ends.map(({ address, subnet }) => [address, formatPrefix(subnet)]));
  const isDirect = ({ gateway, destination }: Route): boolean =>
    gateway !== null && subnets.get(gateway) === formatPrefix(destination);
  const isShared = ends[0]?.host.addresses.some((own) =>
    ends.every(({ address }) => contains(networkOf(own), address)),
  );
  if (isShared !== true) return false;
  if (ends.some(({ host }) => host.routes.some(isDirect))) return true;
  const isOfPods = (ip: Ip): boolean => ends.some(({ subnet }) => contains(subnet, ip));
  const leadsToPods = ({ link, destination }: Route): boolean =>
    link !== "cni0" && isOfPods(destination.address);
  return (
    lost.length > 0 &&
    lost.every(({ to }) => isOfPods(to)) &&
    ![...hosts, ...files.values()].some(({ routes }) => routes.some(leadsToPods))
  );
}

interface Gap {
  readonly kind: "route" | "vtep";
  readonly holder: Host;
  readonly peer: End;
  readonly fact: SceneFact;
  /** Restores a route that no restart of the node would. */
  readonly command?: string;
  readonly operations: readonly Operation[];
}

function findGaps(scene: Scene, from: End, peer: End): readonly Gap[] {
  const { host: holder, tunnel } = from;
  // A route that the host's files state is its own, and is suspected like any other.
  if (
    holder.owners?.statedPodRoutes?.some((stated) => samePrefix(stated, peer.subnet)) &&
    scene.files.has(holder.id)
  )
    return [];
  const found = holder.routes.find(
    // The size of a pod network is known only from its bridge, which a node without pods lacks.
    ({ table, destination }) =>
      table === MAIN_TABLE &&
      destination.address === peer.subnet.address &&
      (samePrefix(destination, peer.subnet) || tunnel !== null),
  );
  const link = tunnel?.name ?? holder.addresses.find(({ ip }) => ip === from.address)?.link ?? null;
  const way = tunnel === null ? { gateway: peer.address } : { gateway: peer.subnet.address, isOnlink: true };
  const route = operation.route({ destination: peer.subnet, link, ...way });
  const isRight =
    found?.type === "unicast" &&
    (tunnel !== null ||
      (found.gateway === null ? found.link !== link : scene.ownersOf(found.gateway).includes(peer.host)));
  const text = found === undefined ? `no route to ${formatPrefix(peer.subnet)}` : routeText(found);
  const ofRoute: Gap = {
    kind: "route",
    holder,
    peer,
    fact: [holder.id, `${termsOn(holder).ip} route`, text],
    operations: [{ kind: "route-replace", route }],
    ...(tunnel === null &&
      !factsOfService(scene.unitOf(holder.id)).hasFlannel && {
        command: `${termsOn(holder).ip} route replace ${formatPrefix(peer.subnet)} via ${formatIp(peer.address)}`,
      }),
  };
  // Without its route flannel has no entries either, and with `DirectRouting` it needs none.
  const isTunnelled = tunnel !== null && (found === undefined || found.link === tunnel.name);
  const ofVtep = isTunnelled ? findVtepGap(holder, tunnel, peer) : [];
  if (isRight) return ofVtep;
  return [
    { ...ofRoute, operations: [...ofVtep.flatMap(({ operations }) => operations), ...ofRoute.operations] },
  ];
}

function findVtepGap(holder: Host, { name: link }: Link, peer: End): readonly Gap[] {
  const mac = peer.tunnel?.mac ?? null;
  if (mac === null) return [];
  const ip = peer.subnet.address;
  const neighbour = holder.neighbours.find((entry) => entry.link === link && entry.ip === ip);
  const entries = holder.fdb.filter((entry) => entry.link === link && entry.mac === mac);
  const isKnown = entries.some(
    ({ remote }) => remote !== null && peer.host.addresses.some((own) => own.ip === remote),
  );
  if (neighbour?.mac === mac && isKnown) return [];
  const remotes = entries.flatMap(({ remote }) => (remote === null ? [] : formatIp(remote)));
  const fact: SceneFact =
    neighbour?.mac === mac
      ? [
          holder.id,
          "bridge fdb",
          remotes.length === 0 ? `no entry for ${mac}` : `${mac} dev ${link} dst ${remotes.join(" ")}`,
        ]
      : [
          holder.id,
          `${termsOn(holder).ip} neigh`,
          `${formatIp(ip)} dev ${link} lladdr ${neighbour?.mac ?? "(none)"}`,
        ];
  const operations: readonly Operation[] = [
    { kind: "neighbour-replace", neighbour: { link, ip, mac, state: "permanent", isProxy: false } },
    ...entries.map((entry) => ({ kind: "fdb-delete", entry }) as const),
    {
      kind: "fdb-append",
      entry: { mac, link, master: null, vlan: null, remote: peer.address, isPermanent: true },
    },
  ];
  return [{ kind: "vtep", holder, peer, fact, operations }];
}

/**
 * If all other nodes have wrong entries for one node, that node is at fault for not notifying them. Otherwise the node holding the
 * entry is at fault.
 */
function blame(gaps: Group<Gap>, nodes: number, server: Host | undefined): readonly Hypothesis[] {
  const ofPeers = grouped(gaps, ({ peer }) => peer).filter(
    ({ length }) => length === nodes - 1 && (nodes > 2 || gaps[0].kind === "vtep"),
  );
  const taken = new Set(ofPeers.flat());
  return [
    ...ofPeers.map((same) => describe(same[0].peer.host, same, server)),
    ...grouped(
      gaps.filter((gap) => !taken.has(gap)),
      ({ holder }) => holder,
    ).map((same) => describe(same[0].holder, same, server)),
  ];
}

function describe(culprit: Host, gaps: Group<Gap>, server = culprit): Hypothesis {
  const [{ kind, peer }] = gaps;
  const holders = some(gaps.map(({ holder }) => holder.id));
  const peers = some(gaps.map((gap) => gap.peer.host.id));
  const own = tunnelFacts(peer);
  const mend = gaps.map(({ holder, operations }) => ({ host: holder.id, operations }));
  const commands = gaps.flatMap(({ holder, command }) => (command ? { host: holder.id, command } : []));
  const words = {
    route: {
      class: "cni-routes-missing",
      runOn: [gaps[0].holder.id],
      summary: `The route to the pods on ${peers} (${formatPrefix(peer.subnet)}) is missing or wrong on ${holders}.${commands.length > 0 ? "" : " flannel recreates it when its service starts."}`,
      evidence: gaps.map(({ fact }) => fact),
      rival: "A network daemon removes routes that it does not manage, and will do so again.",
      decide: [
        "journalctl -u systemd-networkd -u NetworkManager --since -1day",
        "no restart or reload when the outage began",
      ],
    },
    vtep: {
      class: "vtep-mac-mismatch",
      runOn: [server.id],
      summary: `The VXLAN entries for ${peers} are missing or wrong on ${holders}, so pod traffic between them is lost. flannel recreates them when its service starts.`,
      evidence: [...own, ...gaps.map(({ fact }) => fact)],
      rival: "The node was starting while the hosts were read.",
      decide: [
        `kubectl get node ${shellQuote(peer.host.id)} -o yaml | grep flannel`,
        culprit === peer.host
          ? "a `VtepMAC` or `public-ip` that does not match the node"
          : "annotations that match the node, which means that the entries are wrong",
      ],
    },
  } as const;
  // The entries are the CNI's, so no plan may hold them.
  return {
    ...words[kind],
    hosts: [culprit.id],
    subject: culprit === peer.host ? "peer" : "holder",
    standing: "fault",
    takeOut: (snapshot) => fixed(snapshot, { mend }),
    ...(commands.length > 0 && {
      manual: { summary: "Restore the route, then check the CNI or script that should set it.", commands },
    }),
  };
}

function tunnelFacts({ host, tunnel, address }: End): readonly SceneFact[] {
  return tunnel === null
    ? []
    : [[host.id, "ip -d link", `${tunnel.name} has MAC ${tunnel.mac}, local ${formatIp(address)}`]];
}

/** For a node on which flannel is a pod: its restart, which creates the tunnel on the interface that it chooses now. */
function findRestarts(scene: Scene, name: string, server?: Host): (host: Host) => Hypothesis["manual"] {
  const cluster = scene.clusters.find((each) => each.name === name);
  if (cluster === undefined || server === undefined) return () => undefined;
  const members = scene.hosts
    .filter(({ id }) => roleOf(cluster, id) !== null)
    .map((host) => ({ host, backend: cluster.backend, k3s: null }));
  const flannels = findFlannels(cluster, members);
  return ({ id }) => {
    const flannel = flannels.get(id);
    if (flannel?.runsIn !== "pod") return undefined;
    return {
      summary: "Restart flannel's pod. It creates the tunnel again, or its log says why it cannot.",
      commands: [{ host: server.id, command: restartFlannelPod(flannel) }],
    };
  };
}

function lacksTunnel({ id }: Host, others: readonly End[], manual: Hypothesis["manual"]): Hypothesis {
  const name = others[0]?.tunnel?.name ?? "flannel.1";
  return {
    class: "cni-link-missing",
    subject: name,
    hosts: [id],
    standing: "fault",
    summary: `\`${id}\` has no \`${name}\` with an address, unlike ${some(others.map(({ host }) => host.id))}. Either flannel never created it, or it was deleted with its parent interface.`,
    evidence: [[id, "ip address", `no ${name}`]],
    ...(manual && { manual }),
    mayLose: (flow) =>
      touches(flow, id) && flow.probe.kind !== "tcp" && !others.some(({ address }) => address === flow.to),
  };
}
