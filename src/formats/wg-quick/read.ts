import { baseName, filesIn, isPlaceholderText, openInput, parseAddressText } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  type HostId,
  type Issue,
  issuesOf,
  linkName,
  mergeConfigurations,
  type NotRead,
  notRead,
  type StatedTunnel,
} from "#model/index.js";
import { covers, parseIp, prefix } from "#model/ip/index.js";
import { findMistake, parseSettings, type TunnelSetting, wordsOf } from "./settings.js";

/** wg-quick names the interface after the file, and refuses other names; wireguard-tools, src/wg-quick/linux.bash. */
const FILE = /\/[\w=+.-]{1,15}\.conf$/;
/** A hook that adds an address, or runs a script that may. */
const MAY_ADD_ADDRESS =
  /\bip\s+(?:-\S+\s+)*a\w*\s|\bifconfig\b|(?:^|[;&]\s*)(?:(?:ba)?sh\s|\S*\/(?!(?:ip6?tables|ip|nft|wg|sysctl)\s)[^\s/]+(?:\s|$))/;

/** A hook that gives the interface peers. */
const MAY_ADD_PEERS = /\ballowed-ips\b|\b(?:add|set|sync)conf\b/;

/** The two halves of a default route stand for it. */
const HALF = 1;

const invalid = issuesOf("wg-quick").error("invalid", (expected: string) => ({
  message: `Expected ${expected}. wg-quick cannot start the tunnel with this line.`,
  hint: "Correct the line. If the host does not use the file, delete it from the config directory.",
}));

/** The tunnels in a copy of /etc. Only root may read these files on a host, so one that cannot be opened is no failure. */
export function readWgQuick(tree: ConfigurationTree, etc: string, host: HostId): HostConfiguration {
  const [folder, what] = [`${etc}/wireguard`, { input: "tunnel", hosts: [host] } as const];
  const paths = openInput(what, folder, () => filesIn(tree, folder, FILE));
  if (!paths.ok) return { ...emptyConfiguration(), issues: [paths.error] };
  return mergeConfigurations(paths.value.map((path) => readTunnel(tree, path, what)));
}

function readTunnel(tree: ConfigurationTree, path: string, what: NotRead): HostConfiguration {
  const text = openInput(what, path, () => tree.read(path) ?? "");
  const settings = text.ok ? parseSettings(text.value, path) : [];
  const issues = text.ok ? findIssues(settings, what) : [text.error];
  const own = settings.filter(({ section }) => section === "[interface]");
  const addresses = listAddresses(own, "address");
  const subnets = addresses.map(({ address, length }) => prefix(address, length));
  const allowed = listAddresses(settings, "allowedips").map(({ address, length }) => prefix(address, length));
  const hasOwnTable = own.some(({ key, value }) => key === "table" && !/^(?:auto|main)$/.test(value));
  const routed = allowed.filter(
    (each) => !hasOwnTable && each.length > HALF && !subnets.some((subnet) => covers(subnet, each)),
  );
  const count = (name: string): number => settings.filter(({ key }) => key === name).length;
  const isOpen = (command: RegExp): boolean =>
    issues.length > 0 || own.some(({ key, value }) => /^p(?:re|ost)up$/.test(key) && command.test(value));
  const tunnel: StatedTunnel = {
    link: linkName(baseName(path).slice(0, -".conf".length)),
    addresses,
    networks: [...subnets, ...routed],
    mayRoute: [...subnets, ...allowed],
    allowed: isOpen(MAY_ADD_PEERS) ? null : allowed,
    port: issues.length > 0 ? "unknown" : readPort(own),
    endpoints: settings.flatMap(({ key, value }) => (key === "endpoint" ? readEndpoint(value) : [])),
    isDialled: count("[peer]") > count("endpoint"),
    mayCarryMore: issues.length > 0 || hasOwnTable || allowed.some(({ length }) => length <= HALF),
    isOpen: isOpen(MAY_ADD_ADDRESS),
  };
  return { ...emptyConfiguration(), tunnels: [tunnel], issues };
}

/**
 * The words of `AllowedIPs` for which wg-quick does more than tell the peer. Without `Table`, it adds no route inside the interface's own
 * subnets: `add_route` in src/wg-quick/linux.bash.
 */
export function listRoutedWords(text: string): readonly string[] {
  const settings = parseSettings(text, "");
  const hasTable = settings.some(({ key, value }) => key === "table" && value !== "auto");
  const subnets = listAddresses(hasTable ? [] : settings, "address").map((own) =>
    prefix(own.address, own.length),
  );
  const isInside = (word: string): boolean => {
    const cidr = parseAddressText(word);
    return cidr !== null && subnets.some((subnet) => covers(subnet, prefix(cidr.address, cidr.length)));
  };
  return settings
    .flatMap(({ key, value }) => (key === "allowedips" ? wordsOf(value) : []))
    .filter((word) => !isInside(word));
}

/** The last line counts. A port may also be the name of a service. */
function readPort(own: readonly TunnelSetting[]): StatedTunnel["port"] {
  const { value = "0" } = own.findLast(({ key }) => key === "listenport") ?? {};
  return /^\d+$/.test(value) ? Number(value) || "any" : "unknown";
}

function readEndpoint(value: string): StatedTunnel["endpoints"] {
  const [, name, port] = /^\[?(.+?)\]?:(\d+)$/.exec(value) ?? [];
  return name === undefined ? [] : [{ name: name.toLowerCase(), ip: parseIp(name), port: Number(port) }];
}

function listAddresses(settings: readonly TunnelSetting[], name: string): StatedTunnel["addresses"] {
  return settings
    .flatMap(({ key, value }) => (key === name ? wordsOf(value) : []))
    .flatMap((word) => parseAddressText(word) ?? []);
}

/** The first line that wg-quick would reject. No line is quoted, since it may be a key. */
function findIssues(settings: readonly TunnelSetting[], what: NotRead): readonly Issue[] {
  for (const setting of settings) {
    const { key, value, source } = setting;
    const expected = findMistake(setting);
    if (expected === null) continue;
    if (!isPlaceholderText(key + value) && !/^<.*>/.test(value)) return [invalid(source, expected)];
    // Of the values, only the addresses are used.
    if (key === "address" || value === "")
      return [notRead(what, source, "the file is a template, or encrypted")];
  }
  return [];
}
