import {
  type BatchSide,
  type ClusterBatch,
  internalIps,
  isMove,
  listAdmitting,
  type NodeRestart,
  onlyAt,
  type RunbookPhase,
} from "#apply/engine/index.js";
import { DISTRIBUTIONS, factsOfService } from "#model/index.js";
import { FELIX_RESTART_SECONDS } from "#model/nodes/index.js";
import { quoted } from "#model/text/index.js";
import { findRecreatedPods } from "#plan/story/index.js";
import { callHost, hostsWithProgram, renderCall } from "./host-program.js";
import type { RunbookPage } from "./logins.js";
import { distributionOf, hostOf, kubectlOf } from "./members.js";
import { block, checkbox, hereDocument, section } from "./words.js";

/** What must hold before nodes restart. */
export function prepareClusters(page: RunbookPage): readonly string[] {
  const { phases, starts = [] } = page.facts.program;
  const batches = phases.find(({ turns = [] }) => turns.length > 0)?.turns ?? starts;
  const savesItself = phases.some(({ steps }) =>
    steps.some(({ forward }) => forward.some(([name]) => name === "kubeadm-snapshot")),
  );
  return batches.flatMap((batch) => {
    const [member] = batch.members;
    const { command } = DISTRIBUTIONS[distributionOf(hostOf(page.plan, member ?? ""))].snapshots;
    const snapshot =
      member === undefined || savesItself ? "" : `Save a snapshot of etcd on \`${member}\`: \`${command}\`. `;
    return [
      checkbox(`${snapshot}Do not add, upgrade or delete nodes during the change.`),
      ...checkEtcd(page, batch),
    ];
  });
}

/** What the gate of `apply` requires of the clusters on one side of a phase. */
export function checkClusters(
  page: RunbookPage,
  batches: readonly ClusterBatch[],
  side: BatchSide,
): readonly string[] {
  return batches.flatMap((batch) => {
    const { servers, restarts, restartsBack = restarts, virtualAddress } = batch;
    const holders =
      side === "after" && virtualAddress !== undefined
        ? servers.map(({ host }) => callHost(page, host, "holds", virtualAddress))
        : [];
    const nodes = (side === "after" ? restarts : restartsBack).map((restart) => describeNode(restart, side));
    const server = hostOf(page.plan, servers[0]?.host ?? "");
    return [
      ...checkEtcd(page, batch),
      ...section("Exactly one server must print `held`:", holders),
      ...nodes,
      ...(nodes.length === 0
        ? []
        : [block([page.logins.runAsRoot(server, `${kubectlOf(server)} get nodes -o wide`)])]),
    ];
  });
}

function checkEtcd(page: RunbookPage, { servers, members }: ClusterBatch): readonly string[] {
  const asked = servers.filter(({ host }) => members.includes(host));
  return section(
    `Repeat this until each server prints \`etcd 1 ${asked.length - 1}\`, which means that it has a leader and sees all other members:`,
    asked.map(({ host, unit }) => callHost(page, host, "node", unit)),
  );
}

function describeNode(restart: NodeRestart, side: BatchSide): string {
  const { announced, backend } = restart[side];
  const flannel = [announced ?? [], backend ?? []].flat();
  const annotations =
    flannel.length === 0 ? "" : `, and flannel's annotations on its Node show ${quoted(flannel)}`;
  return checkbox(
    `Wait until \`${restart.host}\` is Ready with InternalIP ${internalIps(restart[side]).join(" and ")}${annotations}.`,
  );
}

/** What `apply` does once nodes have arrived at their addresses of that side: second restarts, and new pods. */
export function finishMoves(
  page: RunbookPage,
  batches: readonly ClusterBatch[],
  side: BatchSide,
): readonly string[] {
  const moves = batches.flatMap(({ restarts }) => restarts).filter(isMove);
  const waits = batches.flatMap((batch) => awaitFollowing(batch, side));
  if (moves.length === 0) return waits;
  const again = batches.flatMap((batch) =>
    batch.restarts
      .filter((restart) => isMove(restart) && factsOfService(restart.unit).restartsTwice)
      .flatMap((restart) => [
        ...restartAgain(page, restart),
        ...(batch.members.includes(restart.host) ? checkEtcd(page, batch) : []),
        describeNode(restart, side),
      ]),
  );
  return [...again, ...waits, checkbox(describeStalePods(page, quoted(moves.map(({ host }) => host))))];
}

function awaitFollowing({ following }: ClusterBatch, side: BatchSide): readonly string[] {
  if (following === undefined || following.leaves[side].length === 0) return [];
  const { name, leaves, detectionSeconds, settleSeconds } = following;
  return [
    checkbox(
      `Wait until ${name}'s annotations on the Nodes no longer show ${quoted(leaves[side])}. It looks for its address every ${detectionSeconds} s. Then wait ${settleSeconds} s for the other nodes to follow.`,
    ),
  ];
}

