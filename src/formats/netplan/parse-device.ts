import type { DeclaredRoute } from "#formats/systemd/index.js";
import type { Issue } from "#model/index.js";
import { defaultPrefix, familyOf, formatIp, isZeroIp, parseIp, parseMac } from "#model/ip/index.js";
import type { Definition, NetplanDevice, NetplanDynamic, NetplanMatch } from "./document.js";
import {
  booleanOf,
  type Fields,
  fieldsOf,
  itemsOf,
  nodeOf,
  numberOf,
  parseBoolean,
  parsedOf,
  scalarsIn,
  textOf,
  textsOf,
} from "./fields.js";
import { say } from "./messages.js";
import { parseAddresses } from "./parse-address.js";
import { parseOwn } from "./parse-own.js";
import { parseRoutes, parseRule } from "./parse-route.js";

/** Reads one definition that netplan accepts. */
export function parseDevice(definition: Definition, issues: Issue[]): NetplanDevice {
  const { fields } = definition;
  const mtu = numberOf(fields, "mtu");
  const mode = textOf(fields, "activation-mode")?.value;
  const addresses = parseAddresses(fields, issues);
  // NetworkManager reads their texts in its own way.
  const routes = definition.renderer === "networkd" ? parseRoutes(fields, issues) : [];
  return {
    ...definition,
    match: parseMatch(definition),
    setName: textOf(fields, "set-name"),
    activation: mode === undefined ? "up" : mode === "off" ? "down" : "untouched",
    mtu: mtu?.value === 0 ? null : mtu,
    mac: parsedOf(fields, "macaddress", parseMac),
    dynamic: parseDynamic(definition),
    addresses,
    routes: [...["gateway4", "gateway6"].flatMap((key) => parseGateway(fields, key, issues)), ...routes],
    rules: itemsOf(fields, "routing-policy").flatMap((item) => parseRule(item, issues) ?? []),
    ports: textsOf(fields, "interfaces"),
    own: parseOwn(definition, issues),
  };
}

function parseMatch({ id, fields, isMatchedById }: Definition): NetplanMatch | null {
  const node = nodeOf(fields, "match");
  if (node === null) return null;
  const match = fieldsOf(fields, "match");
  const [name, mac] = [textOf(match, "name"), textOf(match, "macaddress")];
  const drivers = scalarsIn(nodeOf(match, "driver"));
  return {
    name: name?.value ?? (isMatchedById ? id : null),
    mac: mac?.value ?? null,
    drivers: drivers.map(({ value }) => value),
    source: (name ?? mac ?? drivers[0] ?? node).source,
  };
}

/** The metric that netplan writes for networkd if `route-metric` is missing; networkd.c. */
const LEASE_METRIC = { wired: 100, wireless: 600 };

function parseDynamic({ kind, fields }: Definition): readonly NetplanDynamic[] {
  const overrides = fieldsOf(fields, "dhcp4-overrides");
  const lease = {
    metric:
      numberOf(overrides, "route-metric")?.value ?? LEASE_METRIC[kind === "wifis" ? "wireless" : "wired"],
    ...(booleanOf(overrides, "use-routes") === false ? ({ hasNoDefault: true } as const) : {}),
    ...(booleanOf(overrides, "use-mtu") === false ? ({ ignoresMtu: true } as const) : {}),
  };
  const switched = (key: string, dynamic: Omit<NetplanDynamic, "source">): readonly NetplanDynamic[] => {
    const isOn = parsedOf(fields, key, parseBoolean);
    return isOn?.value === true ? [{ ...dynamic, source: isOn.source }] : [];
  };
  const linkLocal = scalarsIn(nodeOf(fields, "link-local")).find(({ value }) => /^ipv4$/i.test(value));
  return [
    ...switched("dhcp4", { protocol: "dhcp", ...lease }),
    ...switched("dhcp6", { protocol: "dhcpv6" }),
    ...switched("accept-ra", { protocol: "ra" }),
    ...(linkLocal === undefined
      ? []
      : [{ protocol: "ipv4ll", hasNoDefault: true, source: linkLocal.source } as const]),
  ];
}

function parseGateway(fields: Fields, key: string, issues: Issue[]): readonly DeclaredRoute[] {
  const gateway = parsedOf(fields, key, parseIp);
  if (gateway === null) return [];
  const written = formatIp(gateway.value);
  if (key === "gateway4") issues.push(say.gateway4Deprecated(gateway.source, written));
  const via = isZeroIp(gateway.value) ? null : gateway.value;
  return [{ destination: defaultPrefix(familyOf(gateway.value)), gateway: via, source: gateway.source }];
}
