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
import type { Conflict } from "#simulate/live/index.js";

const live = issuesOf("live");
const nixos = issuesOf("nixos");

/** What the operator named: it decides what to do next where it is not there. */
export type WantedFile =
  | "snapshot directory"
  | "measurement"
  | "configuration folder"
  | "fleet file"
  | "plan file"
  | "file or folder of output"
  | "change file"
  | "diagnosis"
  | "file of events"
  | "file of notes"
  | "folder of a run"
  | "journal";

const NEXT: Readonly<Record<WantedFile, string>> = {
  measurement: "Measure again with `pointsman verify --out DIR`.",
  "snapshot directory":
    "Name a directory with `wiring.json` and `hosts/NAME/addr.json`; docs/snapshot.md shows how to make one.",
  "configuration folder": "Name the folder that the paths of the fleet file start from, or `git:REVISION`.",
  "fleet file": "Name the fleet file, usually `pointsman.yaml`.",
  "change file": "Name the file that describes the change; docs/change.md shows how to write one.",
  diagnosis: "Name the file that `pointsman diagnose ... --json -o FILE` wrote.",
  "file of events": "Name the file with the events of `pointsman watch`.",
  "file of notes": "Name a file of Markdown; docs/report.md shows its headings.",
  "folder of a run": "Name the folder with its `journal.ndjson`, or the run as `pointsman status` calls it.",
  journal: "Name the folder of a run, `FLEET/runs/RUN` in the state folder.",
  "plan file": "Name the file that `pointsman plan -o FILE` wrote.",
  "file or folder of output": "Name the file with what you have pasted, or `-` for the standard input.",
};

