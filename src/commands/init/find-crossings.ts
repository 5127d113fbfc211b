import { crossingsToAsk, type Stranger, type SubnetCrossing } from "#hosts/discover/index.js";
import { measureCells } from "#hosts/probe/index.js";
import { formatIp } from "#model/ip/index.js";
import type { InitLogins } from "./logins.js";
import type { Machine } from "./machine.js";

/** Pings between the subnets, and adds the connections that the hosts have. */
export async function findCrossings(
  { sessionOf }: InitLogins,
  machines: readonly Machine[],
  strangers: readonly Stranger[],
): Promise<readonly SubnetCrossing[]> {
  const asked = crossingsToAsk(machines, strangers);
  const cells = asked.map(({ host, to }) => ({ from: host.key, to: formatIp(to), expected: "any" as const }));
  const readings = await measureCells(sessionOf, cells);
  const answered = new Set(
    readings.flatMap(({ cell, observed }) => (observed === "delivered" ? `${cell.from} ${cell.to}` : [])),
  );
  const connections = machines.flatMap(({ state }) => state.traffic?.connections ?? []);
  return [
    ...asked.map(({ host, from, to }) => ({
      from,
      to,
      isAnswered: answered.has(`${host.key} ${formatIp(to)}`),
    })),
    ...connections.map(({ client, server }) => ({ from: client, to: server, isAnswered: true })),
  ];
}
