import {
  choiceList,
  didYouMean,
  documentMessages,
  EXPECTED_VALUES,
  showValue,
} from "#formats/document/index.js";
import { type Invariant, issuesOf } from "#model/index.js";

/** Expected values, worded for the sentence `Expected ..., found ...`. */
export const EXPECTED = {
  name: "a name of at most 63 letters, digits, `-`, `_` and `.` that has a letter, and starts with a letter or digit",
  ...EXPECTED_VALUES,
  version: "a version of numbers and dots such as `252` or `24.11`",
  clusterNetworks: "a network without host bits, or one of each family, such as `10.42.0.0/16,fd00:42::/56`",
  vip: "an IP address such as `10.0.0.100`",
  linkAddress: "a host address with a prefix length, such as `10.0.0.1/24`",
  destination: "`default` or a network such as `10.0.0.0/16` with no host bits set",
  nextHop: "an interface, or a next hop such as `10.0.0.1` or `fe80::1%wan`",
  mac: "a MAC address such as `52:54:00:12:34:56`",
  path: "a path relative to the config directory, without `..`",
  place: "an absolute path on the host, without `..`",
  ssh: "an SSH destination such as `root@host.lan`",
  line: "one line of text",
  oneDialect: "exactly one config format with its path, such as `nixos: networking.nix`",
} as const;

/** A valid value for each key of a fleet file. */
export const EXAMPLES = {
  $schema: "fleet.schema.json",
  version: "1",
  name: "home",
  operator: "laptop",
  hosts: "{ n1: { ssh: root@n1 } }",
  ssh: "root@n1",
  console: "rack 2",
  configuration: "[{ netplan: n1/netplan }]",
  at: "/etc/netplan",
  macs: '{ eth0: "52:54:00:12:34:56" }',
  fileOwners: "{ cloud-init: false }",
  drivers: "{ eth0: virtio_net }",
  versions: "{ systemd: 252 }",
  sysctls: "{ net.ipv4.ip_forward: 1 }",
  device: "{ links: { lan: [10.0.0.1/24] } }",
  links: "{ lan: [10.0.0.1/24] }",
  routes: "{ default: 10.0.0.254 }",
  forwards: "true",
  answers: "true",
  segments: "{ lan: { ports: [{ host: n1, link: eth0 }] } }",
  mtu: "1500",
  ports: "[{ host: n1, link: eth0 }]",
  clusters: "{ home: { servers: [n1] } }",
  servers: "[n1, { host: n2, podCidr: 10.42.1.0/24 }]",
  agents: "[n3, { host: n4, podCidr: 10.42.3.0/24 }]",
  podCidr: "10.42.0.0/16",
  serviceCidr: "10.43.0.0/16",
  vip: "10.0.0.100",
  zones: "{ nodes: { prefix: 10.0.0.0/24, roles: [node] } }",
  invariants: "[{ flow: { from: n1, to: any }, expect: delivered, why: backups }]",
  noNetworkSettings: "[dashboard, modules/backup.nix]",
  assumptions: "[The switch has no port security.]",
} as const;

/** A device as error messages name it. */
interface NamedDevice {
  readonly host: string;
  readonly links: readonly string[];
}

const { error, warning, unmodelled } = issuesOf("fleet");

/** All messages of this directory. */
export const say = {
  ...documentMessages("fleet"),
  deviceWith: error("device-with-configuration", (host: string, key: "configuration" | "ssh") => ({
    message: `\`${host}\` cannot have both \`device\` and \`${key}\`.`,
    hint: `Remove \`device\` if Pointsman can log in to the host. Otherwise remove \`${key}\`.`,
  })),
  unknownDeviceLink: error("unknown-device-link", (link: string, given: NamedDevice) => ({
    message: `\`${given.host}\` has no interface ${showValue(link)}. It has ${given.links.length === 0 ? "none" : choiceList(given.links)}.`,
    hint: didYouMean(
      link,
      given.links,
      "Fix the name, or add the interface to `device.links` (with `[]` if it has no address).",
    ),
  })),
  deviceHopOffLink: error("device-next-hop", (by: string, host: string) => ({
    message: `The next hop ${showValue(by)} is neither a neighbour of \`${host}\` nor one of its interfaces.`,
    hint: "Use a next hop in one of the subnets under `device.links`, or fix the address and prefix length there.",
  })),
  deviceSaysTwice: error("device-says-twice", (what: string) => ({
    message: `\`${what}\` is listed twice for this device.`,
    hint: "Remove one of the two.",
  })),
  empty: error("empty", () => ({
    message: "The fleet file is empty.",
    hint: "Write at least `version: 1`, `name` and `hosts`.",
  })),
  contradiction: error.located("contradictory-invariants", (later: Invariant, earlier: Invariant) => ({
    source: later.source,
    message: `This invariant expects \`${later.expect}\`, but the one on line ${earlier.source.line} expects \`${earlier.expect}\` for the same flows and takes precedence.`,
    hint: "Remove one of the two, or put the narrower one first.",
  })),
  unknownHost: error("unknown-host", (name: string, known: readonly string[]) => ({
    message: `Unknown host ${showValue(name)}. The fleet has ${choiceList(known) || "no hosts"}.`,
    hint: didYouMean(name, known, "Fix the name, or add the host to `hosts`."),
  })),
  reservedHost: error("reserved-name", () => ({
    message: "A host cannot be named `any`: that name is reserved for all hosts.",
    hint: "Rename the host.",
  })),
  pluggedTwice: error("link-plugged-twice", (port: string, first: string) => ({
    message: `The interface \`${port}\` is already on a segment, at ${first}.`,
    hint: "List each interface once. For a trunk, list each VLAN interface on its own segment.",
  })),
  memberTwice: error("member-twice", (host: string, first: string) => ({
    message: `\`${host}\` is already a cluster member, at ${first}.`,
    hint: "Remove one of the two.",
  })),
  podCidrOutside: error("pod-cidr-outside", (slice: string, whole: string) => ({
    message: `\`${slice}\` is outside the cluster's \`podCidr\` \`${whole}\`.`,
    hint: "Fix one of the two. `kubectl get nodes -o yaml` shows each node's `.spec.podCIDR`.",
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
    message: `The sysctl ${showValue(key)} is not modelled: it is outside \`net.ipv4.\` and \`net.ipv6.\`.`,
    hint: "Check its effect on traffic yourself.",
  })),
  unpluggedHost: warning("host-without-segment", (host: string) => ({
    message: `\`${host}\` is not on any segment, so no traffic reaches it.`,
    hint: "List one of its interfaces under `segments`.",
  })),
} as const;
