import { compact, listOf, mapOf, type Tree, type TreeMap } from "../fleet-file/described.js";

/** What has become of a guessed gateway's port: a machine was seen with its address, or it is another port of such a machine. */
export type GuessedPort =
  | { readonly kind: "measured"; readonly host: string }
  | { readonly kind: "moved"; readonly host: string; readonly link: string };

interface Guesses {
  /** The hosts and devices that only files describe. */
  readonly unseen: ReadonlySet<string>;
  /** By host and link. */
  readonly places: ReadonlyMap<string, GuessedPort>;
}

/** The measured segments. Each guessed port that nothing has replaced joins the segment in which its neighbours were seen. */
export function combineSegments(guessed: TreeMap, measured: TreeMap, guesses: Guesses): TreeMap {
  const { unseen } = guesses;
  const seen = portsBySegment(measured);
  const all = new Map(
    [...seen].map(([name, ports]) => [name, ports.filter((port) => !unseen.has(hostOf(port)))]),
  );
  for (const [name, ports] of portsBySegment(guessed)) {
    const anchors = ports.flatMap((port) => findSeen(port, seen, guesses) ?? []);
    for (const port of ports.flatMap((one) => whatIsLeft(one, guesses))) {
      const peer = anchors.find(({ guess }) => guess["vlan"] === port["vlan"]);
      const segment = (peer ?? anchors[0])?.segment ?? name;
      const placed = peer === undefined ? port : compact({ ...port, vlan: peer.port["vlan"] });
      all.set(segment, [...(all.get(segment) ?? []), placed]);
    }
  }
  return Object.fromEntries(
    [...all].flatMap(([name, ports]) => (ports.length === 0 ? [] : [[name, { ports }]])),
  );
}

function portsBySegment(tree: TreeMap): ReadonlyMap<string, readonly TreeMap[]> {
  const segments = Object.entries(mapOf(tree["segments"]));
  return new Map(segments.map(([name, segment]) => [name, listOf(mapOf(segment)["ports"]).map(mapOf)]));
}

/** A guessed port, unless a measurement has replaced it. */
function whatIsLeft(port: TreeMap, { unseen, places }: Guesses): readonly TreeMap[] {
  const place = places.get(keyOf(port));
  if (place === undefined) return unseen.has(hostOf(port)) ? [port] : [];
  return place.kind === "moved" ? [{ ...port, host: place.host, link: place.link }] : [];
}

/** Where a guessed port was seen. Its name may have been guessed too, so a host's only port stands for it. */
function findSeen(guess: TreeMap, seen: ReadonlyMap<string, readonly TreeMap[]>, { places }: Guesses) {
  const place = places.get(keyOf(guess));
  if (place?.kind === "moved") return undefined;
  const host = place?.host ?? hostOf(guess);
  const own = [...seen].flatMap(([segment, ports]) =>
    ports.filter((port) => hostOf(port) === host).map((port) => ({ segment, port, guess })),
  );
  return own.length === 1 ? own[0] : own.find(({ port }) => keyOf(port) === keyOf(guess));
}

/** The measured clusters, with the members that only files describe. A guessed cluster of which nothing was seen stays. */
export function combineClusters(guessed: TreeMap, measured: TreeMap, unseen: ReadonlySet<string>): TreeMap {
  const all = { ...mapOf(measured["clusters"]) };
  const listed = new Set(Object.values(all).flatMap(membersOf));
  for (const [name, cluster] of Object.entries(mapOf(guessed["clusters"]))) {
    const members = membersOf(cluster);
    const [key, same] =
      Object.entries(all).find(([, one]) => membersOf(one).some((host) => members.includes(host))) ?? [];
    if (key === undefined) {
      let free = name;
      for (let number = 2; free in all; number += 1) free = `${name}-${number}`;
      all[free] = cluster;
      continue;
    }
    const joined = { ...mapOf(same) };
    for (const role of ROLES) {
      const more = listOf(mapOf(cluster)[role]).filter(
        (one) => unseen.has(hostOf(one)) && !listed.has(hostOf(one)),
      );
      if (more.length > 0) joined[role] = [...listOf(joined[role]), ...more];
    }
    all[key] = joined;
  }
  return all;
}

const ROLES = ["servers", "agents"];

function membersOf(cluster: Tree): readonly string[] {
  return ROLES.flatMap((role) => listOf(mapOf(cluster)[role])).map(hostOf);
}

function hostOf(item: Tree): string {
  return String(mapOf(item)["host"] ?? item);
}

function keyOf(port: TreeMap): string {
  return `${port["host"]} ${port["link"]}`;
}
