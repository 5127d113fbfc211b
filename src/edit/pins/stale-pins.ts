import { tryRead } from "#model/index.js";
import type { LostUse, Pin } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The uses that a reference loses by staying behind. `effectOf` gives null for a name that nothing would follow. */
export function asLostUses(
  { names, ...place }: Pin,
  effectOf: (old: string) => LostUse["effect"] | null,
): readonly LostUse[] {
  return names.flatMap(({ old, new: replacement }) => {
    const effect = effectOf(old);
    if (effect === null) return [];
    return { name: old, effect, what: old, ...(replacement !== undefined && { replacement }), ...place };
  });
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
