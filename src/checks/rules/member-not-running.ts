import { isDevice, isUnread } from "#model/index.js";
import { type ClusterView, clustersOf, type MemberView } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check When the snapshot was collected, a node was not listening on any cluster port, although another node with the
 * same role was. For a server this is an error, because quorum is at risk. Since the check compares nodes with each
 * other, it finds nothing when all servers or all agents are down; `pointsman init` reports that.
 *
 * **Fix:** Start the service and run `pointsman init` again, or remove the node from `clusters` in the fleet file.
 */
export const memberNotRunning = defineRule({
  name: "member-not-running",
  harm: "breaks",
  title: "Kubernetes is not running on a node",
  explanation:
    "A node whose service has stopped still replies to pings. A stopped server does not count towards etcd quorum, so the next failure or restart may stop the cluster.",
  check: (input) => (input.today === undefined ? clustersOf(input).flatMap(checkCluster) : []),
});

function checkCluster(cluster: ClusterView): readonly Found[] {
  return [true, false].flatMap((isServer) => {
    const members = cluster.members.filter((member) => member.isServer === isServer);
    const running = members.filter(({ host }) => host.listening !== undefined);
    // Files and older snapshots list no ports. Only a listening member shows that ports were scanned.
    if (running.length === 0) return [];
    const evidence = fewLines(
      running.map(({ host }) => `\`${host.id}\` listens on ${host.listening?.join(", ")}`),
    );
    return members.filter(isDown).map(({ host, source }) => ({
      severity: isServer ? "error" : "warning",
      message: `${isServer ? "Server" : "Agent"} \`${host.id}\` in cluster \`${cluster.name}\` is not running: it is not listening on any cluster port.`,
      host: host.id,
      source,
      evidence,
      wayOut:
        "Check `systemctl status` on the host, and run `pointsman init` again once the service is up. If the host has left the cluster, remove it from `clusters` in the fleet file.",
    }));
  });
}

/** Listening ports are known only for a host that was read. */
function isDown({ host }: MemberView): boolean {
  return host.listening === undefined && host.addresses.length > 0 && !isDevice(host) && !isUnread(host);
}
