import { cached, type HostId } from "#model/index.js";
import type { HostConnection } from "./connection.js";
import { HostConnections } from "./host-connections.js";
import type { ConnectionUse, Opened, Purpose, Reach } from "./reach.js";

/** Makes a new connection to a host. Never rejects. */
export type Connect = (
  host: HostId,
  purpose: Purpose,
  use?: ConnectionUse,
) => Promise<Opened<HostConnection>>;

/** A transport over any method of starting a shell. It keeps, shares and closes the connections. */
export function openReach(connect: Connect): Reach {
  const hosts = new Map<HostId, HostConnections>();

  return {
    open: async (host, purpose, use = "fresh") => {
      const connections = cached(
        hosts,
        host,
        () => new HostConnections((...wanted) => connect(host, ...wanted)),
      );
      if (purpose === "change") return connections.openRoot(use);
      const opened = await connections.share(purpose);
      return opened.ok ? { ok: true, value: opened.value.probeSession } : opened;
    },
    close: async () => {
      await Promise.all([...hosts.values()].map((connections) => connections.close()));
    },
  };
}
