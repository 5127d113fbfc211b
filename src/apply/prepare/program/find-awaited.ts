import {
  AWAITED_KINDS,
  type Awaited,
  type HostStep,
  type RunPhase,
  type RunProgram,
} from "#apply/engine/index.js";
import {
  type Activation,
  type Host,
  type HostId,
  hostId,
  networkOf,
  type Operation,
  ownerOfLink,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { FAMILIES, formatPrefix, type Ip, isLinkLocalIp } from "#model/ip/index.js";
import { listLearnedHops, runsRoutingDaemon } from "#model/pools/index.js";
import type { RunStep } from "#plan/file/index.js";
import { findEffects, type Interruption, listPhases } from "#plan/story/index.js";
import { listPodNetworks } from "./cluster-batches.js";
import type { ReadyPlan } from "./ready-plan.js";

type Kind = Awaited["kind"];

/**
 * What must happen for a declared gap to end. Open connections are not probed, and a gate waits for an address that moves in any phase.
 */
const ENDS_GAP: Readonly<Record<Interruption["of"], Kind | null>> = {
  api: "restart",
  services: null,
  vip: null,
  elected: null,
  pods: "pod-network",
  "large-packets": "pod-network",
  traffic: "link",
  guests: "link",
  dns: "lease",
  connections: null,
};

/** Their rules and values are in force when they return. Any other tool may go on working, or take a link down. */
const IMMEDIATE: ReadonlySet<Activation["tool"]> = new Set(["sysctl", "nftables", "fw4", "ufw", "firewalld"]);

/** What the addresses of a whole run are used for. */
interface AddressUses {
  /** The hosts whose addresses a pod network uses. */
  readonly nodes: ReadonlySet<string>;
  /** Each has been on more than one interface, so a device may have its old MAC address. */
  readonly moved: ReadonlySet<Ip>;
  readonly gateways: ReadonlySet<Ip>;
  /** The next hops of the routes that routing daemons have learnt. */
  readonly speakers: ReadonlySet<Ip>;
}

/** Notes for each phase what it sets off that may mend a failing probe later. A gate gives up early on all other failures. */
export function withAwaited(program: RunProgram, ready: ReadyPlan): RunProgram {
  const plan = {
    ...ready.plan,
    ends: { before: ready.states[0] },
    phases: ready.steps.map((steps, index) => ({ ...ready.plan.phases[index], steps })),
  };
  const planned = listPhases(plan);
  const uses = findAddressUses(ready);
  const podNetworks = listPodNetworks(ready);
  const phases = program.phases.map((phase, index) => {
    const numbered = planned[index];
    if (numbered === undefined) return phase;
    const { steps, restarts, stopped, interruptions } = findEffects(plan, numbered);
    const found = [
      ...[...restarts.map(({ host }) => host), ...stopped].map((host) => on(host, "restart")),
      ...interruptions.map(({ host, of }) => on(host, ENDS_GAP[of])),
      ...steps.flatMap((step) => listOfStep(step, uses).map((kind) => on(step.host, kind))),
      ...phase.steps.map((step) =>
        on(step.host, program.fix === undefined ? findOfActivation(step, uses) : "repair"),
      ),
      ...listManual(phase).map((host) => on(host, "manual-step")),
    ];
    const awaited = AWAITED_KINDS.flatMap((kind) => {
      const hosts = new Set(found.flatMap((each) => (each.kind === kind ? each.host : [])));
      const isOfCluster = kind === "restart" || kind === "pod-network";
      return hosts.size === 0 ? [] : { kind, hosts: [...hosts], ...(isOfCluster && { podNetworks }) };
    });
    return { ...phase, awaited };
  });
  return { ...program, phases };
}

/**
 * Lets each phase await the VPNs in any of these states, since any change on the way to its peer can make one look for another path.
 * WireGuard tries again after 15 s, and others take longer. Config files show none of a mesh VPN, so one state must be the live one.
 */
export function withAwaitedTunnels(program: RunProgram, states: readonly Snapshot[]): RunProgram {
  const hosts = [...new Set(states.flatMap((state) => [...state.hosts.values()]))];
  const behind = hosts.flatMap(viewsOf).flatMap(({ links, addresses, routes }) => {
    const tunnels = new Set(links.flatMap((link) => (ownerOfLink(link) === "VPN" ? link.name : [])));
    return [
      ...addresses.flatMap((address) => (tunnels.has(address.link) ? networkOf(address) : [])),
      ...routes.flatMap(({ link, destination }) => (link !== null && tunnels.has(link) ? destination : [])),
    ];
  });
  const networks = [...new Set(behind.filter(({ address }) => !isLinkLocalIp(address)).map(formatPrefix))];
  if (networks.length === 0) return program;
  const tunnel: Awaited = { kind: "tunnel", hosts: [], networks };
  const phases = program.phases.map((phase) =>
    phase.awaited ? { ...phase, awaited: [...phase.awaited, tunnel] } : phase,
  );
  return { ...program, phases };
}

function on(host: string, kind: Kind | null): { readonly host: HostId; readonly kind: Kind | null } {
  return { host: hostId(host), kind };
}

function findAddressUses({ plan, states }: ReadyPlan): AddressUses {
  const hosts = [...new Set(states.flatMap((state) => [...state.hosts.values()]))];
  const places = new Map<Ip, string>();
  const [moved, gateways] = [new Set<Ip>(), new Set<Ip>()];
  for (const { id, addresses, routes } of hosts.flatMap(viewsOf)) {
    for (const { ip, link } of addresses)
      if (places.getOrInsert(ip, `${id} ${link}`) !== `${id} ${link}`) moved.add(ip);
    for (const { gateway } of routes.flatMap((route) => route.nextHops ?? route))
      if (gateway !== null) gateways.add(gateway);
  }
  const nodes = new Set(plan.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  return { nodes, moved, gateways, speakers: new Set(hosts.flatMap(listLearnedHops)) };
}

function viewsOf(host: Host): readonly Host[] {
  return FAMILIES.map((family) => viewOf(host, family));
}

function listOfStep({ change, fromStage, toStage }: RunStep, uses: AddressUses): readonly Kind[] {
  const host = change.stages[fromStage];
  if (host === undefined) return [];
  const kinds = change.operations
    .slice(fromStage, toStage)
    .flatMap((each) => listOfOperation(each.kind === "ipv6" ? each.operation : each, host, uses));
  // A daemon may pass on any route or address of its host.
  if (runsRoutingDaemon(host)) kinds.push("routing-daemon");
  if (host.elected?.some(({ ip }) => uses.gateways.has(ip))) kinds.push("election");
  return kinds;
}

function listOfOperation(operation: Operation, host: Host, uses: AddressUses): readonly Kind[] {
  switch (operation.kind) {
    case "owner-acts":
      return [operation.isLease ? "lease" : "pod-network"];
    case "address-add":
      return uses.moved.has(operation.address.ip) ? ["arp-entry"] : [];
    case "address-delete":
      return listOfRemoval(operation.ip, host, uses);
    case "address-last":
      return listOfRemoval(operation.address.ip, host, uses);
    default:
      // Many drivers reset the link for a new MTU, and a switch takes a link that comes up for a new one.
      return /^(?:link|bridge-vlan|cutover)-/.test(operation.kind) ? ["link"] : [];
  }
}

/** The routes and sessions that other programs have made from an address go with it, and they make them again. */
function listOfRemoval(ip: Ip, { id }: Host, { nodes, speakers }: AddressUses): readonly Kind[] {
  const kinds: Kind[] = nodes.has(id) ? ["pod-network"] : [];
  return speakers.has(ip) ? [...kinds, "routing-daemon"] : kinds;
}

function findOfActivation({ host, guarded }: HostStep, { nodes }: AddressUses): Kind | null {
  const tools = guarded?.activations.map(({ tool }) => tool) ?? [];
  if (tools.some((tool) => !IMMEDIATE.has(tool))) return "activation";
  // A firewall's reload can empty iptables. kube-proxy looks for its rules every 30 s, and then writes them again.
  return tools.some((tool) => tool !== "sysctl") && nodes.has(host) ? "pod-network" : null;
}

function listManual({ handwork, steps }: RunPhase): readonly HostId[] {
  return [
    ...(handwork?.hosts ?? []),
    ...steps.flatMap(({ host, atSwitch }) => (atSwitch === undefined ? [] : host)),
  ];
}
