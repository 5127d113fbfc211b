import { addTo, hasRole } from "#model/index.js";
import { covers, IPV4, IPV6, parseIpPrefix } from "#model/ip/index.js";
import { linkPattern } from "#model/software/index.js";
import {
  FACT_KINDS,
  FAILED_SETUP,
  type FactName,
  keyOfFact,
  type NetworkReading,
  type ObservedFact,
  subjectOf,
} from "./fact.js";
import {
  listPassingAddresses,
  type MovingParts,
  parseAddress,
  parseLink,
  parseNeighbour,
  parseRoute,
  parseRule,
  parseVlans,
} from "./parse-ip.js";
import { type ListeningPort, parseListeners } from "./parse-listeners.js";
import {
  parseDigest,
  parseFirewallLine,
  parseOptions,
  parseResolvConf,
  parseResolved,
  parseSysctl,
} from "./parse-settings.js";

/** The lines of an answer, by the heading of their part. */
export type ReadingParts = ReadonlyMap<string, readonly string[]>;

/** The interfaces of pods, guests and VPNs, and the VLANs that Proxmox VE makes for a guest. */
const OTHERS_LINKS = new RegExp(`${linkPattern("untracked", "trackedIfNamed")}|^vmbr\\d+v\\d+$`);

/**
 * Reads the answer to the host program's `network`; null if it is cut short. Everything in it becomes a fact, except what has a named
 * owner or is a counter. Each parser says what that is in its part.
 */
export function parseReading(answer: string, moving: MovingParts): NetworkReading | null {
  const parts = splitParts(answer);
  if (!parts.has("end")) return null;
  const facts = listFacts(parts, moving).filter(({ link }) => !OTHERS_LINKS.test(link));
  return {
    boot: parts.get("boot")?.[0] ?? "",
    facts: new Map(facts.map((fact) => [keyOfFact(fact), fact.value])),
    hasProtocols: !parts.has("busybox"),
    unread: FACT_KINDS.filter((kind) => parts.has(`unread ${kind}`)),
  };
}

/** Whether a reading leaves out this address or route, whatever its protocol. */
export function isLeftOut(fact: FactName, { addresses, networks }: MovingParts): boolean {
  const subject = parseIpPrefix(subjectOf(fact));
  const isOfPods = subject !== null && networks.some((network) => covers(network, subject));
  return isOfPods || OTHERS_LINKS.test(fact.link) || addresses.has(subjectOf(fact).replace(/\/.*/, ""));
}

/** Each part starts with a line of \001 and its heading. */
export function splitParts(answer: string): ReadingParts {
  const parts = new Map<string, string[]>();
  let heading = "";
  for (const line of answer.split("\n")) {
    if (line.startsWith("\u0001")) {
      heading = line.slice(1);
      parts.set(heading, parts.get(heading) ?? []);
    } else if (line.trim() !== "") addTo(parts, heading, line);
  }
  return parts;
}

/** The listeners of an answer. */
export function listListeners(parts: ReadingParts): readonly ListeningPort[] {
  return parseListeners({
    sockets: parts.get("listener") ?? [],
    groups: parts.get("cgroup") ?? [],
    clientPorts: parts.get("ports")?.[0] ?? "",
  });
}

/** Whether the host has an interface of pods, containers, guests or a VPN. */
export function hasOthersLinks(parts: ReadingParts): boolean {
  return (parts.get("link") ?? [])
    .flatMap(parseLink)
    .some(({ link }) => OTHERS_LINKS.test(link) && !hasRole(link, "fallback"));
}

function listFacts(parts: ReadingParts, moving: MovingParts): readonly ObservedFact[] {
  const lines = (heading: string): readonly string[] => parts.get(heading) ?? [];
  const passing = listPassingAddresses(lines("address"), moving);
  const options = parseOptions(lines("option"));
  // A bridge takes the MAC address of a port, which may be a guest's.
  const bridges = new Set(options.flatMap(({ link, name }) => (name === "stp_state" ? link : [])));
  return [
    ...lines("link")
      .flatMap(parseLink)
      .filter(({ link, name }) => name !== "address" || !bridges.has(link)),
    ...options,
    ...lines("failed").map((link) => ({ kind: "link", link, name: FAILED_SETUP, value: "failed" }) as const),
    ...parseVlans(lines("vlan")),
    ...lines("address").flatMap((line) => parseAddress(line, moving)),
    ...(
      [
        [4, IPV4],
        [6, IPV6],
      ] as const
    ).flatMap(([number, family]) => [
      ...lines(`route ${number}`).flatMap((line) =>
        parseRoute(line, family, { ...moving, addresses: passing }),
      ),
      ...lines(`rule ${number}`).flatMap((line) => parseRule(line, family)),
    ]),
    ...lines("neighbour").flatMap(parseNeighbour),
    ...lines("sysctl").flatMap(parseSysctl),
    ...parseResolvConf(lines("resolver")),
    ...parseResolved(lines("resolved")),
    ...lines("firewall").flatMap(parseFirewallLine),
    ...listListeners(parts),
    ...lines("file").flatMap(parseDigest),
  ];
}
