import { readIn } from "#formats/reading/index.js";
import { readBoolean, readSize } from "#formats/systemd/index.js";
import { IPV6, parseIPv6 } from "#model/ip/index.js";
import type { NetworkDocument } from "./document.js";
import { isForFamily } from "./parse-dhcp.js";
import { takeTable } from "./parse-table.js";
import {
  eachSettings,
  joinedSettings,
  type OpenFile,
  type Settings,
  takeBoolean,
  takeList,
  takeParsed,
  takeText,
} from "./settings.js";

type OnlyIpv6 = Pick<NetworkDocument, "ipv6Switches" | "ipv6Daemons" | "linkSysctls" | "neighbours">;

/** Reads the settings that have no counterpart in IPv4. */
export function parseIpv6(file: OpenFile, network: Settings | null): OnlyIpv6 {
  const ipv6Switches = parseSwitches(network);
  return readIn(IPV6, file.issues, () => {
    const proxied = takeList(network, "IPv6ProxyNDPAddress", "an IPv6 address", parseIPv6);
    const proxy = takeBoolean(network, "IPv6ProxyNDP") ?? (proxied[0] && { ...proxied[0], value: true });
    const mtu = takeParsed(network, "IPv6MTUBytes", "a number of bytes", readSize);
    return {
      ipv6Switches,
      ipv6Daemons: parseDaemons(file, network),
      linkSysctls: [["proxy_ndp", proxy] as const, ["mtu", mtu] as const].flatMap(([key, set]) =>
        set ? { value: { key, value: Number(set.value) }, source: set.source, family: IPV6 } : [],
      ),
      neighbours: (proxy?.value ? proxied : []).map(({ value: ip, source }) => ({
        value: { ip, mac: null },
        source,
      })),
    };
  });
}

function parseSwitches(network: Settings | null): OnlyIpv6["ipv6Switches"] {
  const older = takeBoolean(network, "IPv6AcceptRouterAdvertisements");
  const accepts = takeBoolean(network, "IPv6AcceptRA") ?? older;
  const families = takeText(network, "LinkLocalAddressing");
  return [
    ...(accepts ? [{ feature: "accept-ra", isOn: accepts.value, source: accepts.source } as const] : []),
    ...(families
      ? [
          {
            feature: "link-local",
            isOn: isForFamily(families.value, "ipv6"),
            source: families.source,
          } as const,
        ]
      : []),
  ];
}

function parseDaemons(file: OpenFile, network: Settings | null): OnlyIpv6["ipv6Daemons"] {
  const whereOn = (settings: Settings | null, ...keys: readonly string[]) =>
    keys
      .flatMap((key) => takeText(settings, key) ?? [])
      .filter(({ value }) => readBoolean(value) !== false)
      .slice(0, 1);
  const client = joinedSettings(file, "IPv6AcceptRA");
  const table = takeTable(client, "RouteTable")?.value;
  const metric = Number(/^\d{1,9}/.exec(takeText(client, "RouteMetric")?.value ?? "")?.[0]);
  const routes = {
    ...(table && { table }),
    ...(metric > 0 && { metric }),
    ...(takeBoolean(client, "UseGateway")?.value === false && NO_DEFAULT),
  };
  const isNoRouter = takeText(joinedSettings(file, "IPv6SendRA"), "RouterLifetimeSec")?.value === "0";
  const assigning = [
    ...whereOn(network, "DHCPPrefixDelegation", "DHCPv6PrefixDelegation"),
    ...eachSettings(file, "IPv6Prefix").flatMap((section) => whereOn(section, "Assign")),
  ];
  return [
    { role: "listens", protocol: "ra", ...routes, source: file.source },
    ...whereOn(network, "IPv6SendRA", "IPv6PrefixDelegation").map(
      ({ source }) =>
        ({ role: "advertises", protocol: "ra", ...(isNoRouter && NO_DEFAULT), source }) as const,
    ),
    ...assigning.map(
      ({ source }) => ({ role: "assigns", protocol: "prefix-delegation", ...NO_DEFAULT, source }) as const,
    ),
  ];
}

const NO_DEFAULT = { hasNoDefault: true } as const;
