import type { Source } from "./issue.js";

/** One thing that a boot does to a host's packet filters, in the words of iptables and ipset whatever the file's own are. */
export interface RuleCommand {
  readonly verb: RuleVerb;
  /** One of iptables, or another name for a table whose chains decide beside those of `filter`. */
  readonly table: string;
  /** A chain or set; empty: all of them. */
  readonly name: string;
  /** The rule, policy, type of set or member. */
  readonly text: string;
  /** The number of a rule in its chain, from 1. */
  readonly position?: number;
  readonly isLegacy?: true;
  /** The script goes on where this fails. */
  readonly isTolerated?: true;
  readonly source: Source;
}

/** `see-bridged`: the IP hooks are asked for what bridges hand on. `ipv6`: a rule that is kept only to see when it changes. */
export type RuleVerb =
  | "append"
  | "insert"
  | "replace"
  | "delete"
  | "new-chain"
  | "delete-chain"
  | "flush"
  | "policy"
  | "new-set"
  | "flush-set"
  | "add-member"
  | "ipv6"
  | "see-bridged";

/** Words in a rule for what only the booted host can tell: each of its cables, the first of them, the network of its name. */
export const HOST_WORD = { cable: "<cable>", firstCable: "<first-cable>", network: "<own-network>" } as const;
