import type { Host, LinkName, Segment, SegmentId } from "#model/index.js";

/** Where the frames of a link go: a segment, and the VLAN there, or null for those without a tag. */
export interface Plug {
  readonly segment: SegmentId;
  readonly vlan: number | null;
}

/** The plug in words, equal for equal ones. */
export function plugText({ segment, vlan }: Plug): string {
  return `${segment} ${vlan}`;
}

/** The segment of each link that is plugged in itself, by `HOST LINK`. */
export type Sockets = ReadonlyMap<string, SegmentId>;

/** Finds what is plugged in where, once for all links. */
export function indexSockets(segments: readonly Segment[]): Sockets {
  return new Map(
    segments.flatMap(({ id, ports }) => ports.map((port) => [`${port.host} ${port.link}`, id] as const)),
  );
}

/** Follows a link down to the port that is wired: from a VLAN to what it stands on, from a bridge or bond to its ports. */
export function findPlug(host: Host, link: LinkName, sockets: Sockets): Plug | null {
  const seen = new Set<LinkName>();
  const waiting: { readonly name: LinkName; readonly vlan: number | null }[] = [{ name: link, vlan: null }];
  for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
    const { name, vlan } = next;
    if (seen.has(name)) continue;
    seen.add(name);
    const segment = sockets.get(`${host.id} ${name}`);
    if (segment !== undefined) return { segment, vlan };
    const type = host.links.find((one) => one.name === name)?.type;
    if (type?.kind === "vlan") waiting.push({ name: type.lower, vlan: type.id });
    waiting.push(
      ...host.links.filter(({ master }) => master === name).map((one) => ({ name: one.name, vlan })),
    );
  }
  return null;
}
