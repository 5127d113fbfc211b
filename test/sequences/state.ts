import type { HostName } from "./hosts.js";

/** One line for each thing that a host has, such as `route default via 10.7.0.1 dev eth0`. Equal lines may repeat. */
export type Facts = readonly string[];

/** The facts of the running hosts. */
export type SiteState = ReadonlyMap<HostName, Facts>;

/** Turns the output of `observe.sh` into facts, without what differs between two boots of the same files. */
export function parseFacts(output: string): Facts {
  const facts: string[] = [];
  const blocks: string[] = [];
  for (const line of output.split("\n")) {
    const [label = "", ...words] = line.trim().split(/\s+/);
    const text = words.join(" ");
    if (label === "file") facts.push(line.trimEnd());
    else if (label === "link") facts.push(...linkFact(text));
    else if (label === "address") facts.push(...addressFact(text));
    else if (label === "route" || label === "route6") facts.push(...routeFact(label, text));
    else if (label === "rule" || label === "rule6") facts.push(`${label} ${text.replace(/ proto \S+/, "")}`);
    else if (label === "unit") facts.push(`unit ${words[0]}`);
    else if (label === "nft") facts.push(...firewallFact(blocks, text));
    else if (text !== "") facts.push(`${label} ${text}`);
  }
  return facts;
}

/** A pod's veth gets a new name at each boot. */
function linkFact(text: string): Facts {
  const [, name = "", flags = "", mtu] = /^\d+: ([^:@]+)\S* <(.*?)> mtu (\d+)/.exec(text) ?? [];
  if (name.startsWith("veth")) return [];
  const master = / master \S+/.exec(text)?.[0] ?? "";
  return [`link ${name} mtu ${mtu} ${flags.split(",").includes("UP") ? "up" : "down"}${master}`];
}

function addressFact(text: string): Facts {
  const [, link, address = ""] = /^\d+: (\S+) inet6? (\S+)/.exec(text) ?? [];
  if (address.startsWith("fe80:")) return [];
  const flags = text.match(/ (?:dynamic|tentative|dadfailed|deprecated)\b/g) ?? [];
  return [`address ${address} dev ${link}${flags.join("")}`];
}

/** A route's protocol only says who added it. The table `local` follows from the addresses. */
function routeFact(label: string, text: string): Facts {
  if (/ table local\b|^fe80::\/64 /.test(text)) return [];
  return [`${label} ${text.replaceAll(/ (?:proto|pref|expires) \S+/g, "")}`];
}

/** `ufw reset` leaves its empty chains until the next boot. `ufw status` has its rules. */
const LEFT_BY_UFW = /ufw6?-|^nft table ip6? filter(?: chain [A-Z]+(?: type .* policy accept;)?)?$/;

/** Each rule is named with its table and chain. `blocks` has those that are open. */
function firewallFact(blocks: string[], text: string): Facts {
  if (text === "") return [];
  if (text === "}") {
    blocks.pop();
    return [];
  }
  if (text.endsWith("{")) blocks.push(text.slice(0, -2));
  const fact = `nft ${blocks.join(" ")}${text.endsWith("{") ? "" : ` ${text}`}`;
  return LEFT_BY_UFW.test(fact) ? [] : [fact];
}

/** Whether a fact starts with these whole words. */
export function has(facts: Facts | undefined, start: string): boolean {
  return facts?.some((fact) => `${fact} `.startsWith(`${start} `)) ?? false;
}

/** Takes out one fact for each in `others`. */
function without(facts: Facts, others: Facts): Facts {
  const rest = [...facts];
  for (const other of others) {
    const index = rest.indexOf(other);
    if (index >= 0) rest.splice(index, 1);
  }
  return rest;
}

/** Lines such as `s1: + route ...` for each host in both states. Facts that contain an `ignored` text are left out. */
export function differences(expected: SiteState, found: SiteState, ignored: readonly string[] = []): Facts {
  const counts = (fact: string): boolean => !isLeftover(fact) && !ignored.some((text) => fact.includes(text));
  return [...expected].flatMap(([host, before]) => {
    const after = found.get(host) ?? before;
    const lost = without(before, after).filter(counts);
    const gained = without(after, before).filter(counts);
    return [...lost.map((fact) => `${host}: - ${fact}`), ...gained.map((fact) => `${host}: + ${fact}`)];
  });
}

/** The state `now` without what a run changed, and with everything that has happened since. */
export function undo(
  run: { readonly before: SiteState; readonly after: SiteState },
  now: SiteState,
): SiteState {
  return new Map(
    [...now].map(([host, facts]) => {
      const before = run.before.get(host) ?? [];
      const after = run.after.get(host) ?? [];
      return [host, [...without(facts, without(after, before)), ...without(before, after)]];
    }),
  );
}

/** Only these hosts, and only the facts that pass. */
export function select(
  state: SiteState,
  hosts: readonly HostName[],
  passes: (fact: string) => boolean = () => true,
): SiteState {
  const chosen = [...state].filter(([host]) => hosts.includes(host));
  return new Map(chosen.map(([host, facts]) => [host, facts.filter(passes)]));
}

/** A lock or timer. These have a condition of their own, and are no differences. */
export function isLeftover(fact: string): boolean {
  return fact.startsWith("left ");
}

/** Something that no job changes, but an unloaded option may. */
export function isAttribute(fact: string): boolean {
  return fact.startsWith("attribute ");
}

export function isFile(fact: string): boolean {
  return fact.startsWith("file ");
}
