import { join } from "node:path";
import { openNetwork, type PlanResult } from "#commands/index.js";
import { type Host, type Snapshot, writeOutSnapshot } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import { type Files, withFiles } from "../builders/plan-files.js";

/** A config directory as its hosts would report it: every entry explicit, MAC addresses that no file contains, and no owners. */
export function collected(files: Files, tree = "before"): Snapshot {
  const opened = withFiles(files, (folder) =>
    openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }),
  );
  if (!opened.ok) throw new Error(opened.error.message);
  return mapHosts(writeOutSnapshot(opened.value.snapshot), ({ owners: _, ...host }) => ({
    ...host,
    links: host.links.map(real),
    neighbours: host.neighbours.map(real),
    fdb: host.fdb.map(real),
  }));
}

function real<T extends Pick<Host["links"][number], "mac">>(fact: T): T {
  const octets = fact.mac?.split(":").map((octet) => Number.parseInt(octet, 16));
  return octets === undefined ? fact : { ...fact, mac: mac([0x0a, ...octets.slice(1)]) };
}

/** The snapshot with each host changed. */
export function mapHosts(snapshot: Snapshot, change: (host: Host) => Host): Snapshot {
  return { ...snapshot, hosts: new Map([...snapshot.hosts].map(([id, host]) => [id, change(host)])) };
}

/** Edits each file whose path matches. */
export function editFiles(files: Files, paths: RegExp, edit: (text: string) => string): Files {
  return Object.fromEntries(
    Object.entries(files).map(([path, text]) => [path, paths.test(path) ? edit(text) : text]),
  );
}

/** The outcome of a plan that has to be proved. */
export function provedOf({ outcome }: Pick<PlanResult, "outcome">): Extract<PlanOutcome, { kind: "proved" }> {
  if (outcome.kind !== "proved") throw new Error(`expected a proved plan, found \`${outcome.kind}\``);
  return outcome;
}
