import type { ConfigFormat, ConfigurationTree, OperatingSystem } from "#model/index.js";
import { compact, type TreeMap } from "../fleet-file/described.js";

/** The files of a repository. */
export interface Repository {
  readonly name: string;
  /** The files to search, sorted. */
  readonly paths: readonly string[];
  /** Masked. A file that cannot be read is missing. */
  readonly tree: ConfigurationTree;
  /** Tests a file without the cost of masking it. */
  readonly matches: (path: string, sign: RegExp) => boolean;
}

/** Files that seem to describe one host. */
export interface HostCandidate {
  readonly name: string;
  /** A flake or hive selects the system by this name, so it cannot be changed. */
  readonly isDeclared?: true;
  /** The file or directory that describes its interfaces. */
  readonly path: string;
  /** The directory that belongs to this host alone, if there is one. */
  readonly home?: string | undefined;
  readonly entries: readonly {
    readonly dialect: ConfigFormat;
    readonly path: string;
    readonly at?: string;
  }[];
  readonly os: OperatingSystem;
  readonly ssh?: string | undefined;
  /** NixOS only: the stated host name, and the containers that have their own place on a LAN. */
  readonly hostName?: string | null;
  readonly containers?: readonly string[];
  /** What was guessed. */
  readonly notes: readonly string[];
}

/** A file, or a system in it, that is not taken for a host. */
export interface SkippedFile {
  readonly path: string;
  readonly system?: string;
  readonly reason:
    | "template"
    | "example"
    | "role"
    | "image"
    | "container"
    | "alternative"
    | "same-address"
    | "other-site"
    | "no-address"
    | "deleted"
    | "unused"
    | "firewall"
    | "unreadable"
    | "unsupported"
    | "bad-name"
    | "not-evaluated"
    | "too-many";
  /** The host that was taken instead. */
  readonly other?: string;
  /** Its first error, with the place. */
  readonly error?: string;
}

/** One result of a search. */
export type Sighting = HostCandidate | SkippedFile;

/** A candidate's files as its `configuration`. */
export function describeEntries({ entries }: HostCandidate): readonly TreeMap[] {
  return entries.map(({ dialect, path, at }) => compact({ [dialect]: path, at }));
}

/** Turns a candidate down. */
export function skip(host: HostCandidate, reason: SkippedFile["reason"], other?: string): SkippedFile {
  return { path: host.path, ...(host.isDeclared && { system: host.name }), reason, ...(other && { other }) };
}

const EXAMPLE_FOLDER =
  /(?:^|\/)[._]?(?:examples?|samples?|fixtures?|testdata|molecule|archived?|attic|deprecated|retired|old|(?<!(?:hosts|machines|nodes)\/)tests?)\//i;
const EXAMPLE_FILE = /(?:^|[/._-])(?:example|sample|bak|old|orig|dist|disabled)(?:[._-][^/]*)?$|~$/i;
/** What editors, package managers and operators append to the name of a file or directory that they copy. */
const COPY =
  /[^/](?:\.(?:bak|bc?kp?|old|orig(?:inal)?|saved?|(?:rpm|pac)(?:save|new)|dpkg-\w+)| \(?copy\)?)[\d ._-]*(?:\/|(?:\.(?:ya?ml|nix))?$)/i;

/** Whether its path marks a file as an example, a test or an old copy. */
export function isExample(path: string): boolean {
  return (
    EXAMPLE_FOLDER.test(path) ||
    COPY.test(path) ||
    EXAMPLE_FILE.test(path.replaceAll(/example\.(?:com|org|net)/g, ""))
  );
}

/** The directory of a path with its final slash; empty at the top. */
export function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/") + 1);
}
