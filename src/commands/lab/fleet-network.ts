import { originalTree } from "#formats/secrets/index.js";
import type { PlatformHost } from "#hosts/lab/index.js";
import {
  type ConfigurationTree,
  type Failure,
  type Fleet,
  type FleetHost,
  ok,
  type Result,
} from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type FleetSource, openWholeNetwork } from "#workspace/index.js";

/** A fleet with the tree that its configuration lies in. */
export interface FleetNetwork {
  readonly network: Network;
  readonly fleet: Fleet;
  readonly tree: ConfigurationTree;
}

/** Reads a fleet whose hosts are to have files on disk. */
export function openFleetNetwork(source: FleetSource): Result<FleetNetwork, Failure> {
  const network = openWholeNetwork(source);
  if (!network.ok) return network;
  const { fleet, tree } = network.value;
  if (fleet === null || tree === null) throw new RangeError("a fleet source gives a fleet and its tree");
  return ok({ network: network.value, fleet, tree: originalTree(tree) });
}

/** One host of it, with all that its files follow from. */
export function platformHostOf({ network, fleet, tree }: FleetNetwork, host: FleetHost): PlatformHost {
  const configuration = network.configurations.get(host.id);
  if (configuration === undefined) throw new RangeError(`no configuration of \`${host.id}\``);
  return { fleet, host, tree, configuration, snapshot: network.snapshot };
}
