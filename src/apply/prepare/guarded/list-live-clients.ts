import { distinctBy, type HostId, hostId, mapHosts, type Snapshot, type Traffic } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { ClientInUse, PlanFile } from "#plan/file/index.js";
import { listClients, reopenChange } from "#plan/safety/index.js";
import { listUses } from "#plan/uses/index.js";

/** The clients that the hosts have now, and the `known` ones. One whose port is no longer served is dropped: no step can take that from it. */
export function listLiveClients(
  plan: PlanFile,
  live: Snapshot,
  traffic: ReadonlyMap<HostId, Traffic>,
  known = listPlannedClients(plan),
): readonly ClientInUse[] {
  const before = mapHosts(live, (host) => {
    const own = traffic.get(host.id);
    return own === undefined ? host : { ...host, traffic: own };
  });
  const change = reopenChange({ plan, ends: { before, after: before } });
  const isServed = ({ host, server, port }: ClientInUse): boolean =>
    traffic
      .get(hostId(host))
      ?.listeners.some(
        (each) =>
          each.port.protocol === port.protocol &&
          each.port.number === port.number &&
          (each.address === null || formatIp(each.address) === server),
      ) ?? true;
  return distinctBy(
    [
      ...[...listClients(listUses(change, change.intent)), ...known].filter(isServed),
      ...listForwarded(plan, traffic),
    ],
    ({ host, client, server, port }) => `${host} ${client} ${server} ${port.protocol} ${port.number}`,
  );
}

/**
 * The clients of published ports, at the address and port that they have dialled. A node's are left to the probes of workloads: its rules
 * change whenever a pod starts or ends.
 */
function listForwarded(
  { clusters }: PlanFile,
  traffic: ReadonlyMap<HostId, Traffic>,
): readonly ClientInUse[] {
  const nodes = new Set(clusters.flatMap(({ servers, agents }) => [...servers, ...agents]));
  return [...traffic].flatMap(([host, { connections }]) =>
    connections.flatMap(({ client, dialled, port }) =>
      dialled === undefined || nodes.has(host)
        ? []
        : {
            host,
            client: formatIp(client),
            server: formatIp(dialled.ip),
            port: { ...port, number: dialled.port },
          },
    ),
  );
}

/** The plan may have been made at another machine, whose login this run does not test. */
export function listPlannedClients({ clientsInUse = [] }: PlanFile): readonly ClientInUse[] {
  return clientsInUse.map((each) => (each.wayIn ? { ...each, wayIn: "recorded" } : each));
}
