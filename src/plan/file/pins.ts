import { z } from "zod";
import { describePlace } from "./lost-uses.js";

const pin = z.strictObject({
  /** All hosts on which it is identical; empty for a Kubernetes object or a file in the config directory. */
  hosts: z.array(z.string().min(1)),
  place: z.string().min(1),
  line: z.int().min(1).exactOptional(),
  key: z.string().min(1).exactOptional(),
  /** Addresses, networks and ranges as written there, or interfaces; `new` is set if one replaces another. */
  names: z.array(z.strictObject({ old: z.string().min(1), new: z.string().min(1).exactOptional() })),
});

/** All hard-coded addresses of one kind, and what the operator must do about them. */
export const pinGroup = z.strictObject({
  kind: z.string().min(1),
  what: z.string().min(1),
  when: z.enum(["before", "both-held", "afterwards"]),
  advice: z.string().min(1),
  places: z.array(pin),
});

/** A setting that hard-codes an address that the change removes. */
export type Pin = z.infer<typeof pin>;
/** All hard-coded addresses of one kind. */
export type PinGroup = z.infer<typeof pinGroup>;

/** Labels for when to update a hard-coded address, in order. */
export const PIN_TIMES: Readonly<Record<PinGroup["when"], string>> = {
  before: "Before the change",
  "both-held": "While hosts have both addresses",
  afterwards: "After the change",
};

/** Briefly describes a hard-coded address; `nameHosts` decides how many of its hosts are listed. */
export function describePin(pin: Pin, nameHosts: (hosts: readonly string[]) => string): string {
  const { key, names } = pin;
  const named = names.map(
    (name) => `\`${name.old}\`${name.new === undefined ? "" : ` (new: \`${name.new}\`)`}`,
  );
  return `${key === undefined ? "" : `\`${key}\` at `}${describePlace(pin, nameHosts)} has ${named.join(", ")}`;
}
