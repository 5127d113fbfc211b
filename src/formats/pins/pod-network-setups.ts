import { grouped, type HostId, type Issue, notRead, type PodNetworkSetup } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { ALL_SETTINGS, encapsulationOf, type PodNetworkSettings, UNREAD } from "./pod-network-settings.js";

/** The settings of one program that are set, from all of its files. */
type Settings = ReadonlyMap<string, string>;

type Facts = Omit<PodNetworkSetup, "name" | "origin">;

/** How each pod network in these settings runs. `origin` replaces the names of their files. */
export function findPodNetworkSetups(
  all: readonly PodNetworkSettings[],
  origin?: string,
): readonly PodNetworkSetup[] {
  const known = all.filter(({ values }) => Object.keys(values).join() !== ALL_SETTINGS);
  return grouped(known, ({ program }) => program).flatMap((own) => {
    const [{ program }] = own;
    const facts = { Calico: describeCalico, Canal: describeCanal, Cilium: describeCilium }[program](
      merge(own),
    );
    const telling = own.filter(({ values }) => Object.keys(values).length > 0);
    const files = [...new Set(telling.map(({ file }) => file))];
    return facts === null ? [] : [{ name: program, origin: origin ?? fewQuoted(files), ...facts }];
  });
}

/** An issue for each document of these nodes' pod network that cannot be parsed, and one for the settings that have no single value. */
export function findUnreadSettings(
  all: readonly PodNetworkSettings[],
  hosts: readonly HostId[],
): readonly Issue[] {
  const issueAt = ({ file, line }: PodNetworkSettings, why: string): Issue =>
    notRead({ input: "pod-network", hosts }, { file, line, column: 1 }, why);
  return grouped(all, ({ program }) => program).flatMap((own) => {
    const [{ program }] = own;
    const damaged = own.filter(({ values }) => ALL_SETTINGS in values);
    const parsed = own.filter((each) => !damaged.includes(each));
    const keys = [...merge(parsed)].flatMap(([key, value]) => (value === UNREAD ? key : []));
    const stating = parsed.filter(({ values }) => keys.some((key) => values[key]));
    const files = fewQuoted([...new Set(stating.map(({ file }) => file))]);
    return [
      ...damaged.map((each) => issueAt(each, `${program}'s file is a template, or not valid YAML`)),
      ...stating
        .slice(0, 1)
        .map((first) =>
          issueAt(first, `there is no single value for ${program}'s ${fewQuoted(keys)} in ${files}`),
        ),
    ];
  });
}

/** It is not known which of a base and its overlays is deployed. */
function merge(all: readonly PodNetworkSettings[]): Settings {
  const merged = new Map<string, string>();
  for (const [key, value] of all.flatMap(({ values }) => Object.entries(values))) {
    if (value !== "") merged.set(key, (merged.get(key) ?? value) === value ? value : UNREAD);
  }
  return merged;
}

function listModes(modes: Readonly<Record<string, boolean>>): readonly string[] {
  return Object.keys(modes).filter((name) => modes[name]);
}

/** 0 leaves the choice to the program. */
function numbersOf<Key extends string>(
  texts: Readonly<Record<Key, string | undefined>>,
): Record<string, number> {
  const stated = Object.entries<string | undefined>(texts).filter(([, text]) =>
    /^[1-9]\d{0,4}$/.test(text ?? ""),
  );
  return Object.fromEntries(stated.map(([key, text]) => [key, Number(text)]));
}

/** Until 1.14, `tunnel` covered both settings: https://github.com/cilium/cilium/pull/24561 */
function describeCilium(settings: Settings): Facts | null {
  // In a chain, the other plugin carries the packets.
  if (!["none", "portmap"].includes(settings.get("cni-chaining-mode") ?? "none")) return null;
  // The agent's image alone tells nothing of its settings.
  if ([...settings.keys()].join() === "resizes-pods") return null;
  const old = settings.get("tunnel");
  const routing = settings.get("routing-mode") ?? (old === "disabled" ? "native" : "tunnel");
  const tunnel = routing === "tunnel" ? (settings.get("tunnel-protocol") ?? old ?? "vxlan") : routing;
  const isOn = (key: string): boolean => settings.get(key) === "true";
  const isDirect = isOn("auto-direct-node-routes") && !isOn("direct-routing-skip-unreachable");
  const devices = settings.get("devices")?.split(/[\s,]+/) ?? [];
  const port = settings.get("tunnel-port");
  return {
    modes: listModes({
      VXLAN: tunnel === "vxlan",
      Geneve: tunnel === "geneve",
      WireGuard: isOn("enable-wireguard"),
      IPsec: isOn("enable-ipsec"),
      "direct routes": tunnel === "native" && isDirect,
      "native routing": tunnel === "native" && !isDirect,
      "health checks": settings.get("enable-health-checking") !== "false",
      "host firewall": isOn("enable-host-firewall"),
      "1.17 or later": isOn("resizes-pods"),
    }),
    ...([tunnel, settings.get("mtu"), settings.get("enable-host-firewall")].includes(UNREAD) && {
      isPartlyRead: true,
    }),
    ports: numbersOf({ VXLAN: port, Geneve: port }),
    ...numbersOf({ mtu: settings.get("mtu") }),
    ...(devices.every((name) => /^[\w.@+-]+$/.test(name)) && { devices }),
  };
}

