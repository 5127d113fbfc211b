import type { Wish } from "#formats/change/index.js";
import type { EditRefusal } from "#formats/editing/index.js";
import { familyOfRoute } from "#formats/editing/index.js";
import { type DynamicLink, grouped, isDefaultRoute } from "#model/index.js";
import { contains, type Family, familyOf, formatIp, IPV4, IPV6, isOnEveryLink } from "#model/ip/index.js";
import type { Granting } from "./granting.js";
import {
  dynamicLinksOf,
  type HostAim,
  isDynamic,
  isInSubnet,
  leasedAddresses,
  leasesOfAim,
  mainFamily,
  ofFamily,
} from "./host-aim.js";
import { refusal } from "./refusal-messages.js";
import { addressesInScope, blameUnread, linksInScope, passesOver } from "./scope.js";
import { say } from "./setting-messages.js";

/** Methods that provide an IPv4 address with its prefix length and a gateway. */
const LEASES: ReadonlySet<string> = new Set(["dhcp", "bootp", "pppoe", "modem"]);

/**
 * The hosts whose files can express the request. The others get the value from a lease, and are left out by name. A request for all
 * hosts with an address in a network includes them too, if they are known to have one there.
 */
export function withoutLeased(granting: Granting, request: Wish): Granting {
  const what = WHAT[request.kind];
  if (what === undefined) return granting;
  const aims = granting.aims.filter(
    (aim) => leaseOf(granting, aim, request) === null || !isGiven(aim, request),
  );
  const able = leaveOut({ ...granting, aims }, (aim) => {
    const lease = leaseOf(granting, aim, request);
    if (lease === null) return null;
    const unread = blameUnread([aim], lease.source);
    return unread === null
      ? refusal.leased({ what, ...lease })
      : { message: unread.message, hint: unread.hint, source: null };
  });
  // A client keeps its own address, but its references to the others follow them.
  return request.kind === "renumber" ? granting : able;
}

/** Goes on without the hosts that cannot take a request, and says so in a caveat. They are refused if they are listed by name, or if no host can take it. */
export function leaveOut(granting: Granting, findObstacle: (aim: HostAim) => EditRefusal | null): Granting {
  const tried = granting.aims.map((aim) => ({ aim, obstacle: findObstacle(aim) }));
  const aims = tried.flatMap(({ aim, obstacle }) => (obstacle === null ? aim : []));
  const left = tried.flatMap(({ aim, obstacle }) =>
    obstacle === null ? [] : { host: aim.host.id, ...obstacle },
  );
  const isRefused = ({ host }: (typeof left)[number]): boolean =>
    aims.length === 0 || granting.named.has(host);
  granting.refusals.push(...left.filter(isRefused));
  for (const same of grouped(
    left.filter((each) => !isRefused(each)),
    ({ message }) => message,
  ))
    granting.caveats.push(
      say.leftOut(
        same.map(({ host }) => host),
        same[0],
      ),
    );
  return { ...granting, aims };
}

const WHAT: Partial<Record<Wish["kind"], string>> = {
  gateway: "the gateway",
  prefix: "the prefix length",
  renumber: "the address",
};

type Lease = Pick<Parameters<typeof refusal.leased>[0], "link" | "address" | "source">;

function leaseOf(granting: Granting, aim: HostAim, request: Wish): Lease | null {
  const links = linksInScope(granting, aim);
  const family = familyOfRequest(aim, request);
  const leased = (
    family === IPV6
      ? dynamicLinksOf(aim, IPV6)
      : leasesOfAim(aim).filter(({ protocol }) => LEASES.has(protocol))
  ).filter(({ link }) => links?.has(link) ?? true);
  const [first] = leased;
  if (first === undefined || isWritten(granting, aim, request)) return null;
  const network = request.kind === "renumber" ? request.from : granting.scope.within;
  const held = (
    family === IPV6 ? ofFamily(leasedAddresses(aim), IPV6) : ofFamily(aim.booted.addresses, IPV4)
  ).find(
    ({ ip, link }) => leased.some((one) => one.link === link) && (network === null || contains(network, ip)),
  );
  // Most interfaces listen to advertisements, whether or not a router sends any.
  if (held === undefined)
    return family === IPV4 && network === null && !passesOver(granting) ? leaseAs(first, null) : null;
  const own = leased.find(({ link }) => link === held.link) ?? first;
  return leaseAs(own, `${formatIp(held.ip)}/${held.length}`);
}

function familyOfRequest(aim: HostAim, request: Wish): Family {
  if (request.kind === "renumber") return familyOf(request.from.address);
  return ("family" in request && request.family) || mainFamily(aim);
}

/** Whether the lease already provides the requested value. */
function isGiven(aim: HostAim, request: Wish): boolean {
  const { routes } = aim.booted;
  if (request.kind === "prefix") return leasedAddresses(aim).some(({ length }) => length === request.length);
  return (
    request.kind === "gateway" &&
    routes.some(
      (route) =>
        isDefaultRoute(route) &&
        isDynamic(aim, route.link, familyOfRoute(route)) &&
        route.gateway === request.gateway,
    )
  );
}

/** Whether the files contain the value to change, or should get a gateway in addition to the lease. */
function isWritten(granting: Granting, aim: HostAim, request: Wish): boolean {
  const family = familyOfRequest(aim, request);
  const addresses = addressesInScope(granting, aim, family);
  if (request.kind === "renumber") return addresses.some(({ ip }) => contains(request.from, ip));
  if (request.kind !== "gateway") return addresses.length > 0;
  const links = linksInScope(granting, aim);
  return (
    aim.defaults.some((way) => way.family === family && (links?.has(way.link) ?? true)) ||
    addresses.some((own) => isInSubnet(own, request.gateway) || isOnEveryLink(request.gateway))
  );
}

function leaseAs({ link, source }: DynamicLink, address: string | null): Lease {
  return { link, address, source };
}
