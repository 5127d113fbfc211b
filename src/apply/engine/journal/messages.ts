import { plural } from "#model/text/index.js";

const short = (hash: string): string => `\`${hash.slice(0, 12)}\``;

/** Messages about a rejected journal. */
export const journalMessages = {
  empty: (): string => "the journal is empty.",
  notJson: (line: string): string =>
    `the line is not a JSON object: \`${line.slice(0, 60)}\`. It was edited or damaged.`,
  notAnEntry: (what: string): string => `invalid journal entry at ${what}.`,
  misplaced: (expected: number, found: number): string =>
    `expected \`seq\` ${expected}, found ${found}. Lines are missing or out of order.`,
  doubled: (twin: number): string => `the line is a duplicate of entry ${twin}.`,
  foreign: (expected: string, found: string): string =>
    `expected \`previous\` ${short(expected)}, found ${short(found)}. The line belongs to another journal, or the line before it was replaced.`,
  beginning: (place: number): string =>
    place === 1
      ? "the journal does not begin with the start of a run."
      : "a second run starts in the middle of the journal.",
  edited: (expected: string, found: string): string =>
    `expected \`hash\` ${short(expected)}, found ${short(found)}. The line was edited.`,
  rewritten: (): string =>
    "the content is unchanged, but the formatting differs. The file was rewritten by another program.",
  newer: (): string =>
    "the line is intact, but in an unknown format. A newer release of Pointsman probably wrote it.",
  newerHint: (): string =>
    "Upgrade Pointsman on this machine, and run the command again. Do not edit the journal.",
  torn: (entry: number, bytes: number): string =>
    `Entry ${entry}: the line is incomplete (${plural(bytes, "byte")}, no newline). Pointsman was interrupted while writing it.`,
  tornHint: (entry: number): string =>
    `Nothing was started after the last complete entry. Run \`pointsman resume --repair-journal\` to remove entry ${entry} and continue.`,
  alteredHint: (): string =>
    "Pointsman cannot trust this journal. Restore the original file. Otherwise run `sh /var/lib/pointsman/pointsman-host status` on each host (on OpenWrt it is in `/etc/pointsman`), and roll back each listed change with `revert ID`.",
};
