import {
  attributeOf,
  grouped,
  type Host,
  type Link,
  linkOf,
  type Segment,
  type Snapshot,
} from "#model/index.js";
import { areMismatched, readBondEnd } from "#simulate/dataplane/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Two bonds are cabled to each other in modes that do not match. One bond may then send on a cable that the
 * other ignores, as when `balance-rr` uses both cables and `active-backup` listens on only one.
 *
 * **Fix:** Give both the same mode, unless there is a switch between them.
 */
export const bondModesDiffer = defineRule({
  name: "bond-modes-differ",
  harm: "breaks",
  title: "The two ends of a bond do not match",
  explanation:
    "LACP needs LACP at the other end, and a static group of ports needs a static group. Otherwise one end may send on a cable that the other ignores.",
  check,
});

interface End {
  readonly host: Host;
  readonly bond: Link;
}

function check({ snapshot }: CheckInput): readonly Found[] {
  const cables = snapshot.segments.flatMap((segment) => findCables(snapshot, segment));
  return grouped(cables, (ends) => ends.map(describe).sort().join()).flatMap(
    ([[one, other], second]): readonly Found[] => {
      if (!second || !areMismatched(readBondEnd(one.host, one.bond), readBondEnd(other.host, other.bond)))
        return [];
      return [
        {
          severity: "warning",
          subject: one.bond.name,
          message: `${describe(one)} is connected to ${describe(other)}, so frames may be lost.`,
          host: one.host.id,
          source: one.bond.source,
          evidence: [],
          wayOut: "Give both bonds the same mode, unless there is a switch between them.",
        },
      ];
    },
  );
}

/** The cables that a segment may stand for, if it has nothing but the same number of ports of two bonds. */
function findCables({ hosts }: Snapshot, { ports }: Segment): readonly (readonly [End, End])[] {
  const ends = ports.flatMap((port) => {
    const host = hosts.get(port.host);
    const master = host && linkOf(host, port.link)?.master;
    const bond = master ? linkOf(host, master) : null;
    return host && bond?.type.kind === "bond" ? { host, bond } : [];
  });
  const [near, far] = grouped(ends, describe);
  if (near?.length !== ports.length / 2 || far?.length !== near.length || near[0].host === far[0].host)
    return [];
  return near.map((end) => [end, far[0]]);
}

function describe({ host, bond }: End): string {
  return `\`${bond.name}\` on \`${host.id}\` (${attributeOf(bond, "bond.mode")})`;
}
