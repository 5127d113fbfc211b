import { describePort, type Host, type HostId, linkOf, type PodNetworkSetup } from "#model/index.js";
import {
  factsOfSetup,
  findMovedSubnets,
  findTunnelSources,
  modesOf,
  portsOfSetup,
} from "#model/nodes/index.js";
import { fewQuoted, list, quotedAnd } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";

/** The sentences that say what is checked of a pod network that is not modelled; empty if nothing is known of it. */
export function describeNeeds(setup: PodNetworkSetup | undefined): string {
  if (setup === undefined) return "";
  const { name, modes, origin, mtu, detection, devices } = setup;
  const needs = [
    ...portsOfSetup(setup).map(describePort),
    ...(modesOf(setup).some((mode) => mode.needs === "neighbours")
      ? ["that the nodes end as neighbours"]
      : []),
    ...(mtu === undefined ? [] : [`room for its MTU of ${mtu}`]),
    ...(detection === undefined ? [] : [`its address detection \`${detection}\``]),
    ...(devices?.length ? ["its `devices`"] : []),
  ];
  const known = `${name} (${[...modes, `from ${origin}`].join(", ")})`;
  const checked =
    needs.length === 0
      ? `Nothing is checked of ${known}.`
      : `Of ${known}, only this is checked: ${list(needs)}.`;
  const unread = " Its settings were not all read, so it may need more: run `pointsman collect` as root.";
  return ` ${checked}${setup.isPartlyRead ? unread : ""}`;
}

/** What a pod network needs beside the steps of hosts: while nodes move, or if only its own manifests change. */
export function findPodNetworkWork(
  ends: OpenedChange,
  outcome: PlanOutcome,
  restarted: ReadonlySet<HostId>,
): readonly Caveat[] {
  const { before, after } = ends;
  const isInTurns = outcome.kind === "proved" && outcome.strategy !== "full-stop";
  const ofMoves = (after.fleet?.clusters ?? []).flatMap(({ servers, agents }) => {
    const nodes = [...servers, ...agents].flatMap(({ host }) => {
      const [old, next] = [before.snapshot.hosts.get(host), after.snapshot.hosts.get(host)];
      return old?.podNetwork && next ? [[old, next] as const] : [];
    });
    const [setup, sources] = [nodes[0]?.[0].podNetwork, isInTurns ? findTunnelSources(nodes) : []];
    if (setup === undefined) return [];
    const ofVlans = findFilteredVlans(setup, nodes);
    if (findMovedSubnets(nodes).length === 0) return ofVlans;
    const isDriven = nodes.some(([{ id }]) => restarted.has(id));
    return [
      ...ofVlans,
      ...(sources.length === 0 ? [] : [admit(setup, sources, isDriven)]),
      ...(modesOf(setup).some(({ needs }) => needs === "routers") ? [reroute(setup)] : []),
    ];
  });
  return outcome.kind === "nothing-to-do" ? findEditedPodNetworks(ends) : ofMoves;
}

/** The pod networks whose manifests change. */
export function findEditedPodNetworks({ editedPodNetworks }: OpenedChange): readonly Caveat[] {
  return editedPodNetworks.map(notDeployed);
}

function admit({ name }: PodNetworkSetup, sources: readonly string[], isDriven: boolean): Caveat {
  const why = `${name} drops IPIP from any address but the one that it has for each node.`;
  const where = `${quotedAnd(sources)} to \`externalNodesList\` of the FelixConfiguration`;
  const how = isDriven
    ? `So \`apply\` first adds ${where}, and takes that out at the end or after a rollback. Meanwhile any host there can send packets to pods. Pause any tool that would undo it, such as Flux or Argo CD.`
    : `Add ${where} before the run, and take that out afterwards.`;
  return { kind: "distribution", message: `${why} ${how}`, ...(isDriven && { isAccepted: true }) };
}

function findFilteredVlans(
  setup: PodNetworkSetup,
  nodes: readonly (readonly [Host, Host])[],
): readonly Caveat[] {
  const { vlanSetting } = factsOfSetup(setup);
  const added = nodes.flatMap(([old, next]) =>
    next.links.flatMap(({ name, type }) => (type.kind === "vlan" && linkOf(old, name) === null ? name : [])),
  );
  if (vlanSetting === undefined || added.length === 0) return [];
  const names = fewQuoted([...new Set(added)]);
  return [
    {
      kind: "distribution",
      message: `${setup.name} may drop the frames of ${names}, also those of the node itself: it filters VLANs that it does not know. List the VLAN in its \`${vlanSetting}\`, and restart its agent on each node if the VLAN stays silent.`,
      notCovered: `${setup.name}'s filter for VLANs`,
    },
  ];
}

function reroute({ name }: PodNetworkSetup): Caveat {
  return {
    kind: "distribution",
    message: `${name} may leave the routes to pods to your routers. Give them each node's new address, as a BGP peer or as a next hop, when it moves.`,
    notCovered: "the routers' routes to pods",
  };
}

function notDeployed({ name, origin }: PodNetworkSetup): Caveat {
  return {
    kind: "setting",
    message: `${name}'s settings change in ${origin}. No plan deploys them, so this one was checked against the current settings. Deploy them separately.`,
    notCovered: `${name}'s new settings`,
  };
}
