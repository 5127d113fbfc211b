import { GUESSED_SEGMENTS } from "#formats/fleet/index.js";
import { type ConfigurationTree, FORMAT_NAMES } from "#model/index.js";
import { type Ip, parseIpCidr } from "#model/ip/index.js";
import {
  compact,
  type DescribedFleet,
  listOf,
  mapOf,
  type Tree,
  type TreeMap,
  unlessEmpty,
} from "../fleet-file/described.js";
import { renameHosts } from "../fleet-file/follow-names.js";
import { joinConfiguration } from "../fleet-file/join-configuration.js";
import { joinDevices } from "../fleet-file/join-devices.js";
import { combineClusters, combineSegments, type GuessedPort } from "./combine-groups.js";
import type { DescribedRepository } from "./describe-repository.js";
import { addressesIn } from "./legs.js";
import { matchHosts } from "./match-hosts.js";
import { readCandidate } from "./read-candidate.js";

/** What a run over SSH has found. */
interface Measured {
  readonly fleet: DescribedFleet;
  /** By host, lines that start with its addresses. A checkout without snapshots has none. */
  readonly states: Readonly<Record<string, readonly string[]>>;
}

/**
 * Joins what config files suggest with what was measured. A measurement replaces the guess about the same host, gateway, port or
 * cluster. The hosts that only files describe stay, beside those that they were guessed to be with.
 */
export function combineFindings(
  files: DescribedRepository,
  found: Measured,
  tree: ConfigurationTree,
): DescribedFleet {
  const { guessed, measured, addresses } = agreeOnNames(files, found, tree);
  const seen = mapOf(measured.tree["hosts"]);
  const hosts = { ...seen };
  const unseen = new Set<string>();
  const places = new Map<string, GuessedPort>();
  for (const [name, value] of Object.entries(mapOf(guessed.tree["hosts"]))) {
    const [entry, known] = [mapOf(value), seen[name]];
    if (isDevice(entry)) {
      const rest = placeGateway(name, entry, { hosts, addresses, places });
      if (rest !== null) hosts[name] = rest;
    } else if (known === undefined || isDevice(known)) hosts[name] = entry;
    else hosts[name] = withOwnConfiguration(mapOf(known), entry);
    if (name in hosts && (known === undefined || hosts[name] === entry)) unseen.add(name);
  }
  const segments = combineSegments(guessed.tree, measured.tree, { unseen, places });
  const clusters = combineClusters(guessed.tree, measured.tree, unseen);
  const assumptions = listOf(guessed.tree["assumptions"]).filter(
    (text) => text !== GUESSED_SEGMENTS || unseen.size > 0,
  );
  const isGuessed = ([top = "", name = ""]: readonly string[]): boolean =>
    top === "hosts"
      ? unseen.has(name)
      : name in (top === "segments" ? segments : clusters) && !(name in mapOf(measured.tree[top]));
  return {
    tree: compact({
      ...measured.tree,
      hosts,
      segments: unlessEmpty(segments),
      clusters: unlessEmpty(clusters),
      assumptions,
    }),
    comments: [
      ...measured.comments.filter(({ path }) => !isGuessed(path)),
      ...guessed.comments.filter(({ path }) => isGuessed(path)),
    ],
    isFromFiles: true,
  };
}

/** A host that gave a login keeps its name. A device takes the name of the files that describe it. */
function agreeOnNames({ hosts, fleet }: DescribedRepository, found: Measured, tree: ConfigurationTree) {
  const seen = Object.entries(mapOf(found.fleet.tree["hosts"])).map(([name, entry]) => ({
    name,
    hostname: null,
    isDevice: isDevice(entry),
    addresses: addressesOf(name, mapOf(entry), found, tree),
  }));
  const pairs = matchHosts(seen, hosts).map((host, index) => ({ host, ...seen[index] }));
  const ofFiles = new Map<string, string>();
  const ofDevices = new Map<string, string>();
  for (const { host, name, isDevice: isSeenAsDevice } of pairs) {
    if (host === undefined || name === undefined || host.name === name) continue;
    if (isSeenAsDevice) ofDevices.set(name, host.name);
    else ofFiles.set(host.name, name);
  }
  const guessed = renameHosts(fleet, ofFiles);
  // A flake or hive selects a system by the host's name in the fleet.
  const unusable = hosts.flatMap(({ name, isDeclared }) => (isDeclared ? (ofFiles.get(name) ?? []) : []));
  const usable = {
    ...mapOf(guessed.tree["hosts"]),
    ...Object.fromEntries(unusable.map((name) => [name, {}])),
  };
  return {
    guessed: { ...guessed, tree: { ...guessed.tree, hosts: usable } as TreeMap },
    measured: renameHosts(found.fleet, ofDevices),
    addresses: new Map(seen.map(({ name, addresses }) => [ofDevices.get(name) ?? name, addresses])),
  };
}

