import { basename } from "node:path";
import type { Finding } from "#checks/index.js";
import type { Source } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";

/** A finding of the target as a plan file has it. Its place counts towards the digest, so it does not say where the checkout lies. */
export function storeFinding(
  { severity, rule, host, message, source }: Finding,
  target: Network,
): NonNullable<PlanFile["findings"]>[number] {
  const file = source === null ? null : findPathInTree(source, target);
  const place = source === null || file === null ? null : { file, line: source.line, column: source.column };
  return { severity, rule, host, message, source: place };
}

/** The inverse of `placeOf`: the end of the path that is placed there. Null for collected state and for a change file. */
function findPathInTree(placed: Source, { fleet, tree, placeOf }: Network): string | null {
  if (placed.file === fleet?.hosts[0]?.source.file) return basename(placed.file);
  const names = placed.file.replace(/ \(edited\)$/, "").split("/");
  const path = names
    .map((_, index) => names.slice(index).join("/"))
    .findLast((file) => !/^(?:\.\.)?\//.test(file) && placeOf({ ...placed, file }).file === placed.file);
  return path === undefined || (tree?.read(path) ?? null) === null ? null : path;
}
