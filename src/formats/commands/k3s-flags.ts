import { type IPv4, type Prefix, parseIPv4, parsePrefix } from "#ip/index.js";
import {
  type FlannelBackend,
  type Ipv6Fact,
  type Issue,
  type K3sConfiguration,
  linkName,
  type Source,
} from "#model/index.js";
import { K3S_NETWORK_FLAGS, KEPT_K3S_FLAGS, KEPT_K3S_SWITCHES } from "./k3s-network-flags.js";

/** One word of a k3s command line, after the shell, systemd or YAML has taken its quotes off. */
export interface K3sFlagWord {
  readonly text: string;
  readonly source: Source;
  /** Why the word does not end where `text` ends (an expression that was not evaluated); missing where it is whole. */
  readonly unknownBecause?: string;
}

/** What a k3s command line says, and what of it is not understood. */
export interface K3sFlags {
  readonly k3s: K3sConfiguration;
  /** The IPv6 half of what a dual-stack cluster is told. */
  readonly ipv6: readonly Ipv6Fact[];
  readonly issues: readonly Issue[];
}

interface Setting {
  readonly flag: string;
  readonly value: string;
  readonly source: Source;
  readonly unknownBecause: string | null;
}

const SHORT_FLAGS: Readonly<Record<string, string>> = { i: "node-ip", s: "server" };
/** Flags that change the pod network in a way the model has no words for. */
const UNMODELLED_FLAGS: ReadonlySet<string> = new Set([
  "flannel-conf",
  "flannel-external-ip",
  "multi-cluster-cidr",
  "vpn-auth",
  "vpn-auth-file",
]);
const BACKENDS: readonly FlannelBackend[] = ["vxlan", "host-gw", "wireguard-native", "none"];
const BOOLEAN_FLAGS: ReadonlySet<string> = new Set(["cluster-init", ...KEPT_K3S_SWITCHES]);

/**
 * Reads the network flags of `k3s server` or `k3s agent`: `--flag value`, `--flag=value`, the short `-i` and `-s`, and the
 * words `server` and `agent`. The last of a repeated flag counts, `--tls-san` and `--node-ip` add up. Flags that say
 * nothing of the network are passed over; a value that is not understood is an `unmodelled` issue and leaves null.
 *
 * @example readK3sFlags([{ text: "--flannel-backend=host-gw", source }]).k3s.flannelBackend // "host-gw"
 * @see https://docs.k3s.io/cli/server
 */
export function readK3sFlags(words: readonly K3sFlagWord[]): K3sFlags {
  const issues: Issue[] = [];
  const settings = readSettings(words);
  for (const setting of settings.filter((each) => each.unknownBecause !== null)) {
    issues.push(unknownValue(setting));
  }
  for (const setting of settings.filter(
    (each) => UNMODELLED_FLAGS.has(each.flag) && each.value !== "false",
  )) {
    issues.push(unmodelledFlag(setting));
  }
  const known = settings.filter((each) => each.unknownBecause === null);
  const k3s: K3sConfiguration = {
    role: readRole(words),
    nodeIp: firstIPv4(values(known, "node-ip"), parseIPv4, issues),
    flannelBackend: readBackend(last(known, "flannel-backend"), issues),
    flannelLink: mapped(last(known, "flannel-iface"), (setting) => linkName(setting.value)),
    podCidr: firstIPv4(values(known, "cluster-cidr"), readCidr, issues),
    serviceCidr: firstIPv4(values(known, "service-cidr"), readCidr, issues),
    ...readServer(last(known, "server")),
    tlsSans: values(known, "tls-san").flatMap((setting) => commaList(setting.value)),
    isClusterInit: (last(known, "cluster-init")?.value ?? "false") !== "false",
    ...keepOthers(settings),
    ...placeFlags(known),
    source: words[0]?.source ?? { file: "", line: 1, column: 1 },
  };
  return { k3s, ipv6: known.flatMap(ipv6Facts), issues };
}

/** Flags that take a value of either family, or one of both; https://docs.k3s.io/networking/basic-network-options, "Dual-stack". */
const IPV6_KINDS: ReadonlyMap<string, Ipv6Fact["kind"]> = new Map([
  ["node-ip", "address"],
  ["node-external-ip", "address"],
  ["cluster-cidr", "route"],
  ["service-cidr", "route"],
]);

function ipv6Facts({ flag, value, source }: Setting): readonly Ipv6Fact[] {
  const kind = IPV6_KINDS.get(flag);
  if (kind === undefined) return [];
  const parts = commaList(value).filter((part) => part.includes(":"));
  return parts.map((text) => ({ link: null, kind, text, source }));
}

function readServer(setting: Setting | null): Pick<K3sConfiguration, "server" | "serverSource"> {
  const server = mapped(setting, ({ value }) => value);
  return setting === null || server === null ? { server } : { server, serverSource: setting.source };
}

/** As written, be the value whole or not: two that differ are told apart all the same. */
function keepOthers(settings: readonly Setting[]): Pick<K3sConfiguration, "otherSettings"> {
  const kept = settings.filter(({ flag }) => KEPT_K3S_FLAGS.has(flag));
  if (kept.length === 0) return {};
  return { otherSettings: kept.map(({ flag, value, source }) => ({ key: flag, value, source })) };
}

