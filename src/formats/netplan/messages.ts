import { printable } from "#formats/reading/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import { type Issue, issuesOf } from "#model/index.js";
import { quoted, quotedWith } from "#model/text/index.js";

const REFUSED = "Until then, netplan rejects the host's entire configuration.";
const UNKNOWN_EFFECT = "Results that depend on it are unknown. Remove it, or check its effect on the host.";

const { error, warning, unmodelled } = issuesOf("netplan", printable);

/** The messages about netplan files. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `No netplan file or directory of \`*.yaml\` files at \`${path}\`.`,
    hint: "Fix the path in the fleet file.",
  })),
  ignoredFile: warning("ignored-file", (name: string) => ({
    message: `netplan skips \`${name}\`: it reads only names that end in \`.yaml\` and do not start with a dot.`,
    hint: "To use the file, rename it. Otherwise move it out of the directory.",
  })),
  yamlSyntax: error("yaml-syntax", (message: string) => ({
    message,
    hint: "Fix the syntax. Until then, netplan cannot read the file.",
  })),
  yamlSize: error("yaml-size", (message: string) => ({
    message,
    hint: "The file was not read. Split it into smaller files.",
  })),
  notUtf8: error("not-utf-8", () => ({
    message: "This line is not valid UTF-8.",
    hint: `Convert the file, including comments, for example with \`iconv -f latin1 -t utf-8\`. ${REFUSED}`,
  })),
  controlCharacter: error("control-character", () => ({
    message: "This line contains a control character.",
    hint: `Remove it. ${REFUSED}`,
  })),
  tab: error("tab", () => ({
    message: "This line is indented with a tab.",
    hint: `Indent with spaces. ${REFUSED}`,
  })),
  noBreakSpace: error("no-break-space", () => ({
    message: "This line contains a no-break space (U+00A0).",
    hint: `Replace it with a normal space. ${REFUSED}`,
  })),
  duplicateKey: warning("duplicate-key", (key: string) => ({
    message: `Duplicate key \`${key}\`. Using the last one.`,
    hint: "Remove one of them.",
  })),
  outsideNetwork: error("outside-network", (key: string) => ({
    message: `Unexpected top-level key \`${key}\`. Only \`network:\` is allowed there.`,
    hint: `Indent it or remove it. ${REFUSED}`,
  })),
  unknownKey: error("unknown-key", (where: string, key: string) => ({
    message: `Unknown key \`${key}\` in \`${where}\`.`,
    hint: `Check the spelling and indentation. ${REFUSED}`,
  })),
  laterKey: unmodelled("later-key", (where: string, key: string) => ({
    message: `The key \`${key}\` in \`${where}\` does not exist in netplan 1.1.`,
    hint: "Check the spelling. If it is a newer netplan key, it is not modelled and results for this host are unknown.",
  })),
  tooNew: error("too-new", (version: string, found: string, since: string) => ({
    message: `\`${found}\` requires netplan \`${since}\`, but the host has \`${version}\`.`,
    hint: `Remove it, or fix \`versions\` in the fleet file. ${REFUSED}`,
  })),
  wrongKind: error("wrong-kind", (expected: string, where: string, found: string) => ({
    message: `Expected ${expected} for \`${where}\`, found ${found}.`,
    hint: `Fix the value. ${REFUSED}`,
  })),
  wrongValue: error("wrong-value", (expected: string, where: string, found: string) => ({
    message: `Expected ${expected} for \`${where}\`, found ${found}.`,
    hint: `Fix the value. ${REFUSED}`,
  })),
  wrongId: error("wrong-id", (id: string) => ({
    message: `The ID \`${id}\` must not contain spaces or wildcards.`,
    hint: `Use a plain ID, and put any pattern in \`match: {name: ...}\`. ${REFUSED}`,
  })),
  missingKey: error("missing-key", (key: string, where: string) => ({
    message: `\`${where}\` is missing \`${key}\`.`,
    hint: `Add the key. ${REFUSED}`,
  })),
  conflict: error("conflict", (where: string, settings: string) => ({
    message: `\`${where}\` cannot have ${settings}.`,
    hint: `Keep only one. ${REFUSED}`,
  })),
  mixedFamilies: error("mixed-families", (where: string) => ({
    message: `\`${where}\` mixes IPv4 and IPv6 addresses.`,
    hint: `Use one address family. ${REFUSED}`,
  })),
  defaultWithoutFamily: error("default-without-family", () => ({
    message: "`to: default` has no `via` or `from`, so netplan cannot tell if the route is IPv4 or IPv6.",
    hint: `Use \`to: 0.0.0.0/0\`. ${REFUSED}`,
  })),
  overridesDiffer: error("overrides-differ", (key: string, id: string) => ({
    message: `\`${key}\` differs between \`dhcp4-overrides\` and \`dhcp6-overrides\` on \`${id}\`.`,
    hint: `Set the same value in both. ${REFUSED}`,
  })),
  noSwitch: error("no-switch", (id: string) => ({
    message: `\`${id}\` is not listed in the \`interfaces\` of any Open vSwitch bridge or bond.`,
    hint: `Add it to one, or remove its Open vSwitch settings. ${REFUSED}`,
  })),
  notSwitched: error("not-switched", (expected: string, id: string, found: string) => ({
    message: `Open vSwitch requires ${expected} for \`${id}\`, found ${found}.`,
    hint: `Fix the definition, or stop using Open vSwitch for it. ${REFUSED}`,
  })),
  notRendered: error("not-rendered", (renderer: string, id: string, found: string) => ({
    message: `netplan's ${renderer} renderer does not support ${found} (in \`${id}\`).`,
    hint: `Remove it, or use the other renderer. ${REFUSED}`,
  })),
  ignoredValue: warning("ignored-value", (expected: string, found: string, what: string) => ({
    message: `Expected ${expected}, found \`${found}\`. netplan accepts it, but the host boots without this ${what}.`,
    hint: "Fix the value.",
  })),
  nameTooLong: warning("name-too-long", (name: string) => ({
    message: `The name \`${name}\` is longer than 15 characters, so this interface will not exist after boot.`,
    hint: "Use a shorter name. A VLAN's name does not have to include its parent's name.",
  })),
  inProfileFile: warning("in-profile-file", (id: string, profile: string) => ({
    message: `NetworkManager deletes \`${id}\` from this file when it next saves the profile of \`${profile}\`.`,
    hint: `Move \`${id}\` to a file of its own.`,
  })),
  unknownLinkName: unmodelled("unknown-link-name", (id: string, match: string, name: string) => ({
    message: `Cannot tell which interface \`${id}\` refers to, because it matches by ${match}. Using the name \`${name}\`.`,
    hint: "Add `macs` or `drivers` for this host in the fleet file, or name the interface with `set-name`.",
    about: [name, id],
  })),
  noSuchLink: warning("no-such-link", (id: string) => ({
    message: `\`${id}\` matches no interface in the fleet file, so its definition is ignored.`,
    hint: "If the host has this interface, add it to a segment in the fleet file, or fix `macs` and `drivers` there.",
  })),
  shadowed: warning("shadowed", (link: string, first: string, second: string) => ({
    message: `Both \`${first}\` and \`${second}\` match \`${link}\`. Only the first applies.`,
    hint: "Merge the two definitions. networkd uses the one whose ID sorts first.",
  })),
  patternTakesLink: unmodelled("pattern-takes-link", (id: string, link: string) => ({
    message: `The pattern in \`${id}\` also matches the virtual interface \`${link}\` and overrides its definition.`,
    hint: "Narrow the pattern, or give its definition an ID that sorts later.",
  })),
  vlanMtu: warning("vlan-mtu", (vlan: string, parent: string, most: number) => ({
    message: `\`${vlan}\` is not created at boot, because its MTU exceeds the \`${most}\` of \`${parent}\`.`,
    hint: "Set the same `mtu` on the parent and on its ports.",
  })),
  bridgeMtu: warning("bridge-mtu", (bridge: string, own: number, least: number) => ({
    message: `The bridge \`${bridge}\` sets MTU \`${own}\`, but inherits \`${least}\` from its ports at boot.`,
    hint: "Set the same `mtu` on the bridge and all its ports.",
  })),
  hardwareVlan: warning("hardware-vlan", (vlan: string, link: string) => ({
    message: `\`${vlan}\` is an SR-IOV hardware VLAN. The NIC tags all frames on \`${link}\`, and no VLAN interface is created.`,
    hint: "Move the addresses to the virtual function, and add it to this VLAN's segment in the fleet file.",
  })),
  noProfiles: unmodelled("no-profiles", () => ({
    message:
      "netplan only sets `renderer: NetworkManager`. The interfaces are configured by NetworkManager profiles, which were not read.",
    hint: "Add `networkmanager:` with the `system-connections` directory to the host's `configuration`, or run `pointsman collect`.",
  })),
  renamed: warning("renamed", (name: string, found: string) => ({
    message: `\`set-name\` renames \`${found}\` to \`${name}\`, but the fleet file has the old name. Using the old name.`,
    hint: "Put the new name in the fleet file before you plan a change. Commands on the host need it.",
  })),
  tunnel: unmodelled("tunnel", (kind: string, id: string, detail: string) => ({
    message: `The interface \`${id}\` (\`${kind}\`${detail}) is not modelled.`,
    hint: "Results for traffic through the tunnel are unknown.",
  })),
  noNetwork: error("no-network", (found: string) => ({
    message: `Expected a top-level \`network:\` mapping, found ${found}.`,
    hint: "Put all settings under `network:`. Until then, netplan rejects the file.",
  })),
  mergeKey: error("merge-key", () => ({
    message: "netplan does not support the YAML merge key `<<`.",
    hint: `List the keys explicitly. ${REFUSED}`,
  })),
  unmodelledKey: unmodelled("unmodelled-key", (where: string, key: string) => ({
    message: `\`${key}\` in \`${where}\` is not modelled.`,
    hint: UNKNOWN_EFFECT,
  })),
  undefinedInterface: error("undefined-interface", (id: string) => ({
    message: `The interface \`${id}\` is used but not defined.`,
    hint: `Define it in this file or an earlier one: \`${id}: {}\` under \`ethernets\` is enough. ${REFUSED}`,
  })),
  twoMasters: error("two-masters", (port: string, first: string, second: string) => ({
    message: `\`${port}\` cannot be a port of both \`${first}\` and \`${second}\`.`,
    hint: `Remove it from one of them. ${REFUSED}`,
  })),
  gateway4Deprecated: warning("gateway4-deprecated", (gateway: string) => ({
    message: "`gateway4` is deprecated.",
    hint: `Use \`routes: [{to: default, via: ${gateway}}]\`.`,
  })),
  renderer: unmodelled("renderer", (first: string, second: string) => ({
    message: `\`${first}\` and \`${second}\` use different renderers (networkd and NetworkManager). This combination is not modelled.`,
    hint: "Use the same `renderer` for both.",
  })),
  ruleNotWritten: warning("rule-not-written", (when: string) => ({
    message: `netplan does not pass this routing rule to NetworkManager ${when}.`,
    hint: "Set it as `ipv4.routing-rule1` in `networkmanager.passthrough`, or use networkd.",
  })),
  needsVersion: unmodelled("needs-version", (key: string) => ({
    message: `Only newer netplan versions pass \`${key}\` to NetworkManager, and this host's version is unknown.`,
    hint: "Set `versions: {netplan: ...}` for the host in the fleet file.",
  })),
  virtualEthernet: unmodelled("virtual-ethernet", (link: string, peer: string) => ({
    message: `\`${link}\` and \`${peer}\` are a veth pair inside the host, which is not modelled.`,
    hint: "Results for traffic over the pair are unknown unless you put both ends in one segment in the fleet file.",
  })),
  tooMany: unmodelled("too-many", (most: number) => ({
    message: `Too many problems. Only the first ${most} are shown.`,
    hint: "Fix these and try again.",
  })),
  /** Downgrades a rejection to a warning, for a host that may or may not run an affected version. */
  ofSomeVersions: (
    issue: Issue,
    versions: { readonly before: string } | { readonly since: string },
  ): Issue => {
    const which = "before" in versions ? `before ${versions.before}` : `${versions.since} or later`;
    const hint = `Fix this, or set \`versions\` in the fleet file. With netplan ${which}, the host's entire configuration is rejected.`;
    return { ...issue, severity: "warning", hint };
  },
  /** Describes a node for a message. */
  node: (tree: YamlTree): string => {
    if (tree.kind === "map") return "a mapping";
    if (tree.kind === "list") return "a list";
    if (tree.text === "" && !tree.isQuoted) return "nothing";
    return tree.text.includes("\u00a0") ? `a no-break space in \`${tree.text}\`` : `\`${tree.text}\``;
  },
  /** Lists the words that a key takes. */
  oneOf: (words: readonly string[]): string =>
    words.length === 2 ? quotedWith(words, " or ") : `one of ${quoted(words)}`,
} as const;
