import { grouped } from "#model/index.js";
import { few, fewHosts, hostList } from "#model/text/index.js";
import type { Gap } from "#plan/file/index.js";

/** The gaps of a plan, which follow its verdict wherever that is shown. Those of one cause and length share a line. */
export function gapLines({ gaps = [] }: { readonly gaps?: readonly Gap[] }): readonly string[] {
  return grouped(gaps, keyOf).map((same) => {
    // One that is limited to some networks would understate the others.
    const told = same.find(({ destinations }) => destinations === undefined) ?? same[0];
    return `${told.message}${describeRepeats(told, same)}${describePhases(same)}`;
  });
}

/** No field says which guests lose what, and whether for good, so those gaps never stand for each other. */
function keyOf(gap: Gap): string | Gap {
  return gap.cause === "guests-cut-off" ? gap : `${gap.cause} ${gap.seconds} ${gap.phase === null}`;
}

/** The further hosts, and the further addresses of the hosts that are already named. */
function describeRepeats(told: Gap, same: readonly Gap[]): string {
  const named = new Set([...told.hosts, ...told.addresses]);
  const further = (all: readonly string[]): readonly string[] =>
    [...new Set(all)].filter((each) => !named.has(each));
  const hosts = further(same.flatMap((gap) => gap.hosts));
  const addresses = further(same.flatMap((gap) => (further(gap.hosts).length === 0 ? gap.addresses : [])));
  const places = [
    ...(hosts.length === 0 ? [] : [`on ${fewHosts(hosts)}`]),
    ...(addresses.length === 0 ? [] : [`for ${few(addresses)}`]),
  ];
  return places.length === 0 ? "" : ` Likewise ${places.join(" and ")}.`;
}

function describePhases(gaps: readonly Gap[]): string {
  const phases = [...new Set(gaps.flatMap(({ phase }) => phase ?? []))];
  if (phases.length === 0) return "";
  return ` (${phases.length === 1 ? "Phase" : "Phases"} ${hostList(phases.map(String))})`;
}
