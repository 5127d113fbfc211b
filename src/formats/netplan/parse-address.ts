import { ipv6SettingOf } from "#formats/reading/index.js";
import type { DeclaredAddress, DeclaredIpv6 } from "#formats/systemd/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import { parseCidr } from "#ip/index.js";
import { type Issue, readIpv6Address } from "#model/index.js";
import { closeFields, describeTree, openFields } from "./fields.js";
import { netplanIssue } from "./messages.js";

const ADDRESS_OPTIONS = { harmless: new Set(["label"]), unmodelled: new Set(["lifetime"]) };

/** Reads the items of `addresses`: `10.0.0.1/24`, or `{10.0.0.1/24: {label: ...}}`; an address that comes twice is one, as netplan has it. */
export function parseAddresses(
  items: readonly YamlTree[],
  given: { readonly issues: Issue[]; readonly ipv6: DeclaredIpv6[] },
): readonly DeclaredAddress[] {
  const found = new Map<string, DeclaredAddress>();
  for (const item of items) {
    const named = nameOf(item, given.issues);
    if (named === null) continue;
    const { text, source, isPlain } = named;
    const cidr = parseCidr(text);
    if (cidr !== null) found.set(text, found.get(text) ?? { ip: cidr.address, length: cidr.length, source });
    else if (text.includes(":"))
      given.ipv6.push({ kind: "address", text, source, ...ipv6Address(text, isPlain) });
    else
      given.issues.push(
        netplanIssue("wrong-value", source, "an address with its prefix length", "addresses", text),
      );
  }
  return [...found.values()];
}

/** One with a lifetime is not used for new connections: a boot alone brings it. */
function ipv6Address(text: string, isPlain: boolean): Pick<DeclaredIpv6, "settings"> {
  return ipv6SettingOf(isPlain ? readIpv6Address(text) : null);
}

interface NamedAddress {
  readonly text: string;
  readonly source: YamlTree["source"];
  /** Nothing is said of it but its label. */
  readonly isPlain: boolean;
}

function nameOf(item: YamlTree, issues: Issue[]): NamedAddress | null {
  if (item.kind === "scalar") return { text: item.text, source: item.source, isPlain: true };
  const entry = item.kind === "map" && item.entries.length === 1 ? item.entries[0] : undefined;
  if (entry === undefined) {
    issues.push(netplanIssue("wrong-kind", item.source, "an address", "addresses", describeTree(item)));
    return null;
  }
  const options = openFields(entry.value, entry.key, issues);
  const isIpv6 = entry.key.includes(":");
  if (options !== null && !isIpv6) closeFields(options, ADDRESS_OPTIONS);
  const isPlain = options?.map.entries.every(({ key }) => ADDRESS_OPTIONS.harmless.has(key)) === true;
  return { text: entry.key, source: entry.source, isPlain };
}
