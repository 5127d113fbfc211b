import { relative, resolve } from "node:path";
import type { FleetChange } from "#hosts/discover/index.js";
import { plural, shellQuote } from "#model/text/index.js";
import { type TextStyle, wrap } from "#output/results/index.js";
import { findKeptSshConfig } from "#output/terminal/index.js";
import { listEditedFiles, SHARED_FINDINGS } from "#workspace/index.js";
import type { MovedLogin } from "./follow-addresses.js";
import { describeLeftOut } from "./left-behind.js";
import type { SyncRequest, SyncResult } from "./sync.js";
import type { DifferingFile } from "./sync-files.js";

/** What was updated, then what is left to do; empty if there is neither. `command` is the one that writes the files. */
export function renderSync(
  request: SyncRequest,
  result: SyncResult,
  command: string,
  style: TextStyle,
): string {
  const { fleetChanges, logins, snapshot } = result;
  const prose = (lines: readonly string[]): readonly string[] => lines.map((line) => wrap(line, style));
  const keys = logins.flatMap((login) =>
    login.kind === "ssh"
      ? login.keyLines.map((line) => `  echo ${shellQuote(line)} >> ${shellQuote(login.file)}`)
      : [],
  );
  const isBehind = !result.isWritten && result.files.some(({ kind }) => kind === "behind");
  const lines = [
    ...prose([
      ...(snapshot === null ? [] : [describeSnapshot(snapshot.directory)]),
      ...fleetChanges.map((change) => describeChange(change, relative(".", request.fleetFile))),
      ...logins.flatMap((login) => describeLogin(login, request)),
      ...(logins.some(({ kind }) => kind === "config") ? describeKeptConfig(request) : []),
    ]),
    ...(keys.length === 0
      ? []
      : ["Next: The hosts keep their SSH keys. Trust them at the new addresses:", ...keys]),
    ...prose([...describeFiles(request, result), ...describeOwnEdits(request), ...describeLeftOut(request)]),
    ...(isBehind ? [`Next: Get the same edits in your checkout with \`${command}\`.`] : []),
  ];
  return lines.map((line) => `${line}\n`).join("");
}

function describeSnapshot(directory: string | null): string {
  return directory === null
    ? "Warning: Your snapshot is out of date, because not every host could be read. Run `pointsman collect`."
    : `Saved the hosts' state as \`${relative(".", directory)}\`.`;
}

function describeChange({ kind, path, from, to }: FleetChange, file: string): string {
  const key = `\`${path.join(".")}\` in \`${file}\``;
  if (kind === "added" && path[0] === "segments") return `Added ${to && `\`${to}\` to `}${key}.`;
  if (kind === "kept") return `Next: Set ${key} to \`${to}\`.`;
  return kind === "removed" ? `Removed ${key}.` : `Set ${key} to \`${to}\`${from && ` (was \`${from}\`)`}.`;
}

function describeLogin(login: MovedLogin, { end }: SyncRequest): readonly string[] {
  const { old, now } = login;
  switch (login.kind) {
    case "ssh":
      return [];
    case "name":
      return [`Next: If \`${login.name}\` resolves to ${old}, point it at ${now}.`];
    case "config":
      if (end === "before")
        return [`Next: In your SSH config, set \`HostName ${now}\` for \`${login.name}\` again.`];
      return [
        `Next: In your SSH config, set \`HostName ${now}\` for \`${login.name}\`. To keep its trusted key, add \`HostKeyAlias ${old}\` unless it has an alias.`,
      ];
  }
}

/** Commands refuse the SSH config that `init` has saved once it has changed. */
function describeKeptConfig({ hosts: { reach }, fleetFile }: SyncRequest): readonly string[] {
  const file = reach.kind === "ssh" ? reach.configFile : null;
  if (file === null || resolve(file) !== findKeptSshConfig(fleetFile)?.file) return [];
  return [
    `Next: Then run \`pointsman init --ssh-config ${shellQuote(file)}\`, so that later commands accept the edited file.`,
  ];
}

function describeFiles({ folder }: SyncRequest, { files, isWritten }: SyncResult): readonly string[] {
  const about = (
    kind: DifferingFile["kind"],
    say: (names: string, count: string) => string,
  ): readonly string[] => {
    const paths = files.filter((file) => file.kind === kind).map(({ path }) => relative(".", path));
    return paths.length === 0
      ? []
      : [say(paths.map((path) => `\`${path}\``).join(", "), plural(paths.length, "config file"))];
  };
  return [
    ...about("behind", (_, count) =>
      isWritten
        ? `Updated ${count} in your checkout. Review and commit the edits.`
        : `Your checkout is behind the hosts in ${count}. Deploying it would undo this.`,
    ),
    ...about(
      "hidden",
      (names) =>
        `Next: Edit ${names} by hand: the change touches text that may be secret, which a run does not keep.`,
    ),
    ...about(
      "edited",
      (names) =>
        `Next: Merge the change into ${names} by hand, because your version differs from the one that the run has edited. The old and new texts are in \`${folder.path}/checkout.json\`. To take the hosts' version, run \`pointsman sync\`.`,
    ),
  ];
}

/** The operator's own edits are never taken out of the checkout. */
function describeOwnEdits({ read: { plan }, end, fleetFile }: SyncRequest): readonly string[] {
  const edited = listEditedFiles(fleetFile);
  if (edited?.length === 1 && edited[0]?.endsWith(SHARED_FINDINGS))
    return [`Next: Commit \`${SHARED_FINDINGS}\`. It tells your colleagues' clones what the hosts have now.`];
  if (!plan.from.startsWith("git:") || plan.to !== ".") return [];
  if (end === "after")
    return edited?.length === 0 ? [] : ["Next: Commit your edits, so that the next plan starts from them."];
  return [
    "Next: Your edits are still in your checkout. Correct them, or drop them with `git restore` or `git revert`.",
  ];
}
