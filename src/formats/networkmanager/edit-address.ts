import {
  type AddressWays,
  addEntries,
  countingEntry,
  dropEntry,
  type Old,
  type PlacedEntry,
  type Proposed,
  setEntry,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import { type Cidr, formatIp, formatPrefix } from "#model/ip/index.js";
import { addKeys, groupFor, groupOf, listIn, splitAddress } from "./edit-profile.js";
import { rankLinks } from "./metrics.js";
import { splitItem } from "./parse-list.js";
import type { Profiles } from "./read.js";

/** An address is `addressN`; adding a profile's first address or removing its last changes its `method`. */
export const ADDRESS_WAYS: AddressWays<Profiles, PlacedEntry> = { add, drop, replace };

function add(profiles: Profiles, link: LinkName, address: Cidr): Proposed {
  const name = groupFor(address.address);
  const group = groupOf(profiles, link, name);
  const { entries, nextKey } = listIn(group, "address");
  const method = group === null ? null : countingEntry(group, "method");
  const keys = { [nextKey]: formatPrefix(address), method: group === null ? "auto" : null };
  const added = addKeys(profiles, { link, name }, keys, entries);
  const unaddressed = name === "ipv6" ? ["disabled", "ignore", "link-local"] : ["disabled"];
  if (method === null || !unaddressed.includes(method.value)) return [added];
  const first = [...added, ...setEntry(method, "manual")];
  // An automatic metric could shift those of other interfaces.
  const metric = Math.max(...rankLinks(profiles.activations).map((ranked) => ranked.metric)) + 1;
  return [first, [...first, ...addKeys(profiles, { link, name }, { "route-metric": metric })]];
}

/** A gateway written after the address is kept as a separate key. */
function drop({ section, entry }: Old<PlacedEntry, Cidr>): Proposed {
  const gateway = splitItem(splitAddress(entry).rest)[2] || null;
  const method = countingEntry(section, "method");
  return [
    dropEntry(entry),
    [...dropEntry(entry), ...addEntries(section, { gateway })],
    ...(method?.value === "manual"
      ? [[...dropEntry(entry), ...setEntry(method, section.name === "ipv6" ? "link-local" : "disabled")]]
      : []),
  ];
}

function replace({ entry }: Old<PlacedEntry, Cidr>, to: Cidr): Proposed {
  const { own, rest } = splitAddress(entry);
  if (entry.key === "method") return [];
  return [setEntry(entry, `${formatIp(to.address)}${splitItem(own)[1] ?? "/"}${to.length}${rest}`)];
}
