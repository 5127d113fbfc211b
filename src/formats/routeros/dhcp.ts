import { parseAddresses } from "#formats/netfilter/index.js";
import { type DhcpReservation, type LinkName, MAIN_TABLE } from "#model/index.js";
import {
  bitsOf,
  contains,
  formatIp,
  type Ip,
  ipv4,
  type Mac,
  type Prefix,
  parseIPv4,
  parseMac,
  prefix,
} from "#model/ip/index.js";
import { type ExportDocument, enabledIn, type Item, isVersion6, listOf, textOf } from "./document.js";
import { say } from "./messages.js";
import { between, interfaceOf, type RouterOsDevice, readValue } from "./router.js";
import { NETWORK, tableOf } from "./routes.js";

/** A client or server that runs, with its link. */
interface Running {
  readonly item: Item;
  readonly link: LinkName;
}

interface Network {
  readonly item: Item;
  readonly network: Prefix;
}

/** `/ip dhcp-client`; a client for several tables yields one link per table. */
export function convertDhcpClients(router: RouterOsDevice): void {
  for (const { item, link } of findRunning(router, "ip dhcp-client")) {
    const distance = readValue(router, item, ["default-route-distance", "1"], between(0, 255)) ?? 1;
    const refusal = textOf(item, "add-default-route") === "no" ? ({ hasNoDefault: true } as const) : {};
    for (const target of (textOf(item, "default-route-tables") || "default").split(",")) {
      const [name = "", own] = target.split(":");
      const table = name === "default" ? MAIN_TABLE : tableOf(router, name);
      const place = { metric: Number(own) || distance, ...(table === MAIN_TABLE ? {} : { table }) };
      router.draft.dynamicLinks.push({ link, protocol: "dhcp", ...place, ...refusal, source: item.source });
    }
  }
}

/** The pools and static leases of the servers that run. */
export function convertDhcpServers(router: RouterOsDevice): void {
  const servers = findRunning(router, "ip dhcp-server");
  const networks = enabledIn(router.document, "ip dhcp-server network")
    .flatMap((item): readonly Network[] => {
      const network = readValue(router, item, ["address", "0.0.0.0/0"], NETWORK);
      return network === null ? [] : [{ item, network }];
    })
    .sort((a, b) => b.network.length - a.network.length);
  const networkOf = (ip: Ip): Network | undefined => networks.find(({ network }) => contains(network, ip));
  for (const server of servers) addRanges(router, server, networkOf);
  for (const item of enabledIn(router.document, "ip dhcp-server lease")) {
    const [ip, mac] = [parseIPv4(textOf(item, "address")), macOf(item)];
    const server = ip === null ? undefined : servers.find((one) => serves(router, one, item, ip));
    if (ip === null || mac === null || server === undefined || textOf(item, "block-access") === "yes")
      continue;
    const network = networkOf(ip);
    if (network === undefined) router.draft.issues.push(say.leaseWithoutNetwork(item.source, formatIp(ip)));
    else {
      const options = optionsOf(router, network, [item, server.item, network.item]);
      router.draft.dhcpReservations.push({ macs: [mac], name: null, ip, ...options, source: item.source });
    }
  }
}

/** In RouterOS 6 both are off unless the export says `disabled=no`. */
function findRunning(router: RouterOsDevice, menu: string): readonly Running[] {
  const isOld = isVersion6(router.document);
  return enabledIn(router.document, menu).flatMap((item) => {
    const on = isOld && !item.values.has("disabled") ? null : interfaceOf(router, item);
    const master = on === null ? undefined : router.masters.get(on);
    if (on !== null && master !== undefined)
      router.draft.issues.push(say.onPort(item.source, menu, on.name, master.name));
    return on === null || master !== undefined ? [] : { item, link: on.link };
  });
}

function isRelayed({ item }: Running): boolean {
  return !/^(?:0\.0\.0\.0)?$/.test(textOf(item, "relay"));
}

