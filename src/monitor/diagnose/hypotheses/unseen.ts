import type { PlacedAddress } from "#checks/index.js";
import { grouped, type Host, type HostId, type Link, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import type { SceneFact } from "../scene/fact.js";
import { flowText, type SceneFlow, touches } from "../scene/flows.js";
import { isRead, type Scene } from "../scene/scene.js";
import { type Hypothesis, type Suspect, withHost } from "./hypothesis.js";
import { endOf } from "./pod-network.js";

/** Guesses of each kind are made for silent hosts, then for the hosts that are endpoints of the most symptoms. */
const MAX_SUSPECTS = 4;

/** Causes not visible in any host's state: the cable, the switch, and rules that were not read. */
export const suspectUnseen: Suspect = (scene, { symptoms, working }) => {
  const measured = symptoms.filter(({ isMeasured }) => isMeasured);
  const ends = grouped(
    measured.flatMap((flow) => [flow.from, ...flow.owners].map((host) => ({ host, flow }))),
    ({ host }) => host,
  );
  const weightOf = (own: (typeof ends)[number]): number =>
    own.length + (scene.silent.some(({ id }) => id === own[0].host) ? measured.length : 0);
  return ends
    .toSorted((one, other) => weightOf(other) - weightOf(one))
    .slice(0, MAX_SUSPECTS)
    .flatMap((own) => {
      const host = scene.snapshot.hosts.get(own[0].host);
      const flows = own.map(({ flow }) => flow);
      return host === undefined
        ? []
        : [
            cutOff(scene, host, flows),
            ...(working.some(({ owners }) => owners.includes(host.id)) ? noWayBack(scene, host, flows) : []),
            ...narrow(scene, host, flows),
            ...noTunnel(host, flows),
            ...closed(host, flows),
          ];
    });
};

function factsOf(flows: readonly SceneFlow[]): readonly SceneFact[] {
  return flows.slice(0, 4).map((flow) => [flow.from, "probe", `${flowText(flow)}: ${flow.why || "lost"}`]);
}

function withLinks(id: HostId, change: (link: Link) => Link): (snapshot: Snapshot) => Snapshot {
  return (snapshot) => withHost(snapshot, id, (host) => ({ ...host, links: host.links.map(change) }));
}

/** A host with its guests: those whose only cable ends at it. */
function withGuests({ segments }: Snapshot, id: HostId): readonly HostId[] {
  const cables = segments.filter(({ ports }) => ports.length === 2 && ports.some(({ host }) => host === id));
  const isGuest = (other: HostId): boolean =>
    segments.every(
      (segment) => cables.includes(segment) || segment.ports.every(({ host }) => host !== other),
    );
  const hasUplink = segments.some(
    (segment) => !cables.includes(segment) && segment.ports.some(({ host }) => host === id),
  );
  return [
    id,
    ...cables.flatMap(({ ports }) =>
      ports.flatMap(({ host }) => (hasUplink && host !== id && isGuest(host) ? host : [])),
    ),
  ];
}

/** Another host that was read, on the segment of this host's address. */
function findNeighbour({ lans }: Scene, host: Host): PlacedAddress | undefined {
  const ip = nodeAddressOf(host);
  return lans
    .find((lan) => lan.some((each) => each.host.id === host.id && each.address.ip === ip))
    ?.find((each) => each.host.id !== host.id && isRead(each.host));
}

function cutOff(scene: Scene, host: Host, flows: readonly SceneFlow[]): Hypothesis {
  const { id } = host;
  const gone = isRead(host) ? [] : withGuests(scene.snapshot, id);
  const address = nodeAddressOf(host);
  const neighbour = findNeighbour(scene, host);
  return {
    class: "host-cut-off",
    hosts: [id],
    standing: "guess",
    summary: `\`${id}\` is ${isRead(host) ? "" : "down or "}disconnected from its segment. Check its cable, switch port and VLAN.`,
    evidence: factsOf(flows),
    ...(neighbour === undefined || address === null
      ? { decide: ["ip -br link", "an interface that is down or has no carrier (use the console)"] }
      : {
          runOn: [neighbour.host.id],
          values: { INTERFACE: neighbour.link.name, ADDRESS: formatIp(address) },
        }),
    putIn: (snapshot) => ({
      ...snapshot,
      segments: snapshot.segments.map((segment) => ({
        ...segment,
        ports: segment.ports.filter((port) => port.host !== id),
      })),
    }),
    // The model cannot trace a host from which nothing was read.
    loses: (flow) => gone.some((each) => touches(flow, each)),
  };
}

/** A host that answers only its neighbours. An operator beyond a router cannot log in to see why. */
function noWayBack(scene: Scene, host: Host, flows: readonly SceneFlow[]): readonly Hypothesis[] {
  if (isRead(host)) return [];
  const { id } = host;
  const near = new Set(
    scene.lans
      .filter((lan) => lan.some((each) => each.host === host))
      .flatMap((lan) => lan.map((each) => each.host.id)),
  );
  const shared = {
    hosts: [id],
    standing: "guess",
    evidence: factsOf(flows),
    rival: "The host's firewall only accepts traffic from its own subnet.",
    loses: ({ from, owners }: SceneFlow) => owners.includes(id) && !near.has(from),
  } as const;
  const start = `\`${id}\` is reachable from its own segment, but not through a router.`;
  const login = `(log in with \`ssh -J ${findNeighbour(scene, host)?.host.id ?? "NEIGHBOUR"} ${id}\`)`;
  const look = host.isIpv6View ? "ip -6 route" : "ip -4 route";
  return [
    {
      ...shared,
      class: "wrong-prefix-length",
      summary: `${start} Its subnet is either so wide that it includes the remote hosts, or so narrow that it excludes the gateway.`,
      decide: [look, `a connected route with a different prefix length than its neighbours use ${login}`],
    },
    {
      ...shared,
      class: "no-default-route",
      summary: `${start} Its default route is missing or wrong.`,
      decide: [look, `no default route via the router ${login}`],
    },
  ];
}

/** Below every full-size probe of a usual network. */
const NARROW = 1280;

function narrow({ world }: Scene, { id }: Host, flows: readonly SceneFlow[]): readonly Hypothesis[] {
  const large = flows.filter(({ probe }) => probe.kind === "full-size");
  const [first] = large;
  if (first?.probe.kind !== "full-size") return [];
  return [
    {
      class: "mtu-mismatch",
      hosts: [id],
      standing: "guess",
      summary: `A switch port or hop on the path to \`${id}\` has a lower MTU than the hosts. Small packets get through, but large ones are dropped.`,
      evidence: factsOf(large),
      runOn: [first.from],
      rival: "A firewall drops large pings.",
      decide: [`tracepath -n ${formatIp(first.to)}`, `a \`pmtu\` below ${first.probe.bytes}, or no reply`],
      putIn: withLinks(id, (link) =>
        world.isWired(id, link.name) ? { ...link, mtu: Math.min(link.mtu, NARROW) } : link,
      ),
    },
  ];
}

function noTunnel(host: Host, flows: readonly SceneFlow[]): readonly Hypothesis[] {
  const tunnel = endOf(host)[0]?.tunnel ?? host.links.find(({ type }) => type.kind === "vxlan");
  if (tunnel?.type.kind !== "vxlan") return [];
  const { type } = tunnel;
  return [
    {
      class: "vxlan-port-blocked",
      hosts: [host.id],
      standing: "guess",
      summary: `UDP ${type.port} to or from \`${host.id}\` is dropped by ${unread(host)}. The nodes can reach each other, but their pods cannot.`,
      evidence: factsOf(flows),
      decide: [
        `tcpdump -ni any udp port ${type.port}`,
        "outgoing packets that get no reply, or incoming packets that go unanswered",
      ],
      putIn: withLinks(host.id, (link) =>
        link.name === tunnel.name ? { ...link, type: { ...type, port: 0 } } : link,
      ),
    },
  ];
}

function closed(host: Host, flows: readonly SceneFlow[]): readonly Hypothesis[] {
  const isTo = (flow: SceneFlow, ports: readonly number[]): boolean =>
    flow.probe.kind === "tcp" && ports.includes(flow.probe.port) && flow.owners.includes(host.id);
  const ports = [
    ...new Set(
      flows.flatMap(({ probe, owners }) =>
        probe.kind === "tcp" && owners.includes(host.id) ? probe.port : [],
      ),
    ),
  ];
  if (ports.length === 0) return [];
  return [
    {
      class: "host-firewall-drops-cluster-ports",
      hosts: [host.id],
      standing: "guess",
      summary: `TCP ${ports.join(", ")} to \`${host.id}\` is dropped by ${unread(host)}.`,
      evidence: factsOf(flows.filter((flow) => isTo(flow, ports))),
      rival: "The service is listening on a different address.",
      decide: [
        `tcpdump -ni any tcp port ${ports[0]}`,
        "unanswered connection attempts, or no packets at all",
      ],
      loses: (flow) => isTo(flow, ports),
    },
  ];
}

function unread({ filter }: Host): string {
  return filter === undefined
    ? "a switch, hypervisor or security group on the path"
    : "its own firewall (which could not be read) or one on the path";
}
