import {
  type Address,
  cached,
  everyStage,
  type Firewall,
  type Host,
  type Issue,
  type Link,
  type LinkType,
  linkOfSysctl,
  type Neighbour,
  type Operation,
  type OwnedPart,
  type Rule,
  type Segment,
  type StagedHost,
  type Sysctls,
  vlansKey,
  type WireguardLink,
} from "#model/index.js";
import { isPublicIp } from "#model/ip/index.js";
import { type FactsContext, FactWords, type Mention, word } from "./fact-words.js";
import type { FarFact, RoutesByNetwork } from "./far-routes.js";
import { narrowestAround } from "./fixed-networks.js";
import { eachClaim } from "./homes.js";
import { findLinkWords } from "./link-words.js";
import {
  buildFdbReader,
  buildNeighbourReader,
  buildRouteReader,
  describeFarRoute,
  type FieldKinds,
  type ListFacts,
  restFields,
} from "./list-facts.js";
import { isMacName, type Name, networkName } from "./names.js";
import { readOverlay, rowsText } from "./overlay-facts.js";
import { sourceNetworksOf } from "./source-networks.js";

/**
 * Describes a host in all its stages. Two hosts with the same key differ at most in the names homed on them and in the hosts that they
 * mention.
 */
export interface ClassFacts {
  readonly key: string;
  /** Its part in etcd, which no packet depends on. Empty if it has none. */
  readonly membership: string;
  readonly mentions: readonly Mention[];
  /** Its far routes, which the key leaves out. */
  readonly far: readonly FarFact[];
}

/** A host with what the fleet says about it. */
export interface PlacedHost {
  readonly host: StagedHost;
  readonly ports: readonly (Segment["ports"][number] & { readonly segment: string })[];
  readonly far: RoutesByNetwork;
}

/** Reads a fleet's hosts with all their stages. Data shared between a host's stages is read once. */
export function buildFactsReader(context: FactsContext): (host: PlacedHost, self: number) => ClassFacts {
  const readers = {
    routes: buildRouteReader(),
    neighbours: buildNeighbourReader(),
    fdb: buildFdbReader(),
    rules: buildRulesWriter(),
    address: buildAddressWriter(),
  };
  return ({ host, ports, far }, self) => {
    const words = new FactWords(context, self, findLinkWords(host, context.rules));
    const lists = new HostLists(words, readers, far);
    const stages = everyStage(host).map((stage) => lists.read(stage));
    const [claims, way] = [readClaims(context, host, self), wayText(words, host)];
    const key = [
      wiringText(words, ports),
      claims,
      way,
      rowsText(words, host.id),
      stages.join(";"),
      ...lists.texts,
    ].join("\n");
    const members = everyStage(host).map(({ etcdPeer, etcdMove }, stage) =>
      etcdPeer === undefined ? "" : `${stage} ${words.ordered(etcdPeer)} ${etcdMove?.isListed};`,
    );
    return { key, membership: members.join(""), mentions: lists.mentions, far: readFar(words, far, self) };
  };
}

function wiringText(words: FactWords, ports: PlacedHost["ports"]): string {
  return ports
    .map(
      ({ link, segment, followsHost, vlan }) =>
        `${words.link(link)}@${segment}${followsHost ? "~" : "#"}${vlan ?? 0}`,
    )
    .join(" ");
}

function readFar(words: FactWords, far: RoutesByNetwork, host: number): readonly FarFact[] {
  return [...far.values()].map((routes) => ({
    host,
    network: routes[0].destination,
    text: routes.map((route) => describeFarRoute(words, route)).join(";"),
  }));
}

/** How the host reached its stages. The stages show an operation's result, but not what it makes the host forget. */
function wayText(words: FactWords, { way }: StagedHost): string {
  if (way === undefined) return "";
  const operations = way.operations.map((operation) => operationText(words, operation));
  return `${way.left.length} ${way.starts.join()} ${operations.join(";")}`;
}

function operationText(words: FactWords, operation: Operation): string {
  const { kind } = operation;
  switch (kind) {
    case "neighbour-replace":
      return `${kind} ${entryText(words, operation.neighbour)}`;
    case "neighbour-delete":
      return `${kind} ${entryText(words, operation)} ${operation.isProxy}`;
    default: {
      const link = "link" in operation ? operation.link : null;
      return `${kind} ${typeof link === "string" ? words.link(link) : "-"}`;
    }
  }
}

function entryText(words: FactWords, entry: Pick<Neighbour, "link" | "ip">): string {
  return `${words.link(entry.link)} ${words.ordered(entry.ip)}`;
}

