import {
  choiceList,
  didYouMean,
  documentMessages,
  EXPECTED_VALUES,
  showValue,
} from "#formats/document/index.js";
import { type Invariant, issuesOf } from "#model/index.js";

/** What a value should have been, as the sentence `Expected ..., found ...` says it. */
export const EXPECTED = {
  name: "a name of letters, digits, `-`, `_` and `.` with at least one letter",
  ...EXPECTED_VALUES,
  version: "a version of numbers and dots such as `252` or `24.11`",
  linkAddress: "an address of the host with its prefix length, such as `10.0.0.1/24`",
  destination: "`default`, or a network such as `10.0.0.0/16` with no host bits set,",
  mac: "an Ethernet address such as `52:54:00:12:34:56`",
  path: "a path below the configuration tree, without `..`",
  place: "an absolute path on the host, without `..`",
  ssh: "a destination for ssh such as `root@host.lan`",
  line: "one line of text",
  oneDialect: "exactly one dialect with its path, such as `nixos: networking.nix`",
} as const;

/** A device as its mistakes name it. */
interface NamedDevice {
  readonly host: string;
  readonly links: readonly string[];
}

const { error, warning, unmodelled } = issuesOf("fleet");

/** All that this folder says. */
export const say = {
  ...documentMessages("fleet"),
  deviceWith: error("device-with-configuration", (host: string, key: "configuration" | "ssh") => ({
    message: `Expected \`${host}\` to have either \`device\` or \`${key}\`, found both.`,
    hint: `Remove \`device\` if Pointsman can log in to the host, otherwise remove \`${key}\`: nobody logs in to a device, and its facts say what its files would.`,
  })),
  unknownDeviceLink: error("unknown-device-link", (link: string, given: NamedDevice) => ({
    message: `Expected one of the links of \`${given.host}\` (${given.links.length === 0 ? "it has none" : choiceList(given.links)}), found ${showValue(link)}.`,
    hint: didYouMean(
      link,
      given.links,
      "Correct the name, or add the link to `device.links`; `[]` where it has no address.",
    ),
  })),
  deviceHopOffLink: error("device-next-hop", (by: string, host: string) => ({
    message: `Expected the address of a neighbour on a link of \`${host}\`, or the name of one of its links, found ${showValue(by)}.`,
    hint: "Name a next hop inside a network of `device.links`, or give the link the address and prefix length that it has.",
  })),
  deviceSaysTwice: error("device-says-twice", (what: string) => ({
    message: `Expected each address and each destination of a device once, found \`${what}\` again.`,
    hint: "Remove one of the two.",
  })),
  empty: error("empty", () => ({
    message: "Expected a fleet file, found an empty one.",
    hint: "Write at least `version: 1`, `name` and `hosts`.",
  })),
  contradiction: error.located("contradictory-invariants", (later: Invariant, earlier: Invariant) => ({
    source: later.source,
    message: `Expected invariants that do not contradict each other: this one wants its flows to be \`${later.expect}\`, and the one in line ${earlier.source.line}, which counts first, wants the same flows to be \`${earlier.expect}\`.`,
    hint: "Remove one of the two, or put the narrower one first.",
  })),
  unknownHost: error("unknown-host", (name: string, known: readonly string[]) => ({
    message: `Expected one of the hosts ${choiceList(known)}, found ${showValue(name)}.`,
    hint: didYouMean(name, known, "Add it to `hosts` or correct the name."),
  })),
  reservedHost: error("reserved-name", () => ({
    message: "Expected a name for the host, found `any`, which stands for all hosts.",
    hint: "Rename the host.",
  })),
  pluggedTwice: error("link-plugged-twice", (port: string, first: string) => ({
    message: `Expected each link on one segment, found \`${port}\` again; it is plugged in at ${first}.`,
    hint: "A link that carries several VLANs is plugged in once, and its VLAN links once each.",
  })),
  memberTwice: error("member-twice", (host: string, first: string) => ({
    message: `Expected each host in one cluster, once, found \`${host}\` again; it is a member at ${first}.`,
    hint: "Remove one of the two.",
  })),
  podCidrOutside: error("pod-cidr-outside", (slice: string, whole: string) => ({
    message: `Expected a network inside the cluster's \`podCidr\` \`${whole}\`, found \`${slice}\`.`,
    hint: "Correct one of the two; `kubectl get nodes -o wide` and `.spec.podCIDR` of the node show what is in force.",
  })),
  wrongFlowEnd: error("wrong-flow", (expected: string, text: string, known: readonly string[]) => ({
    message: `Expected ${expected}, found ${showValue(text)}.`,
    hint: didYouMean(text, known, `The hosts are ${choiceList(known)}.`),
  })),
  guestsOnlyFree: error("wrong-flow", () => ({
    message: "An invariant on guests can only allow them to be cut off.",
    hint: "Write `to: any` and `expect: free`, or list the guest as a host.",
  })),
  sysctlOutside: unmodelled("sysctl-outside", (key: string) => ({
    message: `Expected a sysctl below \`net.ipv4.\`, found ${showValue(key)}.`,
    hint: "It is not part of the model; its effect on packets is not known to Pointsman.",
  })),
  unpluggedHost: warning("host-without-segment", (host: string) => ({
    message: `Expected a link of \`${host}\` on one of the segments, found none.`,
    hint: "Plug it in under `segments`, else no packet reaches it.",
  })),
} as const;
