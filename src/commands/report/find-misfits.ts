import type { MaskedTree } from "#formats/secrets/index.js";
import { attempt, ok, sha256Of } from "#model/index.js";
import type { Subjects } from "#output/report-page/index.js";
import { describeStaleFiles } from "#output/results/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { say } from "./messages.js";

/** What a report on a plan lacks, or shows of other files, because the checkout or the tree is not that of the plan. */
export function findMisfits({ plan: read, checkout, network }: Subjects): readonly string[] {
  if (read === null || checkout === undefined) return [];
  const { plan } = read;
  if (!checkout.ok) return [say.noCheckout(checkout.error, plan)];
  const lacking = checkout.value.flatMap(({ file, before, after }) =>
    before === null || after === null ? [file] : [],
  );
  if (lacking.length > 0) return [say.noDiffs(pathsOf(lacking), plan)];
  const stale = describeStaleFiles(checkout.value);
  if (stale !== null) return [stale];
  const tree = network?.tree ?? null;
  const others = tree === null ? [] : plan.files.filter((file) => hasOtherText(tree, file));
  return others.length === 0 ? [] : [say.otherTree(pathsOf(others), plan)];
}

function pathsOf(files: readonly ChangedFile[]): readonly string[] {
  return [...new Set(files.map(({ path }) => path))];
}

/** A plan has no digest of a file at an end at which no host reads it, so any text may fit that end. */
function hasOtherText(tree: MaskedTree, { path, before, after }: ChangedFile): boolean {
  if (before === null || after === null) return false;
  const text = attempt(() => ok(tree.readOriginal(path)));
  return !text.ok || text.value === null || ![before, after].includes(sha256Of(text.value));
}
