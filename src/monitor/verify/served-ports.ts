import { type Cluster, componentOf, DISTRIBUTIONS, type Host } from "#model/index.js";
import { API_PORT, type ClusterPort, RKE2_SUPERVISOR, statedPort } from "#model/nodes/index.js";

/** A cluster port, with the number that it has on one member. */
export interface ServedPort extends ClusterPort {
  /** If not, it is only probed: the cluster may work without it. */
  readonly isNeeded: boolean;
}

/** How a member serves a port of its role; null if it does not. */
export function servedPort(
  { distribution }: Cluster,
  host: Host | undefined,
  port: ClusterPort,
): ServedPort | null {
  const { units, hasComponents } = DISTRIBUTIONS[distribution];
  const isOpen = host?.listening?.includes(port.number) === true;
  if (port.number === RKE2_SUPERVISOR && !isOpen) return null;
  if (!hasComponents) return { ...port, isNeeded: units !== null };
  if (port.from === "all") return { ...port, number: portOn(host, port.number), isNeeded: true };
  // Only the host shows whether etcd is external.
  if (host?.components === undefined) return { ...port, isNeeded: isOpen };
  return componentOf(host, "etcd") === undefined ? null : { ...port, isNeeded: true };
}

/** The number that a host uses in place of a default port. */
export function portOn(host: Host | undefined, usual: number): number {
  return statedPort(host, usual) ?? (usual === API_PORT ? findProxiedPort(host) : undefined) ?? usual;
}

/** kube-proxy's rule for the Service `kubernetes` outlasts the API server and its manifest. */
function findProxiedPort(host: Host | undefined): number | undefined {
  const rule = /default\/kubernetes:https".{1,80} --to-destination \S+:(\d{1,5})$/m;
  return [host, host?.ipv6]
    .flatMap((stack) => [...(stack?.firewall?.files.values() ?? [])])
    .flatMap((text) => rule.exec(text)?.[1] ?? [])
    .map(Number)[0];
}

/** The port of the API at a cluster's virtual address. */
export function virtualPort(
  { distribution }: Cluster,
  servers: readonly Host[],
): Pick<ServedPort, "number" | "isNeeded"> {
  const { units, hasComponents } = DISTRIBUTIONS[distribution];
  if (!hasComponents) return { number: API_PORT, isNeeded: units !== null };
  const [stated] = servers.flatMap((host) => componentOf(host, "kube-apiserver")?.endpointPort ?? []);
  return { number: stated ?? portOn(servers[0], API_PORT), isNeeded: stated !== undefined };
}
