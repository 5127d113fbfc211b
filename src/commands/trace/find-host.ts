import {
  err,
  type Failure,
  type Host,
  type HostId,
  holdsIp,
  hostId,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { isLoopbackIp, parseIp } from "#model/ip/index.js";
import type { FlowResult } from "#simulate/dataplane/index.js";
import { say } from "./messages.js";

/** The host with this name, or else the only host with this address. */
export function findHost(snapshot: Snapshot, name: string): Result<Host, Failure> {
  const named = snapshot.hosts.get(hostId(name));
  if (named !== undefined) return ok(named);
  const owners = hostsWithAddress(snapshot, name);
  if (owners.length > 1)
    return err(
      say.sharedAddress(
        name,
        owners.map(({ id }) => id),
      ),
    );
  return owners[0] === undefined ? err(say.unknownHost(name, [...snapshot.hosts.keys()])) : ok(owners[0]);
}

/** The hosts that have a flow's destination. Every host has the loopback addresses, but a sender reaches only its own. */
export function ownersFor(
  { from, to }: Pick<FlowResult, "from" | "to">,
  snapshot: Snapshot,
): readonly HostId[] {
  const address = parseIp(to);
  if (address !== null && isLoopbackIp(address)) return [from];
  return hostsWithAddress(snapshot, to).map(({ id }) => id);
}

/** The hosts that have this address; none if the text is not an address. */
export function hostsWithAddress({ hosts }: Snapshot, text: string): readonly Host[] {
  const address = parseIp(text);
  return [...hosts.values()].filter((host) => address !== null && holdsIp(host, address));
}
