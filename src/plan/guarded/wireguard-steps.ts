import { type Cluster, err, findNodeLink, type Host, ok, sysctlValue } from "#model/index.js";
import { AGENT_RESTART, EXPECT_WIREGUARD, REMOVE_VXLAN, SEND_BY_WIREGUARD } from "#plan/activation/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { findNodeRestart } from "./nodes.js";
import type { Obstacle } from "./refusals.js";
import { commandStep, type FoundWork } from "./work.js";

/** flannel, pkg/backend/wireguard/wireguard_network.go. */
const OVERHEAD = 80;

/**
 * Spreads the steps that write the new backend over the passes from VXLAN to WireGuard. flannel ignores nodes with another backend and
 * never removes `flannel.1`, so VXLAN carries the pods' traffic until every node has both links.
 */
export function buildWireguardWork(
  cluster: Cluster,
  written: readonly GuardedStep[],
  ends: NetworkEnds,
): FoundWork {
  const [servers, agents] = [cluster.servers.map(({ host }) => host), cluster.agents.map(({ host }) => host)];
  const hosts = [...servers, ...agents];
  const nodes = hosts.flatMap((host) => ends.before.snapshot.hosts.get(host) ?? []);
  const obstacle = findObstacle(cluster, nodes, written, ends);
  if (obstacle !== null) return err(obstacle);
  // The model has no pod network in the target, but the nodes keep their addresses in it.
  const own = new Map(written.map(({ addresses: _, ...step }) => [step.host, step]));
  const loweredMtu = Math.min(...nodes.map((node) => findNodeLink(node)?.mtu ?? 1500)) - OVERHEAD;
  const checksOf = (host: string): string[] => [...(own.get(host)?.checks ?? []), "ip link show flannel-wg"];
  const steps: readonly GuardedStep[] = [
    ...agents.map((host) => commandStep(host, "prepare", EXPECT_WIREGUARD, AGENT_RESTART.back)),
    ...servers
      .flatMap((host) => own.get(host) ?? [])
      .map((step) => ({
        ...step,
        pass: "servers" as const,
        activations: [EXPECT_WIREGUARD, ...step.activations],
        checks: checksOf(step.host),
      })),
    ...agents.map((host) => ({
      ...commandStep(host, "agents", AGENT_RESTART.there),
      ...own.get(host),
      checks: checksOf(host),
    })),
    ...hosts.map((host) => commandStep(host, "new-tunnel", SEND_BY_WIREGUARD)),
    ...hosts.map((host) => commandStep(host, "old-tunnel", REMOVE_VXLAN)),
  ];
  const order = `The nodes of \`${cluster.name}\` need UDP 51820 between them. They restart, then send through \`flannel-wg\`, and last remove \`flannel.1\`. Do not reboot or add a node meanwhile.`;
  const message = `Running pods keep their MTU, but WireGuard carries only ${loweredMtu} bytes. Larger packets depend on path MTU discovery until you recreate the pods.`;
  return ok({
    steps: steps.map((step) => ({ ...step, loweredMtu })),
    caveats: [{ kind: "backend", message: order }],
    gaps: [
      {
        kind: "interruption",
        cause: "pods-keep-mtu",
        pass: "new-tunnel",
        hosts,
        addresses: [],
        seconds: null,
        message,
      },
    ],
  });
}

function findObstacle(
  cluster: Cluster,
  nodes: readonly Host[],
  written: readonly GuardedStep[],
  { before, after }: NetworkEnds,
): Obstacle | null {
  const hint = "Change the backend manually, with all nodes stopped.";
  const isOfBackend = ({ host, activations }: GuardedStep): boolean =>
    nodes.some(({ id }) => id === host && findNodeRestart(id, before, after) === null) &&
    activations.every(({ tool }) => tool === "k3s" || tool === "nixos");
  if (
    !written.every(isOfBackend) ||
    !cluster.servers.every((server) => written.some(({ host }) => host === server.host))
  )
    return {
      message: "WireGuard must be set on every server, and nothing else may change.",
      hint: "Plan it as a change of its own.",
    };
  const members = findEtcdMembers(cluster, before.snapshot).length;
  if (members > 0 && members < cluster.servers.length)
    return { message: "A server without etcd does not start while another has a different backend.", hint };
  if (nodes.some(({ id }) => before.configurations.get(id)?.k3s?.dualStack !== undefined))
    return { message: "The IPv6 tunnel of a dual-stack cluster cannot be moved.", hint };
  const strict = nodes.find(
    (node) =>
      Math.max(...["all", "default"].map((link) => sysctlValue(node, `conf.${link}.rp_filter`) ?? 0)) === 1,
  );
  if (strict === undefined) return null;
  return {
    message: `\`${strict.id}\` has strict \`rp_filter\`, so it cannot receive on one tunnel while it sends on the other.`,
    hint: "Set `net.ipv4.conf.all.rp_filter` to 2 first.",
  };
}
