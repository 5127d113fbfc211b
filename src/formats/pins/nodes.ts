import { z } from "zod";

/** The file in a server's directory of a snapshot that lists the nodes of its cluster. */
export const NODES_FILE = "nodes.json";

/** Its content. */
export const nodesSchema = z.array(z.object({ name: z.string(), addresses: z.array(z.string()) }));

/** A Node object, with its internal addresses. */
export interface ListedNode {
  readonly name: string;
  readonly addresses: readonly string[];
}
