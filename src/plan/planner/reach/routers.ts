import {
  EMPTY_PART,
  type Host,
  type HostId,
  leasesOf,
  memoized,
  readSysctl,
  type StagedHost,
  withOwnedPart,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { compileHost } from "#simulate/dataplane/index.js";

/** The hosts that others may send their packets through, in some stage. Forwarding for pods and containers does not count. */
export const findRouters = memoized((staged: readonly StagedHost[]): ReadonlySet<HostId> => {
  const own = staged.flatMap(({ stages }) => stages).map((host) => withOwnedPart(host, EMPTY_PART));
  const nextHops = new Set(own.flatMap(({ routes }) => routes.flatMap(({ gateway }) => gateway ?? [])));
  const routers = own.filter((host) => isRouter(host, nextHops) || compileHost(host).mayAnswerForOthers);
  return new Set(routers.map(({ id }) => id));
});

function isRouter(host: Host, nextHops: ReadonlySet<Ip>): boolean {
  const addresses = host.addresses.filter(({ scope }) => scope === "global");
  const links = new Set([...addresses, ...leasesOf(host)].map(({ link }) => link));
  const forwarding = host.isIpv6View ? "conf.all.forwarding" : "ip_forward";
  return (
    addresses.some(({ ip }) => nextHops.has(ip)) ||
    (links.size > 1 && readSysctl(host.sysctls, forwarding) !== 0)
  );
}
