import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const DROPPED = "NetworkManager drops the whole profile";
const ON_THE_HOST = "Verdicts that depend on it stay unknown; check it on the live host.";

const { error, warning, unmodelled } = issuesOf("networkmanager", printable);

/** The messages about NetworkManager keyfiles. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `Expected a keyfile or a folder of them, found none at \`${path}\``,
    hint: "Correct the path in the fleet file.",
  })),
  textTooLong: error("text-too-long", (most: number) => ({
    message: `Expected at most \`${most}\` characters, found more`,
    hint: "Check that it is a keyfile.",
  })),
  tooMany: unmodelled("too-many", (most: number) => ({
    message: `Expected at most \`${most}\` issues, found more`,
    hint: "Correct these first.",
  })),
  byteOrderMark: error("byte-order-mark", () => ({
    message: `Expected \`[connection]\`, found a byte-order mark before it: ${DROPPED}`,
    hint: "Save the file as UTF-8 without a byte-order mark.",
  })),
  noBreakSpace: error("no-break-space", () => ({
    message: `Expected \`[group]\` or \`key=value\`, found a line with a no-break space: ${DROPPED}`,
    hint: "Write plain spaces.",
  })),
  malformedLine: error("malformed-line", () => ({
    message: `Expected \`[group]\`, \`key=value\` or a comment, found another line: ${DROPPED}`,
    hint: "Correct or remove the line; only `#` begins a comment.",
  })),
  noGroup: error("no-group", () => ({
    message: `Expected a group before the first key, found none: ${DROPPED}`,
    hint: "Put `[connection]` before it.",
  })),
  refusedValue: error("refused-value", (expected: string, key: string, found: string) => ({
    message: `Expected ${expected} as \`${key}\`, found \`${found}\`: ${DROPPED}`,
    hint: "Correct the value.",
  })),
  missingKey: error("missing-key", (key: string, where: string) => ({
    message: `Expected \`${key}\` in ${where}, found none: ${DROPPED}`,
    hint: "Add it.",
  })),
  refusedKey: error("refused-key", (key: string, where: string) => ({
    message: `Expected no \`${key}\` in ${where}, found one: ${DROPPED}`,
    hint: "Remove one of the two.",
  })),
  ignoredValue: error("ignored-value", (expected: string, key: string, found: string) => ({
    message: `Expected ${expected} as \`${key}\`, found \`${found}\`: NetworkManager goes on without it`,
    hint: "Correct the value; a comment or a space at the end of a line is part of it.",
  })),
  ignoredKey: warning("ignored-key", (group: string, key: string) => ({
    message: `Expected a key of \`[${group}]\`, found \`${key}\`, which NetworkManager ignores`,
    hint: "Check the spelling in nm-settings-keyfile(5).",
  })),
  ignoredGroup: warning("ignored-group", (group: string) => ({
    message: `Expected the name of a setting, found \`[${group}]\`, which NetworkManager ignores`,
    hint: "Check the spelling in nm-settings-keyfile(5).",
  })),
  ignoredFile: warning("ignored-file", (name: string) => ({
    message: `Expected a name that NetworkManager reads, found \`${name}\`, which it takes for a backup or a certificate`,
    hint: "End the name in `.nmconnection` if the profile is to count.",
  })),
  defaultLength: warning("default-length", (value: string, taken: number) => ({
    message: `Expected a prefix length in \`${value}\`, found none that fits: NetworkManager takes \`${taken}\``,
    hint: "Write the length behind a slash.",
  })),
  portAddress: warning("port-address", (master: string) => ({
    message: `Expected no address on a port of \`${master}\`, found one, which NetworkManager ignores`,
    hint: "Move it to the profile of the bridge or bond.",
  })),
  notAtBoot: warning("not-at-boot", (profile: string, why: string) => ({
    message: `Found the profile \`${profile}\`, which no boot activates: ${why}`,
    hint: "Nothing to do, unless the host needs it.",
  })),
  noDevice: warning("no-device", (profile: string) => ({
    message: `Found the profile \`${profile}\` for a device that the fleet does not have: it is left out`,
    hint: "If the host uses it, put its link into a segment of the fleet file.",
  })),
  unknownController: error("unknown-controller", (controller: string, port: string) => ({
    message: `Expected a profile for \`${controller}\`, found none: NetworkManager does not activate \`${port}\``,
    hint: "Name the link or the UUID of a profile; its `id` does not count.",
  })),
  unknownLinkName: unmodelled("unknown-link-name", (profile: string, found: string) => ({
    message: `Expected to know which link the profile \`${profile}\` is for, found ${found}`,
    hint: "Set `interface-name`, or give the host's links with their `macs` and `drivers` in the fleet file.",
  })),
  samePriority: unmodelled("same-priority", (link: string, first: string, second: string) => ({
    message: `Expected one profile for \`${link}\`, found \`${first}\` and \`${second}\` of one priority: the one that was used last wins`,
    hint: "Remove one, or give one a higher `autoconnect-priority`.",
  })),
  sameUuid: unmodelled("same-uuid", (other: string) => ({
    message: `Expected a UUID of its own, found that of \`${other}\`: only the file that was written last counts`,
    hint: "Remove one of the files, or give it another `uuid`.",
  })),
  metricOrder: unmodelled("metric-order", (destination: string, first: string, second: string) => ({
    message: `Expected one best route to \`${destination}\`, found \`${first}\` and \`${second}\`, of which the one that comes up first wins`,
    hint: "Give the profiles different values of `route-metric`, or one `never-default=true`.",
  })),
  metricByChance: warning("metric-by-chance", (link: string, other: string) => ({
    message: `Expected \`route-metric\` for \`${link}\`, found none: it and \`${other}\` get their metrics in the order in which they come up`,
    hint: "Set it in each profile; else the host may differ from its files after any boot, and `apply` then refuses.",
  })),
  gatewayOrder: unmodelled("gateway-order", (destination: string, link: string) => ({
    message: `Expected the route to \`${destination}\` on \`${link}\` in each boot, found a rule or route of another profile that decides on its gateway if it comes first`,
    hint: "Add `onlink=true` to the options of the route, or keep its gateway out of that rule or route.",
  })),
  sourceOrder: unmodelled("source-order", (link: string, address: string, other: string) => ({
    message: `Expected an address of \`${link}\` as \`src\`, found \`${address}\` of \`${other}\`: the kernel refuses the route if that link comes up later`,
    hint: "Take `src` out, or give this profile the address too.",
  })),
  notModelled: unmodelled("not-modelled", (what: string) => ({
    message: `Found ${what}, which is not modelled`,
    hint: ON_THE_HOST,
  })),
} as const;
