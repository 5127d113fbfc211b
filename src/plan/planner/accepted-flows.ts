import { hostId, type Invariant } from "#model/index.js";
import { hostPrefix, parseIp, parseIpCidr, prefix } from "#model/ip/index.js";

/** Stands for every host in the name of a flow. */
export const ANY_HOST = "any";
const OPTION = "--accept";

/** The invariant that allows what the name of a flow or a login waives; null for any other name. */
export function invariantOfName(name: string): Invariant | null {
  const [, host, address = ""] = /^(.+)-(?:to|ssh-from)-([^-]+)$/.exec(name) ?? [];
  const peer = parseIp(address);
  const network = peer === null ? parseIpCidr(address) : hostPrefix(peer);
  // A length of 0 would waive a whole kind.
  if (host === undefined || network === null || network.length === 0) return null;
  return {
    from: host === ANY_HOST ? { kind: "any" } : { kind: "host", host: hostId(host) },
    to: { kind: "prefix", prefix: prefix(network.address, network.length) },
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
