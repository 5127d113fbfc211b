import { readBoolean } from "#formats/systemd/index.js";
import { MAIN_TABLE } from "#model/index.js";
import { type Ip, isZeroIp, parseCidr, parseIPv4 } from "#model/ip/index.js";
import type { DhcpServer, NetworkDocument } from "./document.js";
import { DHCP_CLIENT_KEYS, DHCP_SERVER_KEYS } from "./known-keys.js";
import { say } from "./messages.js";
import { LINK_LOCAL } from "./parse-route.js";
import { takeTable } from "./parse-table.js";
import {
  closeSettings,
  eachSettings,
  joinedSettings,
  type OpenFile,
  readMac,
  type Settings,
  takeAll,
  takeBoolean,
  takeNumber,
  takeParsed,
  takeText,
} from "./settings.js";

/** networkd-dhcp-common.h, DHCP_ROUTE_METRIC. */
const DHCP_METRIC = 1024;

/** The values of `DHCP=`, including the legacy ones that networkd still accepts. */
const DHCP_WORDS: ReadonlyMap<string, readonly string[]> = new Map([
  ["ipv4", ["dhcp"]],
  ["v4", ["dhcp"]],
  ["ipv6", ["dhcpv6"]],
  ["v6", ["dhcpv6"]],
  ["both", ["dhcp", "dhcpv6"]],
  ["none", []],
]);

/** Reads how a link gets addresses at run time: `DHCP=` with `[DHCPv4]`, whose older name is `[DHCP]`, and `LinkLocalAddressing=`. */
export function parseDynamic(file: OpenFile, network: Settings | null): NetworkDocument["dynamic"] {
  const dhcp = takeParsed(network, "DHCP", "`yes`, `no`, `ipv4` or `ipv6`", (text) => {
    const isOn = readBoolean(text);
    return DHCP_WORDS.get(isOn === null ? text : isOn ? "both" : "none") ?? null;
  });
  const lease = parseClient(joinedSettings(file, "DHCPv4", "DHCP"));
  const found =
    dhcp?.value.map((protocol) => ({
      protocol,
      source: dhcp.source,
      ...(protocol === "dhcp" ? lease : {}),
    })) ?? [];
  const [newer, older] = [takeText(network, "LinkLocalAddressing"), takeText(network, "IPv4LL")];
  const linkLocal = newer ?? older;
  if (linkLocal === null || !isForFamily(linkLocal.value, "ipv4")) return found;
  return [
    ...found,
    { protocol: "ipv4ll", metric: LINK_LOCAL.metric, hasNoDefault: true, source: linkLocal.source },
  ];
}

/** Whether a value such as `yes`, `ipv4` or `both` holds for a family. */
export function isForFamily(text: string, family: "ipv4" | "ipv6"): boolean {
  return readBoolean(text) ?? (text === family || text === "both");
}

/** `UseGateway=` defaults to the value of `UseRoutes=`, and `UseMTU=` to no. */
function parseClient(
  client: Settings | null,
): Omit<NetworkDocument["dynamic"][number], "protocol" | "source"> {
  const metric = takeNumber(client, "RouteMetric")?.value ?? DHCP_METRIC;
  const table = takeTable(client, "RouteTable")?.value ?? MAIN_TABLE;
  const usesRoutes = takeBoolean(client, "UseRoutes")?.value ?? true;
  const usesGateway = takeBoolean(client, "UseGateway")?.value ?? usesRoutes;
  const usesMtu = takeBoolean(client, "UseMTU")?.value ?? false;
  closeSettings(client, DHCP_CLIENT_KEYS);
  return {
    metric,
    ...(table === MAIN_TABLE ? {} : { table }),
    ...(usesGateway ? {} : { hasNoDefault: true }),
    ...(usesMtu ? {} : { ignoresMtu: true }),
  };
}

/** Reads `DHCPServer=` with its sections; null if there is no server, or it only relays. */
export function parseServer(file: OpenFile, network: Settings | null): DhcpServer | null {
  const isOn = takeBoolean(network, "DHCPServer");
  const settings = joinedSettings(file, "DHCPServer");
  const address = takeParsed(settings, "ServerAddress", "an address with a prefix length", parseCidr);
  const server = {
    offset: takeNumber(settings, "PoolOffset")?.value ?? 0,
    size: takeNumber(settings, "PoolSize")?.value ?? 0,
    address: address && { ip: address.value.address, length: address.value.length, source: address.source },
    router: takeRouter(settings),
    // RFC 2132 and 3442: router, static routes, classless static routes.
    sendsRoutes: takeAll(settings, "SendOption").some(({ value }) => /^(?:3|33|121):/.test(value)),
    leases: eachSettings(file, "DHCPServerStaticLease").flatMap(parseLease),
  };
  const isRelay = takeText(settings, "RelayTarget") !== null;
  closeSettings(settings, DHCP_SERVER_KEYS);
  return isOn?.value === true && !isRelay ? { ...server, source: settings?.source ?? isOn.source } : null;
}

function takeRouter(settings: Settings | null): Ip | "itself" | "none" {
  const router = takeParsed(settings, "Router", "an IPv4 address", (text) =>
    text === "_server_address" ? "itself" : parseIPv4(text),
  );
  if (takeBoolean(settings, "EmitRouter")?.value === false) return "none";
  return router === null || router.value === "itself" || isZeroIp(router.value) ? "itself" : router.value;
}

function parseLease(settings: Settings): DhcpServer["leases"] {
  const mac = takeParsed(settings, "MACAddress", "a MAC address", readMac);
  const ip = takeParsed(settings, "Address", "an IPv4 address without a prefix length", parseIPv4);
  if (settings.refused.size > 0) return [];
  if (mac !== null && ip !== null) return [{ value: { mac: mac.value, ip: ip.value }, source: ip.source }];
  settings.issues.push(
    say.missingKey(settings.source, mac === null ? "MACAddress" : "Address", settings.section),
  );
  return [];
}
