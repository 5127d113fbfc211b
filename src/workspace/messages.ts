import { withoutRoutesOf } from "#formats/iproute2/index.js";
import {
  type Failure,
  fails,
  failure,
  firstProblems,
  type HostId,
  type Issue,
  issuesOf,
} from "#model/index.js";
import { adviseOnUnloaded, type Conflict, type UnloadedSetting } from "#simulate/live/index.js";

const live = issuesOf("live");
const nixos = issuesOf("nixos");

/** The kind of file that the operator named: it determines the advice if the file is missing. */
export type ExpectedFile =
  | "snapshot directory"
  | "measurement"
  | "config directory"
  | "fleet file"
  | "plan file"
  | "file or directory"
  | "change file"
  | "source file"
  | "diagnosis"
  | "watch events file"
  | "notes file"
  | "run directory"
  | "journal";

const NEXT: Readonly<Record<ExpectedFile, string>> = {
  "source file": "`from` names one file, relative to the change file.",
  measurement: "Measure again with `pointsman verify --out DIR`.",
  "snapshot directory":
    "Pass a directory with `wiring.json` and `hosts/NAME/addr.json`. `pointsman collect` creates one.",
  "config directory": "Pass the directory that the fleet file's paths are relative to, or `git:REVISION`.",
  "fleet file": "Pass the path of the fleet file, usually `pointsman.yaml`.",
  "change file": "Pass the path of the change file. To write one, see `pointsman docs change-file`.",
  diagnosis:
    "Pass the `diagnosis.json` in a snapshot that `diagnose` saved, or run `pointsman diagnose ... --json -o FILE`.",
  "watch events file": "Pass the events file written by `pointsman watch`.",
  "notes file": "Pass a Markdown file. For its headings, see `pointsman docs report`.",
  "run directory":
    "Pass the directory that contains `journal.ndjson`, or a run name from `pointsman status`.",
  journal: "Pass the run's directory: `FLEET/runs/RUN` in the state directory.",
  "plan file": "Pass the file written by `pointsman plan -o FILE`.",
  "file or directory": "Pass a file with the pasted output, or `-` for standard input.",
};

