import { join } from "node:path";
import { closeToOthers } from "#disk/index.js";
import { copyOf, type HostSurvey } from "#hosts/discover/index.js";
import type { HostId } from "#model/index.js";

/** The copies of the files that not every user of their host may read, by their paths in the checkout. */
export function listPrivateCopies(surveys: Iterable<readonly [HostId, HostSurvey]>): readonly string[] {
  return [...surveys].flatMap(([host, { privateFiles = [] }]) => privateFiles.map((at) => copyOf(host, at)));
}

/** Leaves those copies to their owner. That includes unchanged ones, because git does not keep who may read a file. */
export function closeCopies(folder: string, paths: readonly string[]): void {
  for (const path of paths) closeToOthers(join(folder, path), folder);
}
