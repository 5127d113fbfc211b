import {
  choiceList,
  didYouMean,
  documentMessages,
  EXPECTED_VALUES,
  showValue,
} from "#formats/document/index.js";
import { issuesOf } from "#model/index.js";

/** What a value should have been, as the sentence `Expected ..., found ...` says it. */
export const EXPECTED = {
  ...EXPECTED_VALUES,
  cidr: "an address with its prefix length such as `10.0.0.2/16`",
  addressOrCidr: "an IPv4 address such as `10.0.0.2`, with or without its prefix length",
  renumber: "`from:` and `to:`, or hosts with their new addresses",
  hosts: "`all`, `role=...`, `cluster=...`, `segment=...`, a host's name, or a list of these",
  oneOrMoreLinks: "a link's name, or a list of them",
  gateway: "an IPv4 address such as `10.0.0.1`, or `none`",
  forwarded:
    "`default`, a network such as `10.9.0.0/16`, or one with its next hop such as `10.9.0.0/16 via 10.0.0.9`",
  forwards: "`default`, a network such as `10.9.0.0/16`, or a list of these",
} as const;

/** What an entry may ask for. */
export const ACTIONS = [
  "renumber",
  "prefix",
  "addresses",
  "gateway",
  "routes",
  "mtu",
  "flannelBackend",
] as const;

const { error } = issuesOf("change");

/** All that this folder says. */
export const say = {
  ...documentMessages("change"),
  empty: error("empty", () => ({
    message: "Expected a change file, found an empty one.",
    hint: "Write at least `version: 1` and `changes` with one entry, such as `- { hosts: role=node, prefix: 16 }`.",
  })),
  noAction: error("no-action", () => ({
    message: `Expected one of ${choiceList(ACTIONS)} in the entry, found none.`,
    hint: "Say what should change on these hosts, or remove the entry.",
  })),
  noHosts: error("no-hosts", () => ({
    message: "Expected `hosts` in the entry, found none.",
    hint: "Select the hosts: `hosts: all`, `hosts: role=node`, `hosts: segment=main`, or names.",
  })),
  misplaced: error("misplaced-key", (key: string, rule: string) => ({
    message: `Expected ${rule}, found \`${key}\`.`,
    hint: "Move it into an entry of its own.",
  })),
  wrongSelector: error("wrong-selector", (text: string, known: readonly string[]) => ({
    message: `Expected ${EXPECTED.hosts}, found ${showValue(text)}.`,
    hint: didYouMean(text.split("=")[0] ?? text, known, "Write the selector as `role=node`."),
  })),
  wrongRole: error("wrong-selector", (role: string, known: readonly string[]) => ({
    message: `Expected one of the roles ${choiceList(known)}, found ${showValue(role)}.`,
    hint: didYouMean(role, known, "Write the role as the fleet file has it."),
  })),
  unequalNetworks: error("unequal-networks", (from: string, to: string) => ({
    message: `Expected two networks of one length, found \`${from}\` and \`${to}\`.`,
    hint: "Give both the same length, so that each host keeps its part of the address; add `prefix:` where the prefix length changes as well.",
  })),
  hostBits: error("wrong-value", (text: string) => ({
    message: `Expected ${EXPECTED.network}, or an address without a length, found ${showValue(text)}.`,
    hint: "Leave the length out to move one address; add `prefix:` where its prefix length changes as well.",
  })),
  statedTwice: error("stated-twice", (what: string) => ({
    message: `Expected each router and each network that it forwards once, found \`${what}\` again.`,
    hint: "Remove one of the two.",
  })),
  wrongRoute: error("wrong-route", (text: string, why: string) => ({
    message: `Expected a route such as \`10.20.0.0/16 via 10.0.0.1\`, found ${showValue(text)}: ${why}.`,
    hint: "Write it as for `ip route add`: network, `via` gateway, `dev` link, `metric` number, `onlink`.",
  })),
} as const;
