import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ListedNodes } from "#edit/change-file/index.js";
import { NODES_FILE, nodesSchema } from "#formats/pins/index.js";
import { type Fleet, tryParseJson, tryRead } from "#model/index.js";

/** The nodes that each cluster listed when a snapshot was taken. A cluster whose list is missing, damaged or empty is left out. */
export function readListedNodes(directory: string, { clusters }: Fleet): ListedNodes {
  const readOf = (host: string) => {
    const text = tryRead(() => readFileSync(join(directory, "hosts", host, NODES_FILE), "utf8"));
    return nodesSchema.safeParse(tryParseJson(text ?? "")).data ?? [];
  };
  return new Map(
    clusters.flatMap(({ name, servers }) => {
      const nodes = servers.map(({ host }) => readOf(host)).find(({ length }) => length > 0);
      return nodes === undefined ? [] : [[name, nodes] as const];
    }),
  );
}
