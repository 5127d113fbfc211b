import type { Network } from "#simulate/boot/index.js";
import { withBalancers } from "./open-balancers.js";
import { withUnreadQuorums } from "./open-quorums.js";
import { withVrrp } from "./open-vrrp.js";
import { withSnapshotGaps } from "./snapshot-gaps.js";

/**
 * A network with what `check` and `plan` read of other programs, and an issue for each such input that was not read. A damaged file
 * adds to `damage`, and one that is too large throws an `InputError`.
 */
export function withOtherInputs(network: Network): Network {
  return withUnreadQuorums(withVrrp(withBalancers(withSnapshotGaps(network))));
}
