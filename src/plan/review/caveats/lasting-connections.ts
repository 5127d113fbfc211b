import type { Host, UsedConnection } from "#model/index.js";
import { contains, formatIp, type Ip } from "#model/ip/index.js";
import { CLUSTER_PORTS, nodeMovesOf, SPEAKER_PORT, SSH_PORT } from "#model/nodes/index.js";
import { POD_NETWORKS } from "#model/software/index.js";
import { few } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { HostChange } from "#plan/search/index.js";
import { lastRestartOf } from "#plan/steps/index.js";

const BGP_PORT = 179;

/** The agents of pod networks and load balancers are pods with their node's address, which the run replaces when the node has moved. */
const AGENT_PORTS = POD_NETWORKS.flatMap(({ podNetwork }) => podNetwork?.modes ?? [])
  .flatMap(({ ports = [] }) => ports)
  .flatMap(({ protocol, number }) => (protocol === "tcp" && number !== BGP_PORT ? number : []))
  .concat(SPEAKER_PORT);

/** Connections to these end with the node's restart or with those pods, and logins do not count. */
const ENDING_PORTS: ReadonlySet<number> = new Set([
  SSH_PORT,
  ...AGENT_PORTS,
  ...CLUSTER_PORTS.map(({ number }) => number),
]);

/** Names the connections for which a run would pause: it removes a node's old address only when no TCP socket uses it. */
export function findLastingConnections(changes: readonly HostChange[]): readonly Caveat[] {
  const named = changes.flatMap((change) => {
    const [start, end] = [change.stages[0], change.stages.at(-1)];
    if (start === undefined || end === undefined || lastRestartOf(change) === 0) return [];
    return nodeMovesOf(start, end)
      .flatMap(({ oldIp }) => listConnections(start, oldIp))
      .map((connection) => describe(start, connection));
  });
  if (named.length === 0) return [];
  const message = `The run pauses before it removes an old address if a connection still uses it. These were open: ${few([...new Set(named)])}. Before the run, stop the programs or unmount the shares that keep them open.`;
  return [{ kind: "request", message, isRemark: true }];
}

/** Pods are recreated when their node has moved, which ends their connections to it. */
function listConnections({ traffic, owners }: Host, address: Ip): readonly UsedConnection[] {
  const isPod = (ip: Ip): boolean => owners?.podNetworks.some((network) => contains(network, ip)) === true;
  // A routing daemon listens for BGP. A load balancer's speaker only connects, and is a pod too.
  const hasDaemon = traffic?.listeners?.some(({ port }) => port.number === BGP_PORT);
  return (traffic?.connections ?? []).filter(
    ({ client, server, port, hasEnded }) =>
      port.protocol === "tcp" &&
      !hasEnded &&
      !ENDING_PORTS.has(port.number) &&
      (port.number !== BGP_PORT || hasDaemon) &&
      [client, server].includes(address) &&
      ![client, server].some(isPod),
  );
}

function describe({ id }: Host, { direction, client, server, port }: UsedConnection): string {
  return direction === "out"
    ? `\`${id}\` to ${formatIp(server)} port ${port.number}`
    : `${formatIp(client)} to \`${id}\` port ${port.number}`;
}
