import { addTo, type DhcpReservation, type Issue } from "#model/index.js";
import {
  commonLength,
  contains,
  formatIp,
  type Ip,
  parseCidr,
  parseIPv4,
  parseNetmask,
  prefix,
  UNSPECIFIED,
} from "#model/ip/index.js";
import type { Client, DnsmasqOption, DnsmasqRange } from "./entries.js";
import { say } from "./messages.js";
import { hasAll, isAny, type TagRules, type Tags, type TagTruth, tagsOf } from "./tags.js";

/** All that decides what a client gets. */
export interface Server {
  readonly ranges: readonly DnsmasqRange[];
  readonly clients: readonly Client[];
  readonly options: readonly DnsmasqOption[];
  /** The tags of each `dhcp-ignore`. */
  readonly ignored: readonly (readonly string[])[];
  readonly rules: TagRules;
}

/** What each client with a fixed address gets, in the order of the lines. */
export function findReservations(server: Server, issues: Issue[]): readonly DhcpReservation[] {
  const byKey = new Map<string, Client[]>();
  for (const client of server.clients)
    for (const key of [...client.macs, ...nameOf(client)]) addTo(byKey, key, client);
  return server.clients.flatMap((client) => {
    const { ip, source } = client;
    if (ip === null || client.isIgnored || server.ranges.length === 0) return [];
    const ranges = rangesOf(server, ip);
    const keys = keysOf(client).filter((key) => isChosen(server, client, byKey.get(key) ?? []) !== false);
    const isSure = keys.every((key) => isChosen(server, client, byKey.get(key) ?? []));
    const offer = isSure ? offerOf(server, client, ranges) : null;
    if (ranges.length === 0) issues.push(say.outsideRanges(source, formatIp(ip)));
    else if (offer === null) issues.push(say.unsureReservation(source, formatIp(ip)));
    if (!offer || keys.length === 0) return [];
    return { macs: client.macs.filter((mac) => keys.includes(mac)), name: client.name, ip, ...offer, source };
  });
}

/** A line with a MAC address is never matched by name. */
function keysOf(client: Client): readonly string[] {
  return client.macs.length > 0 ? client.macs : nameOf(client);
}

function nameOf({ name }: Client): readonly string[] {
  return name === null ? [] : [name.toLowerCase()];
}

/** The ranges in an address's network. Without a netmask, membership is known only inside a range or in the /24 of either end. */
function rangesOf({ ranges }: Server, ip: Ip): readonly DnsmasqRange[] {
  const masked = ranges.filter(({ first, length }) => length !== null && contains(prefix(first, length), ip));
  const shared = ({ first, last }: DnsmasqRange): number =>
    Math.max(commonLength(first, ip), commonLength(last ?? first, ip));
  const near = ranges.filter(
    (range) => range.length === null && (isWithin(range, ip) || shared(range) >= 24),
  );
  return masked.length > 0 ? masked.toReversed() : near.sort((a, b) => shared(b) - shared(a));
}

function isWithin({ first, last }: DnsmasqRange, ip: Ip): boolean {
  return last !== null && first <= ip && ip <= last;
}

/** Among the lines for one client in one network, tagged lines take precedence, then the last line. */
function isChosen(server: Server, client: Client, same: readonly Client[]): TagTruth {
  const [range] = client.ip === null ? [] : rangesOf(server, client.ip);
  if (range === undefined) return true;
  const tags = tagsOf(server.rules, { ...client, sets: [] }, range, []);
  const competitors = same.filter(({ ip }) => ip === null || rangesOf(server, ip).includes(range));
  if (client.macs.length === 0 && competitors.some(({ macs }) => macs.length > 0)) return null;
  const first = findLast(competitors, (needs) => hasAll(tags, needs));
  return first === null ? null : first === client;
}

/** The last line whose tags match, else the last untagged line; null if that cannot be determined. */
function findLast<T extends Client | DnsmasqOption>(
  lines: readonly T[],
  holds: (needs: readonly string[]) => TagTruth,
): T | undefined | null {
  const tagged = lines.findLast(({ needs }) => needs.length > 0 && holds(needs) !== false);
  if (tagged === undefined) return lines.findLast(({ needs }) => needs.length === 0);
  return holds(tagged.needs) ? tagged : null;
}

type Offer = Pick<DhcpReservation, "length" | "gateway" | "routes">;

/** False if the client is not served. The tag comes from the range containing the address, else from one without a pool, else from any. */
function offerOf(server: Server, client: Client, ranges: readonly DnsmasqRange[]): Offer | false | null {
  const { rules, ignored } = server;
  const ip = client.ip;
  const own = ranges.find((range) => ip !== null && isWithin(range, ip));
  const candidates = own === undefined ? ranges : [own];
  const offers = candidates.map((range) => {
    const [plain, all] = [tagsOf(rules, client, range, []), tagsOf(rules, client, range, range.sets)];
    const refusals = ignored.map((needs) => needs.length > 0 && hasAll(plain, needs));
    const isRefused = isAny(refusals);
    if (isRefused !== false) return isRefused === null ? null : false;
    return optionsOf(server, range, { plain, all });
  });
  const [first = null] = offers;
  return offers.every((offer) => JSON.stringify(offer) === JSON.stringify(first)) ? first : null;
}

/** An option for the client's own tags overrides one for its range's tag; option_filter in dnsmasq's dhcp-common.c. */
function optionsOf(
  { options }: Server,
  range: DnsmasqRange,
  { plain, all }: { readonly plain: Tags; readonly all: Tags },
): Offer | null {
  const [mask, router, classless] = [1, 3, 121].map((code) => {
    const lines = options.filter((option) => option.code === code && hasAll(all, option.needs) !== false);
    const own = findLast(
      lines.filter(({ needs }) => needs.length > 0),
      (needs) => hasAll(plain, needs),
    );
    if (own === undefined) return findLast(lines, (needs) => hasAll(all, needs));
    return own !== null && hasAll(all, own.needs) ? own : null;
  });
  const length = mask === undefined ? range.length : parseNetmask(mask?.values[0] ?? "");
  if (mask !== undefined && length === null) return null;
  const way = router === undefined ? {} : routerOf(router);
  const routes =
    classless === undefined || classless?.values.length === 0 ? {} : { routes: routesOf(classless) };
  return { ...(length === null ? {} : { length }), ...routes, ...way };
}

/** 0.0.0.0 is the server itself; no value, no router. */
function routerOf(option: DnsmasqOption | null): Offer {
  const [text] = option?.values ?? [""];
  if (text === undefined) return { gateway: null };
  const gateway = parseIPv4(text);
  if (gateway === null) return { routes: "unread" };
  return gateway === UNSPECIFIED ? {} : { gateway };
}

function routesOf(option: DnsmasqOption | null): NonNullable<Offer["routes"]> {
  const values = option?.values ?? [""];
  const routes = values.flatMap((text, index) => {
    const [destination, gateway] = [parseCidr(text), parseIPv4(values[index + 1] ?? "")];
    if (index % 2 === 1 || destination === null || gateway === null) return [];
    return { destination: prefix(destination.address, destination.length), gateway: gateway || null };
  });
  return routes.length * 2 === values.length ? routes : "unread";
}
