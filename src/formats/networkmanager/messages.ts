import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const DROPPED = "NetworkManager rejects the entire profile.";
const ON_THE_HOST = "Results that depend on it are unknown. Check its effect on the host.";

const { error, warning, unmodelled } = issuesOf("networkmanager", printable);

/** The messages about NetworkManager keyfiles. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `No NetworkManager keyfiles at \`${path}\`.`,
    hint: "Fix the path in the fleet file.",
  })),
  textTooLong: error("text-too-long", (most: number) => ({
    message: `The file is longer than the limit of ${most} characters.`,
    hint: "Check that it is a keyfile.",
  })),
  tooMany: unmodelled("too-many", (most: number) => ({
    message: `Too many problems. Only the first ${most} are shown.`,
    hint: "Fix these and try again.",
  })),
  byteOrderMark: error("byte-order-mark", () => ({
    message: `The file starts with a byte-order mark. ${DROPPED}`,
    hint: "Save the file as UTF-8 without a byte-order mark.",
  })),
  noBreakSpace: error("no-break-space", () => ({
    message: `This line contains a no-break space. ${DROPPED}`,
    hint: "Replace it with a normal space.",
  })),
  malformedLine: error("malformed-line", () => ({
    message: `This line is not a \`[group]\`, a \`key=value\` pair or a comment. ${DROPPED}`,
    hint: "Fix or remove the line. Comments must start with `#`.",
  })),
  noGroup: error("no-group", () => ({
    message: `This key is outside any group. ${DROPPED}`,
    hint: "Add `[connection]` above it.",
  })),
  refusedValue: error("refused-value", (expected: string, key: string, found: string) => ({
    message: `Expected ${expected} for \`${key}\`, found \`${found}\`. ${DROPPED}`,
    hint: "Fix the value.",
  })),
  missingKey: error("missing-key", (key: string, where: string) => ({
    message: `\`${key}\` is required in ${where}. ${DROPPED}`,
    hint: "Add it.",
  })),
  refusedKey: error("refused-key", (key: string, where: string) => ({
    message: `\`${key}\` is not allowed in ${where}. ${DROPPED}`,
    hint: "Remove one of them.",
  })),
  ignoredValue: error("ignored-value", (expected: string, key: string, found: string) => ({
    message: `Expected ${expected} for \`${key}\`, found \`${found}\`. NetworkManager ignores it.`,
    hint: "Fix the value. A trailing comment or space counts as part of it.",
  })),
  badDnsServer: warning("bad-dns-server", (server: string, family: string) => ({
    message: `The DNS server \`${server}\` is not an ${family} address. NetworkManager ignores it.`,
    hint: "Write each address in full, in the group of its family. Separate them with `;` alone.",
  })),
  ignoredKey: warning("ignored-key", (group: string, key: string) => ({
    message: `Unknown key \`${key}\` in \`[${group}]\`. NetworkManager ignores it.`,
    hint: "Check the spelling in nm-settings-keyfile(5).",
  })),
  ignoredGroup: warning("ignored-group", (group: string) => ({
    message: `Unknown group \`[${group}]\`. NetworkManager ignores it.`,
    hint: "Check the spelling in nm-settings-keyfile(5).",
  })),
  ignoredFile: warning("ignored-file", (name: string) => ({
    message: `NetworkManager skips \`${name}\`, because the name looks like a backup or a certificate.`,
    hint: "To load this profile, rename the file to end in `.nmconnection`.",
  })),
  defaultLength: warning("default-length", (value: string, taken: number) => ({
    message: `\`${value}\` has no valid prefix length. NetworkManager uses \`${taken}\`.`,
    hint: "Add the prefix length after a slash.",
  })),
  portAddress: warning("port-address", (master: string) => ({
    message: `This interface is a port of \`${master}\`, so NetworkManager ignores its address.`,
    hint: "Move it to the profile of the bridge or bond.",
  })),
  notAtBoot: warning("not-at-boot", (profile: string, why: string, link: string | null = null) => ({
    ...(link !== null && { about: [link] }),
    message: `The profile \`${profile}\` is not activated at boot, because ${why}.`,
    hint: "No action is needed unless the host relies on this profile.",
  })),
  noDevice: warning("no-device", (profile: string, radio: readonly string[]) => ({
    message: `The profile \`${profile}\` matches no interface in the fleet file, so it is ignored.`,
    hint: "If the host uses it, add its interface to a segment in the fleet file.",
    about: radio,
  })),
  unknownController: error("unknown-controller", (controller: string, port: string) => ({
    message: `NetworkManager does not activate \`${port}\`, because its controller \`${controller}\` has no profile.`,
    hint: "Refer to the controller by interface name or profile UUID, not by `id`.",
  })),
  unknownLinkName: unmodelled("unknown-link-name", (profile: string, found: string, nic: string | null) => ({
    message: `Cannot tell which interface the profile \`${profile}\` applies to: ${found}.`,
    hint: "Set `interface-name` (in netplan, `match.macaddress`), or list the host's interfaces with `macs` and `drivers` in the fleet file.",
    ...(nic !== null && { about: [nic] }),
  })),
  samePriority: unmodelled("same-priority", (link: string, first: string, second: string) => ({
    message: `The profiles \`${first}\` and \`${second}\` both match \`${link}\` with the same priority. NetworkManager picks the most recently used.`,
    hint: "Remove one, or give one a higher `autoconnect-priority`.",
  })),
  sameUuid: unmodelled("same-uuid", (other: string) => ({
    message: `This profile has the same UUID as \`${other}\`. NetworkManager only uses the newer file.`,
    hint: "Remove one of the files, or change its `uuid`.",
  })),
  metricOrder: unmodelled("metric-order", (destination: string, first: string, second: string) => ({
    message: `\`${first}\` and \`${second}\` have equally good routes to \`${destination}\`. The first to come up wins.`,
    hint: "Set a different `route-metric` in each profile, or `never-default=true` in one.",
  })),
  metricByChance: warning("metric-by-chance", (link: string, other: string) => ({
    message: `\`${link}\` has no \`route-metric\`, so its metric depends on whether it comes up before or after \`${other}\`.`,
    hint: "Set `route-metric` in each profile. Otherwise the host may differ from its files after a reboot, and `pointsman apply` will refuse to run.",
  })),
  gatewayOrder: unmodelled("gateway-order", (destination: string, link: string) => ({
    message: `The route to \`${destination}\` on \`${link}\` depends on boot order. If another profile comes up first, its rule or route changes how the gateway is reached.`,
    hint: "Add `onlink=true` to the route's options, or exclude the gateway from the other rule or route.",
  })),
  sourceOrder: unmodelled("source-order", (link: string, address: string, other: string) => ({
    message: `A route on \`${link}\` has \`src\` \`${address}\`, which belongs to \`${other}\`. The kernel rejects the route if \`${other}\` comes up later.`,
    hint: "Remove `src`, or add the address to this profile too.",
  })),
  notModelled: unmodelled("not-modelled", (what: string) => ({
    message: `Pointsman does not model ${what}.`,
    hint: ON_THE_HOST,
  })),
} as const;
