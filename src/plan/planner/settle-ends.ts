import {
  fixedIpv6,
  type Host,
  isIpv6Read,
  joinRouterosNames,
  type LinkName,
  linkOf,
  linkOfSysctl,
  startIpv6,
  viewOf,
  withView,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { type Pair, type SnapshotEnds, withPairs } from "./note-backends.js";
import { settleLeases } from "./settle-leases.js";

/** Both networks as a plan uses and stores them: leases are settled, and each RouterOS host has the names from both. */
export function settleEnds(given: SnapshotEnds): SnapshotEnds {
  const ends = settleLeases(withIpv6OnBothSides(given));
  const pairs: Pair[] = [];
  for (const now of ends.before.hosts.values()) {
    const then = ends.after.hosts.get(now.id);
    if (now.routeros === undefined || then?.routeros === undefined) continue;
    const routeros = joinRouterosNames(now.routeros, then.routeros);
    pairs.push([
      { ...now, routeros },
      { ...then, routeros },
    ]);
  }
  return withPairs(ends, pairs);
}

/** Files that state no IPv6 leave the kernel's. That matters if the other side has more. */
function withIpv6OnBothSides(ends: SnapshotEnds): SnapshotEnds {
  const pairs = [...ends.before.hosts.values()].flatMap((now): readonly Pair[] => {
    const then = ends.after.hosts.get(now.id);
    if (then === undefined || isIpv6Read(now) === isIpv6Read(then)) return [];
    return [isIpv6Read(now) ? [now, keepUnread(then, now)] : [startLike(now, then), then]];
  });
  return withPairs(ends, pairs);
}

function startLike(host: Host, other: Host): Host {
  if (host.ipv6 !== undefined) return host;
  const { firewall, filter } = viewOf(other, IPV6);
  const started = startIpv6(host);
  return withView(started, {
    ...viewOf(started, IPV6),
    ...(firewall && { firewall }),
    ...(filter && { filter }),
  });
}

/** What is unknown about the target stays as it is now. Files without static IPv6 are booted without their IPv6 sysctls. */
function keepUnread(target: Host, now: Host): Host {
  const [started, held] = [startLike(target, now), viewOf(now, IPV6)];
  if (target.ipv6 === undefined && fixedIpv6(now).length > 0) return started;
  const exists = (link: LinkName | null): boolean => link === null || linkOf(target, link) !== null;
  return withView(started, {
    ...viewOf(started, IPV6),
    rules: held.rules,
    sysctls: new Map([...held.sysctls].filter(([key]) => exists(linkOfSysctl(key)))),
  });
}
