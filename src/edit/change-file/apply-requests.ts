import type { Wish } from "#formats/change/index.js";
import { contains, formatIp, formatPrefix, type Ip, isIPv6, prefix } from "#model/ip/index.js";
import { useNic } from "./apply-links.js";
import { applyMtu } from "./apply-mtu.js";
import { applyNetwork } from "./apply-network.js";
import { addRoute, removeRoute, setGateway } from "./apply-route-requests.js";
import { applySetting } from "./apply-settings.js";
import { type Granting, settle } from "./granting.js";
import { aimedText, type HostAim } from "./host-aim.js";
import { mistake, note } from "./messages.js";
import { renumberNetwork } from "./renumber.js";
import {
  addressesInScope,
  blameUnread,
  linksInScope,
  linkTowards,
  passesOver,
  scopeText,
  withoutPassedOver,
} from "./scope.js";

/** Applies one request to each host that the entry selects. */
export function applyRequest(granting: Granting, request: Wish): void {
  switch (request.kind) {
    case "dhcp":
    case "dns":
    case "sysctl":
      applySetting(granting, request);
      return;
    case "renumber":
      renumberNetwork(granting, request);
      return;
    case "network":
      applyNetwork(granting, request);
      return;
    case "prefix":
      applyPrefix(granting, request);
      return;
    case "address-add":
      addAddress(granting, request);
      return;
    case "address-remove":
      for (const aim of granting.aims) removeAddress(granting, aim, request);
      return;
    case "mtu":
      for (const aim of granting.aims) applyMtu(granting, aim, request);
      return;
    case "gateway":
      for (const aim of granting.aims) setGateway(granting, aim, request);
      return;
    case "route-add":
      for (const aim of granting.aims) addRoute(granting, aim, request.route, request.source);
      return;
    case "route-remove":
      for (const aim of granting.aims) removeRoute(granting, aim, request.route, request.source);
      return;
  }
}

/** These find their interface by an address, and so would find one also on a host outside `within` or `segment`. */
const FIND_OWN_LINK: ReadonlySet<Wish["kind"]> = new Set([
  "address-add",
  "address-remove",
  "gateway",
  "route-add",
  "route-remove",
]);

/** Goes on without the hosts that the entry skips, unless the request leaves them alone by itself. */
export function keepInScope(granting: Granting, { kind, source }: Wish): Granting {
  return FIND_OWN_LINK.has(kind) ? withoutPassedOver(granting, source) : granting;
}

function applyPrefix(granting: Granting, request: Extract<Wish, { kind: "prefix" }>): void {
  const { aims, issues } = granting;
  if (
    passesOver(granting) &&
    aims.every((aim) => addressesInScope(granting, aim, request.family).length === 0)
  ) {
    const has = aims.flatMap((aim) => aim.addresses.map(aimedText));
    issues.push(
      blameUnread(granting.aims, request.source) ??
        mistake.noAddress(request.source, null, scopeText(granting, request.family), has),
    );
  }
  for (const aim of aims) setLength(granting, aim, request);
}

function setLength(
  granting: Granting,
  aim: HostAim,
  { length, family, source }: Extract<Wish, { kind: "prefix" }>,
): void {
  const { issues, scope } = granting;
  const inScope = addressesInScope(granting, aim, family);
  // An address that this file adds is there already when the file is applied again.
  const others = inScope.filter(({ ip }) => !granting.coming.some((wish) => addsAddress(wish, ip)));
  const candidates = others.length === 1 && scope.within === null ? others : inScope;
  if (candidates.length === 0 && !passesOver(granting))
    issues.push(
      blameUnread([aim], source) ??
        mistake.noAddress(source, aim.host.id, scopeText(granting, family), aim.addresses.map(aimedText)),
    );
  if (candidates.length > 1 && scope.within === null) {
    issues.push(mistake.severalAddresses(source, aim.host.id, candidates.map(aimedText)));
    return;
  }
  for (const { ip, link } of candidates) {
    const what = `the prefix length of \`${formatIp(ip)}\` on \`${link}\``;
    settle(granting, aim, { what, value: String(length), source });
  }
  aim.addresses = aim.addresses.map((each) => (candidates.includes(each) ? { ...each, length } : each));
}

function addsAddress(wish: Wish, ip: Ip): boolean {
  if (wish.kind === "address-add") return wish.address.address === ip;
  return wish.kind === "network" && contains(wish.network, ip);
}

function addAddress(granting: Granting, { address, source }: Extract<Wish, { kind: "address-add" }>): void {
  const { aims, issues } = granting;
  const [aim] = aims;
  const text = formatPrefix(address);
  if (aim === undefined) return;
  if (aims.length > 1) {
    const hosts = aims.map(({ host }) => host.id);
    const network = prefix(address.address, address.length);
    const isNew = !aims.some(({ addresses }) => addresses.some(({ ip }) => contains(network, ip)));
    issues.push(mistake.oneHost(source, text, hosts, isNew ? formatPrefix(network) : null));
    return;
  }
  const { address: ip, length } = address;
  const link = linkTowards(granting, aim, { ip, what: `for \`${text}\``, source });
  if (link === null) return;
  useNic(granting, aim, link, source);
  const isThere = aim.addresses.some(
    (each) => each.link === link && each.ip === ip && each.length === length,
  );
  const twin = isIPv6(ip) && !isThere && aim.addresses.find((each) => each.link === link && each.ip === ip);
  if (twin) issues.push(mistake.twoLengths(source, aim.host.id, aimedText(twin)));
  if (!isThere) aim.addresses = [...aim.addresses, { link, ip, length, was: null }];
}

function removeAddress(
  granting: Granting,
  aim: HostAim,
  { ip, length }: Extract<Wish, { kind: "address-remove" }>,
): void {
  const links = linksInScope(granting, aim);
  const removed = aim.addresses.filter(
    (each) => each.ip === ip && (length ?? each.length) === each.length && (links?.has(each.link) ?? true),
  );
  aim.addresses = aim.addresses.filter((each) => !removed.includes(each));
  if (removed.length === 0)
    granting.notes.push(note.nothingToRemove(aim.host.id, `address \`${formatIp(ip)}\``));
}
