/**
 * One firewall rule as data, the same for iptables and nftables.
 *
 * For: the readers of rules, and the simulator.
 * Not for: tables and chains (`Firewall`), or the evaluation of a rule (`simulate/dataplane`).
 * Law: a rule refers to nothing else in the model, so hosts can share it.
 */

export { ipOfValue, valueOfIp, widthOf } from "./address-value.js";
export {
  CONNECTION_STATE,
  CONNECTION_STATUS,
  type Element,
  ETHER_TYPE,
  type FilterExpression,
  type FilterPattern,
  type FilterRange,
  type FilterRule,
  type FilterValue,
  PACKET_TYPE,
  type PacketField,
  PROTOCOL,
  type RouteQuestion,
  type RuleVerdict,
  type Statement,
  TCP_FLAG,
  type Test,
  type Translate,
  WRITTEN_IPSETS,
} from "./rule.js";
