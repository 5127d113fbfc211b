/**
 * How a frame gets from an interface through VLANs, bridges and bonds to the switch port.
 *
 * For: cutovers, trials, guests and native VLANs.
 * Not for: which other hosts receive it (`simulate/dataplane`).
 * Law: the result depends only on one host's links and ports.
 */

export {
  findNativeUsers,
  findRetaggedLinks,
  findRetaggedPorts,
  isNativeTagged,
  settlePort,
} from "./native-vlan.js";
export {
  isNic,
  isTwoWay,
  isVlanAware,
  listExits,
  parentOf,
  type StackHop,
  tagOnEgress,
  vlanOnIngress,
  walkStack,
} from "./walk-stack.js";
