import { dirname } from "node:path";
import { withSecretsOf } from "#formats/secrets/index.js";
import { type Fleet, groupBy } from "#model/index.js";
import { orFail } from "#output/terminal/index.js";
import { lastingStepsOf, listWritten, type ReadPlan } from "#plan/file/index.js";
import {
  type ComparedFile,
  compareHeldFiles,
  digestOfText,
  findCommit,
  type HeldFile,
  listHeldFiles,
  locateEnds,
  maskedDigest,
  maskedText,
  openTree,
} from "#workspace/index.js";
import { closeCopies } from "../init/close-copies.js";
import { type DifferingFile, writeFiles } from "./sync-files.js";

/** A checkout, by its fleet file. */
interface Checkout {
  readonly fleet: Fleet;
  readonly fleetFile: string;
}

/** Gives the checkout what has changed on the hosts. A file that has changed on both sides is left as it is, and returned as `edited`. */
export async function adoptDrift(checkout: Checkout, snapshot: string): Promise<readonly DifferingFile[]> {
  const folder = dirname(checkout.fleetFile);
  const tree = orFail(openTree(checkout.fleetFile));
  const held = listHeldFiles(snapshot, checkout.fleet);
  const unlisted = held.filter(
    ({ path, isUnlisted, agreed, stock }) =>
      isUnlisted && !stock && agreed === undefined && tree.read(path) === null,
  );
  const files = [
    ...listDrift(checkout, snapshot),
    ...unlisted.map(({ path, text }) => ({ kind: "behind", path, text }) as const),
  ];
  const added = files.flatMap(({ path }) => (tree.read(path) === null ? path : []));
  await writeFiles(folder, files);
  // The snapshot does not say who may read a file on its host.
  closeCopies(folder, added);
  return files;
}

/** The files that a guarded step has changed on the way, as `ufw` does with its rules. What had drifted before the run is not among them. */
export function findRewritten(
  run: Checkout & { readonly read: ReadPlan },
  snapshot: string | null,
): readonly DifferingFile[] {
  const { plan } = run.read;
  const steps = lastingStepsOf(plan);
  const { held: start } = locateEnds(plan, run.fleetFile);
  if (steps.length === 0 || start === undefined || snapshot === null) return [];
  const planned = listWritten(plan);
  const wasInLine = ({ host, path, text, agreed, stock }: HeldFile): boolean =>
    (agreed === undefined ? stock === "unchanged" : agreed === digestOfText(text)) &&
    !planned.has(path) &&
    steps.some((step) => step.host === host);
  const paths = new Set(
    listHeldFiles(start, run.fleet).flatMap((file) => (wasInLine(file) ? file.path : [])),
  );
  return listDrift(run, snapshot).filter(({ kind, path }) => kind === "behind" && paths.has(path));
}

function listDrift({ fleet, fleetFile }: Checkout, snapshot: string): readonly DifferingFile[] {
  const tree = orFail(openTree(fleetFile));
  const held = groupBy(listHeldFiles(snapshot, fleet), ({ path }) => path);
  const drifted = compareHeldFiles({ fleetFile, fleet, tree, snapshot }).filter(({ isDrift }) => isDrift);
  const head =
    drifted.length > 0 && findCommit(fleetFile, "git:HEAD") ? openTree(fleetFile, "git:HEAD") : null;
  // Only a file without edits of the operator may be replaced. If no earlier version of the host is known, that cannot
  // be told. The file is then replaced only if it is as in the last commit, from which it can be restored.
  const isUnedited = ({ path, known }: ComparedFile): boolean => {
    const own = maskedDigest(tree, path);
    if (own === null) return true;
    return known.length > 0
      ? known.includes(own)
      : head?.ok === true && maskedDigest(head.value, path) === own;
  };
  return [...groupBy(drifted, ({ path }) => path)].flatMap(([path, files]): readonly DifferingFile[] => {
    const copies = held.get(path) ?? [];
    const [text, ...others] = new Set(copies.map((copy) => copy.text));
    if (text === undefined || others.length > 0 || !files.every(isUnedited))
      return [{ kind: "edited", path }];
    if (copies.some(({ hasOtherSecret }) => hasOtherSecret)) return [{ kind: "hidden", path }];
    const own = tree.read(path);
    if (own === null || own === maskedText(tree, path)) return [{ kind: "behind", path, text }];
    const whole = text === null ? null : withSecretsOf(path, own, text);
    return [whole === null ? { kind: "hidden", path } : { kind: "behind", path, text: whole }];
  });
}
