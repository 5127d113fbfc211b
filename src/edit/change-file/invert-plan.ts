import { NOT_PLANNED, plannedIpv6 } from "#model/difference/index.js";
import {
  type Address,
  destinationText,
  diffHosts,
  err,
  grouped,
  type Host,
  type HostDifference,
  isDefaultRoute,
  isSameValue,
  MAIN_TABLE,
  ok,
  type Result,
  type Route,
  roleOfLink,
  withoutPodNetwork,
} from "#model/index.js";
import { formatIp, formatPrefix, isIPv6, prefix } from "#model/ip/index.js";
import type { ReadPlan } from "#plan/file/index.js";

/** The keys of one entry of a change file. */
type Keys = Readonly<Record<string, unknown>>;

/** The entries of a change file that sets back what a plan changes, or else all that such a file could not set back. */
export function invertPlan({ plan, before, after }: ReadPlan): Result<readonly Keys[], readonly string[]> {
  const others = [
    ...(plan.guarded === undefined ? [] : ["files or settings in guarded steps"]),
    ...(plan.files.some(({ dialect }) => dialect === "k3s") ? ["settings of Kubernetes"] : []),
    ...(plan.caveats?.some(({ kind }) => kind === "dns") ? ["settings of DNS or DHCP"] : []),
    ...(isSameValue(before.segments, after.segments) ? [] : ["the wiring"]),
  ];
  const own = [...after.hosts].flatMap(([id, now]) => {
    const old = before.hosts.get(id) ?? now;
    const ipv6 = plannedIpv6(now, old);
    const differences = [...compare(now, old), ...(ipv6 === null ? [] : compare(...ipv6).filter(isOfFamily))];
    others.push(
      ...differences.flatMap((each) => nameOther(each) ?? []).map((what) => `${what} on \`${id}\``),
    );
    return [...invertMtus(differences), ...invertAddresses(differences), ...invertRoutes(differences)].map(
      (keys, place) => ({ id, keys, place }),
    );
  });
  if (others.length > 0) return err([...new Set(others)]);
  const shared = grouped(own, ({ keys, place }) => JSON.stringify([place, keys]));
  return ok(
    shared
      .toSorted((a, b) => a[0].place - b[0].place)
      .map((same) => ({ hosts: same.map(({ id }) => id), ...same[0].keys })),
  );
}

/** The kernel derives its routes from the addresses, and a pod network follows the hosts by itself. */
function compare(now: Host, old: Host): readonly HostDifference[] {
  const ownPart = (host: Host): Host => {
    const { overlay: _, ...own } = withoutPodNetwork(host);
    const routes = own.routes.filter(({ protocol, gateway }) => protocol !== "kernel" || gateway !== null);
    return { ...own, routes, links: own.links.filter(({ name }) => roleOfLink(name) === null) };
  };
  return diffHosts(ownPart(now), ownPart(old), NOT_PLANNED);
}

function isOfFamily({ kind }: HostDifference): boolean {
  return kind !== "link" && kind !== "fdb";
}

/** null if an entry can set this back. */
function nameOther(difference: HostDifference): string | null {
  switch (difference.kind) {
    case "link": {
      const { before, after } = difference;
      const isMtu =
        before &&
        after &&
        isSameValue({ ...before, mtu: 0, source: null }, { ...after, mtu: 0, source: null });
      return isMtu ? null : `the interface \`${(before ?? after)?.name}\``;
    }
    case "address":
      return difference.after?.peer ? "an address with a peer" : null;
    case "route":
      return [difference.before, difference.after].every((route) => route === null || isPlain(route))
        ? null
        : "a route with options, or in another table";
    default:
      return `a setting of the kind \`${difference.kind}\``;
  }
}

function isPlain({ table, type, preferredSource, nextHops, options, from }: Route): boolean {
  return (
    table === MAIN_TABLE &&
    type === "unicast" &&
    preferredSource === null &&
    (nextHops ?? options ?? from) === undefined
  );
}

function invertMtus(differences: readonly HostDifference[]): readonly Keys[] {
  return differences.flatMap((each) =>
    each.kind === "link" && each.after !== null ? { link: each.after.name, mtu: each.after.mtu } : [],
  );
}

/** One address that has replaced another is renumbered, so that what names it follows. */
function invertAddresses(differences: readonly HostDifference[]): readonly Keys[] {
  const changed = differences.filter((each) => each.kind === "address");
  const [gone, back] = [
    changed.flatMap(({ before }) => before ?? []),
    changed.flatMap(({ after }) => after ?? []),
  ];
  const twinOf = (own: Address, among: readonly Address[]): Address | undefined =>
    among.find(({ ip, link }) => ip === own.ip && link === own.link);
  const lengths = back.flatMap((own) => {
    const twin = twinOf(own, gone);
    const within = twin && formatPrefix(prefix(twin.ip, twin.length));
    return twin === undefined || twin.length === own.length
      ? []
      : { link: own.link, within, prefix: own.length };
  });
  const removed = gone.filter((own) => twinOf(own, back) === undefined);
  const added = back.filter((own) => twinOf(own, gone) === undefined);
  const cidrOf = ({ ip, length }: Address): string => `${formatIp(ip)}/${length}`;
  const [[from], [to]] = [removed, added];
  const isMove =
    from && to && removed.length + added.length === 2 && from.link === to.link && from.length === to.length;
  if (isMove && isIPv6(from.ip) === isIPv6(to.ip))
    return [...lengths, { renumber: { from: formatIp(from.ip), to: formatIp(to.ip) } }];
  return [
    ...lengths,
    ...added.map((own) => ({ link: own.link, addresses: { add: [cidrOf(own)] } })),
    ...removed.map((own) => ({ link: own.link, addresses: { remove: [cidrOf(own)] } })),
  ];
}

function invertRoutes(differences: readonly HostDifference[]): readonly Keys[] {
  const changed = differences.filter((each) => each.kind === "route");
  const [gone, back] = [
    changed.flatMap(({ before }) => before ?? []),
    changed.flatMap(({ after }) => after ?? []),
  ];
  const [[from, ...moreGone], [to, ...moreBack]] = [gone.filter(isDefaultRoute), back.filter(isDefaultRoute)];
  const isAlike =
    from && to && from.link === to.link && from.metric === to.metric && from.isOnlink === to.isOnlink;
  const gateway = isAlike && moreGone.length + moreBack.length === 0 ? to.gateway : null;
  const textsOf = (routes: readonly Route[]): readonly string[] =>
    routes.filter((route) => gateway === null || !isDefaultRoute(route)).map(routeLine);
  const [remove, add] = [textsOf(gone).map((line) => line.replace(/ onlink$/, "")), textsOf(back)];
  const keys = {
    ...(gateway !== null && { [isIPv6(gateway) ? "gateway6" : "gateway"]: formatIp(gateway) }),
    ...(remove.length + add.length > 0 && {
      routes: { ...(remove.length > 0 && { remove }), ...(add.length > 0 && { add }) },
    }),
  };
  return Object.keys(keys).length === 0 ? [] : [keys];
}

/** The kernel gives an IPv6 route without a metric 1024. */
function routeLine({ destination, gateway, link, metric, isOnlink }: Route): string {
  const isOfIpv6 = isIPv6(destination.address);
  return [
    isOfIpv6 ? formatPrefix(destination) : destinationText(destination),
    ...(gateway === null ? [] : [`via ${formatIp(gateway)}`]),
    `dev ${link}`,
    ...(metric === (isOfIpv6 ? 1024 : 0) ? [] : [`metric ${metric}`]),
    ...(isOnlink ? ["onlink"] : []),
  ].join(" ");
}
