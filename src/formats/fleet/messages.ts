import {
  choiceList,
  didYouMean,
  documentMessages,
  EXPECTED_VALUES,
  showValue,
} from "#formats/document/index.js";
import type { Invariant, Issue, Source } from "#model/index.js";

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

/** Names that are looked up in the file. */
type Named = "host";

/** A device as its mistakes name it. */
interface NamedDevice {
  readonly host: string;
  readonly links: readonly string[];
}

const say = documentMessages("fleet");
const { issue } = say;

/** All that this folder says. */
export const message = {
  ...say,
  deviceWith: (source: Source, host: string, key: "configuration" | "ssh"): Issue =>
    issue("error", "device-with-configuration", source, [
      `Expected \`${host}\` to have either \`device\` or \`${key}\`, found both.`,
      `Remove \`device\` if Pointsman can log in to the host, otherwise remove \`${key}\`: nobody logs in to a device, and its facts say what its files would.`,
    ]),
  unknownDeviceLink: (source: Source, link: string, given: NamedDevice): Issue =>
    issue("error", "unknown-device-link", source, [
      `Expected one of the links of \`${given.host}\` (${given.links.length === 0 ? "it has none" : choiceList(given.links)}), found ${showValue(link)}.`,
      didYouMean(
        link,
        given.links,
        "Correct the name, or add the link to `device.links`; `[]` where it has no address.",
      ),
    ]),
  deviceHopOffLink: (source: Source, by: string, host: string): Issue =>
    issue("error", "device-next-hop", source, [
      `Expected the address of a neighbour on a link of \`${host}\`, or the name of one of its links, found ${showValue(by)}.`,
      "Name a next hop inside a network of `device.links`, or give the link the address and prefix length that it has.",
    ]),
  deviceSaysTwice: (source: Source, what: string): Issue =>
    issue("error", "device-says-twice", source, [
      `Expected each address and each destination of a device once, found \`${what}\` again.`,
      "Remove one of the two.",
    ]),
  empty: (source: Source): Issue =>
    issue("error", "empty", source, [
      "Expected a fleet file, found an empty one.",
      "Write at least `version: 1`, `name` and `hosts`.",
    ]),
  contradiction: (later: Invariant, earlier: Invariant): Issue =>
    issue("error", "contradictory-invariants", later.source, [
      `Expected invariants that do not contradict each other: this one wants its flows to be \`${later.expect}\`, and the one in line ${earlier.source.line}, which counts first, wants the same flows to be \`${earlier.expect}\`.`,
      "Remove one of the two, or put the narrower one first.",
    ]),
  unknownName: (given: {
    readonly source: Source;
    readonly kind: Named;
    readonly name: string;
    readonly known: readonly string[];
  }): Issue =>
    issue("error", `unknown-${given.kind}`, given.source, [
      `Expected one of the hosts ${choiceList(given.known)}, found ${showValue(given.name)}.`,
      didYouMean(given.name, given.known, "Add it to `hosts` or correct the name."),
    ]),
  reservedHost: (source: Source): Issue =>
    issue("error", "reserved-name", source, [
      "Expected a name for the host, found `any`, which stands for all hosts.",
      "Rename the host.",
    ]),
  pluggedTwice: (source: Source, port: string, first: string): Issue =>
    issue("error", "link-plugged-twice", source, [
      `Expected each link on one segment, found \`${port}\` again; it is plugged in at ${first}.`,
      "A link that carries several VLANs is plugged in once, and its VLAN links once each.",
    ]),
  memberTwice: (source: Source, host: string, first: string): Issue =>
    issue("error", "member-twice", source, [
      `Expected each host in one cluster, once, found \`${host}\` again; it is a member at ${first}.`,
      "Remove one of the two.",
    ]),
  podCidrOutside: (source: Source, slice: string, whole: string): Issue =>
    issue("error", "pod-cidr-outside", source, [
      `Expected a network inside the cluster's \`podCidr\` \`${whole}\`, found \`${slice}\`.`,
      "Correct one of the two; `kubectl get nodes -o wide` and `.spec.podCIDR` of the node show what is in force.",
    ]),
  wrongFlowEnd: (source: Source, expected: string, text: string, known: readonly string[]): Issue =>
    issue("error", "wrong-flow", source, [
      `Expected ${expected}, found ${showValue(text)}.`,
      didYouMean(text, known, `The hosts are ${choiceList(known)}.`),
    ]),
  guestsOnlyFree: (source: Source): Issue =>
    issue("error", "wrong-flow", source, [
      "An invariant on guests can only allow them to be cut off.",
      "Write `to: any` and `expect: free`, or list the guest as a host.",
    ]),
  sysctlOutside: (source: Source, key: string): Issue =>
    issue("unmodelled", "sysctl-outside", source, [
      `Expected a sysctl below \`net.ipv4.\`, found ${showValue(key)}.`,
      "It is not part of the model; its effect on packets is not known to Pointsman.",
    ]),
  unpluggedHost: (source: Source, host: string): Issue =>
    issue("warning", "host-without-segment", source, [
      `Expected a link of \`${host}\` on one of the segments, found none.`,
      "Plug it in under `segments`, else no packet reaches it.",
    ]),
} as const;
