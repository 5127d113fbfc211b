import type { RandomSource } from "../lab/random-source.js";
import { ADDRESS_CHANGES } from "./address-changes.js";
import { type Case, hasBondsOrVlans, linkOn, type Site, serversOf } from "./case.js";
import type { ChangeKind } from "./change-kind.js";
import { IPV6_CHANGES } from "./ipv6-changes.js";
import { LAYER2_CHANGES } from "./layer2-changes.js";
import { BOND_AND_VLAN_CHANGES, BRIDGE_CHANGES } from "./link-changes.js";
import { HARMLESS_EDITS, RISKY_EDITS } from "./text-edits.js";

const MTU_CHANGES = Object.fromEntries(
  Object.entries(ADDRESS_CHANGES).filter(([kind]) => kind.endsWith("-mtu")),
);
const EDIT_GROUPS = {
  edits: { ...HARMLESS_EDITS, ...RISKY_EDITS },
  "harmless-edits": HARMLESS_EDITS,
  "risky-edits": RISKY_EDITS,
};

/**
 * Changes of a site, each kind once in a round and in random order; one in five also has a second, safe part. It ends after a few rounds.
 *
 * @param only the kinds to make, where `layer2` means all of that table; empty for all.
 * @param isOfIPv6 leaves out the changes that concern only IPv4. The site is one of `withRoutedIPv6`.
 */
export function* randomChanges(
  site: Site,
  random: RandomSource,
  only: readonly string[],
  isOfIPv6 = false,
): Generator<Case> {
  const kinds = Object.entries({
    ...(isOfIPv6 ? { ...IPV6_CHANGES, ...MTU_CHANGES } : ADDRESS_CHANGES),
    ...BRIDGE_CHANGES,
    ...(hasBondsOrVlans(site) ? { ...BOND_AND_VLAN_CHANGES, ...LAYER2_CHANGES } : {}),
  });
  const harmless = kinds.filter(([kind]) =>
    ["add-address", "add-route", "add-ipv6", "new-bridge", "ipv6-add-address", "ipv6-add-route"].includes(
      kind,
    ),
  );
  const names = only.flatMap((name) => (name === "layer2" ? Object.keys(LAYER2_CHANGES) : name));
  const wanted = kinds.filter(([name]) => only.length === 0 || names.includes(name));
  const seen = new Set([JSON.stringify(site)]);
  for (let round = 0; round < 3; round++) {
    for (const [kind, make] of random.shuffled(wanted)) {
      const after = structuredClone(site);
      const [second, makeSecond] = random.pick(harmless);
      const extra = random.chance(0.2) && second !== kind ? apply(makeSecond, after, random) : null;
      const made = apply(make, after, random);
      if (made === null || seen.has(JSON.stringify(after))) continue;
      seen.add(JSON.stringify(after));
      const { entries, ...known } = made;
      const form = entries !== undefined && extra === null && random.chance(0.5) ? { entries } : {};
      const name = extra === null ? kind : `${kind}+${second}`;
      yield {
        kind: name,
        before: site,
        after,
        freed: [],
        ...known,
        ...form,
        order: random.between(1, 1_000_000),
      };
    }
  }
}

/** Whether this value of `--only` asks for edits. */
export function isEdit(name: string): boolean {
  return name in EDIT_GROUPS || name in EDIT_GROUPS.edits;
}

/** The same for the edits of a site with surroundings. One in five has a harmless route beside it, and one in five is planned from files. */
export function* randomEdits(site: Site, random: RandomSource, only: readonly string[]): Generator<Case> {
  const groups = Object.entries(EDIT_GROUPS).filter(([name]) => only.length === 0 || only.includes(name));
  const wanted = Object.entries(EDIT_GROUPS.edits).filter(
    ([name]) => only.includes(name) || groups.some(([, table]) => name in table),
  );
  const seen = new Set([JSON.stringify(site)]);
  for (let round = 0; round < 3; round++) {
    for (const [kind, make] of random.shuffled(wanted)) {
      const after = structuredClone(site);
      const hasRoute = random.chance(0.2);
      if (hasRoute)
        linkOn(random.pick(serversOf(after)), "lan")?.routes.push({ to: "10.94.0.0/16", via: "10.10.0.1" });
      const unedited = JSON.stringify(after);
      const made = apply(make, after, random);
      const edited = JSON.stringify(after);
      if (made === null || edited === unedited || seen.has(edited)) continue;
      seen.add(edited);
      yield {
        kind: hasRoute ? `${kind}+add-route` : kind,
        before: site,
        after,
        freed: [],
        ...made,
        isFromFiles: random.chance(0.2),
        order: random.between(1, 1_000_000),
      };
    }
  }
}

function apply(make: ChangeKind, site: Site, random: RandomSource): ReturnType<ChangeKind> {
  const servers = random.shuffled(serversOf(site));
  const [host] = servers;
  const lan = host && linkOn(host, "lan");
  if (host === undefined || lan === undefined) return null;
  const some = servers.slice(0, random.between(1, servers.length));
  return make({
    random,
    site,
    servers,
    host,
    lan,
    some,
    named: (name) => site.hosts.find((each) => each.name === name),
  });
}
