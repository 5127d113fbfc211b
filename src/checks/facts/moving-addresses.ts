import { isDevice, memoized, statesAddress } from "#model/index.js";
import { listMovingAddresses, listRequestedAddresses, type MovingAddress } from "#model/pools/index.js";
import type { CheckInput } from "../findings/rule.js";
import type { PlacedAddress } from "./topology.js";

/** In the target of a change, they follow from the hosts as they are today: a host that takes one does not make it its own. */
export const movingAddressesOf = memoized((input: CheckInput): readonly MovingAddress[] =>
  listMovingAddresses({ ...input, snapshot: input.today ?? input.snapshot }),
);

/** The same for the addresses that manifests and Services ask for. */
export function requestedAddressesOf(input: CheckInput): readonly MovingAddress[] {
  return listRequestedAddresses({ ...input, snapshot: input.today ?? input.snapshot });
}

/** Only files tell a static address from one that a host holds for the moment. */
export function isStatic({ fleet, configurations }: CheckInput, { host, address }: PlacedAddress): boolean {
  const hasFiles = fleet?.hosts.some(({ id, configuration }) => id === host.id && configuration.length > 0);
  return hasFiles ? statesAddress(configurations.get(host.id), address.ip) : isDevice(host);
}
