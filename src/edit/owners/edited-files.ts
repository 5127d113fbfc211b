import type { FileOwner, HostId } from "#model/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { findOwner } from "./find-owner.js";

/** A host's file that another program generates. */
export interface OwnedFile {
  readonly owner: FileOwner;
  readonly host: HostId;
  readonly path: string;
  readonly at: string | null;
}

/** The files with an owner in which more than comments change. */
export function findEditedFiles(ends: OpenedChange): readonly OwnedFile[] {
  const { before, after } = ends;
  const [old, young] = [before.tree, after.tree];
  if (old === null || young === null) return [];
  const hosts = new Map(after.fleet?.hosts.map((host) => [`${host.id}`, host]));
  return findChangedFiles(ends).flatMap((file) => {
    const { path, at } = file;
    const host = hosts.get(file.host);
    const [was, is] = [old.read(path), young.read(path)];
    if (host === undefined || withoutComments(was) === withoutComments(is)) return [];
    const owner = findOwner(host, { ...file, text: was ?? is ?? "" }, young);
    return owner === null ? [] : { owner, host: host.id, path, at };
  });
}

function withoutComments(text: string | null): string {
  return (text ?? "")
    .split("\n")
    .filter((line) => !/^\s*(?:[#;]|$)/.test(line))
    .join("\n");
}
