import type { Wish } from "#formats/change/index.js";
import { type HostId, isDefaultRoute, type LinkName, linkOf, topLinkOf } from "#model/index.js";
import {
  broadcastOf,
  contains,
  familyOf,
  formatIp,
  formatPrefix,
  IPV4,
  IPV6,
  type Ip,
  ipv6,
  isIPv6,
  isOnEveryLink,
  moveIp,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import { useNic } from "./apply-links.js";
import type { Granting } from "./granting.js";
import {
  type AimedAddress,
  aimedText,
  type HostAim,
  leasedAddresses,
  leasesOfAim,
  ofFamily,
} from "./host-aim.js";
import { linkMistake } from "./link-messages.js";
import { mistake } from "./messages.js";
import { renumberNetwork } from "./renumber.js";
import { requestWork } from "./request-work.js";
import { linksInScope, namedLinks, passesOver } from "./scope.js";

type Request = Extract<Wish, { kind: "network" }>;

/** Gives each host an address in a network, with the host number that it already has. */
export function applyNetwork(granting: Granting, request: Request): void {
  const { network, source } = request;
  const owners = new Map(
    [...granting.byHost.values()].flatMap(({ host, addresses }) =>
      addresses.map(({ ip }) => [ip, host.id] as const),
    ),
  );
  const left = new Map<string, Prefix>();
  for (const aim of granting.aims) {
    const link = findLink(granting, aim, request);
    if (link === null || aim.addresses.some((own) => own.link === link && contains(network, own.ip)))
      continue;
    const model = findModel(granting, aim, request, link);
    if (model === null) continue;
    const ip = numberIn(network, model);
    claim(granting, owners, { ...request, ip, host: aim.host.id });
    if (aim.device === null) requestWork(granting, aim.host, { source });
    useNic(granting, aim, link, source);
    const { length } = network;
    if (request.replaces && familyOf(model.ip) === familyOf(ip)) {
      const from = prefix(model.ip, Math.max(length, model.length));
      left.set(formatPrefix(from), from);
      aim.addresses = aim.addresses.map((own) =>
        own.link === link && contains(from, own.ip) ? { ...own, length } : own,
      );
    } else aim.addresses = [...aim.addresses, { link, ip, length, was: null }];
  }
  for (const from of left.values())
    renumberNetwork(granting, { kind: "renumber", from, to: prefix(network.address, from.length), source });
}

/** A smaller network keeps as many bits of the host number as it has room for. */
function numberIn(network: Prefix, { ip, length }: AimedAddress): Ip {
  if (familyOf(ip) === familyOf(network.address))
    return moveIp(ip, Math.max(length, network.length), network.address);
  // Each octet becomes a group with the same digits, so that people recognise the host: 10.0.0.21/24 gives ::21.
  const groups = formatIp(moveIp(ip, length, IPV4.unspecified))
    .split(".")
    .map((octet) => octet.padStart(4, "0"));
  return moveIp(ipv6(BigInt(`0x${groups.join("")}`)), network.length, network.address);
}

function claim(
  { issues }: Granting,
  owners: Map<Ip, HostId>,
  { network, source, ip, host }: Request & { readonly ip: Ip; readonly host: HostId },
): void {
  const isReserved =
    network.length < familyOf(ip).bits - 1 &&
    (ip === network.address || (!isIPv6(ip) && ip === broadcastOf(ip, network.length)));
  if (owners.get(ip) === host) issues.push(linkMistake.hasNumber(source, host, formatIp(ip)));
  else if (isReserved || owners.has(ip))
    issues.push(linkMistake.unusableNumber(source, host, formatIp(ip), owners.get(ip) ?? null));
  owners.set(ip, host);
}

function findLink(granting: Granting, aim: HostAim, { network, source }: Request): LinkName | null {
  const { issues, scope } = granting;
  const used = [...aim.addresses, ...leasesOfAim(aim), ...leasedAddresses(aim)].map(({ link }) => link);
  const named = [...new Set(linksInScope(granting, aim) ?? namedLinks(granting, aim) ?? used)];
  const links =
    scope.segment === null ? named : [...new Set(named.map((link) => topLinkOf(aim.booted, link)))];
  const [link] = links;
  if (link === undefined) {
    if (!passesOver(granting)) issues.push(linkMistake.noHostNumber(source, aim.host.id, []));
    return null;
  }
  const top = topLinkOf(aim.booted, link);
  if (links.length > 1)
    issues.push(mistake.severalLinks(source, aim.host.id, `for \`${formatPrefix(network)}\``, links));
  else if (top !== link)
    issues.push(linkMistake.isPort(source, aim.host.id, link, linkOf(aim.booted, link)?.master ?? top));
  else return link;
  return null;
}

/** The address whose host number counts: the node's, else the first on the interface of the default route, else any if all, or all on `link`, agree. */
function findModel(
  { scope, issues }: Granting,
  aim: HostAim,
  { network, replaces, source }: Request,
  link: LinkName,
): AimedAddress | null {
  const leased = ofFamily(leasedAddresses(aim), IPV4).map((own) => ({ ...own, was: null }));
  const known = (
    replaces ? aim.addresses.filter((own) => own.link === link) : [...aim.addresses, ...leased]
  ).filter(
    ({ ip, length }) =>
      length < familyOf(ip).bits &&
      !isOnEveryLink(ip) &&
      (scope.within === null || contains(scope.within, ip)),
  );
  if (known.length === 0 && scope.within !== null) return null;
  const all = isIPv6(network.address) ? modelsForIpv6(known, link) : ofFamily(known, IPV4);
  const uplink = (aim.defaults[0] ?? aim.booted.routes.find(isDefaultRoute))?.link;
  const model =
    all.find(({ ip }) => aim.nodeIps.includes(ip)) ??
    all.find((own) => own.link === uplink && aim.device === null) ??
    [all, all.filter((own) => scope.links?.names.includes(own.link))].find(
      (some) => new Set(some.map((own) => numberIn(network, own))).size === 1,
    )?.[0];
  if (model === undefined) issues.push(linkMistake.noHostNumber(source, aim.host.id, all.map(aimedText)));
  return model ?? null;
}

/** IPv6 is usually added to an existing subnet, so the interface's own addresses come first. */
function modelsForIpv6(known: readonly AimedAddress[], link: LinkName): readonly AimedAddress[] {
  const own = known.filter((each) => each.link === link);
  return [ofFamily(own, IPV6), own, ofFamily(known, IPV6)].find(({ length }) => length > 0) ?? known;
}
