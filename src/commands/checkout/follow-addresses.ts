import { addressesAt, type HeldAddress } from "#apply/prepare/index.js";
import { destinationLike, isAddress, parseDestination } from "#hosts/discover/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { askJumpHosts, findKnownKeys } from "#hosts/transport/index.js";
import { distinctBy, type Fleet, hasNoLogin } from "#model/index.js";
import { formatPrefix, parseIPv6, parseIpPrefix } from "#model/ip/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import type { RunEnd } from "./sync-files.js";

/** A host whose SSH destination leads, or may lead, to an address that it no longer has. */
export type MovedLogin = { readonly host: string; readonly old: string; readonly now: string } & (
  | { readonly kind: "ssh"; readonly file: string; readonly keyLines: readonly string[] }
  /** Only the operator can change a `HostName` in the SSH config, or what a name resolves to. */
  | { readonly kind: "config" | "name"; readonly name: string }
);

/** Finds those hosts at one end of a plan. The `known_hosts` lines repeat keys that are trusted already; no host is asked. */
export async function findMovedLogins(
  fleet: Fleet,
  read: ReadPlan,
  end: RunEnd,
  configFile: string | null,
): Promise<readonly MovedLogin[]> {
  const moves = fleet.hosts.flatMap(({ id }): readonly Move[] => {
    const [before, after] = [addressesAt(read, id, "before"), addressesAt(read, id, "after")];
    const pairs = end === "after" ? pairAddresses(before, after) : pairAddresses(after, before);
    return pairs.map(([old, now]) => ({ host: id, old, now }));
  });
  const destinations = new Map<string, string>(
    fleet.hosts
      .filter((host) => !hasNoLogin(host) && !host.isWorkstation)
      .map(({ id, ssh }) => [id, ssh ?? id]),
  );
  const logins: MovedLogin[] = [];
  for (const move of moves) {
    const ssh = destinations.get(move.host);
    if (ssh !== undefined) logins.push(...(await followLogin(ssh, move, configFile)));
  }
  const ofJumps = moves.length === 0 ? [] : await followJumps([...destinations.values()], moves, configFile);
  return distinctBy(
    [...logins, ...ofJumps],
    (login) => `${login.host} ${login.old} ${"name" in login && login.name}`,
  );
}

type Move = Pick<MovedLogin, "host" | "old" | "now">;

/** The SSH config may name a jump host otherwise than the fleet file does. */
async function followJumps(
  destinations: readonly string[],
  moves: readonly Move[],
  configFile: string | null,
): Promise<readonly MovedLogin[]> {
  const jumps = await inParallel(destinations, 8, (destination) => askJumpHosts(destination, configFile));
  return jumps.flat().flatMap(({ name, hostname }) => {
    const move = moves.find(({ old }) => old === normalise(hostname));
    return move === undefined ? [] : { ...move, kind: "config", name };
  });
}

/** Each address that goes, with the one of its family in its place: a new one on its link, else any new one, else one that stays on its link. */
function pairAddresses(
  had: readonly HeldAddress[],
  has: readonly HeldAddress[],
): readonly (readonly [string, string])[] {
  const [gone, added] = [without(had, has), without(has, had)];
  return gone.flatMap((old) => {
    const isOfFamily = ({ address }: HeldAddress): boolean =>
      address.includes(":") === old.address.includes(":");
    const isOnLink = (other: HeldAddress): boolean =>
      isOfFamily(other) && (other.link === old.link || covers(other, old) || covers(old, other));
    const successor = (fits: typeof isOnLink): HeldAddress | undefined =>
      added.filter(fits)[gone.filter(fits).indexOf(old)] ?? added.find(fits);
    const now = successor(isOnLink) ?? successor(isOfFamily) ?? has.find(isOnLink);
    return now === undefined ? [] : [[old.address, now.address] as const];
  });
}

/** Whether the network of the first has the second. */
function covers({ cidr }: HeldAddress, { address }: HeldAddress): boolean {
  return cidr !== undefined && networkOf(cidr) === networkOf(cidr.replace(/[^/]*/, address));
}

function networkOf(cidr: string): string {
  const network = parseIpPrefix(cidr);
  return network === null ? cidr : formatPrefix(network);
}

function without(some: readonly HeldAddress[], others: readonly HeldAddress[]): readonly HeldAddress[] {
  return some.filter(({ address }) => others.every((other) => other.address !== address));
}

/** An IPv6 address has many spellings. */
function normalise(host: string): string {
  return parseIPv6(host) ?? host;
}

async function followLogin(
  ssh: string,
  move: Move,
  configFile: string | null,
): Promise<readonly MovedLogin[]> {
  const destination = parseDestination(ssh);
  if (destination === null) return [];
  if (![move.old, move.now].includes(normalise(destination.host))) {
    const name = (await findKnownKeys(ssh, configFile))?.hostname ?? destination.host;
    if (normalise(name) === move.old) return [{ ...move, kind: "config", name: destination.host }];
    return isAddress({ ...destination, host: name }) ? [] : [{ ...move, kind: "name", name }];
  }
  const at = (address: string): string =>
    address === normalise(destination.host) ? ssh : destinationLike(destination, address).ssh;
  const [old, now] = [at(move.old), at(move.now)];
  const [trusted, known] = await Promise.all([
    findKnownKeys(old, configFile),
    findKnownKeys(now, configFile),
  ]);
  const keyLines = (trusted?.keys ?? []).flatMap((key) =>
    known === null || known.keys.includes(key) ? [] : [`${known.name} ${key}`],
  );
  return [{ kind: "ssh", host: move.host, old, now, file: known?.file ?? "", keyLines }];
}
