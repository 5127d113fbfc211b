import { originalTree } from "#formats/secrets/index.js";
import { hostId } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { compareHeldFiles, isDownIn, listHeldFiles } from "#workspace/index.js";

/** Adds how the hosts' own config files compare, if the network is live state with its files. */
export function withOtherFiles(network: Network): Network {
  const { fleet, tree, directory: snapshot } = network;
  const fleetFile = fleet?.hosts[0]?.source.file;
  if (fleet === null || fleetFile === undefined || tree === null || snapshot === undefined) return network;
  const hosts = [...new Set(listHeldFiles(snapshot, fleet).map(({ host }) => hostId(host)))];
  const others = compareHeldFiles({ fleetFile, fleet, tree: originalTree(tree), snapshot }).filter(
    ({ host }) => !isDownIn(snapshot, host),
  );
  return { ...network, heldFiles: { hosts, others } };
}
