import { mapHosts, operationIn, type Snapshot, snapshotIn } from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { type ExpectedFlow, findIpv6Standing } from "#plan/planner/index.js";
import { type HostChange, isWiringHost } from "#plan/search/index.js";
import { ownedAddresses } from "#simulate/dataplane/index.js";
import { caveat } from "./messages.js";
import { listAffected } from "./unproved-flows.js";

/** What a change may do to IPv6 without a proof: all of it, or the unknown flows to hosts that it can affect. */
export function findIpv6Caveats(
  { before, changes }: { readonly before: Snapshot; readonly changes: readonly HostChange[] },
  phases: readonly {
    readonly expectedIpv6?: readonly (Pick<ExpectedFlow, "to" | "during"> & { readonly from: string })[];
  }[],
): readonly Caveat[] {
  const lasts = new Map(changes.map(({ host, stages }) => [host, stages.at(-1)]));
  const after = mapHosts(before, (host) => lasts.get(host.id) ?? host);
  const flows = phases[0]?.expectedIpv6;
  if (flows === undefined) {
    if (findIpv6Standing({ before, after, changes }) === "untouched") return [];
    const touched = changes.filter(
      ({ host, operations }) =>
        !isWiringHost(host) && operations.some((each) => operationIn(each, IPV6) !== null),
    );
    return [caveat.ipv6(touched.map(({ host }) => host))];
  }
  const owned = new Set(ownedAddresses(snapshotIn(before, IPV6).hosts.values()));
  const unknown = listAffected({ before, changes }, flows, IPV6).find(
    ({ to, reach }) => owned.has(to) && reach.kind === "flow",
  );
  return unknown === undefined ? [] : [caveat.unknownIpv6(unknown.from, formatIp(unknown.to))];
}
