import { type HostId, hasRole, hostId, type Invariant } from "#model/index.js";
import { formatIp, hostPrefix, type Ip, parseIp } from "#model/ip/index.js";

const ANY = "any";
const OPTION = "--accept";

/** The name by which `--accept` waives the traffic between a host and one address, such as `n1-to-10.6.1.5`. null stands for any host. */
export function nameOfFlow(host: HostId | null, peer: Ip): string {
  return `${host ?? ANY}-to-${formatIp(peer)}`;
}

/** The name of the same flow, or of the same new DNS server, for any host; null for a name of another kind. */
export function nameForAnyHost(name: string): string | null {
  const [, kind, address = ""] = /.-(to|dns)-([^-]+)$/.exec(name) ?? [];
  return parseIp(address) === null ? null : `${ANY}-${kind}-${address}`;
}

/** A use that a plan loses, with its evidence. */
interface NamedUse {
  readonly name: string;
  readonly place: string;
  readonly line?: number;
}

/** All names that accept the loss of a use. */
export function namesOfUse(use: NamedUse): readonly string[] {
  return [use.name, nameForAnyHost(use.name), nameOfWhole(use)].filter((name) => name !== null);
}

/** The name of all that a file names, as in `file:/etc/hosts`, or of all pods, on every host; null for other evidence. */
export function nameOfWhole({ place, line }: NamedUse): string | null {
  if (line !== undefined) return `file:${place.replace(/^.*?(?=\/etc\/)/, "")}`;
  return hasRole(place, "pod-bridge") ? `pods:${place}` : null;
}

/** The name of the pings to an address that new firewall rules drop. */
export function nameOfDroppedPings(address: string): string {
  return `${DROPPED_FLOWS}:${address}`;
}

/** The kind of that name. */
export const DROPPED_FLOWS = "dropped-flows";

/** The name of an SSH login, such as `n1-ssh-from-10.6.1.5`. It is not that of the flow, so that accepting another port locks no one out. */
export function nameOfLogin(host: HostId, client: Ip): string {
  return `${host}-ssh-from-${formatIp(client)}`;
}

/** Whether `nameOfLogin` could give this name. */
export function isNameOfLogin(name: string): boolean {
  return parseIp(/.-ssh-from-([^-]+)$/.exec(name)?.[1] ?? "") !== null;
}

/** The invariant that allows what the name of a flow or a login waives; null for any other name. */
export function invariantOfName(name: string): Invariant | null {
  const [, host, address = ""] = /^(.+)-(?:to|ssh-from)-([^-]+)$/.exec(name) ?? [];
  const peer = parseIp(address);
  if (host === undefined || peer === null) return null;
  return {
    from: host === ANY ? { kind: "any" } : { kind: "host", host: hostId(host) },
    to: { kind: "prefix", prefix: hostPrefix(peer) },
    expect: "free",
    why: `${OPTION} ${name}`,
    source: { file: OPTION, line: 1, column: 1 },
  };
}

/** The inverse of `invariantOfName`; null for an invariant of the fleet. */
export function nameOfInvariant({ why, source }: Invariant): string | null {
  return source.file === OPTION ? why.slice(OPTION.length + 1) : null;
}

/** A plan file stores invariants without their source. This gives it back to those that stand for the names which the plan has accepted. */
export function markAccepted(stored: readonly Invariant[], names: readonly string[]): readonly Invariant[] {
  const accepted = names.flatMap((name) => invariantOfName(name) ?? []);
  return stored.map((each) => accepted.find(({ why }) => why === each.why) ?? each);
}

/** The fleet file's own invariants. An accepted flow allows the loss of that traffic, and never that of a login or a ping. */
export function withoutAccepted(invariants: readonly Invariant[]): readonly Invariant[] {
  return invariants.filter((each) => nameOfInvariant(each) === null);
}
