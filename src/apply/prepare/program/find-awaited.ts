import {
  AWAITED_KINDS,
  type Awaited,
  type HostStep,
  type RunPhase,
  type RunProgram,
} from "#apply/engine/index.js";
import {
  type Activation,
  type HostId,
  hostId,
  networkOf,
  ownerOfLink,
  type Snapshot,
  viewsOf,
} from "#model/index.js";
import { formatPrefix, isLinkLocalIp } from "#model/ip/index.js";
import { buildDelayFinder, findEffects, listPhases } from "#plan/story/index.js";
import { listPodNetworks } from "./cluster-batches.js";
import type { ReadyPlan } from "./ready-plan.js";

type Kind = Awaited["kind"];

/** Their rules and values are in force when they return. Any other tool may go on working, or take a link down. */
const IMMEDIATE: ReadonlySet<Activation["tool"]> = new Set(["sysctl", "nftables", "fw4", "ufw", "firewalld"]);

/** Notes for each phase what it sets off that may mend a failing probe later. A gate gives up early on all other failures. */
export function withAwaited(program: RunProgram, ready: ReadyPlan): RunProgram {
  const plan = {
    ...ready.plan,
    ends: { before: ready.states[0] },
    phases: ready.steps.map((steps, index) => ({ ...ready.plan.phases[index], steps })),
  };
  const planned = listPhases(plan);
  const listDelays = buildDelayFinder(plan);
  const nodes = new Set<string>(plan.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  const podNetworks = listPodNetworks(ready);
  const phases = program.phases.map((phase, index) => {
    const numbered = planned[index];
    if (numbered === undefined) return phase;
    const found = [
      ...listDelays(findEffects(plan, numbered)).map(({ host, kind }) => on(host, kind)),
      ...phase.steps.map((step) =>
        on(step.host, program.fix === undefined ? findOfActivation(step, nodes) : "repair"),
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

function findOfActivation({ host, guarded }: HostStep, nodes: ReadonlySet<string>): Kind | null {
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
