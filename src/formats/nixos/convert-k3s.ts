import {
  checkK3sServer,
  findConfigFile,
  type K3sFlagWord,
  readK3sCommand,
  readK3sFlags,
} from "#formats/commands/index.js";
import { readK3s } from "#formats/k3s/index.js";
import { expandVariables } from "#formats/systemd/index.js";
import {
  emptyConfiguration,
  type HostConfiguration,
  type HostFacts,
  type Issue,
  type K3sConfiguration,
  type K3sStart,
  type K3sUnread,
  k3sLists,
  mergeConfigurations,
  unreadConfigFile,
} from "#model/index.js";
import {
  child,
  isUnknown,
  items,
  type NixFact,
  oneOrMore,
  optionOf,
  readBoolean,
  readText,
  reportUnmodelled,
} from "./fact.js";
import { pathOf } from "./text.js";
import type { Hole } from "./value.js";

/** `services.k3s`: role and addresses from its options, the rest from `extraFlags`. Returns null if k3s is not set or not enabled. */
export function convertK3s(
  root: NixFact,
  issues: Issue[],
  host: HostFacts | undefined,
): K3sConfiguration | null {
  const fact = child(root, "services", "k3s");
  const enable = child(fact, "enable");
  if (fact === null || (enable !== null && readBoolean(enable) === false)) return null;
  if (enable !== null && enable.value.kind === "unknown") isUnknown(enable);
  const flags = oneOrMore(child(fact, "extraFlags")).flatMap(flagWords);
  const file = readConfigFile(child(fact, "configPath"), host);
  const words = [...roleWords(fact), ...configWords(fact, file !== null), ...addressWords(fact), ...flags];
  const read = readK3sFlags(words);
  const start = startOf(fact, words);
  issues.push(...read.issues, ...(file?.issues ?? []));
  const address = child(fact, "serverAddr");
  const server = readText(address);
  const checked = checkK3sServer(address && { value: server ?? "", source: address.source });
  issues.push(...checked.issues);
  const k3s: K3sConfiguration = {
    ...read.k3s,
    role: read.k3s.role ?? (enable === null ? null : "server"),
    ...(address === null || server === null || server === "" ? {} : { server, serverSource: address.source }),
    isClusterInit: read.k3s.isClusterInit || readBoolean(child(fact, "clusterInit")) === true,
    ...k3sLists({ unread: [...(read.k3s.unread ?? []), ...checked.unread, ...findUnread(start, address)] }),
    start,
    source: fact.source,
  };
  return file === null ? k3s : mergeConfigurations([{ ...emptyConfiguration(), k3s }, file]).k3s;
}

/** A `configPath` in the config directory; empty if its own entry reads it. Nix copies it into the store without its drop-ins. */
function readConfigFile(given: NixFact | null, host: HostFacts | undefined): HostConfiguration | null {
  const path = given && pathOf(given.value);
  if (given === null || path === null || /^[/~<]/.test(path)) return null;
  const isListed = host?.entries?.some(
    (entry) => entry.dialect === "k3s" && `${path}/`.startsWith(`${entry.path}/`),
  );
  if (isListed) return emptyConfiguration();
  const { read } = given.reader.session;
  return read(path) === null ? null : readK3s({ read, list: () => [] }, path);
}

/** The environment file is not read: it usually contains the token, and is rarely in the config directory. */
function startOf(fact: NixFact, words: readonly K3sFlagWord[]): K3sStart {
  const file = child(fact, "environmentFile");
  return {
    configFile: findConfigFile(readK3sCommand(words).values),
    isServerFromEnvironment: false,
    missingEnvironment:
      file === null ? [] : [{ path: optionOf(file), isOptional: false, source: file.source }],
  };
}

function findUnread({ configFile }: K3sStart, address: NixFact | null): readonly K3sUnread[] {
  const why = address === null ? null : whyUnknown(address);
  return [
    ...(configFile === null ? [] : [unreadConfigFile(configFile)]),
    ...(address === null || why === null ? [] : [{ flag: "server", why, source: address.source }]),
  ];
}

function whyUnknown({ value }: NixFact): string | null {
  const unknown = value.kind === "string" ? value.holes[0]?.unknown : value;
  return unknown?.kind === "unknown" ? unknown.reason : null;
}

/** Only a string names a file that can be written to: a path and a derivation end up in the store. */
function configWords(fact: NixFact, isRead: boolean): readonly K3sFlagWord[] {
  const given = child(fact, "configPath");
  if (given === null) return [];
  const { value, source } = given;
  if (value.kind === "string" && value.holes.length === 0)
    return [{ text: `--config=${value.text}`, source }];
  if (!isRead) reportUnmodelled(given, "it is not a file in the config directory");
  return [
    { text: "--config=", source, unknownBecause: "`services.k3s.configPath` is a file in the Nix store" },
  ];
}

function roleWords(fact: NixFact): readonly K3sFlagWord[] {
  const role = child(fact, "role");
  const text = readText(role);
  return role === null || text === null ? [] : [{ text, source: role.source }];
}

/** Options that become flags before `extraFlags`; nixos/modules/services/cluster/rancher/default.nix. */
export const FLAG_OPTIONS: ReadonlyMap<string, string> = new Map([
  ["node-ip", "nodeIP"],
  ["node-external-ip", "nodeExternalIP"],
]);

function addressWords(fact: NixFact): readonly K3sFlagWord[] {
  return [...FLAG_OPTIONS].flatMap(([flag, option]) => {
    const given = child(fact, option);
    if (given === null) return [];
    const { value, source } = given;
    const why = whyUnknown(given);
    if (why !== null) return [{ text: `--${flag}=`, source, unknownBecause: why }];
    return value.kind === "string"
      ? expandVariables({ text: `--${flag}=${value.text}`, source }, NO_VARIABLES)
      : [];
  });
}

const NO_VARIABLES = (): undefined => undefined;

/** The words of one string: the unit's ExecStart splits it at blanks, and quotes hold them together; systemd.service(5). */
function flagWords(fact: NixFact): readonly K3sFlagWord[] {
  if (fact.value.kind === "list") return items(fact).flatMap(flagWords);
  const { value, source } = fact;
  if (isUnknown(fact)) return [{ text: "", source, unknownBecause: whyUnknown(fact) ?? "" }];
  if (value.kind !== "string") return [];
  return splitWords(value.text, value.holes).flatMap(({ text, hole }) =>
    hole === undefined
      ? expandVariables({ text, source }, NO_VARIABLES)
      : [{ text, source, unknownBecause: hole.unknown.reason }],
  );
}

interface Word {
  readonly text: string;
  readonly hole: Hole | undefined;
}

function splitWords(text: string, holes: readonly Hole[]): readonly Word[] {
  const words: Word[] = [];
  let current: string | null = null;
  let quote: string | null = null;
  let start = 0;
  const finish = (end: number): void => {
    const hole = holes.find(({ at }) => at >= start && at <= end);
    if (current !== null || hole !== undefined) words.push({ text: current ?? "", hole });
    current = null;
    start = end + 1;
  };
  for (let index = 0; index < text.length; index++) {
    const character = text.charAt(index);
    const isBlank = /\s/.test(character) || (character === "\\" && text.charAt(index + 1) === "\n");
    if (quote === null && isBlank) finish(index);
    else if (character === quote) quote = null;
    else if (quote === null && (character === '"' || character === "'")) {
      quote = character;
      current ??= "";
    } else current = (current ?? "") + character;
  }
  finish(text.length);
  return words;
}
