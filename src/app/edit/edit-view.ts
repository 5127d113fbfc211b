import type { EditResult } from "#change/index.js";
import type { EditView } from "#report/index.js";

/** The edits as they are shown. */
export function editView(
  result: EditResult,
  names: { readonly from: string; readonly change: string },
): EditView {
  const { files, refusals, notes } = result;
  const hosts = result.hosts.map((each) => ({ ...each, host: each.host.id }));
  return { ...names, hosts, files, refusals, notes };
}
