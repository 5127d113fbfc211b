import { addTo, DisjointSets, grouped, type Port } from "#model/index.js";

/** One end of an observed exchange of frames: a NIC or the NICs of a bond, and the frames' tag there (0: none). */
export interface TaggedEnd {
  readonly ports: readonly Port[];
  readonly tag: number;
}

/** Two ends that reach each other. */
export interface Contact {
  readonly own: TaggedEnd;
  readonly other: TaggedEnd;
}

/**
 * Groups ports into segments. If one end of a contact has a tag and the other has none, the switch has the second in that VLAN, and so
 * are all ports that it reaches without a tag.
 *
 * @param uplinks the ports to list even without a contact; those of one entry stay together.
 * @returns also the contacts that no such wiring explains.
 */
export function joinPorts(
  uplinks: readonly (readonly Port[])[],
  contacts: readonly Contact[],
): { readonly segments: readonly (readonly Port[])[]; readonly unexplained: readonly Contact[] } {
  const [segments, untagged] = [new Groups(), new Groups()];
  for (const ports of uplinks) for (const groups of [segments, untagged]) groups.join(ports);
  for (const { own, other } of contacts)
    if (own.tag === 0 && other.tag === 0) untagged.join([...own.ports, ...other.ports]);
  const vlans = findUntaggedVlans(contacts, untagged);
  const vlanOf = ({ ports, tag }: TaggedEnd): number => tag || (vlans.get(untagged.rootOf(ports)) ?? 0);
  const isExplained = ({ own, other }: Contact): boolean => vlanOf(own) === vlanOf(other);
  for (const { own, other } of contacts.filter(isExplained)) segments.join([...own.ports, ...other.ports]);
  const withVlan = (port: Port): Port => {
    const vlan = vlanOf({ ports: [port], tag: 0 });
    return vlan === 0 ? port : { ...port, vlan };
  };
  return {
    segments: segments.all().map((ports) => ports.map(withVlan)),
    unexplained: contacts.filter((contact) => !isExplained(contact)),
  };
}

/** By the root of each group. A port has only one untagged VLAN, and cannot also use it with a tag. */
function findUntaggedVlans(contacts: readonly Contact[], untagged: Groups): ReadonlyMap<string, number> {
  const [seenAs, sent] = [new Map<string, number[]>(), new Map<string, number[]>()];
  const note = (end: TaggedEnd, far: TaggedEnd): void => {
    if (end.tag !== 0) addTo(sent, untagged.rootOf(end.ports), end.tag);
    else if (far.tag !== 0) addTo(seenAs, untagged.rootOf(end.ports), far.tag);
  };
  for (const { own, other } of contacts) {
    note(own, other);
    note(other, own);
  }
  return new Map(
    [...seenAs].flatMap(([root, tags]) => {
      const [tag, second] = new Set(tags);
      return tag === undefined || second !== undefined || sent.get(root)?.includes(tag) ? [] : [[root, tag]];
    }),
  );
}

/** A union-find over ports. */
class Groups {
  readonly #ports = new Map<string, Port>();
  readonly #sets = new DisjointSets();

  join(ports: readonly Port[]): void {
    const first = this.rootOf(ports);
    for (const port of ports) {
      this.#ports.set(`${port.host} ${port.link}`, port);
      this.#sets.join(this.rootOf([port]), first);
    }
  }

  /** The name of the first port's group. */
  rootOf([port]: readonly Port[]): string {
    return this.#sets.find(`${port?.host} ${port?.link}`);
  }

  all(): readonly (readonly Port[])[] {
    return grouped(this.#ports.values(), (port) => this.rootOf([port]));
  }
}