function describeCanal(settings: Settings): Facts {
  const backend = settings.get("backend");
  const modes = listModes({
    VXLAN: backend === "vxlan",
    WireGuard: backend === "wireguard",
    "direct routes": backend === "host-gw",
  });
  return {
    modes,
    ...(modes.length === 0 && { isPartlyRead: true }),
    ports: numbersOf({ VXLAN: settings.get("port"), WireGuard: settings.get("port") }),
    ...numbersOf({ mtu: settings.get("veth_mtu") }),
  };
}

/** The first of these that is set. A variable outranks the FelixConfiguration; felix/config/config_params.go, SourcesInDescendingOrder. */
function firstOf(settings: Settings, ...keys: readonly string[]): string | undefined {
  return keys.map((key) => settings.get(key)).find((value) => value !== undefined);
}

function describeCalico(settings: Settings): Facts | null {
  const pools = listEncapsulations(settings);
  const detection = findDetection(settings);
  const sign = firstOf(settings, "CALICO_NETWORKING_BACKEND", "calico_backend", "operator");
  if (sign === "none" || (sign ?? detection ?? pools[0]) === undefined) return null;
  const modes = listCalicoModes(settings, pools);
  const sources = firstOf(settings, "FELIX_EXTERNALNODESCIDRLIST", "externalNodesList");
  return {
    modes,
    ...((pools.length === 0 || pools.includes(UNREAD)) && { isPartlyRead: true }),
    ports: numbersOf({
      VXLAN: firstOf(settings, "FELIX_VXLANPORT", "vxlanPort"),
      WireGuard: settings.get("wireguardListeningPort"),
      BGP: settings.get("listenPort"),
    }),
    ...numbersOf({ mtu: firstOf(settings, "veth_mtu", modes.includes("VXLAN") ? "vxlanMTU" : "ipipMTU") }),
    ...(detection !== undefined && detection !== UNREAD && { detection }),
    ...(sources !== undefined && { sources: sources.split(/[\s,]+/) }),
  };
}

function listCalicoModes(settings: Settings, pools: readonly string[]): readonly string[] {
  const has = (word: string): boolean => pools.some((pool) => pool.startsWith(word));
  const hasMesh = settings.get("nodeToNodeMeshEnabled") !== "false";
  const isDirect = hasMesh && !settings.has("hasPeers");
  const bgp = firstOf(settings, "CALICO_NETWORKING_BACKEND", "calico_backend", "bgp");
  const isUsual = settings.get("operator") === "usual" || has("IPIP") || has("None");
  return listModes({
    IPIP: has("IPIP"),
    VXLAN: has("VXLAN"),
    CrossSubnet: pools.length > 0 && pools.every((pool) => pool.endsWith("CrossSubnet")),
    WireGuard: firstOf(settings, "FELIX_WIREGUARDENABLED", "wireguardEnabled") === "true",
    "direct routes": has("None") && isDirect,
    "native routing": has("None") && !isDirect,
    BGP: hasMesh && (bgp === undefined ? isUsual : ["bird", "Enabled"].includes(bgp)),
    Typha: settings.has("operator") || (settings.get("typha_service_name") ?? "none") !== "none",
  });
}

/** The Installation and the variables only create the first pool, so pools that are stated count instead. */
function listEncapsulations(settings: Settings): readonly string[] {
  const pools = [...settings].flatMap(([key, value]) => (key.startsWith("pool ") ? value : []));
  if (pools.length > 0) return pools;
  const [ipipMode, vxlanMode] = [settings.get("CALICO_IPV4POOL_IPIP"), settings.get("CALICO_IPV4POOL_VXLAN")];
  if ((ipipMode ?? vxlanMode) !== undefined) return [encapsulationOf({ ipipMode, vxlanMode })];
  return settings.get("initial")?.split(" ") ?? (settings.get("operator") === "usual" ? ["IPIP"] : []);
}

/** node/pkg/lifecycle/startup/startup.go, configureIPsAndSubnets. */
function findDetection(settings: Settings): string | undefined {
  const ip = settings.get("IP");
  if (ip?.startsWith("status.")) return ip;
  if (ip !== undefined && ip !== "autodetect") return undefined;
  const hasDefault = ip === "autodetect" || settings.get("operator") === "usual";
  return (
    settings.get("IP_AUTODETECTION_METHOD") ??
    settings.get("detection") ??
    (hasDefault ? "first-found" : undefined)
  );
}
