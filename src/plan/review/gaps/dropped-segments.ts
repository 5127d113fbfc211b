import type { HostId, Segment, StagedHost } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import { buildChooser, buildWorld, startWalk, TAG_BYTES, walkFlow } from "#simulate/dataplane/index.js";

/** An address whose interface has a smaller MTU than its open connections were told. */
export interface Shrunk {
  readonly host: HostId;
  readonly ip: IPv4;
  readonly agreedMtu: number;
  readonly mtu: number;
}

/**
 * Whether, in some combination of these stages, some host sends an open connection segments that are dropped silently on their way to such an
 * address. A sender follows its own interface and `fragmentation needed`, but hears nothing of the receiver's MTU after the handshake.
 */
export function buildDropTest(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
): (shrunk: Shrunk) => boolean {
  const world = buildWorld(hosts, segments);
  const widest = hosts.map(({ stages }) =>
    stages
      .flatMap(({ links }) => links)
      .reduce((most, { type, mtu }) => (type.kind === "loopback" ? most : Math.max(most, mtu)), 0),
  );
  const dropsFrom = (host: number, { ip, agreedMtu }: Shrunk): boolean => {
    const key = { host, to: ip, size: "full", keptMtus: { from: null, to: agreedMtu } } as const;
    const chooser = buildChooser();
    do {
      // A size is tried only where the small packet has arrived.
      const { verdict, bytes } = walkFlow(startWalk(world, chooser, false), key);
      if (bytes !== undefined && verdict === "lost") return true;
    } while (chooser.advance());
    return false;
  };
  return (shrunk) =>
    hosts.some(
      ({ id }, host) =>
        id !== shrunk.host && (widest[host] ?? 0) > shrunk.mtu + TAG_BYTES && dropsFrom(host, shrunk),
    );
}
