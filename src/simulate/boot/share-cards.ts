import { mapHosts, withCardsOf } from "#model/index.js";
import type { Network } from "./network.js";

type Ends = Readonly<Record<"before" | "after", Network>>;

/** Both ends of a change with the same network cards: one that only the files of one end name is there at the other too, unconfigured. */
export function shareCards({ before, after }: Ends): Ends {
  return { before: withCards(before, after), after: withCards(after, before) };
}

function withCards(network: Network, other: Network): Network {
  const snapshot = mapHosts(network.snapshot, (host) =>
    withCardsOf(host, other.snapshot.hosts.get(host.id) ?? host),
  );
  return snapshot === network.snapshot ? network : { ...network, snapshot };
}