function isDevice(entry: Tree): boolean {
  return "device" in mapOf(entry);
}

function addressesOf(
  name: string,
  entry: TreeMap,
  { states }: Measured,
  tree: ConfigurationTree,
): readonly Ip[] {
  if (isDevice(entry)) return parseAll(Object.values(mapOf(mapOf(entry["device"])["links"])).flatMap(listOf));
  const state = states[name];
  if (state !== undefined) return parseAll(state.flatMap((line) => /^\S+(?= on )/.exec(line) ?? []));
  const entries = listOf(entry["configuration"]).flatMap((one) =>
    FORMAT_NAMES.flatMap((dialect) =>
      dialect in mapOf(one) ? { dialect, path: String(mapOf(one)[dialect]) } : [],
    ),
  );
  const { configuration } = readCandidate(tree, { name, path: "", entries, os: "other", notes: [] });
  return addressesIn(configuration).map(({ ip }) => ip);
}

function parseAll(addresses: readonly Tree[]): readonly Ip[] {
  return addresses.flatMap((text) => parseIpCidr(String(text))?.address ?? []);
}

/** Copies are exact, so they give way only to NixOS modules, which are deployed from the operator's directory. */
function withOwnConfiguration(measured: TreeMap, guessed: TreeMap): TreeMap {
  const [copies, own] = [listOf(measured["configuration"]), listOf(guessed["configuration"])];
  const isNixos = guessed["os"] === "nixos";
  const isListed = own.some((entry) => JSON.stringify(copies).includes(JSON.stringify(entry)));
  const isTaken = isNixos === (measured["os"] === "nixos") && (isNixos || isListed || copies.length === 0);
  return own.length > 0 && isTaken
    ? { ...measured, configuration: joinConfiguration(own, copies) }
    : measured;
}

interface Placing {
  readonly hosts: Record<string, Tree>;
  readonly addresses: ReadonlyMap<string, readonly Ip[]>;
  /** Receives what has become of each port of a guessed gateway. */
  readonly places: Map<string, GuessedPort>;
}

/** Gives a guessed gateway's interfaces to those who were seen with their addresses. Returns what is left of it. */
function placeGateway(name: string, entry: TreeMap, { hosts, addresses, places }: Placing): TreeMap | null {
  const device = mapOf(entry["device"]);
  const links = { ...mapOf(device["links"]) };
  let owner: string | undefined;
  for (const [link, held] of Object.entries(links)) {
    const ips = parseAll(listOf(held));
    const holder = [...addresses].find(([, own]) => own.some((ip) => ips.includes(ip)))?.[0];
    if (holder === undefined) continue;
    owner ??= holder;
    places.set(`${name} ${link}`, { kind: "measured", host: holder });
    delete links[link];
  }
  if (owner === undefined) return name in hosts ? null : entry;
  if (Object.values(links).every((held) => listOf(held).length === 0)) return null;
  const known = mapOf(hosts[owner]);
  // A router with a login has shown all its addresses, so the others are another router's, whose routes are unknown.
  if (!isDevice(known)) return name in hosts ? null : { ...entry, device: { links } };
  const routes = Object.entries(mapOf(device["routes"])).filter(([, via]) => String(via) in links);
  const joined = joinDevices(known, { device: { links, routes: Object.fromEntries(routes) } });
  hosts[owner] = joined.entry;
  for (const [link, now] of joined.links)
    places.set(`${name} ${link}`, { kind: "moved", host: owner, link: now });
  return null;
}
