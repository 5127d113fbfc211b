import type { Traffic } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";

/** Lines such as `out 10.0.0.1 10.0.0.5 tcp/2049 1`, which ends with the count. */
export function listConnections({ connections }: Traffic): readonly string[] {
  return connections.map(
    ({ direction, client, server, port, count }) =>
      `${direction} ${formatIp(client)} ${formatIp(server)} ${port.protocol}/${port.number} ${count}`,
  );
}
