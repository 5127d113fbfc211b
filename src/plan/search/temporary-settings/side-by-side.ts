import { cutoverOf, deleteRoute } from "#model/difference/index.js";
import {
  type Address,
  applyAll,
  type Host,
  isDevice,
  type LinkName,
  linkOf,
  linkSysctl,
  linkSysctlKey,
  networkOf,
  readSysctl,
} from "#model/index.js";
import { samePrefix } from "#model/ip/index.js";
import type { HostChange } from "../phases/plan.js";
import type { OperationRange, TemporaryKind, TemporaryProposal } from "../phases/temporary-setting.js";
import { crossSubnets } from "./cross-subnets.js";
import { scaffold } from "./scaffold.js";

/**
 * While a subnet moves to other interfaces, as to a VLAN, each host must accept packets on both until no neighbour uses the old one. A
 * strict `rp_filter` forbids that, and a loose one drops everything on an interface without an address (net/ipv4/fib_frontend.c,
 * __fib_validate_source). So filters are loosened, and the old connected route goes in a command of its own, before its address.
 *
 * All hosts need this at once, which the search for single settings would not find.
 *
 * @returns null if no host needs this, or `crossSubnets`.
 */
export function keepSideBySide(
  changes: readonly HostChange[],
  kinds: readonly TemporaryKind[],
): readonly HostChange[] | null {
  const moves = changes.map(findMoves);
  const filters = ({ start, target, old, next }: Move): boolean =>
    ["rp_filter", "arp_ignore"].some(
      (key) => effective(start, old.link, key) + effective(target, next, key) > 0,
    );
  if (!moves.flat().some(filters)) return kinds.includes("host-route") ? crossSubnets(changes) : null;
  return changes.map((change, index) => {
    const own = moves[index] ?? [];
    const [first] = own;
    if (first === undefined) return change;
    const helpers = kinds.includes("loose-filter") ? loosen(first, own) : [];
    const ends = { host: change.host, before: first.start, after: first.target };
    const loose =
      helpers.length === 0 ? null : scaffold({ ...ends, helpers, order: null, plain: change.operations });
    return own.reduce(leaveRouteFirst, loose ?? change);
  });
}

interface Move {
  readonly start: Host;
  readonly target: Host;
  readonly old: Address;
  readonly next: LinkName;
}

function findMoves(change: HostChange): readonly Move[] {
  const [start, target] = [change.stages[0], change.stages.at(-1)];
  if (!start || !target || start.addresses === target.addresses || isDevice(start) || cutoverOf(change))
    return [];
  const links = new Map(target.addresses.map(({ ip, link }) => [ip, link]));
  const kept = new Set(target.addresses.map(({ ip, link }) => `${ip} ${link}`));
  return start.addresses.flatMap((old) => {
    const next = links.get(old.ip);
    return next === undefined || kept.has(`${old.ip} ${old.link}`) ? [] : { start, target, old, next };
  });
}

/** include/linux/inetdevice.h, IN_DEV_MAXCONF. */
function effective({ sysctls }: Host, link: LinkName, key: string): number {
  return Math.max(readSysctl(sysctls, `conf.all.${key}`), linkSysctl(sysctls, link, key));
}

/** Only `all` covers an interface that comes or goes. It would also turn the filter on where it is off, as CNIs need it to be. */
function loosen({ start, target }: Move, moves: readonly Move[]): readonly TemporaryProposal[] {
  const strict = moves.flatMap(({ old, next }) => [
    ...(effective(start, old.link, "rp_filter") === 1 ? [old.link] : []),
    ...(effective(target, next, "rp_filter") === 1 ? [next] : []),
  ]);
  const areLasting = strict.every((link) => linkOf(start, link) !== null && linkOf(target, link) !== null);
  const isOffSomewhere = start.links.some(
    ({ name, type }) => type.kind !== "loopback" && effective(start, name, "rp_filter") === 0,
  );
  if (!areLasting && isOffSomewhere) return [];
  return (areLasting ? [...new Set(strict)] : ["all"]).map((name) => ({
    kind: "loose-filter",
    host: start.id,
    make: [{ kind: "sysctl", key: linkSysctlKey(name, "rp_filter"), value: 2 }],
    why: "accepts packets on both the old and the new interface",
    shape: name,
  }));
}

function leaveRouteFirst(change: HostChange, { old }: Move): HostChange {
  const at = change.operations.findIndex((each) => each.kind === "address-delete" && each.link === old.link);
  const state = change.stages[at];
  const route = state?.routes.find(
    ({ link, type, destination }) =>
      link === old.link && type === "unicast" && samePrefix(destination, networkOf(old)),
  );
  const stays = change.stages
    .at(-1)
    ?.addresses.some((each) => each.link === old.link && samePrefix(networkOf(each), networkOf(old)));
  if (state === undefined || route === undefined || stays) return change;
  const operations = change.operations.toSpliced(at, 0, deleteRoute(route));
  const later = applyAll(state, operations.slice(at));
  if (later === null) return change;
  const shift = ({ from, to }: OperationRange): OperationRange => ({ from: from + 1, to: to + 1 });
  const helpers = (change.helpers ?? []).map((each) => ({ ...each, unmade: shift(each.unmade) }));
  return { ...change, operations, stages: [...change.stages.slice(0, at + 1), ...later], helpers };
}
