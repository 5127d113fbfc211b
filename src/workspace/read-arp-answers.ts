import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseArpAnswers } from "#formats/measured/index.js";
import { err, type Failure, failureOfIssues, ok, type Result } from "#model/index.js";
import type { ArpAnswers } from "#model/probes/index.js";
import { readNamedFile } from "./folder-tree.js";

/** The name of the file beside the hosts of a snapshot. */
export const ARP_FILE = "arp.json";

/** The ARP replies recorded with the snapshot; undefined if no requests were sent. */
export function readArpAnswers(directory: string): Result<ArpAnswers | undefined, Failure> {
  const path = join(directory, ARP_FILE);
  if (!existsSync(path)) return ok(undefined);
  const text = readNamedFile(path, "measurement");
  if (!text.ok) return text;
  const parsed = parseArpAnswers(text.value, ARP_FILE);
  return parsed.ok ? parsed : err(failureOfIssues(parsed.error, directory));
}
