import { type IssueText, issueTable } from "#formats/reading/index.js";

const DROPPED = "NetworkManager drops the whole profile";
const ON_THE_HOST = "Verdicts that depend on it stay unknown; check it on the live host.";

const TEXTS = {
  "missing-file": [
    "error",
    "Expected a keyfile or a folder of them, found none at `%s`",
    "Correct the path in the fleet file.",
  ],
  "text-too-long": ["error", "Expected at most `%s` characters, found more", "Check that it is a keyfile."],
  "too-many": ["unmodelled", "Expected at most `%s` issues, found more", "Correct these first."],
  "byte-order-mark": [
    "error",
    `Expected \`[connection]\`, found a byte-order mark before it: ${DROPPED}`,
    "Save the file as UTF-8 without a byte-order mark.",
  ],
  "no-break-space": [
    "error",
    `Expected \`[group]\` or \`key=value\`, found a line with a no-break space: ${DROPPED}`,
    "Write plain spaces.",
  ],
  "malformed-line": [
    "error",
    `Expected \`[group]\`, \`key=value\` or a comment, found another line: ${DROPPED}`,
    "Correct or remove the line; only `#` begins a comment.",
  ],
  "no-group": [
    "error",
    `Expected a group before the first key, found none: ${DROPPED}`,
    "Put `[connection]` before it.",
  ],
  "refused-value": ["error", `Expected %s as \`%s\`, found \`%s\`: ${DROPPED}`, "Correct the value."],
  "missing-key": ["error", `Expected \`%s\` in %s, found none: ${DROPPED}`, "Add it."],
  "refused-key": ["error", `Expected no \`%s\` in %s, found one: ${DROPPED}`, "Remove one of the two."],
  "ignored-value": [
    "error",
    "Expected %s as `%s`, found `%s`: NetworkManager goes on without it",
    "Correct the value; a comment or a space at the end of a line is part of it.",
  ],
  "ignored-key": [
    "warning",
    "Expected a key of `[%s]`, found `%s`, which NetworkManager ignores",
    "Check the spelling in nm-settings-keyfile(5).",
  ],
  "ignored-group": [
    "warning",
    "Expected the name of a setting, found `[%s]`, which NetworkManager ignores",
    "Check the spelling in nm-settings-keyfile(5).",
  ],
  "ignored-file": [
    "warning",
    "Expected a name that NetworkManager reads, found `%s`, which it takes for a backup or a certificate",
    "End the name in `.nmconnection` if the profile is to count.",
  ],
  "default-length": [
    "warning",
    "Expected a prefix length in `%s`, found none that fits: NetworkManager takes `%s`",
    "Write the length behind a slash.",
  ],
  "port-address": [
    "warning",
    "Expected no address on a port of `%s`, found one, which NetworkManager ignores",
    "Move it to the profile of the bridge or bond.",
  ],
  "not-at-boot": [
    "warning",
    "Found the profile `%s`, which no boot activates: %s",
    "Nothing to do, unless the host needs it.",
  ],
  "no-device": [
    "warning",
    "Found the profile `%s` for a device that the fleet does not have: it is left out",
    "If the host uses it, put its link into a segment of the fleet file.",
  ],
  "unknown-controller": [
    "error",
    "Expected a profile for `%s`, found none: NetworkManager does not activate `%s`",
    "Name the link or the UUID of a profile; its `id` does not count.",
  ],
  "unknown-link-name": [
    "unmodelled",
    "Expected to know which link the profile `%s` is for, found %s",
    "Set `interface-name`, or give the host's links with their `macs` and `drivers` in the fleet file.",
  ],
  "same-priority": [
    "unmodelled",
    "Expected one profile for `%s`, found `%s` and `%s` of one priority: the one that was used last wins",
    "Remove one, or give one a higher `autoconnect-priority`.",
  ],
  "same-uuid": [
    "unmodelled",
    "Expected a UUID of its own, found that of `%s`: only the file that was written last counts",
    "Remove one of the files, or give it another `uuid`.",
  ],
  "metric-order": [
    "unmodelled",
    "Expected one best route to `%s`, found `%s` and `%s`, of which the one that comes up first wins",
    "Give the profiles different values of `route-metric`, or one `never-default=true`.",
  ],
  "metric-by-chance": [
    "warning",
    "Expected `route-metric` for `%s`, found none: it and `%s` get their metrics in the order in which they come up",
    "Set it in each profile; else the host may differ from its files after any boot, and `apply` then refuses.",
  ],
  "gateway-order": [
    "unmodelled",
    "Expected the route to `%s` on `%s` in each boot, found a rule or route of another profile that decides on its gateway if it comes first",
    "Add `onlink=true` to the options of the route, or keep its gateway out of that rule or route.",
  ],
  "source-order": [
    "unmodelled",
    "Expected an address of `%s` as `src`, found `%s` of `%s`: the kernel refuses the route if that link comes up later",
    "Take `src` out, or give this profile the address too.",
  ],
  "not-modelled": ["unmodelled", "Found %s, which is not modelled", ON_THE_HOST],
} as const satisfies Readonly<Record<string, IssueText>>;

/** Builds an issue of this dialect by its code. */
export const keyfileIssue = issueTable("networkmanager", TEXTS);
