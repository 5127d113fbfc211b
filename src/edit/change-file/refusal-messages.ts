import type { Edit, EditRefusal } from "#formats/editing/index.js";
import type { HostId, Issue, Source } from "#model/index.js";
import { listed, START_AT_BOOT } from "./messages.js";

/** Errors found when the edits are applied. */
export const refusal = {
  leased: (given: {
    readonly what: string;
    readonly link: string;
    readonly address: string | null;
    readonly source: Source;
  }): EditRefusal => {
    const { what, link, address, source } = given;
    const now = address === null ? "" : ` (currently \`${address}\`)`;
    return {
      message: `Cannot change ${what} of \`${link}\`: it comes from a lease${now}.`,
      hint: address?.includes(":")
        ? "Change it on the advertising router or the DHCPv6 server, or add a static address."
        : "Change it on the server that issues the lease, or first apply `dhcp: false` as a change of its own.",
      source,
    };
  },
  noFile: (host: HostId, edit: Edit): EditRefusal => ({
    message: `No config file of \`${host}\` sets ${describeEdit(edit)}.`,
    hint: "Add the file to the host's `configuration` in the fleet file, or make the change manually.",
    source: null,
  }),
  leftDown: (edit: Edit, { message, source }: Issue): EditRefusal => ({
    message: `Cannot edit ${describeEdit(edit)}. ${message}`,
    hint: START_AT_BOOT,
    source,
  }),
  notUtf8: (source: Source): EditRefusal => ({
    message: `Cannot edit \`${source.file}\`: it is not valid UTF-8.`,
    hint: "Convert the file with `iconv -f latin1 -t utf8`, here and on the host, then try again.",
    source,
  }),
  besideSecret: (path: string): EditRefusal => ({
    message: `Cannot edit \`${path}\`: the edit would touch a masked secret.`,
    hint: "Edit the file yourself, and plan with `--to`.",
    source: { file: path, line: 1, column: 1 },
  }),
  utf16: (path: string): EditRefusal => ({
    message: `Cannot edit \`${path}\`: it is UTF-16, not UTF-8.`,
    hint: "Convert the file with `iconv -f UTF-16 -t UTF-8`, here and on the host, then try again.",
    source: { file: path, line: 1, column: 1 },
  }),
  shared: (host: HostId, others: readonly HostId[], path: string): EditRefusal => ({
    message: `\`${host}\` shares \`${path}\` with ${listed(others)}, but needs a different edit.`,
    hint: "Set the value separately for each host, or make the same change on all of them.",
    source: { file: path, line: 1, column: 1 },
  }),
  alsoChanges: (given: {
    readonly editors: readonly HostId[];
    readonly host: HostId;
    readonly differences: readonly string[];
    readonly paths: readonly string[];
  }): EditRefusal => ({
    message: `The edit for ${listed(given.editors)} also changes \`${given.host}\`: ${given.differences.join("; ")}.`,
    hint: `Make the same change on \`${given.host}\`, or give it a separate value in ${listed(given.paths)}.`,
    source: null,
  }),
  otherMeaning: (host: HostId, differences: readonly string[]): EditRefusal => ({
    message: `The edited files of \`${host}\` would not match the requested change: ${differences.join("; ")}.`,
    hint: "Edit the files yourself, and plan with `--to` instead of `--change`.",
    source: null,
  }),
} as const;

/** What an edit is about, for a message. */
function describeEdit({ subject, link }: Edit): string {
  if (link === null) return "the k3s options";
  if (subject === "gateway") return "the default gateway";
  return `the ${{ address: "addresses", route: "routes", mtu: "MTU", dhcp: "DHCP client" }[subject]} of \`${link}\``;
}
