import { componentOf, grouped, type Host } from "#model/index.js";
import { API_PORT, CLUSTER_PORTS, type ClusterNode, KUBELET_PORT } from "#model/nodes/index.js";
import { shellCommand } from "#model/text/index.js";
import { portOn } from "#monitor/verify/index.js";
import type { SceneFact } from "../scene/fact.js";
import type { SceneFlow } from "../scene/flows.js";
import { isRead, type Scene } from "../scene/scene.js";
import { findFailedComponents } from "./components.js";
import { type Hypothesis, type Suspect, some } from "./hypothesis.js";

const ETCD_PEERS = 2380;

/** etcd members and node services that are not running. */
export const suspectServices: Suspect = (scene) =>
  grouped(
    [...scene.nodes.values()].filter(({ host }) => isRead(host)),
    ({ cluster }) => cluster,
  ).flatMap((nodes) => {
    const members = findMembers(scene, nodes);
    const isSpoken = members.some(({ etcdHealth }) => etcdHealth !== undefined);
    const isRunning = nodes.some(({ host }) => host.listening !== undefined);
    const down = isRunning
      ? members.filter(
          (host) =>
            !listens(host, ETCD_PEERS) || (isSpoken && host.etcdHealth === undefined && isMissed(members)),
        )
      : [];
    const failed = findFailedComponents(scene, nodes);
    // A failed component says more than its closed ports.
    const isUnexplained = ({ id }: Host): boolean => !failed.some(({ hosts }) => hosts.includes(id));
    const others = nodes.filter(({ host }) => !down.includes(host) && isUnexplained(host));
    return [
      ...failed,
      ...down.filter(isUnexplained).map((host) => memberDown(host, members)),
      ...findSilentMembers(scene, nodes, members),
      ...(down.length === 0 ? findLeaderless(members) : []),
      ...others.flatMap((node) => findStopped(scene, node)),
    ];
  });

function listens({ listening }: Host, port: number): boolean {
  return listening?.includes(port) === true;
}

/** Taken from the files or the components; otherwise all servers, if any of them runs etcd. */
function findMembers({ clusters }: Scene, nodes: readonly ClusterNode[]): readonly Host[] {
  const stated = clusters.find(({ name }) => name === nodes[0]?.cluster)?.etcd;
  if (stated !== undefined)
    return nodes.flatMap(({ host }) => (stated.some((member) => member.host === host.id) ? host : []));
  const servers = nodes.flatMap(({ host, isServer }) => (isServer === true ? host : []));
  if (servers.every(({ components }) => components))
    return servers.filter((host) => componentOf(host, "etcd"));
  return servers.some((host) => listens(host, ETCD_PEERS)) ? servers : [];
}

function isMissed(members: readonly Host[]): boolean {
  return members.some(
    ({ etcdHealth }) => etcdHealth !== undefined && etcdHealth.activePeers < members.length - 1,
  );
}

function healthOf({ id, etcdHealth }: Host): readonly SceneFact[] {
  if (etcdHealth === undefined) return [];
  return [
    [
      id,
      "etcd's metrics",
      `${etcdHealth.hasLeader ? "has a" : "no"} leader, active peers: ${etcdHealth.activePeers}`,
    ],
  ];
}

function toClosedPort(host: Host): (flow: SceneFlow) => boolean {
  return ({ probe, owners }) =>
    probe.kind === "tcp" && owners.length === 1 && owners[0] === host.id && !listens(host, probe.port);
}

function memberDown(host: Host, members: readonly Host[]): Hypothesis {
  const isListening = listens(host, ETCD_PEERS);
  const hasQuorum = members.some(({ etcdHealth }) => etcdHealth?.hasLeader === true);
  return {
    class: "etcd-member-down",
    hosts: [host.id],
    subject: isListening ? "hung" : "stopped",
    standing: "fault",
    summary: `etcd on \`${host.id}\` ${isListening ? "is listening but does not respond" : "is not running"}.${hasQuorum ? " The other members have a leader." : ""}`,
    evidence: [
      isListening
        ? [host.id, "etcd's metrics", "no answer"]
        : [host.id, "ss -ltn", `nothing listens on ${ETCD_PEERS}`],
      ...members.flatMap(healthOf),
    ],
    rival: "The server was restarting while the hosts were read.",
    decide: [
      "journalctl -n 50 -u k3s -u rke2-server -u kubelet",
      "that the service has stopped, or why it fails to start",
    ],
    loses: toClosedPort(host),
  };
}

/** A server that did not answer, if those that did are missing a member. */
function findSilentMembers(
  { clusters, silent }: Scene,
  nodes: readonly ClusterNode[],
  members: readonly Host[],
): readonly Hypothesis[] {
  const { etcd, servers = [] } = clusters.find(({ name }) => name === nodes[0]?.cluster) ?? {};
  const absent = silent.filter(({ id }) => (etcd ?? servers).some(({ host }) => host === id));
  const running = members.flatMap(({ etcdHealth }) => etcdHealth ?? []);
  if (running.length === 0 || running.some(({ activePeers }) => activePeers >= running.length)) return [];
  return absent.map(({ id }) => ({
    class: "etcd-member-down",
    hosts: [id],
    subject: "silent",
    standing: "fault",
    summary: `\`${id}\` does not respond, and the other etcd members cannot reach it either.`,
    evidence: members.flatMap(healthOf),
    decide: ["journalctl -n 50", "that the host hangs or its service has stopped (use the console)"],
  }));
}

function findLeaderless(members: readonly Host[]): readonly Hypothesis[] {
  const lost = members.filter(({ etcdHealth }) => etcdHealth?.hasLeader === false);
  if (lost.length === 0) return [];
  const hosts = lost.map(({ id }) => id);
  return [
    {
      class: "etcd-without-leader",
      hosts,
      standing: "drift",
      summary: `etcd on ${some(hosts)} is running but has no leader, so the API server there rejects writes.`,
      evidence: members.flatMap(healthOf),
    },
  ];
}

function findStopped({ unusedPorts, unitOf }: Scene, { host, isServer }: ClusterNode): readonly Hypothesis[] {
  const isClosed = (port: number): boolean =>
    !listens(host, portOn(host, port)) && !unusedPorts.includes(port);
  const closed = CLUSTER_PORTS.filter(
    ({ number }) =>
      (number === KUBELET_PORT || (number === API_PORT && isServer === true)) && isClosed(number),
  );
  if (closed.length === 0) return [];
  const ports = closed.map(({ number, purpose }) => `${portOn(host, number)} (${purpose})`).join(" and ");
  const unit = unitOf(host.id);
  const isUnitDown = unit !== null && host.components === undefined && isClosed(KUBELET_PORT);
  const commands = isUnitDown ? [{ host: host.id, command: shellCommand(["systemctl", "start", unit]) }] : [];
  return [
    {
      class: "service-down",
      subject: isUnitDown ? "unit" : ports,
      hosts: [host.id],
      standing: "oddity",
      summary: `Nothing is listening on TCP ${ports} on \`${host.id}\`.${isUnitDown ? ` Its unit \`${unit}\` is not running.` : ""}`,
      evidence: [[host.id, "ss -ltn", `nothing listens on ${ports}`]],
      loses: toClosedPort(host),
      ...(isUnitDown && { manual: { summary: "Start the unit.", commands } }),
    },
  ];
}
