import { showKeys } from "#formats/document/index.js";
import { entryOf, type YamlEntry, type YamlTree } from "#formats/yaml/index.js";
import type { Issue } from "#model/index.js";
import { capitalize } from "#model/text/index.js";
import {
  addressesIn,
  gatewayOf,
  hintForList,
  INTERFACE,
  isSubnet,
  networkHint,
  replacing,
  type SpeltEntry,
  showAdded,
  showRoute,
  wordsIn,
} from "./hints.js";
import { EXAMPLES, say } from "./messages.js";
import { ENTRY_KEYS } from "./schema.js";
import { fold, parseSwitch, textOf } from "./spellings.js";

const UNSUPPORTED: readonly (readonly [key: RegExp, what: string])[] = [
  [/^mac(?:address)?$/, "MAC addresses"],
  [/^(?:routingpolicy|routerules|rules)$/, "routing rules"],
  [
    /^(?:dhcpv?6|acceptra|slaac|ipv6(?:method|dhcp6?|autoconf|acceptra)|method6)$/,
    "switching DHCPv6 or router advertisements",
  ],
];

/** Reports a key of another tool for which change files have no equivalent. */
export function findUnsupported({ key, value, source }: YamlEntry): Issue | null {
  const names = [key, ...(value.kind === "map" ? value.entries.map((inner) => key + inner.key) : [])].map(
    fold,
  );
  const [, what] = UNSUPPORTED.find(([pattern]) => names.some((name) => pattern.test(name))) ?? [];
  if (what !== undefined && !INTERFACE.test(key)) return say.unsupported(source, key, what);
  return null;
}

/** An entry without `cluster` is never offered the keys of a cluster, however similar they look. */
export function explainKey({ key, value, source }: YamlEntry, entry: SpeltEntry): Issue {
  const known =
    entryOf(entry, "cluster") === null
      ? ENTRY_KEYS.filter((name) => !/^vip|^flannel/.test(name))
      : ENTRY_KEYS;
  const hint = hintForKey(fold(key), value, entry);
  return hint === null ? say.unknownKey(source, key, known) : say.foreignKey(source, key, hint);
}

function hintForKey(key: string, value: YamlTree, entry: SpeltEntry): string | null {
  const [text, [address]] = [textOf(value), addressesIn(value)];
  const from = entryOf(entry, "from")?.value;
  if (/^(?:from|to)$/.test(key) && from !== undefined) {
    const renumber = { from: textOf(from), to: textOf(entryOf(entry, "to")?.value) || "NEW" };
    return `${capitalize(replacing(entry.spell("from", "to"), showKeys({ renumber })))}.`;
  }
  if (/^(?:to|dest|destination|dst)$/.test(key)) {
    const lines = text === "default" ? showKeys({ gateway: gatewayOf(entry) }) : showRoute(value, entry);
    const keys = entry.entries
      .map((each) => each.key)
      .filter((each) => [key, "gateway"].includes(fold(each)));
    return `${capitalize(replacing(entry.spell(...keys), lines))}.`;
  }
  if (/^(?:old|current|remove|del).*(?:gateway|gw)/.test(key))
    return "Remove it. `gateway: ADDRESS` replaces the current gateway.";
  if (/gate|gw|hop|^via|^vai$|^router$|^uplink$|^default/.test(key))
    return `Write ${showKeys({ gateway: address ?? "ADDRESS" })}.`;
  if (/^(?:net(?!ipv)|subnet)|mask/.test(key)) return networkHint(text, entry);
  if (/^ipv?6$/.test(key)) return hintForIpv6(value, entry);
  if (key === "role") return `Write ${showKeys({ hosts: `role=${text}` })}.`;
  if (/^(?:add(?!r[de])|remove|del)/.test(key) && value.kind !== "map") return hintForList(key, value, entry);
  return KEY_HINTS.find(([pattern]) => pattern.test(key))?.[1] ?? null;
}

function hintForIpv6(value: YamlTree, entry: SpeltEntry): string {
  const found = addressesIn(value);
  const network = found.find(isSubnet);
  if (network !== undefined) return `Write ${showKeys({ network })}.`;
  const added = found.map((text) => (text.includes("/") ? text : `${text}/LENGTH`));
  if (added.length > 0) return `Write ${showAdded(added, entry)}.`;
  return wordsIn(value).some((word) => parseSwitch(word) === false)
    ? "To turn IPv6 off, write `sysctls: { net.ipv6.conf.all.disable_ipv6: 1 }`."
    : 'Give the usual keys IPv6 values, like `network: "fd00:1::/64"` and `gateway6: "fe80::1"`.';
}

const KEY_HINTS: readonly (readonly [key: RegExp, hint: string])[] = [
  [
    /^(?:name|connname|description|comment)$/,
    "Use a `#` comment for a description, or `link:` for an interface.",
  ],
  [
    /^state$/,
    "Remove it. To delete a route or an address, list it under `remove` in `routes` or `addresses`.",
  ],
  [/^(?:become|gatherfacts|serial|type)$/, "Remove it."],
  [
    /^(?:firewall|ufw$|ip6?tables|nft|wireguard$|wg$)/,
    `Copy its files and load them, like \`files: ${EXAMPLES.files}\` and \`activate: ${EXAMPLES.activate}\`.`,
  ],
  [/^netipv|forward|^rpfilter/, `Write it like \`sysctls: ${EXAMPLES.sysctls}\`.`],
  [/^bridge|^vlanaware$|^stp$/, `Write it like \`bridge: ${EXAMPLES.bridge}\`.`],
  [/^bond|^(?:ports|slaves)$/, `Write it like \`bond: ${EXAMPLES.bond}\`.`],
  [/^vlan/, `Write it like \`vlan: ${EXAMPLES.vlan}\`.`],
  [/^move$/, "Write it like `vlan: { id: 20, move: true }`."],
  [/^metric$/, "Put it in a route, like `routes: { add: [10.20.0.0/16 via 10.0.0.1 metric 100] }`."],
  [/^routers$/, "Move it to the top level, next to `changes`."],
];
