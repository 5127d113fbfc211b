import type { ScannedPlace } from "#formats/pins/index.js";
import { hostId } from "#model/index.js";
import { canonicalIps } from "#model/ip/index.js";
import type { Caveat, Pin } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { findPinCaveats, type PinnedChange, placePin, type Scans } from "./find-pin-caveats.js";
import { scanModules } from "./scan-modules.js";

/**
 * The hard-coded addresses that the target does not fix. A plan's caveats list those in the current config directory, since the
 * operator has to deploy each to its owner.
 * Omits those that the advice keeps during the change: an old address in `tls-san`, or in a list that also allows the new one.
 * `isSettled`: whether guarded steps update what was found on the hosts.
 */
export function findStalePins(
  change: PinnedChange,
  openScans: (network: Network) => Scans,
  isSettled: (caveat: Caveat) => boolean,
): readonly Pin[] {
  const { before, after } = change;
  let scans: Scans = { hosts: new Map(), tree: null };
  const unplaced = { ...change, before: { ...before, placeOf: (same) => same } } satisfies PinnedChange;
  const caveats = findPinCaveats(unplaced, () => {
    const { hosts } = openScans(before);
    scans = { hosts, tree: hosts.size > 0 ? null : openScans(after).tree };
    return scans;
  });
  const lists = caveats.some(({ pins }) => pins?.when === "before") ? scanModules(after) : [];
  return caveats
    .filter((caveat) => scans.hosts.size === 0 || !isSettled(caveat))
    .flatMap(
      ({ pins }) =>
        pins?.places.filter((pin) => pins.when !== "before" || !admitsNew(pin, scans, lists)) ?? [],
    )
    .filter(({ key = "" }) => !/tls-san|extraSANs/.test(key))
    .map((pin) => placePin(pin, after));
}

function admitsNew(
  { hosts, place, names, key }: Pin,
  scans: Scans,
  modules: readonly ScannedPlace[],
): boolean {
  // A module holds the settings of many programs.
  const found = modules.map((module) => ({
    ...module,
    lines: module.lines.filter((line) => line.key === key),
  }));
  const searched =
    hosts.length === 0
      ? [scans.tree, { found }, ...scans.hosts.values()]
      : hosts.map((host) => scans.hosts.get(hostId(host)));
  const there = searched.flatMap((scan) => scan?.found.filter((each) => each.place === place) ?? []);
  return there.every(({ lines }) =>
    names.every((name) =>
      lines.some(({ addresses }) => addresses.map(canonicalIps).includes(name.new ?? "")),
    ),
  );
}