/** The messages for everything that can go wrong between the operator and a command; each returns one failure. */
export const say = {
  missing: fails("usage", (wanted: ExpectedFile, path: string) => ({
    message: `The ${wanted} does not exist.`,
    where: path,
    hint: NEXT[wanted],
  })),
  otherSpelling: fails("usage", (wanted: ExpectedFile, path: string, stored: string) => ({
    message: `The ${wanted} is stored under a different Unicode spelling (NFC or NFD), which is common for files from macOS.`,
    where: path,
    hint: `Copy this spelling, or use tab completion: \`${stored}\`.`,
  })),
  wrongKind: fails("usage", (wanted: ExpectedFile, path: string, found: string) => ({
    message: `Expected a ${wanted}, found ${found}.`,
    where: path,
    hint: NEXT[wanted],
  })),
  notAFile: fails("unreadable", (path: string, found: string) => ({
    message: `Expected a file, found ${found}.`,
    where: path,
    hint: "Replace it with a regular file.",
  })),
  tooLarge: fails("unreadable", (path: string, size: number, limit: number) => ({
    message: `The file is too large: ${formatSize(size)} (the limit is ${formatSize(limit)}).`,
    where: path,
    topic: "an-input-is-too-large",
    hint: /(?:^|\/)hosts\/[^/]+\/route\.(?:json|txt)$/.test(path)
      ? `Leave out the routes of the routing daemon, except a default route and any that lead to hosts of the fleet. For protocol \`bird\`, this keeps the default route: \`${withoutRoutesOf("bird", path)}\``
      : "Check that this is the right file.",
  })),
  pasteTooLong: fails(
    "unreadable",
    (path: string, limit: { readonly bytes: number; readonly lines: number }) => ({
      message: `The input is too large: the limit is ${formatSize(limit.bytes)} and ${limit.lines} lines in total.`,
      where: path,
      topic: "an-input-is-too-large",
      hint: "Trim it to the time of the fault, for example with `journalctl --since`.",
    }),
  ),
  snapshotAmongPastes: fails("usage", (path: string) => ({
    message: "A snapshot cannot be combined with other input.",
    where: path,
    hint: "Run `pointsman diagnose` once for each.",
  })),
  pasteIsNoFile: fails("usage", (path: string) => ({
    message: "Cannot read a pipe, socket or device by its path.",
    where: path,
    hint: "Send it to standard input, and pass `-`.",
  })),
  unmarkedUtf16: fails("unreadable", (path: string, encoding: string) => ({
    message: "The file is encoded in UTF-16 without a byte-order mark, and was not read.",
    where: path,
    hint: `Save it as UTF-8, or convert it with \`iconv -f ${encoding} -t UTF-8\`.`,
  })),
  pasteIsNoText: fails("unreadable", (path: string) => ({
    message: "The input is binary, not text.",
    where: path,
    hint: "Unpack an archive, print a capture with `tcpdump -nr FILE`, or save the text as UTF-8.",
  })),
  tooMany: fails("unreadable", (path: string, limit: number) => ({
    message: `The directory contains more than ${limit} files.`,
    where: path,
    topic: "an-input-is-too-large",
    hint: "Pass the config directory itself, not one of its parents.",
  })),
  unreadable: fails("unreadable", (path: string, problem: string) => ({
    message: `Cannot read this path: ${problem}.`,
    where: path,
    hint: "Check the path and its permissions, then try again.",
  })),
  noSource: fails("usage", (fleetFile: string) => ({
    message: `There is no \`${fleetFile}\` in this directory.`,
    hint: "Pass `--fleet FILE` or `--snapshot DIR`, or run `pointsman init HOST` to create both.",
  })),
  otherSources: (trees: readonly string[], snapshots: readonly string[]): string => {
    const states =
      snapshots.length === 0 ? "" : ` Or pass live state with \`--snapshot\`: ${lastOf(snapshots)}.`;
    return `Pass the config directory with \`--tree\` (\`--from\` for \`plan\` and \`edit\`). Directories with this file: ${lastOf(trees)}.${states}`;
  },
  notAsItsFiles: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "The hosts have drifted from their config files in settings that this change touches.",
      conflicts,
      "If the snapshot or the copies are out of date, plan again with `pointsman plan --refresh`. Otherwise fix the drift first.",
    ),
  alreadyAdvertised: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "The change adds a route that a host already has from router advertisements, and the kernel cannot hold both.",
      conflicts,
      "Leave the route out, or use another address of the router as the gateway.",
    ),
  cutsOff: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "The change would break something that exists on a host but is not in its config files.",
      conflicts,
      "Move or stop any guests, and add anything else to the host's config files. Then collect and plan again.",
    ),
  saidAndNotHeld: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "The config files already contain this change, but the hosts do not.",
      conflicts,
      "To make the hosts match the checkout, run `pointsman apply` without arguments. If a host has something that no file states, add that to its files.",
    ),
  notLoadable: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "The kernel would refuse a setting of the config files.",
      conflicts,
      "Correct the file on the host, then run `pointsman init`.",
    ),
  leaseNotLoadable: fails("refused", (unloaded: UnloadedSetting) => ({
    message: `The config files of \`${unloaded.host}\` set ${unloaded.setting}, which \`--load\` cannot prove.`,
    hint: adviseOnUnloaded(unloaded),
  })),
  noHostToLoad: fails("usage", (host: HostId) => ({
    message: `\`--load\` names \`${host}\`, but the fleet has no such host.`,
    hint: "Use a name from `hosts` in the fleet file.",
  })),
  withoutFiles: live.unmodelled.located("no-files", ({ message }: Failure) => ({
    message: `Only live state was checked, without the config files. ${message}`,
    source: null,
    hint: "Pass the config directory with `--tree` to see what the next boot would change.",
  })),
  nixFailed: nixos.warning.located("not-evaluated", (path: string, complaint: string) => ({
    message: `\`nix-instantiate\` could not evaluate the module: ${complaint}`,
    source: { file: path, line: 1, column: 1 },
    hint: "The module was read without Nix, and unknown values are reported separately. Replace them with literals.",
  })),
  nixOutOfMemory: nixos.warning.located("not-evaluated", (path: string, limit: number) => ({
    message: `\`nix-instantiate\` needs more than ${formatSize(limit)} of memory to evaluate the module.`,
    source: { file: path, line: 1, column: 1 },
    hint: "Check for an infinitely growing list or string. The module was read without Nix, and unknown values are reported separately.",
  })),
  noGit: fails("unreadable", () => ({
    message: "`git` is not on the PATH.",
    hint: "Install git, or pass a directory with a checkout of that revision.",
  })),
  gitFailed: fails("unreadable", (folder: string, problem: string) => ({
    message: `git could not read the repository: ${problem}`,
    where: folder,
    hint: "Fix the git error. Run `git fsck` to check the repository for damage.",
  })),
  noRepository: fails("usage", (folder: string) => ({
    message: "The fleet file is not in a git repository.",
    where: folder,
    hint: "Pass a directory instead of `git:REVISION`, or commit the fleet to git.",
  })),
  noRevision: fails("usage", (folder: string, revision: string, fetched: string | null) => ({
    message: `Unknown git revision \`${revision}\`.`,
    where: folder,
    hint:
      fetched === null
        ? "List the revisions with `git log --oneline` and `git branch --all`."
        : `This branch exists only on a remote. Use \`git:${fetched}\`.`,
  })),
  noPlannedChange: fails("usage", (path: string) => ({
    message: `The plan was made from the change file \`${path}\`, which is missing.`,
    hint: "Get it from the plan's author, and put it at that path.",
  })),
  noOwnFleet: fails("usage", (name: string, tree: string) => ({
    message: `There is no fleet file \`${name}\` in \`${tree}\`.`,
    hint: "Leave out `--own-fleets` until both `--from` and `--to` have one.",
  })),
  danglingLink: fails("usage", (path: string, target: string) => ({
    message: `Broken symbolic link: \`${target}\` does not exist.`,
    where: path,
    topic: "a-file-is-missing",
    hint: "Replace the link with its target. Use `cp -L` or `rsync -L` when copying from a host.",
  })),
  linkOutOfCommit: fails("usage", (path: string, target: string) => ({
    message: `Broken symbolic link: \`${target}\` is not in the commit.`,
    where: path,
    hint: "Commit the target in place of the link, or pass a directory instead of `git:REVISION`.",
  })),
  linkLoop: fails("unreadable", (path: string) => ({
    message: "The symbolic link loops back to itself.",
    where: path,
    hint: "Replace the link with a regular file.",
  })),
} as const;

