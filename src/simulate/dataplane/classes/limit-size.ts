import { failure, InputError } from "#model/index.js";
import { withCommas } from "#model/text/index.js";

/** Each needs nearly all of the 4 GiB that Node.js allows by default. docs/limits.md states these numbers. */
const LIMITS = { flows: 600_000, hops: 12_000_000 } as const;

/**
 * Refuses a simulation whose results would not fit in memory. Their number grows with the square of the classes of hosts.
 *
 * @throws InputError if `needed` is over the limit.
 */
export function limitSize(needed: number, unit: keyof typeof LIMITS, classes: number): void {
  if (needed <= LIMITS[unit]) return;
  throw new InputError(
    failure(
      "unreadable",
      `The fleet is too large to simulate: its ${withCommas(classes)} different kinds of host need about ${withCommas(needed)} ${unit} (the limit is ${withCommas(LIMITS[unit])}).`,
      {
        hint: "Hosts that differ only in their own addresses count as one kind. Give more hosts the same routes and rules, or leave unrelated hosts out of the fleet.",
        topic: "an-input-is-too-large",
      },
    ),
  );
}
