/** The parts of a host's network. `option` is a setting of a bridge, a bond or one of their ports. */
export const FACT_KINDS = [
  "link",
  "option",
  "vlan",
  "address",
  "route",
  "rule",
  "neighbour",
  "sysctl",
  "resolver",
  "firewall",
  "listener",
  "file",
] as const;

export type FactKind = (typeof FACT_KINDS)[number];

/** What a fact is about. */
export interface FactName {
  readonly kind: FactKind;
  /** The interface that it belongs to; empty for one of the whole host. */
  readonly link: string;
  /** In the words of the tool that prints it. That of a route or an address starts with its network or address. */
  readonly name: string;
}

/** One thing that a host has. `value` is empty if the name says everything. */
export interface ObservedFact extends FactName {
  readonly value: string;
}

/** A host's whole network at one moment. */
export interface NetworkReading {
  /** The kernel's ID of the current boot. */
  readonly boot: string;
  /** Values by `keyOfFact`. */
  readonly facts: ReadonlyMap<string, string>;
  /** The `ip` of busybox does not show which program has added a route. */
  readonly hasProtocols: boolean;
  /** The parts that the host could not print. */
  readonly unread: readonly FactKind[];
}

/** Stands for all addresses of a link that DHCP gives, that routers advertise, or that the kernel makes. They change by themselves. */
export const AUTOMATIC_ADDRESSES = {
  leased: "leased",
  advertised: "advertised",
  linkLocal: "link-local",
} as const;

/** The name of a link's fact that is there only while networkd has given the link up. */
export const FAILED_SETUP = "networkd setup";

/** A key for maps of facts. */
export function keyOfFact({ kind, link, name }: FactName): string {
  return `${kind}\t${link}\t${name}`;
}

/** The reverse of `keyOfFact`. */
export function factOfKey(key: string): FactName {
  const [kind, link = "", ...name] = key.split("\t");
  return { kind: FACT_KINDS.find((each) => each === kind) ?? "file", link, name: name.join("\t") };
}

/** The address of an address fact, the destination of a route, or the priority of a rule. */
export function subjectOf({ name }: FactName): string {
  return name.split(" ", 1)[0] ?? "";
}

/** The word after `word` in a line of `ip`; empty if there is none. */
export function wordAfter(words: readonly string[], word: string): string {
  const index = words.indexOf(word);
  return index === -1 ? "" : (words[index + 1] ?? "");
}

/** Whether the fact is one of `AUTOMATIC_ADDRESSES`. */
export function isAutomaticAddress({ kind, name }: FactName): boolean {
  return kind === "address" && Object.values<string>(AUTOMATIC_ADDRESSES).includes(name);
}
