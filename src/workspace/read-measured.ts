import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { parseMeasurement } from "#formats/measured/index.js";
import { type Issue, lastingIpv6, type Snapshot } from "#model/index.js";
import type { Measurement } from "#model/probes/index.js";
import { MAX_SNAPSHOT_BYTES, readNamedFile } from "./folder-tree.js";
import { sayOfMeasured } from "./messages.js";
import { parseSnapshotTime } from "./snapshot-time.js";

/** The measurement of a state, and any issues about a measurement that is rejected. */
export interface ReadMeasurement {
  /** null if this state has no measurement. */
  readonly measurement: Measurement | null;
  readonly issues: readonly Issue[];
}

/**
 * The measurement in a snapshot directory. A measurement of a different state is ignored and reported: it proves nothing about this
 * one.
 */
export function readMeasured(directory: string, snapshot: Snapshot): ReadMeasurement {
  const path = join(directory, MEASURED_FILE);
  if (!existsSync(path)) return { measurement: null, issues: [] };
  const text = readNamedFile(path, "measurement", MAX_SNAPSHOT_BYTES);
  if (!text.ok) return leaveOut(sayOfMeasured.unreadable(text.error.message));
  const parsed = parseMeasurement(text.value, MEASURED_FILE);
  if (!parsed.ok) return { measurement: null, issues: parsed.error.map(sayOfMeasured.damaged) };
  const measurement = parsed.value;
  const other = findOtherState(measurement, snapshot, parseSnapshotTime(basename(directory)));
  return other === null
    ? { measurement, issues: [] }
    : leaveOut(sayOfMeasured.otherState(measurement.at, other));
}

/** The name of the file beside the hosts of a snapshot. */
export const MEASURED_FILE = "measured.json";

function leaveOut(issue: Issue): ReadMeasurement {
  return { measurement: null, issues: [issue] };
}

/** Why a measurement does not belong to this state; null if it may. */
function findOtherState(
  { at, pairs: ipv4, ipv6 = [] }: Measurement,
  { hosts }: Snapshot,
  collectedMs: number | null,
): string | null {
  if (collectedMs !== null && Date.parse(at) < collectedMs) return sayOfMeasured.older;
  const pairs = [...ipv4, ...ipv6];
  const asked = new Set(pairs.map(({ to }) => to));
  for (const id of new Set(pairs.map(({ from }) => from))) {
    const host = hosts.get(id);
    if (host === undefined) return sayOfMeasured.otherHosts(id);
    // Every sender is also a target: at least one of its own addresses must still be present.
    const four = host.addresses.filter(({ scope }) => scope !== "host");
    const own = four.length > 0 || ipv6.length === 0 ? four : lastingIpv6(host.ipv6?.addresses);
    if (own.length > 0 && !own.some(({ ip }) => asked.has(ip))) return sayOfMeasured.otherAddresses(id);
  }
  return null;
}
