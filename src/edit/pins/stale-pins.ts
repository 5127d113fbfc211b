import { tryRead } from "#model/index.js";
import { canonicalIps } from "#model/ip/index.js";
import type { LostUse, Pin, PinGroup } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { Searched } from "./find-pins.js";

/** Whether the advice is to keep a reference during the change: an old address in `tls-san`, or in a list that also allows the new one. */
export function isKeptOnPurpose(pin: Pin, when: PinGroup["when"], searched: readonly Searched[]): boolean {
  return /tls-san|extraSANs/.test(pin.key ?? "") || (when === "before" && admitsNew(pin, searched));
}

function admitsNew({ hosts, place, names, key }: Pin, searched: readonly Searched[]): boolean {
  const there = searched
    .filter(({ host }) => hosts.length === 0 || (host !== null && hosts.includes(host)))
    .flatMap(({ found }) => found.filter((each) => each.place === place));
  return there.every(({ lines }) => {
    // A NixOS module holds the settings of many programs.
    const own = place.endsWith(".nix") ? lines.filter((line) => line.key === key) : lines;
    const named = new Set(own.flatMap(({ addresses }) => addresses.map(canonicalIps)));
    return names.every((name) => named.has(name.new ?? ""));
  });
}

/** A reference that stays behind is cut off from what it names. */
export function asLostUses({ names, ...place }: Pin): readonly LostUse[] {
  return names.map(({ old, new: replacement }) => ({
    name: old,
    effect: "cuts-off",
    what: old,
    ...(replacement !== undefined && { replacement }),
    ...place,
  }));
}

/** A line of the target that the change does not touch is named as the start has it, like all other evidence. */
export function placeInTarget(pin: Pin, { before, after }: NetworkEnds): Pin {
  const { place, line = 0 } = pin;
  if (pin.hosts.length > 0) return pin;
  const [was, is] = [before, after].map(
    ({ tree }) => tryRead(() => tree?.read(place))?.split("\n")[line - 1],
  );
  return placePin(pin, was !== undefined && was === is ? before : after);
}

/** Names a file in the config directory the same way as the network names its own files. */
export function placePin(pin: Pin, { placeOf }: Network): Pin {
  if (pin.hosts.length > 0 || pin.line === undefined) return pin;
  return { ...pin, place: placeOf({ file: pin.place, line: pin.line, column: 1 }).file };
}
