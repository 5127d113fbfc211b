import { fixedIpv6, grouped, type Host, isDevice, isSameAddress } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { HostChange } from "#plan/search/index.js";

/** Among equally good IPv6 sources the kernel takes the newest, and an address that a rollback adds again is the newest. */
export function findSourceCaveats(changes: readonly HostChange[]): readonly Caveat[] {
  const hosts = changes.flatMap(({ host, stages }) => (losesOlderAddress(stages) ? host : []));
  if (hosts.length === 0) return [];
  const message = `After a rollback, ${fewQuoted(hosts)} may send from another of the old IPv6 addresses until the next boot.`;
  return [{ kind: "source-address", message }];
}

function losesOlderAddress([start, ...later]: readonly Host[]): boolean {
  if (start?.ipv6 === undefined || isDevice(start)) return false;
  return grouped(fixedIpv6(start), ({ link }) => link)
    .flatMap((newestFirst) => newestFirst.slice(1))
    .some((older) => later.some(({ ipv6 }) => !ipv6?.addresses.some((own) => isSameAddress(own, older))));
}
