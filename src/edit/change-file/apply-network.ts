import type { Wish } from "#formats/change/index.js";
import { type HostId, isDefaultRoute, type LinkName, linkOf, topLinkOf } from "#model/index.js";
import {
  broadcastOf,
  contains,
  formatIp,
  formatPrefix,
  hostPart,
  type Ip,
  offsetIp,
  type Prefix,
  prefix,
} from "#model/ip/index.js";
import { useNic } from "./apply-links.js";
import type { Granting } from "./granting.js";
import { type AimedAddress, aimedText, type HostAim, isDynamic } from "./host-aim.js";
import { linkMistake } from "./link-messages.js";
import { mistake } from "./messages.js";
import { renumberNetwork } from "./renumber.js";
import { requestWork } from "./request-work.js";
import { linksInScope } from "./scope.js";

type Request = Extract<Wish, { kind: "network" }>;

/** Gives each host an address in a network, with the host number that it already has. */
export function applyNetwork(granting: Granting, request: Request): void {
  const { network, replaces, source } = request;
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
    const from = prefix(model.ip, Math.max(length, model.length));
    if (replaces) left.set(formatPrefix(from), from);
    aim.addresses = replaces
      ? aim.addresses.map((own) => (own.link === link && contains(from, own.ip) ? { ...own, length } : own))
      : [...aim.addresses, { link, ip, length, was: null }];
  }
  for (const from of left.values())
    renumberNetwork(granting, { kind: "renumber", from, to: prefix(network.address, from.length), source });
}

/** A smaller network keeps as many bits of the host number as it has room for. */
function numberIn(network: Prefix, { ip, length }: AimedAddress): Ip {
  return offsetIp(network.address, hostPart(ip, Math.max(length, network.length)));
}

function claim(
  { issues }: Granting,
  owners: Map<Ip, HostId>,
  { network, source, ip, host }: Request & { readonly ip: Ip; readonly host: HostId },
): void {
  const isReserved =
    network.length < 31 && (ip === network.address || ip === broadcastOf(ip, network.length));
  if (owners.get(ip) === host) issues.push(linkMistake.hasNumber(source, host, formatIp(ip)));
  else if (isReserved || owners.has(ip))
    issues.push(linkMistake.unusableNumber(source, host, formatIp(ip), owners.get(ip) ?? null));
  owners.set(ip, host);
}

function findLink(granting: Granting, aim: HostAim, { network, source }: Request): LinkName | null {
  const { issues, scope } = granting;
  const named = [...(linksInScope(granting, aim) ?? [])];
  const links =
    scope.segment === null ? named : [...new Set(named.map((link) => topLinkOf(aim.booted, link)))];
  const [link] = links;
  if (link === undefined) return null;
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
  const leased = aim.booted.addresses.flatMap((own) =>
    isDynamic(aim, own.link) ? { ...own, was: null } : [],
  );
  const all = (
    replaces ? aim.addresses.filter((own) => own.link === link) : [...aim.addresses, ...leased]
  ).filter(({ ip, length }) => length < 32 && (scope.within === null || contains(scope.within, ip)));
  if (all.length === 0 && scope.within !== null) return null;
  const uplink = (aim.defaults[0] ?? aim.booted.routes.find(isDefaultRoute))?.link;
  const model =
    all.find(({ ip }) => ip === aim.nodeIp) ??
    all.find((own) => own.link === uplink && aim.device === null) ??
    [all, all.filter((own) => scope.links?.names.includes(own.link))].find(
      (some) => new Set(some.map((own) => numberIn(network, own))).size === 1,
    )?.[0];
  if (model === undefined) issues.push(linkMistake.noHostNumber(source, aim.host.id, all.map(aimedText)));
  return model ?? null;
}