/** Differences between hosts and their files; the message includes the first reason. */
function conflicting(expected: string, conflicts: readonly Conflict[], hint: string): Failure {
  const lines = conflicts.flatMap(({ host, reasons }) => reasons.map((reason) => `\`${host}\`: ${reason}`));
  return failure("refused", `${expected} ${lines[0] ?? ""}.`, {
    topic: "hosts-differ-from-their-files",
    hint,
    more: firstProblems(lines.slice(1)),
  });
}

const MAX_FOLDERS = 8;

/** If directories are named by timestamp, the last ones are the newest. */
function lastOf(folders: readonly string[]): string {
  const named = folders.slice(-MAX_FOLDERS).map((folder) => `\`${folder}\``);
  return `${named.join(", ")}${folders.length > MAX_FOLDERS ? ` and ${folders.length - MAX_FOLDERS} more` : ""}`;
}

function formatSize(bytes: number): string {
  if (bytes < 1024 * 1024) return `${Math.ceil(bytes / 1024)} KiB`;
  return `${Math.ceil((bytes / 1024 / 1024) * 10) / 10} MiB`;
}

const SOURCE = { file: "measured.json", line: 1, column: 1 };

const HINT =
  "Measure again with `pointsman verify --out DIR` or `pointsman collect --measure`. Until then, current connectivity is simulated.";

/** What is wrong with a measurement beside a snapshot. */
export const sayOfMeasured = {
  otherHosts: (host: HostId): string => `\`${host}\` was measured, but is not in the snapshot`,
  unreadable: live.warning.located("measurement-unreadable", (why: string) => ({
    source: SOURCE,
    message: `Ignoring the measurement. ${why}`,
    hint: HINT,
  })),
  older: "it is older than the snapshot",
  damaged: ({ message }: Issue): Issue => sayOfMeasured.unreadable(message),
  otherState: live.warning.located("measurement-of-another-state", (at: string, why: string) => ({
    source: SOURCE,
    message: `Ignoring the measurement from ${at}: ${why}.`,
    hint: HINT,
  })),
  otherAddresses: (host: HostId): string => `the addresses of \`${host}\` have changed`,
} as const;
