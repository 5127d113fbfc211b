import { grouped, type Host, type HostId, type Link, nodeAddressOf, type Snapshot } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import { shellQuote } from "#model/text/index.js";
import type { SceneFact } from "../scene/fact.js";
import { flowText, type SceneFlow, touches } from "../scene/flows.js";
import { isRead, type Scene } from "../scene/scene.js";
import { type Hypothesis, type Suspect, withHost } from "./hypothesis.js";
import { endOf } from "./pod-network.js";

/** Silent hosts, and then those that are an end of most symptoms, get a guess of each kind. */
const MAX_SUSPECTS = 4;

/** What no host shows of itself: the cable, the switch, and rules that were not read. */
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

function cutOff(scene: Scene, host: Host, flows: readonly SceneFlow[]): Hypothesis {
  const { id } = host;
  const gone = isRead(host) ? [] : withGuests(scene.snapshot, id);
  const address = nodeAddressOf(host);
  return {
    class: "host-cut-off",
    hosts: [id],
    standing: "guess",
    summary: `\`${id}\` is ${isRead(host) ? "" : "off, or "}cut off from its segment: by its cable, or by the port or VLAN at the switch.`,
    evidence: factsOf(flows),
    values: { ADDRESS: address === null ? id : formatIPv4(address) },
    putIn: (snapshot) => ({
      ...snapshot,
      segments: snapshot.segments.map((segment) => ({
        ...segment,
        ports: segment.ports.filter((port) => port.host !== id),
      })),
    }),
    // The model does not follow a host of which nothing was read.
    loses: (flow) => gone.some((each) => touches(flow, each)),
  };
}

/** A host that answers its neighbours alone; who works from behind a router cannot log in to see why. */
function noWayBack({ lans }: Scene, host: Host, flows: readonly SceneFlow[]): readonly Hypothesis[] {
  if (isRead(host)) return [];
  const { id } = host;
  const near = new Set(
    lans
      .filter((lan) => lan.some((each) => each.host === host))
      .flatMap((lan) => lan.map((each) => each.host.id)),
  );
  const shared = {
    hosts: [id],
    standing: "guess",
    evidence: factsOf(flows),
    rival: "Its firewall lets only its own network in.",
    loses: ({ from, owners }: SceneFlow) => owners.includes(id) && !near.has(from),
  } as const;
  const start = `\`${id}\` answers its neighbours, and nobody behind a router:`;
  const look = `ssh -J NEIGHBOUR ${shellQuote(id)} ip -4 route`;
  return [
    {
      ...shared,
      class: "wrong-prefix-length",
      summary: `${start} its prefix holds those hosts too, or no longer holds its gateway.`,
      decide: [look, "a route of the kernel with another length than its neighbours have"],
    },
    {
      ...shared,
      class: "no-default-route",
      summary: `${start} it has no default route, or a wrong one.`,
      decide: [look, "no default route by the router"],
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
      summary: `The port or the way to \`${id}\` carries smaller frames than the links of the hosts say: small packets pass, large ones do not.`,
      evidence: factsOf(large),
      rival: "A firewall drops large echo requests.",
      decide: [
        `tracepath -n ${formatIPv4(first.to)}`,
        `on \`${first.from}\` a \`pmtu\` below ${first.probe.bytes}, or no reply`,
      ],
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
      summary: `UDP ${type.port} does not pass to or from \`${host.id}\`, dropped by ${unread(host)}: the nodes reach each other, and their pods do not.`,
      evidence: factsOf(flows),
      decide: [
        `tcpdump -ni any udp port ${type.port}`,
        "packets that leave one node and are not answered, or not seen, on the other",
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
      rival: "The service listens on another address.",
      decide: [
        `tcpdump -ni any tcp port ${ports[0]}`,
        `on \`${host.id}\` requests without an answer, or none`,
      ],
      loses: (flow) => isTo(flow, ports),
    },
  ];
}

function unread({ filter }: Host): string {
  return filter === undefined
    ? "a switch, hypervisor or security group on the way"
    : "its firewall, which was not read, or one on the way";
}
