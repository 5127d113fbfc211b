import { startOf } from "#formats/reading/index.js";
import {
  FLANNEL_BACKENDS,
  type FlannelBackend,
  groupBy,
  type Issue,
  type K3sConfiguration,
  type K3sStart,
  type K3sUnread,
  k3sLists,
  linkName,
  opaqueSetting,
  programPaths,
} from "#model/index.js";
import { type Ip, type Prefix, parseIPv4, parseIpPrefix, parsePrefix } from "#model/ip/index.js";
import { type K3sCommand, type K3sFlagWord, type K3sValue, readK3sCommand } from "./k3s-command.js";
import {
  HARMLESS_ARGUMENT,
  HARMLESS_K3S_FLAGS,
  KEPT_K3S_FLAGS,
  MODELLED_K3S_FLAGS,
} from "./k3s-known-flags.js";
import { say } from "./k3s-messages.js";
import { checkK3sServer } from "./k3s-server.js";

/** The settings on a k3s command line, and the parts that are not understood. */
export interface K3sFlags {
  readonly k3s: K3sConfiguration;
  readonly issues: readonly Issue[];
}

/** Flags that change the pod network in a way the model cannot express. */
const UNMODELLED_FLAGS: ReadonlySet<string> = new Set([
  "flannel-conf",
  "flannel-external-ip",
  "multi-cluster-cidr",
  "vpn-auth",
  "vpn-auth-file",
]);

/**
 * Reads the network flags of `k3s server` or `k3s agent` from the words of its command line.
 *
 * @example readK3sFlags([{ text: "--flannel-backend=host-gw", source }]).k3s.flannelBackend // "host-gw"
 */
export function readK3sFlags(words: readonly K3sFlagWord[]): K3sFlags {
  const source = words[0]?.source ?? startOf("");
  return readK3sValues(readK3sCommand(words), { role: readRole(words), source });
}

/**
 * Interprets flag values. The last of a repeated flag wins, but `--tls-san` and `--node-ip` accumulate. Flags unrelated to the network
 * are skipped; a value that is not understood yields an issue and null.
 *
 * @see https://docs.k3s.io/cli/server
 */
export function readK3sValues(
  command: K3sCommand,
  node: Pick<K3sConfiguration, "role" | "source">,
): K3sFlags {
  const settings = command.values.filter(({ key }) => !HARMLESS_K3S_FLAGS.has(key));
  const unknown = settings.filter((each) => each.unknownBecause !== undefined);
  const known = settings.filter((each) => each.unknownBecause === undefined);
  const server = checkK3sServer(last(known, "server"));
  const issues = [
    ...command.issues,
    ...server.issues,
    ...unknown.filter(isOfNetwork).map(say.unknownValue),
    ...settings
      .filter(({ key, value }) => UNMODELLED_FLAGS.has(key) && value !== "false")
      .map(say.unmodelled),
  ];
  const [unknownSan] = values(unknown, "tls-san");
  const k3s: K3sConfiguration = {
    ...node,
    nodeIp: firstIPv4(values(known, "node-ip"), parseIPv4, issues),
    flannelBackend: readBackend(last(known, "flannel-backend"), issues),
    flannelLink: mapped(last(known, "flannel-iface"), (setting) => linkName(setting.value)),
    podCidr: firstIPv4(values(known, "cluster-cidr"), readCidr, issues),
    serviceCidr: firstIPv4(values(known, "service-cidr"), readCidr, issues),
    ...readServer(last(known, "server")),
    tlsSans: values(known, "tls-san").flatMap((setting) => commaList(setting.value)),
    isClusterInit: (last(known, "cluster-init")?.value ?? "false") !== "false",
    ...k3sLists({
      otherSettings: settings.filter(({ key }) => KEPT_K3S_FLAGS.has(key)).map(asWritten),
      dualStack: findDualStack(known).map(asWritten),
      opaque: settings.filter(isOpaque).map((each) => opaqueSetting(nameOf(each), each.value, each.source)),
      unread: [...command.unread, ...server.unread, ...unknown.filter(mayNameAddress).map(asUnread)],
    }),
    ...placeFlags(known),
    ...(unknownSan && { unknownSan: unknownSan.source }),
  };
  return { k3s, issues };
}

/** The file that the first `--config` names, unless it is the usual one; k3s, pkg/configfilearg/parser.go (findConfigFileFlag). */
export function findConfigFile(given: readonly K3sValue[]): K3sStart["configFile"] {
  const [first] = values(given, "config");
  if (first === undefined || first.unknownBecause !== undefined) return null;
  const isUsual = programPaths("configDir", "/config.yaml").includes(first.value);
  return isUsual ? null : { path: first.value, source: first.source };
}

/** The flags that {@link readK3sValues} drops because they leave the network alone, each with all of its values. */
export function listHarmlessFlags(given: readonly K3sValue[]): ReadonlyMap<string, string> {
  const harmless = given.filter(
    (each) =>
      HARMLESS_K3S_FLAGS.has(each.key) ||
      (!isOfNetwork(each) && HARMLESS_ARGUMENT.test(argumentOf(each) ?? "")),
  );
  const flags = groupBy(harmless, (each) => nameOf(each).slice("--".length));
  return new Map([...flags].map(([name, same]) => [name, same.map(({ value }) => value).join("\n")]));
}

