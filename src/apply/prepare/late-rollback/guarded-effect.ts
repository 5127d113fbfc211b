import {
  type Address,
  inFamily,
  type Link,
  linkName,
  type Operation,
  operation,
  type Route,
} from "#model/index.js";
import { familyOf, formatIp, IPV4, IPV6, parseIpCidr, parseIpPrefix, prefixKey } from "#model/ip/index.js";

/** What guarded steps have done to a host's links, addresses and routes. */
export interface GuardedEffect {
  /** Undoes it for links and addresses. */
  readonly rollback: readonly Operation[];
  /** Whether those steps have added or changed this. */
  readonly isOwn: (item: Link | Address | Route) => boolean;
}

/** Reads the lines `removes FACT` and `restores FACT` of the answers to `recall`; host/3-facts.sh has the facts. Ignores any other line. */
export function parseGuardedEffect(answer: string): GuardedEffect {
  const lines = answer.split("\n").map((line) => line.split("\t"));
  const factsOf = (deed: string, kind: string): readonly (readonly string[])[] =>
    lines.filter((words) => words[0] === deed && words[1] === kind).map((words) => words.slice(2));
  const added = factsOf("removes", "2").flatMap(parseAddress);
  const own = new Set([
    ...factsOf("removes", "1").map(([name]) => `link ${name}`),
    ...added.map(keyOf),
    ...factsOf("removes", "5").flatMap(parseDestination),
  ]);
  const onAddress = (kind: "address-add" | "address-delete", address: Address): Operation =>
    inFamily(kind === "address-add" ? { kind, address } : { kind, ...address }, familyOf(address.ip));
  return {
    rollback: [
      ...added.map((address) => onAddress("address-delete", address)),
      ...factsOf("restores", "1").flatMap(restoreLink),
      ...factsOf("restores", "2")
        .flatMap(parseAddress)
        .map((address) => onAddress("address-add", address)),
    ],
    isOwn: (item) => own.has(keyOf(item)),
  };
}

function keyOf(item: Link | Address | Route): string {
  if ("name" in item) return `link ${item.name}`;
  return "ip" in item ? `address ${item.link} ${formatIp(item.ip)}` : `route ${prefixKey(item.destination)}`;
}

function parseAddress([link = "", text = ""]: readonly string[]): readonly Address[] {
  const cidr = parseIpCidr(text);
  return cidr === null
    ? []
    : [operation.address({ link: linkName(link), ip: cidr.address, length: cidr.length })];
}

/** The destination is the first word that is one: the family and the type of the route come before it. */
function parseDestination(words: readonly string[]): readonly string[] {
  const family = words[0] === "-6" ? IPV6 : IPV4;
  const [destination] = words.flatMap(
    (word) => parseIpPrefix(word.includes(":") && !word.includes("/") ? `${word}/128` : word, family) ?? [],
  );
  return destination === undefined ? [] : [`route ${prefixKey(destination)}`];
}

function restoreLink([name = "", state, mtu, master = "-"]: readonly string[]): readonly Operation[] {
  const link = linkName(name);
  if (state === "-") return [{ kind: "link-delete", link }];
  return [
    { kind: "link-master", link, master: master === "-" ? null : linkName(master) },
    { kind: "link-mtu", link, mtu: Number(mtu) },
    { kind: state === "up" ? "link-up" : "link-down", link },
  ];
}
