import { type Address, type Group, grouped, type Link } from "#model/index.js";
import { familyOf, formatPrefix, type Mac, prefix } from "#model/ip/index.js";

/** Each comparison asks only for the values that it reads, so that `diagnose` can also run it on the partial state in a paste. */
interface OnHost {
  readonly host: { readonly id: string };
}

type WithAddress = OnHost & { readonly address: Pick<Address, "ip" | "length"> };
type WithLink<Key extends keyof Link> = OnHost & { readonly link: Pick<Link, Key> };

/** Members that share a value, and the members with the most common value. */
interface Mismatch<T> {
  readonly odd: Group<T>;
  readonly usual: Group<T>;
}

/** The findings of `duplicate-address`: the holders of each address that several hosts have. */
export function findDuplicateAddresses<T extends WithAddress>(addresses: readonly T[]): readonly Group<T>[] {
  return grouped(addresses, ({ address }) => address.ip).filter(isOnSeveralHosts);
}

/** The findings of `duplicate-mac`: the holders of each MAC address that several hosts have. */
export function findDuplicateMacs<T extends WithLink<"mac">>(members: readonly T[]): readonly Group<T>[] {
  return grouped(members, ({ link }) => link.mac).filter(
    (same) => same[0].link.mac !== null && isOnSeveralHosts(same),
  );
}

function isOnSeveralHosts(members: Group<OnHost>): boolean {
  return members.some(({ host }) => host.id !== members[0].host.id);
}

/** The findings of `mtu-differs` in one segment. `onTie` chooses the usual MTU among equally common ones. */
export function findOddMtus<T extends WithLink<"mtu">>(
  members: readonly T[],
  onTie: "smaller" | "larger",
): readonly Mismatch<T>[] {
  const [usual, ...others] = byFrequency(members, ({ link }) => (onTie === "larger" ? link.mtu : -link.mtu));
  return usual === undefined ? [] : others.map((odd) => ({ odd, usual }));
}

/** The findings of `prefix-length-differs` in one segment. A /32 or /128 is never the usual length. */
export function findOddLengths<T extends WithAddress>(addresses: readonly T[]): readonly Mismatch<T>[] {
  return byWidestNetwork(addresses).flatMap((group) => {
    const lengths = byFrequency(group, ({ address }) => address.length);
    const usual = lengths.find(([{ address }]) => address.length < familyOf(address.ip).bits);
    return lengths.flatMap((odd) => (usual === undefined || odd === usual ? [] : { odd, usual }));
  });
}

/** The most common value first, and among equally common ones the largest. */
function byFrequency<T>(all: readonly T[], numberOf: (member: T) => number): readonly Group<T>[] {
  return grouped(all, numberOf).toSorted((a, b) => b.length - a.length || numberOf(b[0]) - numberOf(a[0]));
}

/** Networks are nested or disjoint, so each group is one widest network with all that it contains. */
function byWidestNetwork<T extends WithAddress>(addresses: readonly T[]): readonly Group<T>[] {
  const sorted = addresses.toSorted((a, b) => a.address.length - b.address.length);
  const lengths = [...new Set(sorted.map(({ address }) => address.length))];
  const networks = new Set(sorted.map(({ address }) => formatPrefix(prefix(address.ip, address.length))));
  return grouped(sorted, ({ address }) =>
    lengths.map((length) => formatPrefix(prefix(address.ip, length))).find((each) => networks.has(each)),
  );
}

/**
 * The verdict of `neighbour-not-owner` on an entry's MAC address. `owners` are the MAC addresses of the hosts with its IP address. An
 * unknown one is null, and may be any that no other host uses.
 */
export function checkNeighbourMac(
  mac: Mac | null,
  owners: readonly (Mac | null)[],
  isTaken: () => boolean,
): "right" | "wrong" | "unknown" {
  if (mac === null || owners.length === 0) return "unknown";
  if (owners.includes(mac)) return "right";
  return owners.includes(null) && !isTaken() ? "unknown" : "wrong";
}
