import {
  compareEdited,
  type EditObstacle,
  type Proposal,
  type TreeOverlay,
  withProposal,
} from "#formats/editing/index.js";
import type { ConfigurationFile, HostConfiguration } from "#model/index.js";
import { bareOperation } from "#model/index.js";
import { readFormat } from "#simulate/boot/index.js";
import type { HostAim } from "./host-aim.js";

/** One host's files while its DNS settings and sysctls are written. */
export interface HostDraft {
  readonly aim: HostAim;
  tree: TreeOverlay;
  /** The new texts of the resolver's own files, by their place on the host. */
  readonly resolver: Map<string, string>;
}

/** Keeps a proposal if the entry's interfaces, addresses and routes stay as they are. Otherwise returns what else would change. */
export function propose(draft: HostDraft, entry: ConfigurationFile, proposal: Proposal): EditObstacle | null {
  const source = { file: proposal[0]?.path ?? entry.path, line: 1, column: 1 };
  const tree = withProposal(draft.tree, proposal);
  if (tree === null) return { found: "settings that share a line", source };
  const error = readFormat(tree, entry).issues.find(({ severity }) => severity === "error");
  if (error !== undefined)
    return { found: `that the result would be invalid (${error.message.replace(/\.$/, "")})`, source };
  const [difference] = compareEdited(readNetwork(draft.tree, entry), [], readNetwork(tree, entry));
  if (difference !== undefined) return { found: `a side effect (${difference.text})`, source };
  draft.tree = tree;
  return null;
}

function readNetwork(tree: TreeOverlay, entry: ConfigurationFile): HostConfiguration {
  const read = readFormat(tree, entry);
  return { ...read, steps: read.steps.filter(({ operation }) => bareOperation(operation).kind !== "sysctl") };
}
