/**
 * The one list of what is in use: who needs what, and the evidence for it.
 *
 * For: connections, listeners, leases, advertisements, names, DNS servers, tunnel endpoints, the cluster's needs, logins, quorums, networks of containers, and what files name.
 * Not for: what a change does to a use (`plan/differential`), or the states between, which `plan/planner` protects.
 * Law: every use has evidence in an input that was read anyway; nothing is guessed from a range of addresses.
 */

export { listAddressesOn, listLinks, listPrefixesOn } from "./advertisements.js";
export { withCopiedServers } from "./copied-servers.js";
export { readEtc } from "./host-names.js";
export { listUses } from "./list-uses.js";
export { isMutual, listLogins, listMutualUses } from "./mutual-uses.js";
export { NAMING_KINDS } from "./named-uses.js";
export {
  DROPPED_FLOWS,
  isNameOfLogin,
  nameForAnyHost,
  nameOfDroppedPings,
  nameOfFlow,
  nameOfFlowTo,
  nameOfLogin,
  nameOfWhole,
  namesOfUse,
} from "./names.js";
export { listClientsOf, listOffers, type Offer } from "./offers.js";
export type {
  AdvertisementUse,
  AnswerUse,
  FileEvidence,
  FlowEnd,
  FlowUse,
  InternetUse,
  LeaseUse,
  ListenerUse,
  LookupUse,
  MutualUse,
  NetworkUse,
  OfferUse,
  Resolver,
  Use,
  UseEvidence,
  WayIn,
} from "./use.js";
export { buildFateOfVip, findNewVips, isVirtualIn } from "./virtual-addresses.js";
