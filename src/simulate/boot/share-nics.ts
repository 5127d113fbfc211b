import { isSameButSource, mapHosts, withNicsOf } from "#model/index.js";
import type { NetworkEnds } from "./change.js";
import type { Network } from "./network.js";

/** Gives both ends of a change the same NICs. A NIC named in only one end's files exists unconfigured at the other. */
export function shareNics({ before, after }: NetworkEnds): NetworkEnds {
  return { before: withNics(before, after), after: withSysctls(withNics(after, before), before) };
}

function withNics(network: Network, other: Network): Network {
  const snapshot = mapHosts(network.snapshot, (host) =>
    withNicsOf(host, other.snapshot.hosts.get(host.id) ?? host),
  );
  return snapshot === network.snapshot ? network : { ...network, snapshot };
}

/** Equal sysctls become one value, so that they are neither compared nor combined for each link again. */
function withSysctls(network: Network, other: Network): Network {
  const snapshot = mapHosts(network.snapshot, (host) => {
    const { sysctls } = other.snapshot.hosts.get(host.id) ?? host;
    return sysctls !== host.sysctls && isSameButSource(sysctls, host.sysctls) ? { ...host, sysctls } : host;
  });
  return snapshot === network.snapshot ? network : { ...network, snapshot };
}
