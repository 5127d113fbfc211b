import {
  groupBy,
  type Host,
  type HostId,
  type LinkName,
  memoized,
  type Port,
  type Segment,
} from "#model/index.js";
import { walkStack } from "./walk-stack.js";

/** Whether a switch port carries its native VLAN tagged while its host is in this state. It then drops untagged frames. */
export function isNativeTagged(host: Host | undefined, { link, vlan, followsHost }: Port): boolean {
  return followsHost === true && host !== undefined && findSenders(host, link, vlan).length > 0;
}

/** The fixed settings that a switch port has while its host is in this state. */
export function settlePort(host: Host | undefined, port: Port): Port {
  const { followsHost: _, vlan, ...plain } = port;
  return vlan === undefined || isNativeTagged(host, port) ? plain : { ...plain, vlan };
}

/** The switch ports that must change when their host goes from its first stage to its last. */
export function findRetaggedPorts(
  stages: readonly Host[],
  segments: readonly Segment[],
): readonly FollowingPort[] {
  const [first, last] = [stages[0], stages.at(-1)];
  const ports = first && indexFollowing(segments).get(first.id);
  return ports?.filter((port) => isNativeTagged(first, port) !== isNativeTagged(last, port)) ?? [];
}

interface FollowingPort extends Port {
  readonly segment: Segment["id"];
  readonly vlan: number;
}

const indexFollowing = memoized(
  (segments: readonly Segment[]): ReadonlyMap<HostId, readonly FollowingPort[]> => {
    const all = segments.flatMap(({ id, ports }) =>
      ports.flatMap((port) =>
        port.followsHost && port.vlan ? { ...port, vlan: port.vlan, segment: id } : [],
      ),
    );
    return groupBy(all, ({ host }) => host);
  },
);

/** The interfaces that use the native VLAN of these ports in the first or last stage, with or without a tag. */
export function findNativeUsers(stages: readonly Host[], ports: readonly Port[]): readonly LinkName[] {
  return ports.flatMap(({ link, vlan }) =>
    [...stages.slice(0, 1), ...stages.slice(-1)].flatMap((end) =>
      [0, vlan].flatMap((tag) => findSenders(end, link, tag)),
    ),
  );
}

/** The same without the wiring: every tag that a NIC gains or loses counts as its native VLAN. */
export function findRetaggedLinks(stages: readonly Host[]): readonly LinkName[] {
  const ends = [...stages.slice(0, 1), ...stages.slice(-1)];
  const ports = ends.flatMap((end) =>
    end.links
      .flatMap((top) => walkStack(end, top, () => true))
      .flatMap(({ link, tag }): readonly Port[] =>
        tag && link.type.kind === "ethernet"
          ? [{ host: end.id, link: link.name, vlan: tag, followsHost: true }]
          : [],
      ),
  );
  return findNativeUsers(
    ends,
    ports.filter((port) => !ends.every((end) => isNativeTagged(end, port))),
  );
}

/** The interfaces whose own frames pass a port with this tag (0: none). */
function findSenders(host: Host, port: LinkName, tag: number | undefined): readonly LinkName[] {
  return host.links.flatMap((top) =>
    walkStack(host, top, () => true).some((hop) => hop.link.name === port && hop.tag === tag) ? top.name : [],
  );
}
