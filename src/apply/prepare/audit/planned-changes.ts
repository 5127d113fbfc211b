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
  /** Whether the plan knows this address as the host's own, and not as one that an election gives it. */
  readonly isStatic: (fact: FactName) => boolean;
  /** The addresses and routes that a command adds, and that the host has at the plan's end. A route has only its destination and gateway. */
  readonly added: readonly FactName[];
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
  const { links, masters } = listRearranged(commands, ends);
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
  const isOfLayout = (fact: FactName): boolean =>
    links.has(fact.link)
      ? fact.kind !== "firewall"
      : masters.has(fact.link) &&
        (["link", "option", "vlan"].includes(fact.kind) || isAutomaticAddress(fact));
  const states = (fact: FactName): boolean => {
    if (isOfLayout(fact)) return true;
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
        return hasNewSystem || sysctls.has(withoutPlace(fact.name));
      case "resolver":
        // A lease brings servers and domains. Those of a guarded step reach the daemon with the files of a proved one.
        return hasGuarded || hasNewSystem || commands.some(([name]) => name === "lease-renew");
      case "file":
      case "firewall":
      case "listener":
        return hasNewSystem;
    }
  };
  const own = (ends.before?.addresses ?? []).filter(
    ({ ip, source }) => source !== null && !ends.before?.elected?.some((each) => each.ip === ip),
  );
  const isStatic = ({ name }: FactName): boolean =>
    own.some(({ ip, length }) => `${formatIp(ip)}/${length}` === name);
  return {
    states,
    isStatic,
    // `ends.after` is the state after the proved phases, and a guarded step may remove what those have added.
    added: hasGuarded ? [] : listAdded(steps, ends.after),
    files: writes ? listWritten(steps) : new Map(),
  };
}

function listAdded(steps: readonly HostStep[], after: Host | undefined): readonly FactName[] {
  const adding = steps
    .flatMap(({ forward }) => forward)
    .flatMap(splitBatch)
    .filter((words) => words.some((word) => /^(?:add|append|replace)$/.test(word)));
  const isAdded = (object: string, ...named: readonly string[]): boolean =>
    adding.some((words) => objectOf(words) === object && named.every((word) => words.includes(word)));
  return [after ?? [], after?.ipv6 ?? []].flat().flatMap(({ addresses, routes }) => [
    ...addresses
      .map(({ link, ip, length }): FactName => ({ kind: "address", link, name: `${formatIp(ip)}/${length}` }))
      .filter(({ link, name }) => isAdded("addr", link, name) && !name.startsWith("fe80:")),
    ...routes.flatMap(({ destination, gateway, link, protocol }): readonly FactName[] => {
      if (gateway === null || !["boot", "static"].includes(protocol)) return [];
      const [to, via] = [formatPrefix(destination), formatIp(gateway)];
      const isNamed =
        isAdded("route", to, via) || (destination.length === 0 && isAdded("route", "default", via));
      return isNamed && !via.startsWith("fe80:")
        ? [{ kind: "route", link: link ?? "", name: `${to} via ${via}` }]
        : [];
    }),
  ]);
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

/**
 * `links` are created, deleted, switched on or off, or join or leave another, and all their settings move with that. `masters` gain or
 * lose a port.
 */
function listRearranged(
  commands: readonly (readonly string[])[],
  { before, after }: PlannedEnds,
): Readonly<Record<"links" | "masters", ReadonlySet<string>>> {
  const moving = commands.filter(
    (words) =>
      objectOf(words) === "link" &&
      words.some((word) => /^(?:add|del|delete|(?:no)?master|up|down)$/.test(word)),
  );
  const layoutOf = (link: Link | null): unknown => link && [link.type, link.isUp, link.master, link.mac];
  const differing = [before, after]
    .flatMap((host) => host?.links ?? [])
    .filter(
      ({ name }) =>
        before && after && !isSameButSource(layoutOf(linkOf(before, name)), layoutOf(linkOf(after, name))),
    );
  const namesOf = (names: readonly string[]): ReadonlySet<string> =>
    new Set(names.filter((name) => name !== ""));
  return {
    links: namesOf([
      ...moving.flatMap((words) => [wordAfter(words, "dev"), wordAfter(words, "name")]),
      ...differing.map(({ name }) => name),
    ]),
    masters: namesOf([
      ...moving.map((words) => wordAfter(words, "master")),
      ...differing.map(({ master }) => master ?? ""),
    ]),
  };
}

/** A value for `all` or `default` spreads to the links, and forwarding also switches redirects (net/ipv4/devinet.c). */
function listSysctlNames([program, ...words]: readonly string[]): readonly string[] {
  if (program !== "sysctl") return [];
  const name = withoutPlace(words.at(-1)?.replace(/=.*/, "") ?? "");
  const followers = ["ip_forward", "forwarding", "force_forwarding", "accept_redirects"];
  return [name, ...(name.includes("forward") ? followers.map((last) => name.replace(/\w+$/, last)) : [])];
}

/** `net.ipv4.rp_filter` for `net.ipv4.conf.eth0.rp_filter`. */
function withoutPlace(sysctl: string): string {
  return sysctl.replace(/\.(?:conf|neigh)\..*\./, ".");
}

/** A guarded step may write the same file later, and its program may rewrite it. A journal has digests in place of texts. */
function listWritten(steps: readonly HostStep[]): ReadonlyMap<string, string | null> {
  const guarded = new Set(steps.flatMap((step) => step.guarded?.files ?? []).map(({ path }) => path));
  const files = steps.flatMap(({ persist }) => filesOf({ persist })).filter(({ path }) => !guarded.has(path));
  return new Map(
    files.map((file) => {
      const text = textOf(file);
      if ("written" in file && file.written !== undefined) return [file.path, file.written];
      return [
        file.path,
        text === null ? null : (/^sha256:([0-9a-f]{64})$/.exec(text)?.[1] ?? sha256Of(text)),
      ];
    }),
  );
}
