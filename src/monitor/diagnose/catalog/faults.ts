import { IPV4 } from "#model/ip/index.js";
import { CLUSTER_FAULTS } from "./cluster.js";
import { LINK_FAULTS } from "./links.js";
import { ROUTE_FAULTS } from "./routes.js";
import { type FaultDescription, type FaultTable, termsOf } from "./terms.js";

const TABLE = { ...LINK_FAULTS, ...ROUTE_FAULTS, ...CLUSTER_FAULTS };

/** The `class` of a cause. These names are part of the JSON output. */
export type FaultClass = keyof typeof TABLE;

/** Every class of fault, in the order of docs/faults.md, which is generated from them. */
export const FAULTS: FaultTable<FaultClass> = TABLE;

/** The texts of an entry of `FAULTS` for one family. */
export function faultIn(entry: FaultTable[string], family = IPV4): FaultDescription {
  return typeof entry === "function" ? entry(termsOf(family)) : entry;
}
