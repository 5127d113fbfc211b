import { etcOf, fixedAddresses, type HostId, holdsIp, tryRead } from "#model/index.js";
import { findIps } from "#model/ip/index.js";
import { listDnsmasqFiles } from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";

/** Whether the desired files give a name a new address of its owner: in the client's `/etc/hosts`, or in the fleet's dnsmasq. */
export function isRecordUpdated(
  { before, after }: NetworkEnds,
  client: HostId,
  name: string,
  owner: HostId,
): boolean {
  const { fleet, tree } = after;
  const old = before.snapshot.hosts.get(owner);
  const added = fixedAddresses(after.snapshot.hosts.get(owner)).flatMap(({ ip }) =>
    old && holdsIp(old, ip) ? [] : ip,
  );
  if (fleet === null || tree === null || added.length === 0) return false;
  const texts = fleet.hosts.flatMap((host) => {
    const etc = host.id === client ? etcOf(host) : null;
    const own = etc === null ? null : tryRead(() => tree.read(`${etc}/hosts`));
    return [own ?? "", ...listDnsmasqFiles(host, tree).map(({ text }) => text)];
  });
  return texts
    .flatMap((text) => text.replace(/#.*/g, "").split("\n"))
    .some(
      (line) => line.split(/[\s,/=]+/).includes(name) && findIps(line).some(({ ip }) => added.includes(ip)),
    );
}
