import { rmSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { RunPhase } from "#apply/engine/index.js";
import { readCollected, renderWiring } from "#hosts/collect/index.js";
import { askHost, inParallel } from "#hosts/probe/index.js";
import {
  changeViews,
  err,
  type Host,
  type HostId,
  linkOf,
  ok,
  type Result,
  type Segment,
  type Snapshot,
  tryParseJson,
} from "#model/index.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { createFile } from "../store/durable-files.js";
import { type RunFolder, readRunFile } from "../store/run-folder.js";

interface Reader {
  /** Has what no host can report: the wiring, the devices, and who owns what. */
  readonly read: { readonly after: Snapshot };
  readonly hosts: OpenedHosts;
  readonly folder: RunFolder;
}

type Files = readonly (readonly [path: string, text: string])[];

const savedFiles = z.array(z.tuple([z.string(), z.string()]));

/** In the run's directory, for a controller that resumes the phase. */
const SAVED = "before-phase.json";

/** Collecting waits minutes for a silent host, and a rollback timer may be running. */
const GREETING = { script: ":", words: [], timeoutMs: 8000, openingMs: 8000 };

/** Stores the state of these hosts before a guarded phase, and returns it with the others as planned; null if it is not understood. */
export async function saveState(reader: Reader, asked: readonly HostId[]): Promise<Snapshot | null> {
  const { files } = await reader.hosts.collect(asked, []);
  const path = join(reader.folder.path, SAVED);
  rmSync(path, { force: true });
  createFile(path, JSON.stringify([...files]));
  return readOver(reader.read.after, [...files], reader.read.after.segments);
}

/** The stored state and the current one. A silent host is taken as it was, unless it is one of the phase: then the error lists it. */
export async function readAround(
  { read, hosts, folder }: Reader,
  { steps }: RunPhase,
  asked: readonly HostId[],
): Promise<Result<Readonly<Record<"before" | "now", Snapshot>>, readonly HostId[]>> {
  const awake = await inParallel(asked, 64, async (host) =>
    (await askHost(hosts.sessionOf, host, GREETING)).ok ? [host] : [],
  );
  const collected = await hosts.collect(awake.flat(), []);
  const whole = new Set(collected.hosts.flatMap(({ host, outcome }) => (outcome === "whole" ? host : [])));
  const changed = steps.map(({ host }) => host);
  const missing = changed.filter((host) => !whole.has(host));
  if (missing.length > 0) return err(missing);
  const saved = savedFiles.safeParse(tryParseJson(readRunFile(folder, SAVED) ?? ""));
  const before = saved.success ? readOver(read.after, saved.data, read.after.segments) : null;
  const now = before && readOver(before, [...collected.files], read.after.segments);
  return before === null || now === null ? err(changed) : ok({ before, now });
}

/** Replaces the hosts of `base` by those that were collected. A step may add or remove interfaces, so the files show which are wired. */
export function readOver(base: Snapshot, files: Files, wiring: readonly Segment[]): Snapshot | null {
  const parse = (segments: readonly Segment[]): Snapshot | null => {
    const reading = readCollected(
      { hosts: [], files: new Map([...files, ["wiring.json", renderWiring(segments)]]) },
      "",
    );
    return reading.ok ? reading.value.snapshot : null;
  };
  const bare = parse([]);
  const live = bare && parse(plug(wiring, bare.hosts));
  if (live === null) return null;
  const hosts = new Map([...base.hosts].map(([id, host]) => [id, replaceHost(host, live.hosts.get(id))]));
  const planned = new Set(wiring.map(({ id }) => id));
  return { hosts, segments: [...plug(wiring, hosts), ...live.segments.filter(({ id }) => !planned.has(id))] };
}

function plug(wiring: readonly Segment[], hosts: Snapshot["hosts"]): readonly Segment[] {
  return wiring.map(({ id, ports }) => ({
    id,
    ports: ports.filter((port) => {
      const host = hosts.get(port.host);
      return host !== undefined && linkOf(host, port.link) !== null;
    }),
  }));
}

/**
 * Learnt neighbours are left out: they would hide a host that no longer answers ARP. So is an address that a host has just made from an
 * advertisement: it answers only after duplicate address detection.
 */
function replaceHost(known: Host, live: Host | undefined): Host {
  if (live === undefined || live.addresses.length === 0) return known;
  const forgetful = changeViews(live, (view) => ({
    ...view,
    addresses: view.addresses.filter(({ dad, origin }) => dad !== "tentative" || origin === undefined),
    neighbours: view.neighbours.filter(
      ({ state, isProxy }) => isProxy || state === "permanent" || state === "noarp",
    ),
  }));
  return { ...forgetful, ...(known.owners && { owners: known.owners }) };
}