/** Of a repeated flag the last counts, but of a list of addresses the first. */
function placeFlags(known: readonly Setting[]): Pick<K3sConfiguration, "flagSources"> {
  const lists = known.filter(({ flag, value }) => IPV6_KINDS.has(flag) && value.includes("."));
  const placed = [...known.filter(({ flag }) => K3S_NETWORK_FLAGS.has(flag)), ...lists.toReversed()];
  if (placed.length === 0) return {};
  return { flagSources: Object.fromEntries(placed.map(({ flag, source }) => [flag, source])) };
}

function readRole(words: readonly K3sFlagWord[]): "server" | "agent" | null {
  for (const { text } of words) {
    if (text === "server" || text === "agent") return text;
    if (text.startsWith("-")) return null;
  }
  return null;
}

function readSettings(words: readonly K3sFlagWord[]): Setting[] {
  const settings: Setting[] = [];
  for (let index = 0; index < words.length; index++) {
    const word = words[index];
    const flag = word === undefined ? null : splitFlag(word);
    if (word === undefined || flag === null) continue;
    if (flag.value !== null) {
      settings.push({ ...flag, value: flag.value });
      continue;
    }
    if (BOOLEAN_FLAGS.has(flag.flag)) {
      settings.push({ ...flag, value: "true" });
      continue;
    }
    if (!K3S_NETWORK_FLAGS.has(flag.flag)) continue;
    index++;
    settings.push(settingOf(flag, words[index]));
  }
  return settings;
}

type Flag = Omit<Setting, "value"> & { readonly value: string | null };

function splitFlag(word: K3sFlagWord): Flag | null {
  const match = /^(--?)([A-Za-z][A-Za-z0-9-]*)(?:=([\s\S]*))?$/.exec(word.text);
  if (match === null) return null;
  const [, dashes = "", name = "", value] = match;
  const flag = dashes === "-" ? (SHORT_FLAGS[name] ?? name) : name;
  return { flag, value: value ?? null, source: word.source, unknownBecause: word.unknownBecause ?? null };
}

function settingOf(flag: Flag, word: K3sFlagWord | undefined): Setting {
  const missing = word === undefined ? "the command line ends after the flag" : null;
  return {
    flag: flag.flag,
    value: word?.text ?? "",
    source: word?.source ?? flag.source,
    unknownBecause: flag.unknownBecause ?? word?.unknownBecause ?? missing,
  };
}

function values(settings: readonly Setting[], flag: string): readonly Setting[] {
  return settings.filter((setting) => setting.flag === flag);
}

function last(settings: readonly Setting[], flag: string): Setting | null {
  return values(settings, flag).at(-1) ?? null;
}

function mapped<T>(setting: Setting | null, read: (setting: Setting) => T): T | null {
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

/** The first IPv4 value of a dual-stack list; its IPv6 parts are facts of their own, what is neither is unmodelled. */
function firstIPv4<T extends IPv4 | Prefix>(
  settings: readonly Setting[],
  parse: (text: string) => T | null,
  issues: Issue[],
): T | null {
  let found: T | null = null;
  for (const setting of settings) {
    for (const part of commaList(setting.value)) {
      const value = parse(part);
      if (value !== null) found ??= value;
      else if (!part.includes(":")) issues.push(unreadableValue(setting, part));
    }
  }
  return found;
}

function readBackend(setting: Setting | null, issues: Issue[]): FlannelBackend | null {
  if (setting === null) return null;
  const backend = BACKENDS.find((each) => each === setting.value);
  if (backend === undefined) issues.push(unknownBackend(setting));
  return backend ?? null;
}

function issue(code: string, setting: Setting, text: Pick<Issue, "message" | "hint">): Issue {
  return { code, severity: "unmodelled", source: setting.source, ...text };
}

function unknownValue(setting: Setting): Issue {
  return issue("k3s/unknown-value", setting, {
    message: `Expected a value for \`--${setting.flag}\`, found one that is not known from the files: ${setting.unknownBecause}.`,
    hint: "Write the value into the configuration, or state it in the fleet file.",
  });
}

function unmodelledFlag(setting: Setting): Issue {
  return issue("k3s/unmodelled-flag", setting, {
    message: `Expected a pod network that flannel sets up by itself, found \`--${setting.flag}\`, which is not modelled.`,
    hint: "Verdicts on the pod network of this host stay unknown; check them on the live cluster.",
  });
}

function unknownBackend(setting: Setting): Issue {
  return issue("k3s/unknown-backend", setting, {
    message: `Expected a flannel backend of \`vxlan\`, \`host-gw\`, \`wireguard-native\` or \`none\`, found \`${setting.value}\`.`,
    hint: "Use one of these backends; any other makes the pod network unknown.",
  });
}

function unreadableValue(setting: Setting, part: string): Issue {
  return issue("k3s/unreadable-value", setting, {
    message: `Expected an IPv4 address or network for \`--${setting.flag}\`, found \`${part}\`.`,
    hint: "Write a dotted quad, with a prefix length where a network is meant.",
  });
}