/** The host's own names: shared ones literally, the others by the network that contains them. */
function readClaims({ homes, fixed }: FactsContext, host: StagedHost, self: number): string {
  let text = "";
  const names = new Set<Name>();
  eachClaim(host, (name) => names.add(name));
  for (const network of homes.routedBy(self)) {
    names.add(networkName(network));
    text += isPublicIp(network.address) ? " public" : " private";
  }
  for (const name of names) {
    if (homes.homeOf(name) === null) text += ` ${name}`;
    else if (isMacName(name)) text += " mac";
    else text += ` in ${homes.placeInNetwork(name)} ${narrowestAround(fixed, name)}`;
  }
  return text;
}

/** Serialises rules. Those that name no host or link have the same text on every host, and hosts of one fleet often share the list. */
function buildRulesWriter(): (words: FactWords, rules: readonly Rule[]) => string {
  let last: { readonly rules: readonly Rule[]; readonly text: string } | null = null;
  return (words, rules) => {
    if (last?.rules === rules) return last.text;
    const text = rules.map((rule) => ruleText(words, rule)).join("\n");
    if (rules.every(({ from, to, incoming, outgoing }) => (from ?? to ?? incoming ?? outgoing) === null))
      last = { rules, text };
    return text;
  };
}

interface Readers {
  readonly routes: ReturnType<typeof buildRouteReader>;
  readonly neighbours: ReturnType<typeof buildNeighbourReader>;
  readonly fdb: ReturnType<typeof buildFdbReader>;
  readonly rules: (words: FactWords, rules: readonly Rule[]) => string;
  readonly address: (words: FactWords, address: Address, place: number) => string;
}

/** Reads the lists of one host's stages, each list once, and says which of them a stage has. */
class HostLists {
  readonly texts: string[] = [];
  readonly mentions: Mention[] = [];
  readonly #known = new Map<unknown, number>();
  readonly #items = new Map<Link | Address, number>();
  readonly #words: FactWords;
  readonly #readers: Readers;
  readonly #far: RoutesByNetwork;

  constructor(words: FactWords, readers: Readers, far: RoutesByNetwork) {
    this.#far = far;
    this.#words = words;
    this.#readers = readers;
  }

  read(host: Host): string {
    const {
      id: _,
      links,
      addresses,
      routes,
      rules,
      neighbours,
      fdb,
      sysctls,
      unmodelled,
      firewall,
      wireguard,
      overlay,
      ...rest
    } = host;
    const words = this.#words;
    const { numberOf } = words.context;
    const readLink = (link: Link): number =>
      cached(this.#items, link, () => numberOf(`link ${linkText(words, link)}`));
    const readAddress = (address: Address, place: number): number =>
      cached(this.#items, address, () => numberOf(`address ${this.#readers.address(words, address, place)}`));
    return [
      this.#once(links, () => links.map(readLink).join()),
      this.#once(addresses, () => addresses.map(readAddress).join()),
      this.#once(routes, (list) => this.#take(list, this.#readers.routes(words, routes, this.#far))),
      this.#once(rules, () => this.#readers.rules(words, rules)),
      this.#once(neighbours, (list) => this.#take(list, this.#readers.neighbours(words, neighbours))),
      this.#once(fdb, (list) => this.#take(list, this.#readers.fdb(words, fdb))),
      this.#once(sysctls, () => numberOf(`sysctls ${sysctlsText(words, sysctls)}`)),
      this.#once(unmodelled, () => unmodelled.map((issue) => issueText(words, issue)).join(";")),
      firewall && this.#once(firewall, () => firewallText(words, firewall)),
      wireguard && this.#once(wireguard, () => wireguardText(words, wireguard)),
      overlay &&
        this.#once(overlay, (list) =>
          this.#take(list, readOverlay(words.context.overlays, overlay, words.link(overlay.link))),
        ),
      restText(words, rest),
      sourceNetworksOf(host).map((network) => words.ordered(networkName(network))),
    ].join();
  }

  #once(list: unknown, read: (index: number) => string | number): number {
    const known = this.#known.get(list);
    if (known !== undefined) return known;
    const index = this.texts.length;
    this.#known.set(list, index);
    this.texts.push("");
    this.texts[index] = String(read(index));
    return index;
  }

