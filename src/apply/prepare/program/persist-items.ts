import type { PersistItem } from "#apply/engine/index.js";
import {
  CHECKING_TOOLS,
  type ConfigurationTree,
  err,
  type Failure,
  FORMAT_FACTS,
  type HostId,
  hasDigest,
  isFromUtf16,
  ok,
  type Result,
} from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { say } from "./messages.js";

/** What is needed to say what is written to a host. */
export interface PersistRequest {
  readonly host: HostId;
  /** Of this host alone. */
  readonly files: readonly ChangedFile[];
  /** The new texts. null leaves them empty, for a runbook, which must not hold their secrets. */
  readonly tree: ConfigurationTree | null;
  /** The store path of the new NixOS system, or null where none was given. */
  readonly system: string | null;
  /** The host's network does not change, so it needs no new system. */
  readonly keepsSystem?: boolean;
  /** The run restarts its node, which then reads its new files. */
  readonly restarts: boolean;
}

/**
 * What is written to a host once it is confirmed: its changed files, each with the digest of the expected old content, the NixOS
 * system, and a validation by the platform's own tool. A text that differs from the plan's is a failure.
 */
export function persistItems(request: PersistRequest): Result<readonly PersistItem[], Failure> {
  const { host, files, system } = request;
  if (needsSystem(files) && system === null && request.keepsSystem !== true)
    return err(say.systemsMissing([host]));
  const items: PersistItem[] = [];
  for (const file of files.filter((each) => each.dialect !== "nixos" || isOfHost(each))) {
    const item = itemOf(file, request.tree);
    if (!item.ok) return item;
    items.push(request.restarts && file.dialect === "k3s" ? { ...item.value, isEarly: true } : item.value);
  }
  if (system !== null) items.push({ kind: "nixos-system", system });
  const platforms = files.flatMap(({ dialect }) =>
    CHECKING_TOOLS.filter((tool) => tool === FORMAT_FACTS[dialect].tool),
  );
  return ok([...items, ...[...new Set(platforms)].map((platform) => ({ kind: "check" as const, platform }))]);
}

/** Whether a host's change can only be written by a new system. */
export function needsSystem(files: readonly ChangedFile[]): boolean {
  return files.some(({ dialect }) => dialect === "nixos");
}

/**
 * Whether a module is the copy of one in the host's /etc/nixos, or in the checkout that /etc/nixos/flake.nix leads to. That one is
 * written too, or the next `nixos-rebuild` undoes the change.
 */
export function isOfHost<File extends Pick<ChangedFile, "path" | "at">>(
  file: File,
): file is File & { readonly at: string } {
  const { path, at } = file;
  return at !== null && (at.startsWith("/etc/nixos/") || /^hosts\/[^/]+\/etc\/nixos\//.test(path));
}

function itemOf(
  file: ChangedFile,
  tree: ConfigurationTree | null,
): Result<Extract<PersistItem, { readonly path: string }>, Failure> {
  const { at, before, after } = file;
  if (at === null) return err(say.placeUnknown(file));
  if (after === null) {
    if (before === null) return err(say.otherText(file));
    return ok({ kind: "file-delete", path: at, before });
  }
  const text = readPlannedText(tree, { ...file, sha256: after });
  return text.ok ? ok({ kind: "file", path: at, before, text: text.value }) : text;
}

/** The new text of a host's file, if it is still the one that was planned. Empty without a tree. */
export function readPlannedText(
  tree: ConfigurationTree | null,
  file: { readonly host: string; readonly path: string; readonly sha256: string },
): Result<string, Failure> {
  if (tree === null) return ok("");
  const text = tree.read(file.path);
  if (text === null || !hasDigest(text, file.sha256)) return err(say.otherText(file));
  return isFromUtf16(text) ? err(say.utf16(file)) : ok(text);
}
