import type { PathStep } from "#formats/document/index.js";
import { type Issue, type LinkAttributes, linkName, type Source } from "#model/index.js";
import type { LinkRequest } from "./change.js";
import { parseVlanRange } from "./link-schema.js";
import { say } from "./messages.js";
import type { EntryDocument } from "./schema.js";

interface Entry {
  readonly document: EntryDocument;
  readonly keyAt: (...path: readonly PathStep[]) => Source;
  readonly issues: Issue[];
}

/** The requests of `bond`, `bridge`, `vlan` and `remove`, from the bottom of the stack to its top. */
export function convertLinks(entry: Entry): readonly LinkRequest[] {
  return [convertBond, convertBridge, convertVlan, convertRemove].flatMap((convert) => convert(entry) ?? []);
}

function convertBond(entry: Entry): LinkRequest | null {
  const { bond } = entry.document;
  if (bond === undefined) return null;
  const options = given({
    "bond.mode": bond.mode,
    "bond.miimon": bond.miimon,
    "bond.updelay": bond.upDelay,
    "bond.downdelay": bond.downDelay,
    "bond.primary": bond.primary,
    "bond.xmit_hash_policy": bond.hashPolicy,
    "bond.ad_lacp_rate": bond.lacpRate,
    "bond.min_links": bond.minLinks,
  });
  return { ...convertMaster(entry, "bond", bond), options, isVlanAware: null, vlans: null };
}

function convertBridge(entry: Entry): LinkRequest | null {
  const { document, issues, keyAt } = entry;
  if (document.bridge === undefined) return null;
  const { stp, vlans, vlanAware = vlans && true } = document.bridge;
  if (vlans !== undefined && !vlanAware) issues.push(say.vlansUnfiltered(keyAt("bridge", "vlans")));
  const ids = vlans?.flatMap((range) => parseVlanRange(String(range)));
  return {
    ...convertMaster(entry, "bridge", document.bridge),
    options: given({ "bridge.stp_state": stp === undefined ? stp : Number(stp) }),
    isVlanAware: vlanAware ?? null,
    vlans: ids === undefined ? null : [...new Set(ids)].sort((a, b) => a - b),
  };
}

function convertMaster(
  { document, keyAt, issues }: Entry,
  kind: "bond" | "bridge",
  { name, ports }: { readonly name: string; readonly ports?: readonly string[] | undefined },
) {
  const twice = [name, ...(ports ?? [])].find((each, at, all) => all.indexOf(each) < at);
  if (twice !== undefined) issues.push(say.statedTwice(keyAt(kind, "ports"), twice));
  if (document.link !== undefined) issues.push(say.linkAsPort(keyAt("link"), kind));
  return { kind, name: linkName(name), ports: ports?.map(linkName) ?? null, source: keyAt(kind) };
}

function convertVlan({ document: { vlan }, keyAt }: Entry): LinkRequest | null {
  if (vlan === undefined) return null;
  const name = vlan.name === undefined ? null : linkName(vlan.name);
  return { kind: "vlan", id: vlan.id, name, moves: vlan.move === true, source: keyAt("vlan") };
}

/** Without `moveTo`, no interface is left for other settings. */
function convertRemove({ document, keyAt, issues }: Entry): LinkRequest | null {
  const { remove, moveTo } = document;
  if (remove === undefined) {
    if (moveTo !== undefined) issues.push(say.missingInEntry(keyAt("moveTo"), "remove"));
    return null;
  }
  const foreign =
    moveTo === undefined
      ? /^(?!hosts|remove|segment|within|files|activate|undo|check)/
      : /^(?:link|bond|bridge|vlan)$/;
  for (const key of Object.keys(document).filter((each) => foreign.test(each)))
    issues.push(say.misplaced(keyAt(key), key, "`remove`"));
  if (remove === moveTo) issues.push(say.statedTwice(keyAt("moveTo"), remove));
  return {
    kind: "remove",
    name: linkName(remove),
    moveTo: moveTo === undefined ? null : linkName(moveTo),
    source: keyAt("remove"),
  };
}

function given(values: Readonly<Record<string, string | number | undefined>>): LinkAttributes {
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]])),
  );
}
