import { withoutReplaced } from "#edit/pins/index.js";
import type { PinKind } from "#formats/pins/index.js";
import { distinctBy, fixedAddresses, type HostId, type Snapshot, viewOf } from "#model/index.js";
import { FAMILIES, formatIp, type Ip } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { storeEvidence } from "#plan/differential/index.js";
import { type Caveat, describePlace } from "#plan/file/index.js";
import { planIntent } from "#plan/planner/index.js";
import { type FlowUse, listUses, nameOfFlow } from "#plan/uses/index.js";
import type { OtherHosts } from "#simulate/boot/index.js";
import type { VerdictRequest } from "./request.js";

/** Records and lists of members name a host whether or not anything needs it. A node's `server` has an objection of its own. */
const ONLY_LIST: readonly PinKind[] = ["hosts", "dns", "dhcp", "corosync", "ceph", "cluster-config"];

/** A lost use for each server that goes with a removed host, and that the remaining hosts still name, as in a mount or for DNS. */
export function findRemovedServers({ ports }: VerdictRequest, change: OtherHosts): readonly Caveat[] {
  const { before, after, removed, staying } = change;
  const kept = indexOwners(after.snapshot);
  const gone = new Map(
    [...indexOwners(before.snapshot)].filter(([ip, id]) => removed.has(id) && !kept.has(ip)),
  );
  if (gone.size === 0) return [];
  const ends = { ...staying, before: ports.place(before), after };
  const lost = listUses(ends, planIntent(staying), withoutReplaced(ends, ports.openScans(before))).flatMap(
    (use) => {
      if (use.kind !== "flow" || use.to.kind !== "address" || !isOfClient(use, removed)) return [];
      const owner = gone.get(use.to.ip);
      return owner === undefined ? [] : describe(use, use.to.ip, owner);
    },
  );
  return distinctBy(lost, ({ message }) => message);
}

function indexOwners({ hosts }: Snapshot): ReadonlyMap<Ip, HostId> {
  return new Map(
    [...hosts.values()].flatMap((host) =>
      FAMILIES.flatMap((family) => fixedAddresses(viewOf(host, family))).map(
        ({ ip }) => [ip, host.id] as const,
      ),
    ),
  );
}

function isOfClient({ host, evidence }: FlowUse, removed: ReadonlySet<HostId>): boolean {
  if (host !== null && removed.has(host)) return false;
  return evidence.kind === "file" ? !ONLY_LIST.includes(evidence.purpose) : evidence.kind === "dns";
}

function describe({ host, evidence }: FlowUse, ip: Ip, owner: HostId): Caveat {
  const what = formatIp(ip);
  const place =
    evidence.kind === "file"
      ? storeEvidence(evidence)
      : { place: "DNS servers", hosts: host === null ? [] : [host] };
  return {
    kind: "loss",
    message: `\`${what}\` goes with \`${owner}\`, but is still named in ${describePlace(place, fewQuoted)}. Replace it there first, in a separate change.`,
    notCovered: `\`${what}\``,
    uses: [{ name: nameOfFlow(host, ip), effect: "cuts-off", what, ...place }],
  };
}
