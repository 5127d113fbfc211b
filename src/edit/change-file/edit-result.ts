import type { FleetHost, HostId } from "#model/index.js";
import type { ChangeDetails, Network } from "#simulate/boot/index.js";
import type { HostRefusal } from "./edit-hosts.js";
import type { ConfigurationEdit } from "./listed-edits.js";

/** One file before and after, with its secrets: it has to be a working file. */
export interface FileEdit {
  /** Relative to the config directory. */
  readonly path: string;
  readonly before: string;
  readonly after: string;
  /** Missing if the file is only changed. `before` of a created file is empty, and so is `after` of a deleted one. */
  readonly status?: "created" | "deleted";
}

/** The edits that one host's files need. */
export interface EditedHost {
  readonly host: FleetHost;
  readonly edits: readonly ConfigurationEdit[];
  /** Rules of its firewall are edited. */
  readonly hasRuleEdits?: true;
}

/** The edits that a change needs, proved to mean the change and nothing else. */
export interface EditedFleet {
  readonly before: Network;
  /** The network of the edited files; null where an edit is refused. */
  readonly after: Network | null;
  /** What else a plan needs to know of the change; nothing where an edit is refused. */
  readonly details: ChangeDetails;
  /** Hosts whose files do not match the request yet, including refused hosts. */
  readonly hosts: readonly EditedHost[];
  /** Sorted by path; files of refused hosts are not among them. */
  readonly files: readonly FileEdit[];
  /** Hosts that may use an edited file, and are not known well enough to show that they stay as they are. */
  readonly unchecked: readonly HostId[];
  readonly refusals: readonly HostRefusal[];
  readonly notes: readonly string[];
  /** All files that the fleet reads, with the edits applied: a file tree that can be the target of a plan. */
  readonly tree: ReadonlyMap<string, string>;
}

/** The edits alone. The two networks are left out, because a plan between them would miss the details of the change. */
export type EditResult = Omit<EditedFleet, "before" | "after" | "details">;