function isOfNetwork({ key }: K3sValue): boolean {
  return MODELLED_K3S_FLAGS.has(key) || KEPT_K3S_FLAGS.has(key);
}

/** `config` has a field of its own. */
function isOpaque(setting: K3sValue): boolean {
  return (
    !isOfNetwork(setting) && setting.key !== "config" && !HARMLESS_ARGUMENT.test(argumentOf(setting) ?? "")
  );
}

/** Returns `node-ip` for `--kubelet-arg=node-ip=10.0.0.1`; null for other flags. */
function argumentOf({ key, value }: K3sValue): string | null {
  return key.endsWith("-arg") ? (/^-*([a-z][a-z0-9-]*)=/.exec(value)?.[1] ?? null) : null;
}

function nameOf(setting: K3sValue): string {
  return `--${setting.key} ${argumentOf(setting) ?? ""}`.trimEnd();
}

/** Flags that set a node's addresses and interface. */
const OF_ADDRESSES = /(?:^|-)(?:config$|ip|iface|backend|address|server|servers|urls?|arg)(?:-|$)/;

/** The kubelet's `config` is a file with unknown contents, whatever its name. */
function mayNameAddress(setting: K3sValue): boolean {
  const argument = argumentOf(setting);
  return argument !== "config" && OF_ADDRESSES.test(argument ?? setting.key);
}

function asUnread({ key, unknownBecause = "", source }: K3sValue): K3sUnread {
  return { flag: key, why: unknownBecause, source };
}

/** Different values stay distinguishable even if they are incomplete. */
function asWritten({ key, value, source }: K3sValue): K3sValue {
  return { key, value, source };
}

/** All values of the modelled flags that have an IPv6 half. */
function findDualStack(known: readonly K3sValue[]): readonly K3sValue[] {
  const modelled = known.filter(({ key }) => MODELLED_K3S_FLAGS.has(key));
  const keys = new Set(
    modelled.filter(({ key, value }) => DUAL_FLAGS.has(key) && value.includes(":")).map(({ key }) => key),
  );
  return modelled.filter(({ key }) => keys.has(key));
}

/** Flags that take a value of either family, or one of both; https://docs.k3s.io/networking/basic-network-options, "Dual-stack". */
const DUAL_FLAGS: ReadonlySet<string> = new Set([
  "node-ip",
  "node-external-ip",
  "cluster-cidr",
  "service-cidr",
]);

function readServer(setting: K3sValue | null): Pick<K3sConfiguration, "server" | "serverSource"> {
  const server = mapped(setting, ({ value }) => value);
  return setting === null || server === null ? { server } : { server, serverSource: setting.source };
}

/** The last of a repeated flag wins, but in a list of addresses the first does. */
function placeFlags(known: readonly K3sValue[]): Pick<K3sConfiguration, "flagSources"> {
  const lists = known.filter(({ key, value }) => DUAL_FLAGS.has(key) && value.includes("."));
  const placed = [...known.filter(isOfNetwork), ...lists.toReversed()];
  if (placed.length === 0) return {};
  return { flagSources: Object.fromEntries(placed.map(({ key, source }) => [key, source])) };
}

function readRole(words: readonly K3sFlagWord[]): "server" | "agent" | null {
  for (const { text } of words) {
    if (text === "server" || text === "agent") return text;
    if (text.startsWith("-")) return null;
  }
  return null;
}

function values(settings: readonly K3sValue[], flag: string): readonly K3sValue[] {
  return settings.filter((setting) => setting.key === flag);
}

function last(settings: readonly K3sValue[], flag: string): K3sValue | null {
  return values(settings, flag).at(-1) ?? null;
}

function mapped<T>(setting: K3sValue | null, read: (setting: K3sValue) => T): T | null {
  return setting === null || setting.value === "" ? null : read(setting);
}

function commaList(text: string): string[] {
  return text
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

function readCidr(text: string): Prefix | null {
  return text.includes("/") ? parsePrefix(text) : null;
}

/** The first IPv4 value of a dual-stack list. IPv6 parts are in `dualStack`; anything else is unmodelled. */
function firstIPv4<T extends Ip | Prefix>(
  settings: readonly K3sValue[],
  parse: (text: string) => T | null,
  issues: Issue[],
): T | null {
  let found: T | null = null;
  for (const setting of settings) {
    for (const part of commaList(setting.value)) {
      const value = parse(part);
      if (value !== null) found ??= value;
      else if (!part.includes(":") || parseIpPrefix(part) === null)
        issues.push(say.unreadableValue(setting, part));
    }
  }
  return found;
}

function readBackend(setting: K3sValue | null, issues: Issue[]): FlannelBackend | null {
  if (setting === null) return null;
  const backend = FLANNEL_BACKENDS.find((each) => each === setting.value);
  if (backend === undefined) issues.push(say.unknownBackend(setting));
  return backend ?? null;
}
