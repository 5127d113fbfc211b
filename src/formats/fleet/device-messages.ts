import { type DocumentMessages, didYouMean, quoted, showValue } from "#formats/document/index.js";
import type { Issue, Source } from "#model/index.js";

/** A device as its mistakes name it. */
export interface NamedDevice {
  readonly host: string;
  readonly links: readonly string[];
}

/** The mistakes in the facts of devices. */
export interface DeviceMessages {
  readonly deviceWith: (source: Source, host: string, key: "configuration" | "ssh") => Issue;
  readonly unknownDeviceLink: (source: Source, link: string, given: NamedDevice) => Issue;
  readonly deviceHopOffLink: (source: Source, by: string, host: string) => Issue;
  readonly deviceSaysTwice: (source: Source, what: string) => Issue;
}

/** What is said of hosts that are described by facts. */
export function deviceMessages(issue: DocumentMessages["issue"]): DeviceMessages {
  return {
    deviceWith: (source: Source, host: string, key: "configuration" | "ssh"): Issue =>
      issue(
        "device-with-configuration",
        source,
        `Expected \`${host}\` to have either \`device\` or \`${key}\`, found both.`,
        `Remove \`device\` if Pointsman can log in to the host, otherwise remove \`${key}\`: nobody logs in to a device, and its facts say what its files would.`,
      ),
    unknownDeviceLink: (source: Source, link: string, given: NamedDevice): Issue =>
      issue(
        "unknown-device-link",
        source,
        `Expected one of the links of \`${given.host}\` (${given.links.length === 0 ? "it has none" : quoted(given.links)}), found ${showValue(link)}.`,
        didYouMean(
          link,
          given.links,
          "Correct the name, or add the link to `device.links`; `[]` where it has no address.",
        ),
      ),
    deviceHopOffLink: (source: Source, by: string, host: string): Issue =>
      issue(
        "device-next-hop",
        source,
        `Expected the address of a neighbour on a link of \`${host}\`, or the name of one of its links, found ${showValue(by)}.`,
        "Name a next hop inside a network of `device.links`, or give the link the address and prefix length that it has.",
      ),
    deviceSaysTwice: (source: Source, what: string): Issue =>
      issue(
        "device-says-twice",
        source,
        `Expected each address and each destination of a device once, found \`${what}\` again.`,
        "Remove one of the two.",
      ),
  } as const;
}
