import { type IssueText, issueTable } from "#formats/reading/index.js";

const UNKNOWN_EFFECT = "Verdicts that depend on it stay unknown; remove it or check it on the live host.";

const TEXTS = {
  "missing-file": [
    "error",
    "Expected a netplan file or a folder of `*.yaml` files, found neither at `%s`",
    "Correct the path in the fleet file.",
  ],
  "yaml-syntax": ["error", "%s", "Correct the file: netplan reads nothing of it as it is."],
  "yaml-size": ["error", "%s", "Split the file; nothing of it was read."],
  "duplicate-key": ["warning", "%s", "Remove one of the two."],
  "no-network": [
    "error",
    "Expected the mapping `network:` at the top of the file, found %s",
    "Put everything below `network:`; netplan refuses the file as it is.",
  ],
  "unknown-key": [
    "unmodelled",
    "Expected a netplan key of `%s`, found `%s`, which is not known",
    "Check the spelling; netplan refuses keys it does not know. Otherwise verdicts that depend on it stay unknown.",
  ],
  "merge-key": [
    "error",
    "Expected netplan keys, found the YAML merge key `<<`, which netplan does not have",
    "Write the keys out.",
  ],
  "unmodelled-key": ["unmodelled", "Expected only what is modelled in `%s`, found `%s`", UNKNOWN_EFFECT],
  "wrong-kind": [
    "error",
    "Expected %s for `%s`, found %s",
    "Correct the value: netplan refuses the file as it is.",
  ],
  "wrong-value": [
    "error",
    "Expected %s for `%s`, found `%s`",
    "Correct the value: netplan refuses the file as it is.",
  ],
  "missing-key": [
    "error",
    "Expected `%s` in `%s`, found none",
    "Add the key: netplan refuses the file as it is.",
  ],
  "undefined-interface": [
    "error",
    "Expected `%s` to be a link that netplan defines, found no definition of it",
    "Define the link, if only as `%s: {}` below `ethernets`; netplan refuses the file as it is.",
  ],
  "two-masters": [
    "error",
    "Expected `%s` to be a port of one master, found it in `%s` and in `%s`",
    "Remove it from one of them.",
  ],
  "unknown-link-name": [
    "unmodelled",
    "Expected a link with a known name, found `%s` matched by %s: its facts stand under the name `%s`",
    "Give the link a name with `set-name`, or match one name, so that its facts can be joined to the wiring.",
  ],
  "gateway4-deprecated": [
    "warning",
    "Expected a route `to: default`, found the deprecated `gateway4: %s`",
    "Write `routes: [{to: default, via: %s}]`.",
  ],
  renderer: [
    "unmodelled",
    "Expected the renderer `networkd`, found `%s`, which chooses metrics and order by itself",
    "Metrics that are not written and the order of the boot may differ; check `ip route` on the live host.",
  ],
  "device-kind": [
    "unmodelled",
    "Expected a kind of link that is modelled, found `%s` in `%s`%s",
    UNKNOWN_EFFECT,
  ],
  "virtual-ethernet": [
    "unmodelled",
    "Expected a link on a segment of the fleet, found `%s`, one end of a pair with `%s` inside the host",
    "Wire both ends to one segment in the fleet file if the pair carries traffic.",
  ],
  "too-many": [
    "unmodelled",
    "Expected at most `%s` issues, found more: the rest is left out",
    "Correct the first ones and read the file again.",
  ],
} as const satisfies Record<string, IssueText>;

/** The stable codes of this dialect, without `netplan/`. */
export type NetplanIssueCode = keyof typeof TEXTS;

/** Builds an issue by its code and the values for its `%s`. */
export const netplanIssue = issueTable("netplan", TEXTS);
