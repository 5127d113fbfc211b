import {
  type Address,
  applyAll,
  type Host,
  isDevice,
  isOfEtcd,
  isRestart,
  type Operation,
  type StackOperation,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { findCutLinks } from "./cutover.js";
import type { Difference } from "./difference.js";

/**
 * Brings IPv6 addresses in and out as RFC 4192 describes. A new one is deprecated until duplicate address detection has passed, and only
 * then preferred. An old one is deprecated before it goes, so that new connections avoid it. A rollback does not wait for detection.
 *
 * @param isNew whether no host of the fleet has the address yet. Detection would fail for one that is handed over.
 */
export function withLifetimes(way: Difference, isNew: (ip: Ip) => boolean): Difference {
  if (way.kind !== "found" || !way.operations.some(({ kind }) => kind === "ipv6")) return way;
  const [start, target] = [way.stages[0], way.stages.at(-1)];
  if (!start || !target || isDevice(start)) return way;
  const coming = onlyOn(target, start).filter(({ ip }) => isNew(ip));
  // The `ip` of busybox cannot deprecate an address.
  const going =
    start.hasGuessedProtocols || staticOn(target).length === 0
      ? []
      : onlyOn(start, target).filter(({ isDeprecated }) => !isDeprecated);
  // A cutover must be short.
  if (coming.length + going.length === 0 || findCutLinks(way.stages).length > 0) return way;
  const operations = deprecate(detect(way.operations, coming, going.length > 0), going);
  const later = applyAll(start, operations);
  return later === null ? way : { kind: "found", operations, stages: [start, ...later] };
}

function staticOn({ ipv6 }: Host): readonly Address[] {
  return ipv6?.addresses.filter(({ origin, scope }) => origin === undefined && scope === "global") ?? [];
}

function onlyOn(host: Host, other: Host): readonly Address[] {
  const known = new Set(other.ipv6?.addresses.map(({ ip }) => ip));
  return staticOn(host).filter(({ ip }) => !known.has(ip));
}

function detect(
  operations: readonly Operation[],
  coming: readonly Address[],
  isHeldBack: boolean,
): readonly Operation[] {
  const ips = new Set(coming.map(({ ip }) => ip));
  const added = operations.map((each) =>
    each.kind === "ipv6" && each.operation.kind === "address-add" && ips.has(each.operation.address.ip)
      ? each.operation.address
      : null,
  );
  const last = added.findLastIndex((address) => address !== null);
  const preferred = added.flatMap((address) =>
    isHeldBack && address && !address.isDeprecated ? change(address) : [],
  );
  return operations.flatMap((operation, place) => {
    const address = added[place];
    if (!address) return operation;
    return [
      ofIpv6({
        kind: "address-add",
        address: { ...address, dad: "tentative", ...(isHeldBack && { isDeprecated: true }) },
      }),
      ofIpv6({ kind: "address-wait", link: address.link, ip: address.ip }),
      ...(place === last ? preferred : []),
    ];
  });
}

/** After the new addresses and routes, and after a node has moved: flannel would not take a deprecated address back in a rollback. */
function deprecate(operations: readonly Operation[], going: readonly Address[]): readonly Operation[] {
  const deleted = new Set(
    operations.flatMap((each) =>
      each.kind === "ipv6" && each.operation.kind === "address-delete" ? each.operation.ip : [],
    ),
  );
  const first = operations.findIndex(
    (each) => each.kind === "ipv6" && each.operation.kind === "address-delete",
  );
  const made = operations
    .slice(0, first)
    .findLastIndex((each) =>
      each.kind === "ipv6" ? !each.operation.kind.endsWith("-delete") : isRestart(each) || isOfEtcd(each),
    );
  const changes = going
    .filter(({ ip }) => deleted.has(ip))
    .map((address) => change({ ...address, isDeprecated: true }));
  return operations.toSpliced(made < 0 ? first : made + 1, 0, ...changes);
}

function change(address: Address): Operation {
  return ofIpv6({ kind: "address-change", address });
}

function ofIpv6(operation: StackOperation): Operation {
  return { kind: "ipv6", operation };
}

/** The address whose duplicate detection an operation waits for, or null. */
export function awaitedBy(operation: Operation): Ip | null {
  return operation.kind === "ipv6" && operation.operation.kind === "address-wait"
    ? operation.operation.ip
    : null;
}
