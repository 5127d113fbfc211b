import { hostId } from "#model/index.js";
import { canonicalIps } from "#model/ip/index.js";
import type { Pin } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { findPinCaveats, type PinnedChange, placePin, type Scans } from "./find-pin-caveats.js";

/**
 * The hard-coded addresses that the target does not fix. A plan's caveats list those in the current config directory, since the
 * operator has to deploy each to its owner.
 * Omits those that the advice keeps during the change: an old address in `tls-san`, or in a list that also allows the new one.
 */
export function findStalePins(change: PinnedChange, openScans: (network: Network) => Scans): readonly Pin[] {
  const { before, after } = change;
  let scans: Scans = { hosts: new Map(), tree: null };
  const unplaced = { ...change, before: { ...before, placeOf: (same) => same } } satisfies PinnedChange;
  const caveats = findPinCaveats(unplaced, () => {
    const { hosts } = openScans(before);
    scans = { hosts, tree: hosts.size > 0 ? null : openScans(after).tree };
    return scans;
  });
  return caveats
    .flatMap(
      ({ pins }) => pins?.places.filter((pin) => pins.when !== "before" || !admitsNew(pin, scans)) ?? [],
    )
    .filter(({ key = "" }) => !key.includes("tls-san"))
    .map((pin) => placePin(pin, after));
}

function admitsNew({ hosts, place, names }: Pin, scans: Scans): boolean {
  const searched =
    hosts.length === 0
      ? [scans.tree, ...scans.hosts.values()]
      : hosts.map((host) => scans.hosts.get(hostId(host)));
  const there = searched.flatMap((scan) => scan?.found.filter((found) => found.place === place) ?? []);
  return there.every(({ lines }) =>
    names.every((name) =>
      lines.some(({ addresses }) => addresses.map(canonicalIps).includes(name.new ?? "")),
    ),
  );
}
