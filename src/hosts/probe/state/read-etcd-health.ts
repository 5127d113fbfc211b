import type { Host } from "#model/index.js";

/** What a member says of itself in the text format of Prometheus; null where these are not the metrics of etcd. */
export function readEtcdHealth(lines: readonly string[]): NonNullable<Host["etcdHealth"]> | null {
  const valuesOf = (metric: string): readonly number[] =>
    lines.flatMap((line) => {
      const [, name, value] = /^(\w+)(?:\{[^}]*\})? (\d{1,3})$/.exec(line) ?? [];
      return name === metric ? [Number(value)] : [];
    });
  const [hasLeader] = valuesOf("etcd_server_has_leader");
  if (hasLeader === undefined) return null;
  return {
    hasLeader: hasLeader === 1,
    isLeader: valuesOf("etcd_server_is_leader").includes(1),
    activePeers: valuesOf("etcd_network_active_peers").filter((value) => value > 0).length,
  };
}