function describeStalePods({ plan }: RunbookPage, hosts: string): string {
  const { serviceLb, podNetworks, hasUnknownPodNetwork } = findRecreatedPods(plan);
  const [first, second] = podNetworks.flatMap(({ podNetwork }) => podNetwork?.agents ?? []);
  const order = second === undefined ? "" : ` (first any with the label \`${first}\`)`;
  const last = "restart all of its agents once the last node has moved.";
  return [
    `On ${hosts}, delete the pods that keep the former address, one at a time: the CNI's${order}, and those with \`hostNetwork\` such as kube-proxy.`,
    ...(serviceLb ? ["Do the same for `svclb-` pods."] : []),
    ...podNetworks.flatMap(({ name, podNetwork }) => (podNetwork?.lastAgent ? `For ${name}, ${last}` : [])),
    ...(hasUnknownPodNetwork ? [`If the CNI remembers the addresses of other nodes, ${last}`] : []),
  ].join(" ");
}

function restartAgain(page: RunbookPage, { host, unit }: NodeRestart): readonly string[] {
  const kube = renderCall(page, host, "kube", page.facts.program.runId, unit);
  // The subcommand hands etcd's leadership over, but does not wait. `start` joins the job that it has queued.
  const lines = [
    `${kube} restart "$(systemctl show -p InvocationID --value ${unit})"`,
    `systemctl start ${unit}`,
  ];
  return section(
    `Restart \`${host}\` again, or it enforces no network policy. For a server, first wait until the \`kubernetes\` endpoints show its address:`,
    hereDocument(page.logins.rootShell(hostOf(page.plan, host)), lines),
  );
}

/** What to check before a phase removes the addresses of nodes, since a connection that still uses one would hang. */
export function checkConnections(page: RunbookPage, phase: RunbookPhase): readonly string[] {
  const { steps, isGuarded } = phase;
  const installed = hostsWithProgram(page);
  const lines = steps.flatMap(({ host, released = [] }) => {
    // A guarded step gives up a virtual address, which any server may have.
    const cluster = isGuarded && page.plan.clusters.find(({ servers }) => servers.includes(host));
    const holders = cluster?.servers.filter((server) => installed.has(server)) ?? [host];
    return released.flatMap((address) =>
      holders.map((holder) => callHost(page, holder, "connections", address)),
    );
  });
  const released = steps.flatMap((step) => step.released ?? []);
  return [
    ...disconnectApiClients(page, "before", (address) => released.includes(address)),
    ...section(
      "Repeat this until it prints nothing. It lists the connections of addresses that this phase removes:",
      lines,
    ),
    ...checkPodRoutes(page, phase),
  ];
}

/** Packets for pods arrive at an old address for as long as it exists, so no ping shows that a node still uses it. */
function checkPodRoutes(page: RunbookPage, { steps, turns = [] }: RunbookPhase): readonly string[] {
  const ended = steps.flatMap(({ endedPodRoute }) => endedPodRoute ?? []);
  if (ended.length === 0) return [];
  const installed = hostsWithProgram(page);
  const nodes = turns.flatMap(({ flannelNodes = [] }) => flannelNodes);
  const others = nodes.filter((node) => !installed.has(node));
  const old = quoted(ended.map(({ via }) => via));
  const byHand = `On ${quoted(others)}, check that neither \`ip route\` nor \`bridge fdb\` leads to ${old}.`;
  return [
    ...section(
      `Repeat this until it no longer shows ${old}. It lists where flannel sends the packets for pods:`,
      nodes
        .filter((node) => installed.has(node))
        .map((node) => callHost(page, node, "pod-routes", ...ended.map(({ to }) => to))),
    ),
    ...(others.length === 0 ? [] : [checkbox(byHand)]),
  ];
}

/** Resets the connections to the API servers that have left their address of one side. */
export function disconnectApiClients(
  page: RunbookPage,
  left: BatchSide,
  isDue: (address: string) => boolean = () => true,
): readonly string[] {
  const { phases, runId } = page.facts.program;
  const lines = phases
    .flatMap(({ turns = [] }) => turns)
    .flatMap(({ servers, restarts }) =>
      restarts.filter(({ host }) => servers.some((each) => each.host === host)),
    )
    .flatMap((server) =>
      onlyAt(server, left)
        .filter(isDue)
        .map((address) => callHost(page, server.host, "kube", runId, server.unit, "disconnect", address)),
    );
  return section("Make the clients of the API servers reconnect:", lines);
}

/** Has Calico accept its tunnel from the subnets of the change, or takes those out again. */
export function setTunnelSources(page: RunbookPage, isOpen: boolean): readonly string[] {
  const lines = listAdmitting(page.facts.program.phases).flatMap(({ servers, tunnelSources = [] }) =>
    servers
      .slice(0, 1)
      .map(({ host, unit }) =>
        callHost(
          page,
          host,
          "kube",
          page.facts.program.runId,
          unit,
          "admit",
          ...(isOpen ? tunnelSources : []),
        ),
      ),
  );
  return section(
    isOpen
      ? `Add the nodes' subnets to Calico's \`externalNodesList\`, or it drops IPIP between nodes that have moved and the others. This must print \`admitted\`. Then wait ${FELIX_RESTART_SECONDS} s for Felix to restart:`
      : "Take the nodes' subnets out of Calico's `externalNodesList` again:",
    lines,
  );
}
