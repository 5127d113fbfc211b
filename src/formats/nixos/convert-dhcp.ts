import { matchesGlob } from "#formats/reading/index.js";
import { type DynamicLink, type HostFacts, isUnreadModule, linkName, type Source } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { addStep, type BootPlan, NETWORKD_UNIT } from "./boot-plan.js";
import type { NixosUnits } from "./convert-networkd.js";
import { child, children, type NixFact, readBoolean, readText, report, withoutReports } from "./fact.js";
import { addressesOf, interfacesOf, portsOf, textsOf } from "./interface-facts.js";
import { say } from "./messages.js";
import { isDeclaredHarmless } from "./unread-modules.js";

/** How a client applies a lease on a link; null if it ignores the link. */
type Client = (link: string) => ClientLease | null;

interface ClientLease extends Pick<DynamicLink, "metric" | "hasNoDefault" | "comesAfterRoutes"> {
  readonly skipsIpv4?: boolean;
  /** It leaves router advertisements to the kernel; dhcpcd's if-linux.c, if_setup_inet6. */
  readonly skipsRouters?: boolean;
  /** The files ask for router advertisements, so a router outside the fleet may send them. */
  readonly asksRouters?: boolean;
}

/** The lowest metric that dhcpcd assigns: 1000 plus the link index, which is 2 for the first port; `metric` in dhcpcd.conf(5). */
export const DHCPCD_METRIC = 1002;
/** `RouteMetric=` in systemd.network(5). */
const NETWORKD_METRIC = 1024;
/** The metric of an Ethernet device; nm-device.c, nm_device_get_route_metric_default. */
const MANAGER_METRIC = 100;
/** nixos/modules/services/networking/dhcpcd.nix. */
const ALWAYS_DENIED = ["lo", "peth*", "vif*", "tap*", "tun*", "virbr*", "vnet*", "vboxnet*", "sit*"];

/** The links with `networking.interfaces.LINK.useDHCP`. */
export function addNamedDhcp(plan: BootPlan, root: NixFact, shadowed: ReadonlySet<string>): void {
  const networking = child(root, "networking");
  const everywhere = child(networking, "useDHCP");
  // nixos-generate-config only repeats the default, and NetworkManager's module turns it off.
  if (
    everywhere !== null &&
    readBoolean(everywhere) === true &&
    !everywhere.source.file.endsWith("hardware-configuration.nix") &&
    readBoolean(child(networking, "networkmanager", "enable")) !== true
  )
    report(everywhere, say.globalDhcp(everywhere.source));
  const client = clientOf(networking);
  const ports = new Set(portsOf(networking));
  for (const [name, fact] of interfacesOf(networking)) {
    const own = child(fact, "useDHCP");
    if (own === null || readBoolean(own) !== true || ports.has(name) || shadowed.has(name)) continue;
    addLease(plan, name, client(name), own.source);
  }
}

/**
 * `networking.useDHCP`, true by default: every link that has no address and is not a bridge or bond port runs DHCP. Links that no file
 * names are covered only if they are known ports of the host.
 */
export function addDefaultDhcp(
  plan: BootPlan,
  whole: NixFact,
  host: HostFacts | undefined,
  units: NixosUnits,
): void {
  const isPartlyRead = whole.reader.session.issues.some(
    (issue) => isUnreadModule(issue) && !isDeclaredHarmless(issue, host),
  );
  const networking = child(whole, "networking");
  const manager = child(networking, "networkmanager", "enable");
  const isManaged = readBoolean(manager) === true;
  const said = isManaged ? manager : child(networking, "useDHCP");
  // An unread module may turn the default off, and configure any port.
  if (isPartlyRead) raisePorts(plan, host, whole.source);
  if (!isOn(said, !isPartlyRead)) return;
  const client = isManaged ? managerOf(networking) : clientOf(networking);
  const interfaces = interfacesOf(networking);
  const unit = readBoolean(child(networking, "useNetworkd")) === true ? NETWORKD_UNIT : CLIENT_UNIT;
  const leased = new Set<string>(
    plan.dynamicLinks.flatMap(({ link, protocol }) => (protocol === "dhcp" ? link : [])),
  );
  const raised = raisedLinks(plan);
  for (const name of freeLinks(whole, host, units, isManaged)) {
    const fact = interfaces.get(name);
    const lease = leased.has(name) || isSettled(fact, isManaged) ? null : client(name);
    if (lease === null) continue;
    const { source } = fact ?? said ?? whole;
    if (!raised.has(name)) addStep(plan, { kind: "link-up", link: linkName(name) }, source, unit);
    addLease(plan, name, lease, source);
  }
}

