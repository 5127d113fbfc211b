import type { HostId } from "#model/index.js";
import type { FleetClasses } from "./classes.js";
import { buildNumbers } from "./fact-words.js";

/** Marks hosts as different wherever their labels differ. Their twins stay. */
export function labelClasses(
  classes: FleetClasses,
  hosts: readonly { readonly id: HostId }[],
  labels: ReadonlyMap<HostId, string>,
): FleetClasses {
  const { names, main } = classes;
  const numberOf = buildNumbers();
  return {
    ...classes,
    names: hosts.map(({ id }, index) => `c${numberOf(`${labels.get(id) ?? ""} ${names[index]}`)}`),
    ...(main && { main: { ...main, classes: labelClasses(main.classes, hosts, labels) } }),
  };
}

/** Splits both classes and twins by a text for each host. */
export function splitClasses(classes: FleetClasses, texts: readonly string[]): FleetClasses {
  const { names, twins, main } = classes;
  const split = (all: readonly string[]): readonly string[] =>
    all.map((name, host) => `${name} ${texts[host]}`);
  return {
    ...classes,
    names: split(names),
    twins: split(twins),
    ...(main && { main: { ...main, classes: splitClasses(main.classes, texts) } }),
  };
}

/** The classes of the same hosts in more stages, split by those that they had before. */
export function meetClasses({ main, ...later }: FleetClasses, earlier: FleetClasses): FleetClasses {
  const split = (by: "names" | "twins"): readonly string[] =>
    later[by].map((name, host) => `${earlier[by][host]} ${name}`);
  const met = {
    ...later,
    names: split("names"),
    twins: split("twins"),
    named: new Set([...earlier.named, ...later.named]),
  };
  const { main: old } = earlier;
  if (main === undefined || old === undefined) return met;
  const classes = meetClasses(main.classes, old.classes);
  return { ...met, main: { ...main, classes, covers: (to) => main.covers(to) && old.covers(to) } };
}
