import { filesOf, type HostStep, textOf } from "#apply/engine/index.js";
import {
  type CommandWords,
  type Host,
  isSameButSource,
  type Link,
  linkOf,
  routeKey,
  sha256Of,
} from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { type FactName, isAutomaticAddress, subjectOf, wordAfter } from "./fact.js";

/** What the plan does to one host. */
export interface PlannedChanges {
  /** Whether a proved step may change this fact. */
  readonly states: (fact: FactName) => boolean;
  /** The SHA-256 of each file that a confirmation writes; null if it removes the file. */
  readonly files: ReadonlyMap<string, string | null>;
}

/** A host before and after the proved phases. */
export interface PlannedEnds {
  readonly before: Host | undefined;
  readonly after: Host | undefined;
}

/**
 * The facts that a host's steps are about. The commands name most of them. The two states add what the kernel does by itself, such as
 * removing the routes over an address that is gone.
 */
export function findPlannedChanges(
  steps: readonly HostStep[],
  ends: PlannedEnds,
  writes: boolean,
): PlannedChanges {
  const commands = steps.flatMap(({ forward, revert }) => [...forward, ...revert]).flatMap(splitBatch);
  const subjects = new Set([...commands.flat(), ...listDiffering(ends)]);
  const links = listRearranged(commands, ends);
  const readdressed = new Set(
    commands.flatMap((words) => (objectOf(words) === "addr" || words[0] === "lease-renew" ? words : [])),
  );
  const sysctls = new Set(commands.flatMap(listSysctlNames));
  const hasNewSystem = steps.some(({ persist }) => persist.some(({ kind }) => kind === "nixos-system"));
  const hasGuarded = steps.some(({ guarded }) => guarded !== undefined);
  const names = (object: string, { link }: FactName, word: string): boolean =>
    commands.some(
      (words) => objectOf(words) === object && words.includes(link) && (word === "" || words.includes(word)),
    );
  const states = (fact: FactName): boolean => {
    if (links.has(fact.link)) return fact.kind !== "firewall";
    switch (fact.kind) {
      case "link":
        return fact.name === "mtu"
          ? subjects.has(`mtu ${fact.link}`) || names("link", fact, "mtu")
          : names("link", fact, "");
      case "option":
        return names("link", fact, "type");
      case "vlan":
        return names("vlan", fact, "");
      case "address":
        return isAutomaticAddress(fact) ? readdressed.has(fact.link) : subjects.has(subjectOf(fact));
      case "route":
      case "neighbour":
        return subjects.has(subjectOf(fact));
      case "rule":
        return (
          subjects.has(`rule ${subjectOf(fact)}`) ||
          commands.some((words) => wordAfter(words, "pref") === subjectOf(fact))
        );
      case "sysctl":
        return sysctls.has(lastWordOf(fact.name));
      case "resolver":
        // A lease brings servers and domains. Those of a guarded step reach the daemon with the files of a proved one.
        return hasGuarded || commands.some(([name]) => name === "lease-renew");
      case "file":
      case "firewall":
      case "listener":
        return hasNewSystem;
    }
  };
  return { states, files: writes ? listWritten(steps) : new Map() };
}

function splitBatch(words: CommandWords): readonly (readonly string[])[] {
  if (words[0] !== "ip-batch") return [words];
  return words
    .slice(1)
    .join(" ")
    .split(/ ?; ?/)
    .map((text) => ["ip", ...text.split(" ")]);
}

/** The `link` of `ip -6 link set`. */
function objectOf([program, ...words]: readonly string[]): string {
  const object = words.find((word) => !word.startsWith("-")) ?? "";
  return program === "ip" || program === "bridge" ? object.replace("address", "addr") : "";
}

function listDiffering({ before, after }: PlannedEnds): readonly string[] {
  const [old, now] = [describeHost(before), describeHost(after)];
  return [...old, ...now].flatMap(([key, subject]) => (old.has(key) && now.has(key) ? [] : subject));
}

/** The subjects of a host's facts, by a key that differs whenever the fact does. */
function describeHost(host: Host | undefined): ReadonlyMap<string, string> {
  const stacks = [host ?? [], host?.ipv6 ?? []].flat();
  return new Map([
    ...(host?.links ?? []).map(({ name, mtu }) => [`${name} ${mtu}`, `mtu ${name}`] as const),
    ...stacks.flatMap(({ addresses, routes, rules }, family) => [
      ...addresses.map(
        ({ link, ip, length }) => [`${link} ${ip}/${length}`, `${formatIp(ip)}/${length}`] as const,
      ),
      ...routes.map((route) => [routeKey(route), formatPrefix(route.destination)] as const),
      ...rules.map((rule) => [`${family} ${JSON.stringify(rule)}`, `rule ${rule.priority}`] as const),
    ]),
  ]);
}

/** The links that are created, deleted, switched on or off, or that join or leave another. All their settings move with that. */
function listRearranged(
  commands: readonly (readonly string[])[],
  { before, after }: PlannedEnds,
): ReadonlySet<string> {
  const named = commands
    .filter(
      (words) =>
        objectOf(words) === "link" &&
        words.some((word) => /^(?:add|del|delete|(?:no)?master|up|down)$/.test(word)),
    )
    .flatMap((words) => ["dev", "name", "master"].map((word) => wordAfter(words, word)));
  const layoutOf = (link: Link | null): unknown => link && [link.type, link.isUp, link.master, link.mac];
  const differing = [before, after]
    .flatMap((host) => host?.links ?? [])
    .filter(
      ({ name }) =>
        before && after && !isSameButSource(layoutOf(linkOf(before, name)), layoutOf(linkOf(after, name))),
    )
    .flatMap(({ name, master }) => [name, master ?? ""]);
  return new Set([...named, ...differing].filter((name) => name !== ""));
}

/** A value for `all` or `default` spreads to the links, and forwarding also switches redirects (net/ipv4/devinet.c). */
function listSysctlNames([program, ...words]: readonly string[]): readonly string[] {
  if (program !== "sysctl") return [];
  const name = lastWordOf(words.at(-1)?.replace(/=.*/, "") ?? "");
  return name.includes("forward")
    ? [name, "ip_forward", "forwarding", "force_forwarding", "accept_redirects"]
    : [name];
}

function lastWordOf(sysctl: string): string {
  return sysctl.slice(sysctl.lastIndexOf(".") + 1);
}

/** A guarded step may write the same file later, and its program may rewrite it. A journal has digests in place of texts. */
function listWritten(steps: readonly HostStep[]): ReadonlyMap<string, string | null> {
  const guarded = new Set(steps.flatMap((step) => step.guarded?.files ?? []).map(({ path }) => path));
  const files = steps.flatMap(({ persist }) => filesOf({ persist })).filter(({ path }) => !guarded.has(path));
  return new Map(
    files.map((file) => {
      const text = textOf(file);
      return [
        file.path,
        text === null ? null : (/^sha256:([0-9a-f]{64})$/.exec(text)?.[1] ?? sha256Of(text)),
      ];
    }),
  );
}
