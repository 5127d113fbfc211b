import { posix } from "node:path";
import type { EditResult } from "#change/index.js";
import { maskSecrets } from "#discover/index.js";
import { type EditView, renderDiff } from "#report/index.js";

/** The edits as they are shown. */
export function editView(
  result: EditResult,
  names: { readonly from: string; readonly change: string },
): EditView {
  const { files, refusals, notes } = result;
  const hosts = result.hosts.map((each) => ({ ...each, host: each.host.id }));
  return { ...names, hosts, files, refusals, notes };
}

/** The same for a terminal or a log: without the secrets of its files, and with a note where the diff is no patch for that reason. */
export function maskView(view: EditView, { before }: Pick<EditResult, "before">): EditView {
  const entries = (before.fleet?.hosts ?? []).flatMap(({ configuration }) => configuration);
  const files = view.files.map(({ path, ...texts }) => {
    const entry = entries.find((each) => `${posix.normalize(path)}/`.startsWith(posix.join(each.path, "/")));
    const name = nameToMask(entry?.dialect, path);
    return { path, before: maskSecrets(name, texts.before), after: maskSecrets(name, texts.after) };
  });
  if (renderDiff(files) === renderDiff(view.files)) return view;
  const hidden = files.flatMap(({ path, ...texts }) =>
    texts.before === texts.after ? [`\`${path}\` changes only in what is masked.`] : [],
  );
  return { ...view, files, notes: [...view.notes, MASKED, ...hidden] };
}

/** The mask goes by the name that a file has on its host; in a tree it may have any. */
export function nameToMask(dialect: string | undefined, path: string): string {
  return NAME_OF_DIALECT[dialect ?? ""] ?? path;
}

const NAME_OF_DIALECT: Readonly<Record<string, string>> = {
  networkmanager: "/etc/NetworkManager/system-connections/connection",
  netplan: "netplan.yaml",
};

const MASKED = "Secrets are masked in this diff. `pointsman edit --diff` prints the patch with them.";
