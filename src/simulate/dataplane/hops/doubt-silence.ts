import { isLeasedDefault, isPlaceholder, type Lease } from "#model/index.js";
import {
  commonLength,
  contains,
  formatIp,
  type Ip,
  isIPv6,
  isLinkLocalIp,
  networkPart,
} from "#model/ip/index.js";
import type { Domain } from "../layer2/layer2.js";
import type { UnknownWay } from "../routing/stop.js";
import { stateOf, type Walk } from "../walk/walk.js";
import type { Egress } from "./egress.js";

/** Why a host on the wire may have a next hop's address although none is known to; otherwise null. */
export function doubtSilence(walk: Walk, domain: Domain, egress: Egress): UnknownWay | null {
  const { nextHop } = egress;
  if (walk.world.owners.has(nextHop)) return null;
  return (isIPv6(nextHop) && isLinkLocalIp(nextHop) ? doubtLinkLocal : doubtLease)(walk, domain, egress);
}

/** Files do not give the link-local address that a router generates. People choose short ones, such as `fe80::1`. */
function doubtLinkLocal({ world }: Walk, { legs }: Domain, { host, nextHop }: Egress): UnknownWay | null {
  if (commonLength(nextHop, networkPart(nextHop, 64)) >= 96) return null;
  const router = legs.find(
    (leg) =>
      leg.host !== host &&
      isPlaceholder(leg.mac) &&
      world.hosts[leg.host]?.stages.some(({ linkByName }) => linkByName.get(leg.link)?.forwards),
  );
  if (router === undefined) return null;
  return {
    kind: "unknown",
    why: `only a snapshot shows whether \`${formatIp(nextHop)}\` is the link-local address of \`${world.hosts[router.host]?.id}\``,
  };
}

/** A plan checks the leases that it tries separately. */
function doubtLease(walk: Walk, domain: Domain, { host: asker, nextHop }: Egress): UnknownWay | null {
  const { tenants, hosts, traits } = walk.world;
  const tenant = tenants.find(
    (host) =>
      host !== asker &&
      domain.byHost
        .get(host)
        ?.some((leg) =>
          stateOf(walk, host).leases.some(
            (lease) => lease.link === leg.link && !lease.isTried && mayGive(lease, nextHop),
          ),
        ),
  );
  if (tenant === undefined) return null;
  return {
    kind: "unknown",
    why: `\`${hosts[tenant]?.id}\` may have \`${formatIp(nextHop)}\` from ${traits.words.lease}`,
    cause: "lease",
  };
}

/** Autoconfiguration gives a host none of the short IPv6 addresses that people choose. A delegated prefix gives one to its router. */
function mayGive({ routes }: Lease, ip: Ip): boolean {
  if (!isIPv6(ip) || commonLength(ip, networkPart(ip, 64)) < 96) return true;
  return (
    !routes.some(isLeasedDefault) &&
    routes.some(({ destination }) => destination.length > 0 && contains(destination, ip))
  );
}