/** The texts of everything that can go wrong between the operator and a verb; each gives one failure. */
export const say = {
  missing: fails("usage", (wanted: WantedFile, path: string) => ({
    message: `Expected a ${wanted}, found nothing with this name.`,
    where: path,
    hint: NEXT[wanted],
  })),
  wrongKind: fails("usage", (wanted: WantedFile, path: string, found: string) => ({
    message: `Expected a ${wanted}, found ${found}.`,
    where: path,
    hint: NEXT[wanted],
  })),
  notAFile: fails("unreadable", (path: string, found: string) => ({
    message: `Expected a file, found ${found}.`,
    where: path,
    hint: "Put the file itself there.",
  })),
  tooLarge: fails("unreadable", (path: string, size: number, limit: number) => ({
    message: `Expected at most \`${mebibytes(limit)}\`, found a file of \`${mebibytes(size)}\`.`,
    where: path,
    topic: "an-input-is-too-large",
    hint: /(?:^|\/)hosts\/[^/]+\/route\.(?:json|txt)$/.test(path)
      ? `Leave out the routes of the routing daemon, except a default route and any that lead to hosts of the fleet. For protocol \`bird\`, this keeps the default route: \`${withoutRoutesOf("bird", path)}\``
      : "Check that it is the right file; no configuration or command output of a host is that long.",
  })),
  pasteTooLong: fails(
    "unreadable",
    (path: string, limit: { readonly bytes: number; readonly lines: number }) => ({
      message: `Expected at most \`${mebibytes(limit.bytes)}\` and \`${limit.lines}\` lines of output in all, found more.`,
      where: path,
      topic: "an-input-is-too-large",
      hint: "Keep the time of the fault, as with `journalctl --since`.",
    }),
  ),
  snapshotAmongPastes: fails("usage", (path: string) => ({
    message: "Expected a snapshot alone or pasted output alone, found a snapshot among others.",
    where: path,
    hint: "Run `diagnose` once for each.",
  })),
  pasteIsNoFile: fails("usage", (path: string) => ({
    message: "Expected a file or a folder, found a pipe, a socket or a device.",
    where: path,
    hint: "Send it to the standard input, and name `-`.",
  })),
  pasteIsNoText: fails("unreadable", (path: string) => ({
    message: "Expected text, found binary data.",
    where: path,
    hint: "Unpack an archive, print a capture with `tcpdump -nr FILE`, or save the text as UTF-8.",
  })),
  tooMany: fails("unreadable", (path: string, limit: number) => ({
    message: `Expected at most \`${limit}\` files below the folder, found more.`,
    where: path,
    topic: "an-input-is-too-large",
    hint: "Name the folder of the configuration itself, not one far above it.",
  })),
  unreadable: fails("unreadable", (path: string, problem: string) => ({
    message: `Expected to read it, found ${problem}.`,
    where: path,
    hint: "Give this user read access, or repair the link or disk, and run the command again.",
  })),
  noSource: fails("usage", (fleetFile: string) => ({
    message: `Expected \`--snapshot DIR\` or \`--fleet FILE\`, found neither, and no \`${fleetFile}\` in this folder.`,
    hint: "Say where the network is described: a collected snapshot, or a fleet file with its configuration; `pointsman init HOST` asks hosts and writes both.",
  })),
  otherSources: (trees: readonly string[], snapshots: readonly string[]): string => {
    const states =
      snapshots.length === 0 ? "" : ` Or name live state with \`--snapshot\`: ${lastOf(snapshots)}.`;
    return `Name a folder that has the files with \`--tree\` (\`plan\` and \`edit\`: \`--from\`): ${lastOf(trees)}.${states}`;
  },
  notAsItsFiles: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "Expected the hosts to match their files in the parts that change.",
      conflicts,
      "Bring files and hosts into agreement first, or collect again if the host has changed since.",
    ),
  cutsOff: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "A host has more than its files say, and the change would break it.",
      conflicts,
      "Move or stop the guests, or add the rest to the host's files. Then collect and plan again.",
    ),
  endsLease: (conflicts: readonly Conflict[]): Failure =>
    conflicting(
      "Expected links to keep their leases: a DHCP client takes its address and routes away when it stops, even those that the new files state, and no plan covers that gap.",
      conflicts,
      "To keep an address, reserve it at the DHCP server. Else change one host at a time by hand, drained and from its console; then collect again, and plan the rest.",
    ),
  saidAndNotHeld: (conflicts: readonly Conflict[], directory: string): Failure =>
    conflicting(
      "Expected a change to the files, but they already have it; only the hosts differ.",
      conflicts,
      `If the last commit has the configuration that the hosts run now, use \`pointsman plan --fleet pointsman.yaml --snapshot ${directory} --from git:HEAD --to .\`. Else bring files and hosts into agreement first, and collect again.`,
    ),
  withoutFiles: live.unmodelled.located("no-files", ({ message }: Failure) => ({
    message: `The live state is judged without the configuration files of the fleet. ${message}`,
    source: null,
    hint: "Name the tree that has them (`--tree`) to see what the next boot would change.",
  })),
  nixFailed: nixos.warning.located("not-evaluated", (path: string, complaint: string) => ({
    message: `Expected \`nix-instantiate\` to evaluate the module, it said: ${complaint}`,
    source: { file: path, line: 1, column: 1 },
    hint: "The module was read without nix; values that stayed unknown are reported separately. Make the values literal to be sure.",
  })),
  nixOutOfMemory: nixos.warning.located("not-evaluated", (path: string, limit: number) => ({
    message: `Expected \`nix-instantiate\` to evaluate the module within \`${mebibytes(limit)}\` of memory, found that it needs more.`,
    source: { file: path, line: 1, column: 1 },
    hint: "Look for a list or string that grows without end. The module was read without nix; values that stayed unknown are reported separately.",
  })),
  noGit: fails("unreadable", () => ({
    message: "Expected the command `git`, found none on the PATH.",
    hint: "Install git, or check the revision out and name the folder.",
  })),
  gitFailed: fails("unreadable", (folder: string, problem: string) => ({
    message: `Expected git to read the repository, it said: ${problem}`,
    where: folder,
    hint: "Repair what git names; `git fsck` tells whether the repository is damaged.",
  })),
  noRepository: fails("usage", (folder: string) => ({
    message: "Expected a git repository that holds the fleet file, found none.",
    where: folder,
    hint: "Name folders instead of `git:REVISION`, or keep the fleet in git.",
  })),
  noRevision: fails("usage", (folder: string, revision: string, fetched: string | null) => ({
    message: `Expected a commit of the repository, found \`${revision}\`, which git does not know.`,
    where: folder,
    hint:
      fetched === null
        ? "List the revisions with `git log --oneline` and `git branch --all`."
        : `A fetched branch has the name of its remote: write \`git:${fetched}\`.`,
  })),
  noPlannedChange: fails("usage", (path: string) => ({
    message: `Expected the change file \`${path}\` that the plan was made from, found none.`,
    hint: "Get it from the plan's author, and put it at that path.",
  })),
  noOwnFleet: fails("usage", (name: string, tree: string) => ({
    message: `Expected the fleet file \`${name}\` in \`${tree}\`, found none.`,
    hint: "Leave out `--own-fleets` until both sides have one.",
  })),
  danglingLink: fails("usage", (path: string, target: string) => ({
    message: `Expected a file or folder, found a symbolic link to \`${target}\`, which is not there.`,
    where: path,
    topic: "a-file-is-missing",
    hint: "Put what it leads to in its place; `cp -L` and `rsync -L` copy that from a host.",
  })),
  linkOutOfCommit: fails("usage", (path: string, target: string) => ({
    message: `Expected a file or folder, found a symbolic link to \`${target}\`, which is not in the commit.`,
    where: path,
    hint: "Commit what it leads to in its place, or name a folder instead of `git:REVISION`.",
  })),
  linkLoop: fails("unreadable", (path: string) => ({
    message: "Expected a file, found a symbolic link that leads back to itself.",
    where: path,
    hint: "Replace the link by the file it should lead to.",
  })),
} as const;

