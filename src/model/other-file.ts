import type { HostId } from "./identifiers.js";

/** A config file of which a host has another version than the checkout. */
export interface OtherFile {
  readonly host: HostId;
  /** Its path in the checkout. */
  readonly path: string;
  /** Its path on the host. */
  readonly at: string;
  /** `missing`: only the checkout has the file. `extra`: only the host has it. */
  readonly change: "other" | "missing" | "extra";
  /** False if the host only lacks an edit of the checkout. */
  readonly isDrift: boolean;
  /** A commit that has the host's version, and that the checkout lacks. */
  readonly commit?: string;
  /** The checkout has no copy, because the file was as its package brought it. So no plan can restore it. */
  readonly wasStock?: true;
}

/** How the hosts' own config files compare with a checkout. */
export interface ComparedFiles {
  /** The hosts whose files were read. */
  readonly hosts: readonly HostId[];
  readonly others: readonly OtherFile[];
}

/** The kind of the objection to a plan that would undo drift. */
export const DRIFT = "drift";

/** The name of that objection, such as `drift:n1:/etc/netplan/lan.yaml`. It needs no quotes in a shell. */
export function nameOfDrift({ host, at }: OtherFile): string {
  return [DRIFT, host, at].join(":").replaceAll(/[^\w.:/-]+/g, "-");
}

/** Says in one sentence how a file has drifted. */
export function describeOtherFile({ host, path, at, change, commit, wasStock }: OtherFile): string {
  if (commit !== undefined)
    return `\`${host}\` has \`${path}\` as in commit ${commit}, which the checkout lacks.`;
  if (wasStock) return `\`${at}\` was changed on \`${host}\`, and the checkout has no copy of it.`;
  if (change === "extra") return `\`${at}\` was added on \`${host}\`, and the checkout lacks it.`;
  const verb = change === "missing" ? "removed" : "changed";
  return `\`${at}\` was ${verb} on \`${host}\`, so it differs from \`${path}\`.`;
}