function isOn(option: NixFact | null, byDefault: boolean): boolean {
  return option === null ? byDefault : readBoolean(option) === true;
}

function raisePorts(plan: BootPlan, host: HostFacts | undefined, source: Source): void {
  const raised = raisedLinks(plan);
  for (const { name } of host?.ports ?? [])
    if (!raised.has(name)) addStep(plan, { kind: "link-up", link: name }, source, CLIENT_UNIT);
}

function raisedLinks({ steps }: BootPlan): ReadonlySet<string> {
  return new Set(steps.flatMap(({ operation }) => (operation.kind === "link-up" ? operation.link : [])));
}

/** The links that a client considers: all of them for dhcpcd; physical and named links for networkd and NetworkManager. */
function freeLinks(
  whole: NixFact,
  host: HostFacts | undefined,
  units: NixosUnits,
  isManaged: boolean,
): readonly string[] {
  const networking = child(whole, "networking");
  const namesOf = (kind: string): readonly string[] =>
    children(child(networking, kind)).map(([name]) => name);
  const isDhcpcd = !isManaged && readBoolean(child(networking, "useNetworkd")) !== true;
  // dhcpcd is unaware of networkd. If these files do not enable their units, they are only part of a host, and its other modules handle
  // this.
  const isBeside = isDhcpcd && readBoolean(child(whole, "systemd", "network", "enable")) === true;
  const taken = new Set([...portsOf(networking), ...(isBeside ? [] : units.configured), ...namesOf("sits")]);
  const made = isDhcpcd ? ["bridges", "bonds", "vlans", "macvlans"].flatMap(namesOf) : [];
  const ports = (host?.ports ?? []).map(({ name }) => name);
  return [...new Set([...interfacesOf(networking).keys(), ...made, ...ports])].filter(
    (name) => !taken.has(name),
  );
}

const CLIENT_UNIT = { name: "dhcp-client", onRefusal: "continue" } as const;

/** NetworkManager ignores an interface's `useDHCP`. */
function isSettled(fact: NixFact | undefined, isManaged: boolean): boolean {
  if (fact === undefined) return false;
  const own = readBoolean(child(fact, "useDHCP"));
  return own === true || (own === false && !isManaged) || addressesOf(fact).length > 0;
}

function addLease(plan: BootPlan, name: string, lease: ReturnType<Client>, source: Source): void {
  if (lease === null) return;
  const { skipsIpv4, skipsRouters, asksRouters, comesAfterRoutes, ...routes } = lease;
  const client = { link: linkName(name), ...routes, source };
  if (!skipsIpv4)
    plan.dynamicLinks.push({ ...client, protocol: "dhcp", ...(comesAfterRoutes && { comesAfterRoutes }) });
  if (!skipsRouters) plan.ipv6Daemons.push({ ...client, protocol: "ra", role: "listens" });
  if (asksRouters && !skipsRouters) plan.dynamicLinks.push({ ...client, protocol: "ra" });
}

