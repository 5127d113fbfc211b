import type { ListedNode } from "#formats/pins/index.js";
import {
  FLANNEL_ANNOTATION_PREFIX,
  FLANNEL_ANNOTATIONS,
  FLANNEL_BACKENDS,
  FLANNEL_FLAGS,
  type FlannelDaemonSet,
  type FlannelFlags,
  type FlannelNode,
  type FlannelObjects,
  isFlannelPattern,
  isSameValue,
  OWN_NODE_ADDRESS,
  tryParseJson,
} from "#model/index.js";

/** A line of `host/read/flannel.sh`: its plain words, and the text in quotes at its end. */
interface Line {
  readonly kind: string;
  readonly words: readonly string[];
  /** null if there is none, or it has escapes that only Go knows. */
  readonly text: string | null;
}

/** Parses the output of `host/read/flannel.sh`. Returns null unless all objects were read. Never throws on any input. */
export function parseFlannel(stdout: string): FlannelObjects | null {
  const lines = stdout.trimEnd().split("\n").map(parseLine);
  if (lines.at(-1)?.kind !== "end" || lines.some(({ kind }) => kind === "failed")) return null;
  const nodes = sections(lines, "node").flatMap(readNode);
  const [first, ...others] = sections(lines, "daemonset").map((own) => readDaemonSet(own, lines));
  if (first === undefined) return { nodes };
  // Older manifests have one DaemonSet for each architecture. Which of them runs on a node is not read.
  const { flags, ...rest } = first;
  const agree = others.every(
    (other) => other.namespace === first.namespace && isSameValue(other.flags, flags),
  );
  return { daemonSet: agree ? first : rest, nodes };
}

/** All Nodes in the same output, with their internal addresses. */
export function parseNodes(stdout: string): readonly ListedNode[] {
  return stdout
    .split("\n")
    .map(parseLine)
    .flatMap(({ kind, words: [name, ...addresses] }) =>
      kind === "node" && name !== undefined ? { name, addresses } : [],
    );
}

function parseLine(line: string): Line {
  const quote = line.indexOf('"');
  const [kind = "", ...words] = (quote === -1 ? line : line.slice(0, quote)).trim().split(" ");
  const text = quote === -1 ? null : tryParseJson(line.slice(quote));
  return { kind, words, text: typeof text === "string" ? text : null };
}

/** Each line of this kind, with those that follow it. */
function sections(lines: readonly Line[], kind: string): readonly (readonly Line[])[] {
  const starts = lines.flatMap((line, index) => (line.kind === kind ? index : []));
  return starts.map((start, index) => lines.slice(start, starts[index + 1]));
}

/** Empty for a Node on which flannel has never run. */
function readNode([head, ...lines]: readonly Line[]): readonly FlannelNode[] {
  const [name, ...addresses] = head?.words ?? [];
  const own = lines.filter(({ kind }) => kind === "annotation");
  if (name === undefined || own.length === 0) return [];
  const annotations = FLANNEL_ANNOTATIONS.flatMap((key) => {
    const text = own.find(({ words }) => words[0] === FLANNEL_ANNOTATION_PREFIX + key)?.text;
    return text ? [[key, text] as const] : [];
  });
  return [{ name, addresses, annotations: Object.fromEntries(annotations) }];
}

function readDaemonSet(own: readonly Line[], all: readonly Line[]): FlannelDaemonSet {
  const [namespace = "", name = "", labels = ""] = own[0]?.words ?? [];
  const volumes = own.flatMap(({ kind, words }) => (kind === "volume" ? words : []));
  const [configMap, type, ...options] =
    all.find(({ kind, words }) => kind === "net-conf" && volumes.includes(words[0] ?? ""))?.words ?? [];
  const backend = FLANNEL_BACKENDS.find(
    (each) => each === (type === "wireguard" ? "wireguard-native" : type),
  );
  const mtu = Number(/\bmtu=(\d{2,5})$/.exec(options.join(" "))?.[1]);
  const flags = readFlags(own, readVariables(own, all));
  return {
    namespace,
    name,
    selector: labels.replace(/,$/, ""),
    ...(flags && { flags }),
    ...(configMap !== undefined && { configMap }),
    ...(backend && { backend }),
    ...(mtu > 0 && { mtu }),
    ...(options.includes("direct") && { routesDirectly: true }),
    ...(options.includes("ipv6") && { enablesIpv6: true }),
  };
}

/** The container's environment, as far as it was printed. null stands for a value that is not known. */
function readVariables(own: readonly Line[], all: readonly Line[]): ReadonlyMap<string, string | null> {
  const variables = new Map<string, string | null>();
  for (const { kind, words, text } of own) {
    const [name = "", ...source] = words;
    if (kind === "env") variables.set(name, text);
    // A pod in the host's network has the node's address.
    if (kind === "field")
      variables.set(name, /^status\.(?:host|pod)IP$/.test(source.join()) ? OWN_NODE_ADDRESS : null);
    if (kind === "ref") {
      const value = all.find((line) => line.kind === "value" && isSameValue(line.words, source));
      variables.set(name, value?.text ?? null);
    }
  }
  return variables;
}

/** null if any value is not known. A variable counts only for a flag that the command line lacks; coreos/pkg, flagutil/env.go. */
function readFlags(own: readonly Line[], variables: ReadonlyMap<string, string | null>): FlannelFlags | null {
  const words = own.flatMap(({ kind, text }) => (kind === "word" ? [text] : []));
  if (words.includes(null) || own.some(({ kind }) => kind === "opaque")) return null;
  const flags: Record<string, readonly string[]> = {};
  for (const flag of FLANNEL_FLAGS) {
    const given = valuesOf(flag, words).map((value) => expand(value, variables));
    const variable = variables.get(`FLANNELD_${flag.toUpperCase().replaceAll("-", "_")}`);
    const values = given.length > 0 || variable === undefined ? given : [variable];
    const known = values.filter((value) => value !== null).filter((value) => !value.includes("$("));
    if (known.length < values.length || (flag === "iface-regex" && !known.every(isFlannelPattern)))
      return null;
    if (known.some((value) => value !== "")) flags[flag] = known.filter((value) => value !== "");
  }
  return flags;
}

/** Go takes `-flag` and `--flag`, with the value after `=` or in the next word. */
function valuesOf(flag: string, words: readonly (string | null)[]): readonly string[] {
  return words.flatMap((word, index) => {
    const [, name, value] = /^--?([a-z0-9-]+)(?:=(.*))?$/s.exec(word ?? "") ?? [];
    return name === flag ? (value ?? words[index + 1] ?? []) : [];
  });
}

/** The kubelet replaces `$(NAME)` in arguments. */
function expand(value: string, variables: ReadonlyMap<string, string | null>): string | null {
  const name = /^\$\((\w+)\)$/.exec(value)?.[1];
  return name === undefined ? value : (variables.get(name) ?? null);
}