/** What hosts hold otherwise than their files; the first reason stands in the message. */
function conflicting(expected: string, conflicts: readonly Conflict[], hint: string): Failure {
  const lines = conflicts.flatMap(({ host, reasons }) => reasons.map((reason) => `\`${host}\`: ${reason}`));
  return failure("refused", `${expected} ${lines[0] ?? ""}.`, {
    topic: "hosts-differ-from-their-files",
    hint,
    more: firstProblems(lines.slice(1)),
  });
}

const MAX_FOLDERS = 8;

/** Where folders are named by their time, the last ones are the newest. */
function lastOf(folders: readonly string[]): string {
  const named = folders.slice(-MAX_FOLDERS).map((folder) => `\`${folder}\``);
  return `${named.join(", ")}${folders.length > MAX_FOLDERS ? ` and ${folders.length - MAX_FOLDERS} more` : ""}`;
}

function mebibytes(bytes: number): string {
  return `${Math.ceil((bytes / 1024 / 1024) * 10) / 10} MiB`;
}

const SOURCE = { file: "measured.json", line: 1, column: 1 };

const HINT =
  "Measure this state with `pointsman verify --out DIR`, or collect again with `pointsman collect --measure`. Until then the model decides which flows work now.";

/** What is wrong with a measurement beside a snapshot. */
export const sayOfMeasured = {
  otherHosts: (host: HostId): string => `\`${host}\` was asked then, and the snapshot has no such host`,
  unreadable: live.warning.located("measurement-unreadable", (why: string) => ({
    source: SOURCE,
    message: `The measurement is left out. ${why}`,
    hint: HINT,
  })),
  older: "it is older than the snapshot",
  damaged: ({ message }: Issue): Issue => sayOfMeasured.unreadable(message),
  otherState: live.warning.located("measurement-of-another-state", (at: string, why: string) => ({
    source: SOURCE,
    message: `Expected a measurement of this state, found one of another: ${why}. That of ${at} is left out.`,
    hint: HINT,
  })),
  otherAddresses: (host: HostId): string => `\`${host}\` has other addresses now`,
} as const;
