import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const NO_START = "Fix the line. Until then, dnsmasq does not start.";

const { error, warning, unmodelled } = issuesOf("dnsmasq", printable);

/** The messages about dnsmasq files. */
export const say = {
  ipv6Range: unmodelled("ipv6-range", (range: string) => ({
    message: `The IPv6 range \`${range}\` is not modelled.`,
    hint: "IPv6 results for this host are unknown. To check them, pass `--snapshot`.",
  })),
  missingFile: error("missing-file", (path: string) => ({
    message: `No dnsmasq file or directory at \`${path}\`.`,
    hint: "Fix the path in the fleet file.",
  })),
  missingInclude: warning("missing-include", (path: string) => ({
    message: `\`${path}\` is not in the config directory. Assuming that it has no DHCP settings.`,
    hint: "If it has any, copy it next to this file.",
  })),
  refused: error("refused", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: NO_START,
  })),
  skippedLine: warning("skipped-line", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: "Fix the line. Until then, dnsmasq ignores it.",
  })),
  unknownOption: warning("unknown-option", (option: string) => ({
    message: `The option \`${option}\` does not exist in dnsmasq 2.90.`,
    hint: "Check the spelling. dnsmasq does not start with an unknown option.",
  })),
  unreadOption: warning("unread-option", (option: string) => ({
    message: `\`${option}\` is not supported, so the actual DHCP reservations may differ from those that were read.`,
    hint: "List the reservations as `dhcp-host` lines with explicit addresses.",
  })),
  outsideRanges: warning("outside-ranges", (address: string) => ({
    message: `The reservation for \`${address}\` is ignored, because it is not known to be in the subnet of any \`dhcp-range\`.`,
    hint: "Fix the address, or add the netmask to the `dhcp-range`.",
  })),
  unsureReservation: warning("unsure-reservation", (address: string) => ({
    message: `The reservation for \`${address}\` is ignored, because it depends on the client's request or on the interface that receives it.`,
    hint: "Tag its range with `set:`, and match on that tag.",
  })),
  tooMany: warning("too-many", (most: number) => ({
    message: `Too many problems. Only the first ${most} are shown.`,
    hint: "Check that this is a dnsmasq config file.",
  })),
} as const;