  #take(list: number, { own, mentions }: ListFacts): string {
    for (const [fact, hosts] of mentions) {
      this.mentions.push({ fact: this.#words.context.numberOf(`${list} says ${fact}`), hosts });
    }
    return own;
  }
}

/** Only a command that deletes an address reads `promote_secondaries`, and the stages show what it did. */
function sysctlsText(words: FactWords, sysctls: Sysctls): string {
  const texts = [...sysctls]
    .filter(([key]) => !key.endsWith(".promote_secondaries"))
    .map(([key, value]) => {
      const link = linkOfSysctl(key);
      return `${link === null ? key : `${words.link(link)}${key.slice(key.lastIndexOf("."))}`}=${value}`;
    });
  return texts.sort().join();
}

/** Everything about a host besides its lists. Only the owner is omitted, because packets see only what it announces. */
function restText(
  words: FactWords,
  {
    etcdPeer: _peer,
    etcdMove: _move,
    etcdHealth: _,
    components: _components,
    cni: _cni,
    flannel: _flannel,
    dnsServers: _dnsServers,
    traffic: _traffic,
    ipv6: _ipv6,
    isIpv6View: _isIpv6View,
    resolver: _resolver,
    filter,
    owners,
    ...rest
  }: Omit<Host, ReadApart>,
): string {
  // Unknown firewalls are equivalent on all hosts: exchanging two hosts exchanges the questions put to them.
  const asked = filter === undefined ? "" : `filter ${filter.seesBridged}`;
  const announced = owners?.announced?.ip;
  const told = announced === undefined ? "" : words.ordered(announced);
  return `${asked} ${told} ${JSON.stringify(rest)}`;
}

type ReadApart = keyof OwnedPart | "id" | "sysctls" | "unmodelled" | "firewall" | "wireguard";

/** No frame carries `permanentMac`, except in a stage in which it is the link's `mac`. */
function linkText(
  words: FactWords,
  { name, master, type, mac, bridgeVlans, permanentMac: _own, source: _, ...rest }: Link,
): string {
  const ends = `${typeText(words, type)} ${mac === null ? "-" : words.ordered(mac)}`;
  return `${words.link(name)} ${words.link(master)} ${ends} ${vlansKey(bridgeVlans)} ${JSON.stringify(rest)}`;
}

function typeText(words: FactWords, type: LinkType): string {
  if (type.kind === "ethernet" || type.kind === "loopback") return type.kind;
  if (type.kind === "vlan") return JSON.stringify({ ...type, lower: words.link(type.lower) });
  if (type.kind !== "vxlan") return JSON.stringify(type);
  return JSON.stringify({
    ...type,
    lower: words.link(type.lower),
    local: type.local && words.ordered(type.local),
  });
}

const ADDRESS_FIELDS: FieldKinds<Address> = {
  link: "worded",
  ip: "name",
  length: "rest",
  peer: "name",
  broadcast: "name",
  scope: "rest",
  isSecondary: "rest",
  hasNoPrefixRoute: "rest",
  origin: "rest",
  dad: "rest",
  isDeprecated: "rest",
  source: "origin",
};

/** Serialises addresses. Fields other than names often equal those at the same position in the previous list. */
function buildAddressWriter(): Readers["address"] {
  const keys = restFields<Address>(ADDRESS_FIELDS);
  const last: { readonly address: Address; readonly text: string }[] = [];
  const restOf = (address: Address, place: number): string => {
    const known = last[place];
    if (known !== undefined && keys.every((key) => known.address[key] === address[key])) return known.text;
    const text = JSON.stringify(keys.map((key) => address[key]));
    last[place] = { address, text };
    return text;
  };
  return (words, address, place) => {
    const ends = [address.ip, address.peer, address.broadcast];
    const names = ends.map((end) => (end === null ? "-" : words.ordered(end)));
    return `${names.join(" ")} ${words.link(address.link)} ${restOf(address, place)}`;
  };
}

function ruleText(words: FactWords, { from, to, incoming, outgoing, ...rest }: Rule): string {
  const ends = [from, to].map((end) => (end === null ? "-" : words.ordered(networkName(end))));
  return `${ends.join(" ")} ${words.link(incoming)} ${words.link(outgoing)} ${JSON.stringify(rest)}`;
}

function issueText(words: FactWords, { code, lease }: Issue): string {
  if (lease === undefined) return word(code);
  const routes = lease.routes.map(
    ({ table, destination, metric }) => `${table} ${words.ordered(networkName(destination))} ${metric}`,
  );
  return `${lease.kind} ${lease.isTried} ${words.link(lease.link)} ${JSON.stringify(lease.networkRule)} ${routes.join(" ")}`;
}

function firewallText(words: FactWords, firewall: Firewall): string {
  const { shape = "", names = [] } = words.context.rules.get(firewall) ?? {};
  return `${words.context.numberOf(shape)} ${names.map((name) => words.ordered(name)).join(" ")}`;
}

/** Its key makes such a host unique, and so are the hosts that it names. */
function wireguardText(words: FactWords, links: readonly WireguardLink[]): string {
  const names = links
    .flatMap(({ peers }) => peers)
    .flatMap(({ endpoint, allowed }) => [
      ...allowed.map(networkName),
      ...(endpoint === null || endpoint === "ipv6" ? [] : [endpoint.address]),
    ]);
  return `${JSON.stringify(links)} ${names.map((name) => words.ordered(name)).join(" ")}`;
}
