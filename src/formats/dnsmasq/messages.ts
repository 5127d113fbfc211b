import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const NO_START = "Correct the line: dnsmasq does not start with it.";

const { error, warning } = issuesOf("dnsmasq", printable);

/** The messages about dnsmasq files. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `Expected a file or folder of dnsmasq at \`${path}\`, found none.`,
    hint: "Correct the path in the fleet file.",
  })),
  missingInclude: warning("missing-include", (path: string) => ({
    message: `Expected \`${path}\` in the tree, found nothing there: it is taken to say nothing of DHCP.`,
    hint: "Copy it beside this file if it does.",
  })),
  refused: error("refused", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: NO_START,
  })),
  skippedLine: warning("skipped-line", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: "Correct the line: dnsmasq goes on without it.",
  })),
  unknownOption: warning("unknown-option", (option: string) => ({
    message: `Expected an option of dnsmasq 2.90, found \`${option}\`.`,
    hint: "Check its spelling: dnsmasq does not start with an option that it does not know.",
  })),
  unreadOption: warning("unread-option", (option: string) => ({
    message: `Found \`${option}\`, which is not followed: reservations may differ from what is read.`,
    hint: "Write the reservations as `dhcp-host` lines with their addresses.",
  })),
  outsideRanges: warning("outside-ranges", (address: string) => ({
    message: `Expected \`${address}\` in the network of a \`dhcp-range\`, found none that surely has it: the reservation does not count.`,
    hint: "Correct the address, or write the netmask into the `dhcp-range`.",
  })),
  unsureReservation: warning("unsure-reservation", (address: string) => ({
    message: `Found a reservation of \`${address}\` that hangs on what its client says, or on the link that it asks by: it does not count.`,
    hint: "Give its range a tag with `set:`, and ask for that tag.",
  })),
  tooMany: warning("too-many", (most: number) => ({
    message: `Found more than ${most} issues; the others are left out.`,
    hint: "Check that this is a file of dnsmasq.",
  })),
} as const;