function clientOf(networking: NixFact | null): Client {
  if (readBoolean(child(networking, "useNetworkd")) === true)
    return (link) => (link === "lo" ? null : { metric: NETWORKD_METRIC });
  const dhcpcd = child(networking, "dhcpcd");
  if (readBoolean(child(dhcpcd, "enable")) === false) return () => null;
  const denied = [...ALWAYS_DENIED, ...textsOf(child(dhcpcd, "denyInterfaces"))];
  const allowed = child(dhcpcd, "allowInterfaces");
  const extra = [...listRouterLines(networking), readText(child(dhcpcd, "extraConfig")) ?? ""].join("\n");
  // Without the global option, the links that ask for DHCP are added to the allowed ones.
  const isLimited = allowed !== null && readBoolean(child(networking, "useDHCP")) !== false;
  const asksRouters = readBoolean(child(dhcpcd && withoutReports(dhcpcd), "IPv6rs")) === true;
  return (link) => {
    if (fits(denied, link) || (isLimited && !fits(textsOf(allowed), link))) return null;
    const lease = readDhcpcdLease(extra, link);
    // `network-addresses-LINK.service` does not wait for dhcpcd; network-interfaces-scripted.nix.
    return lease && { ...lease, asksRouters, comesAfterRoutes: true };
  };
}

/** What dhcpcd.nix writes before `extraConfig`, whose first lines then belong to the last of these interfaces. */
function listRouterLines(networking: NixFact | null): readonly string[] {
  const quiet = networking && withoutReports(networking);
  if (readBoolean(child(quiet, "enableIPv6")) === false) return ["noipv6"];
  const solicits = readBoolean(child(quiet, "dhcpcd", "IPv6rs"));
  if (solicits !== null) return solicits ? [] : ["noipv6rs"];
  return [...interfacesOf(quiet)]
    .flatMap(([name, fact]) => (addressesOf(fact, IPV6).length === 0 ? [] : `interface ${name}\nnoipv6rs`))
    .sort();
}

/** Lines after `interface NAME` apply to that link, those before the first such line to all links; dhcpcd.conf(5). */
function dhcpcdSettings(text: string, link: string): ReadonlyMap<string, readonly string[]> {
  const settings = new Map<string, readonly string[]>();
  let isOwn = true;
  for (const line of text.split("\n")) {
    const [key = "", ...words] = line.trim().split(/[\s,]+/);
    if (["interface", "ssid", "profile"].includes(key)) isOwn = key === "interface" && words[0] === link;
    else if (isOwn) {
      settings.set(key, words);
      settings.delete(`no${key}`);
    }
  }
  return settings;
}

function readDhcpcdLease(text: string, link: string): ReturnType<Client> {
  const settings = dhcpcdSettings(text, link);
  if (fits(settings.get("denyinterfaces") ?? [], link)) return null;
  const metric = settings.get("metric")?.[0] ?? "";
  return {
    metric: /^\d{1,9}$/.test(metric) ? Number(metric) : DHCPCD_METRIC,
    skipsIpv4: settings.has("noipv4") || (settings.has("ipv6only") && !settings.has("ipv4")),
    skipsRouters:
      settings.has("noipv6rs") ||
      settings.has("noipv6") ||
      (settings.has("ipv4only") && !settings.has("ipv6")),
    ...(settings.has("nogateway") ? { hasNoDefault: true } : {}),
  };
}

/** NetworkManager runs DHCP on each port that it has no profile for. */
function managerOf(networking: NixFact | null): Client {
  const specs = textsOf(child(networking, "networkmanager", "unmanaged"));
  const excepted = specs.some((spec) => spec.startsWith("except:"));
  const names = excepted ? [] : specs.map((spec) => spec.replace(/^interface-name:/, ""));
  const ignored = ["lo", ...names, ...listProfiledLinks(networking)];
  return (link) => (fits(ignored, link) ? null : { metric: MANAGER_METRIC, comesAfterRoutes: true });
}

/** The links that a profile of `ensureProfiles` starts by another method than DHCP. */
function listProfiledLinks(networking: NixFact | null): readonly string[] {
  const profiles = child(
    networking && withoutReports(networking),
    "networkmanager",
    "ensureProfiles",
    "profiles",
  );
  return children(profiles).flatMap(([, profile]) => {
    const connection = child(profile, "connection");
    const isLeased = (readText(child(profile, "ipv4", "method")) ?? "auto") === "auto";
    if (isLeased || readBoolean(child(connection, "autoconnect")) === false) return [];
    return readText(child(connection, "interface-name")) ?? [];
  });
}

function fits(patterns: readonly string[], link: string): boolean {
  return patterns.some((pattern) => matchesGlob(pattern, link));
}
