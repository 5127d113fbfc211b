import type { ChangeScope, Wish } from "#formats/change/index.js";
import type {
  Cluster,
  Fleet,
  HostId,
  Issue,
  LinkName,
  RequestedFile,
  RequestedWork,
  Source,
} from "#model/index.js";
import type { SubnetMove } from "#model/pools/index.js";
import type { FileReader } from "#simulate/boot/index.js";
import type { HostRefusal } from "./edit-hosts.js";
import type { HostAim } from "./host-aim.js";
import { mistake } from "./messages.js";

/** A file that a `files:` entry copies. `path` is relative to the fleet file. */
export interface SourceFile extends Pick<RequestedFile, "path" | "isPrivate"> {
  readonly text: string;
}

/** Those files by their `from`. */
export type SourceFiles = ReadonlyMap<string, SourceFile>;

/** One request for guarded work on a host. A generated file has no `path`. */
export interface HostRequest extends Partial<Omit<RequestedWork, "files">> {
  readonly files?: readonly (Omit<RequestedFile, "path" | "old"> & { readonly path?: string })[];
  /** The command that a rollback repeats, for want of an `undo`. */
  readonly repeated?: string | undefined;
  /** It comes from `files`, whether or not the host has them already. */
  readonly isCopy?: true;
  readonly source: Source;
}

/** What a host has at a path that a change file writes or removes. */
export interface FileInPlace {
  readonly host: string;
  readonly at: string;
  /** null if the file does not exist. A file with any other text than that of the change is not recorded. */
  readonly digest: string | null;
  readonly mode?: string;
  /** The names and then the numbers of its user and group. */
  readonly owners?: readonly string[];
}

/** What all entries of a change file work on. */
export interface ChangeContext {
  readonly fleet: Fleet;
  readonly byHost: ReadonlyMap<HostId, HostAim>;
  /** Hosts that keep their files. */
  readonly leftOut: readonly HostId[];
  /** What this entry and the later ones ask for. The hosts have some of it if the file was applied before. */
  readonly coming: readonly Wish[];
  readonly issues: Issue[];
  readonly notes: string[];
  /** Notes that belong under the verdict of a plan. */
  readonly caveats: string[];
  readonly read: FileReader;
  readonly sources: SourceFiles;
  readonly work: Map<HostId, HostRequest[]>;
  /** The IPv4 subnets whose pools move with them. */
  readonly renumbered: SubnetMove[];
  /** The clusters that get a new virtual IP, or a new backend for flannel's pods, by name, as they will be. */
  readonly changedClusters: Map<string, Cluster>;
  /** Hosts whose files cannot express the request. */
  readonly refusals: HostRefusal[];
  /** Earlier requests by host and subject, each with its value and location. */
  readonly settled: Map<string, { readonly value: string; readonly source: Source }>;
}

/** The hosts of one entry, and the part of each that it names. */
export interface Granting extends ChangeContext {
  readonly aims: readonly HostAim[];
  readonly scope: ChangeScope;
  /** The hosts that the entry lists by name. Only those of a group may be skipped. */
  readonly named: ReadonlySet<HostId>;
  /** All that the entry asks for. */
  readonly wishes?: readonly Wish[];
  /** The VLAN, bond or bridge that the entry has set up on each host. It replaces the interfaces of the scope. */
  readonly subjects?: ReadonlyMap<HostAim, LinkName>;
}

/** Records a request; a second one for the same subject with a different value is a conflict. */
export function settle(
  { settled, issues }: ChangeContext,
  aim: HostAim,
  request: { readonly what: string; readonly value: string; readonly source: Source },
): void {
  const key = `${aim.host.id} ${request.what}`;
  const first = settled.get(key);
  if (first === undefined) settled.set(key, request);
  else if (first.value !== request.value)
    issues.push(mistake.contradiction(request.source, `${request.what} on \`${aim.host.id}\``, first.source));
}