function addRanges(
  router: RouterOsDevice,
  server: Running,
  networkOf: (ip: Ip) => Network | undefined,
): void {
  const pools = new Map(enabledIn(router.document, "ip pool").map((item) => [textOf(item, "name"), item]));
  const link = isRelayed(server) ? null : server.link;
  for (
    let pool = pools.get(textOf(server.item, "address-pool"));
    pool;
    pool = pools.get(textOf(pool, "next-pool"))
  ) {
    pools.delete(textOf(pool, "name"));
    for (const text of listOf(pool, "ranges")) {
      const range = parseAddresses(text);
      if (range === null)
        router.draft.issues.push(say.badValue(pool.source, "an address range", "ranges", text));
      else {
        const [first, last] = [ipv4(range.from), ipv4(range.to)];
        router.draft.dhcpRanges.push({
          link,
          network: networkOf(first)?.network ?? null,
          first,
          last,
          source: pool.source,
        });
      }
    }
  }
}

/** A `client-id` of type 1 is the MAC address, without leading zeros. */
function macOf(lease: Item): Mac | null {
  const id = /^1:(.*)/.exec(textOf(lease, "client-id"))?.[1]?.replace(/\b\w\b/g, "0$&");
  return parseMac(textOf(lease, "mac-address").replace("00:00:00:00:00:00", "") || (id ?? ""));
}

function serves({ addresses }: RouterOsDevice, server: Running, lease: Item, ip: Ip): boolean {
  const isNamed = ["", "all", textOf(server.item, "name")].includes(textOf(lease, "server"));
  const isNear = addresses.some(
    (own) => own.link === server.link && contains(prefix(own.ip, own.length), ip),
  );
  return isNamed && isNear && !isRelayed(server);
}

function optionsOf(
  router: RouterOsDevice,
  { item, network }: Network,
  holders: readonly Item[],
): Pick<DhcpReservation, "length" | "gateway" | "routes"> {
  const gateway = parseIPv4(listOf(item, "gateway")[0] ?? "") || null;
  const routes = routesOf(router.document, holders, gateway);
  const length = readValue(router, item, ["netmask", "0"], between(0, 32)) || network.length;
  return { length, gateway, ...(routes === null ? {} : { routes }) };
}

type Routes = NonNullable<DhcpReservation["routes"]>;

/** The classless routes of the first holder that has any; null if none does. A custom mask or router option is not read. */
function routesOf(document: ExportDocument, holders: readonly Item[], gateway: Ip | null): Routes | null {
  const named = (menu: string, name: string): readonly Item[] =>
    enabledIn(document, menu).filter((item) => textOf(item, "name") === name);
  const options = holders
    .flatMap((holder) => [
      ...listOf(holder, "dhcp-option"),
      ...named("ip dhcp-server option sets", textOf(holder, "dhcp-option-set")).flatMap((set) =>
        listOf(set, "options"),
      ),
    ])
    .flatMap((name) => named("ip dhcp-server option", name));
  if (options.some((item) => /^[13]$/.test(textOf(item, "code")))) return "unread";
  const classless = options.find((item) => textOf(item, "code") === "121");
  return classless === undefined ? null : parseRoutes(toHex(textOf(classless, "value"), gateway));
}

/** A value is a sequence of `0x0a00`, `'10.0.0.1'` and `$(NETWORK_GATEWAY)`; anything else leaves a non-digit character. */
function toHex(value: string, gateway: Ip | null): string {
  const digits = (ip: Ip | null): string => (ip === null ? "?" : bitsOf(ip).toString(16).padStart(8, "0"));
  return value.replace(
    /0x((?:(?!0x)[\da-f]{2})+)|'([\d.]+)'|(\$\(NETWORK_GATEWAY\))|./gis,
    (_, hex, dotted, own) => String(hex ?? digits(own === undefined ? parseIPv4(String(dotted)) : gateway)),
  );
}

/** RFC 3442: the length, the significant bytes of the destination, and the router, which is 0 for on-link routes. */
function parseRoutes(hex: string): Routes {
  if (!/^(?:[\da-f]{2})+$/i.test(hex)) return "unread";
  const routes: Exclude<Routes, "unread">[number][] = [];
  const numberAt = (start: number, end: number): Ip =>
    ipv4(Number.parseInt(hex.slice(start, end).padEnd(8, "0"), 16));
  for (let at = 0; at < hex.length;) {
    const length = Number.parseInt(hex.slice(at, at + 2), 16);
    const router = at + 2 + 2 * Math.ceil(length / 8);
    if (length > 32 || router + 8 > hex.length) return "unread";
    routes.push({
      destination: prefix(numberAt(at + 2, router), length),
      gateway: numberAt(router, router + 8) || null,
    });
    at = router + 8;
  }
  return routes;
}
