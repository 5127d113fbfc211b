import { familyOfText, readIn } from "#formats/reading/index.js";
import type { DeclaredAddress } from "#formats/systemd/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import type { Issue, Source } from "#model/index.js";
import { IPV6, parseIpCidr } from "#model/ip/index.js";
import { entriesOf, type Fields, joinFields, textOf } from "./fields.js";
import { say } from "./messages.js";

interface Written {
  readonly text: string;
  readonly source: Source;
  /** null for an address without options. */
  readonly options: Fields | null;
}

/** Reads `addresses` in the order in which they are added: netplan writes those with options last (networkd.c). Each counts once. */
export function parseAddresses(fields: Fields, issues: Issue[]): readonly DeclaredAddress[] {
  const withOptions = new Set<string>();
  const all = (fields.get("addresses") ?? []).flatMap((list) => readList(list, withOptions));
  const first = new Map<string, Written>();
  for (const written of all)
    if (written.options !== null || !(first.has(written.text) || withOptions.has(written.text)))
      first.set(written.text, written);
  return [...first.values()]
    .sort((one, other) => Number(one.options !== null) - Number(other.options !== null))
    .flatMap((written) => readIn(familyOfText(written.text), issues, () => parseAddress(written, issues)));
}

/** netplan stops reading a list at an address whose options it already has; parse.c, handle_generic_addresses. */
function readList(list: YamlTree, withOptions: Set<string>): readonly Written[] {
  const found: Written[] = [];
  for (const item of list.kind === "list" ? list.items : []) {
    const [entry] = entriesOf(item);
    if (item.kind === "scalar") found.push({ text: item.text, source: item.source, options: null });
    if (entry === undefined) continue;
    if (withOptions.has(entry.key)) break;
    withOptions.add(entry.key);
    found.push({ text: entry.key, source: entry.source, options: joinFields([entry.value]) });
  }
  return found;
}

/** IPv4 treats a deprecated address like any other. */
function parseAddress({ text, source, options }: Written, issues: Issue[]): readonly DeclaredAddress[] {
  const [cidr, family] = [parseIpCidr(text), familyOfText(text)];
  const label = options === null ? null : textOf(options, "label");
  const isDeprecated = family === IPV6 && options !== null && textOf(options, "lifetime")?.value === "0";
  if (cidr === null)
    issues.push(say.ignoredValue(source, `a prefix length from 1 to ${family.bits}`, text, "address"));
  else if (label !== null && label.value.length > 15)
    issues.push(say.ignoredValue(label.source, "a label of at most 15 characters", label.value, "address"));
  else return [{ ip: cidr.address, length: cidr.length, ...(isDeprecated && { isDeprecated }), source }];
  return [];
}
