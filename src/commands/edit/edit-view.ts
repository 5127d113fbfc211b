import type { EditedFleet, EditResult } from "#edit/change-file/index.js";
import { maskAsConfig, maskForReview, SECRET_MARK } from "#formats/secrets/index.js";
import type { RequestedWork } from "#model/index.js";
import { type EditView, renderDiff } from "#output/results/index.js";

type Names = Pick<EditView, "from" | "change">;

/** What the library returns of an edited fleet: the edits alone, without secrets. */
export function toEditResult({ before: _, after: __, details, ...edits }: EditedFleet): EditResult {
  const mask = buildMask(details);
  const tree = new Map([...edits.tree].map(([path, text]) => [path, mask(path, text)]));
  return { ...edits, files: maskFiles({ details, files: edits.files }), tree };
}

function maskFiles({ details, files }: Pick<EditedFleet, "details" | "files">): EditedFleet["files"] {
  const mask = buildMask(details);
  return files.map((file) => ({
    ...file,
    before: mask(file.path, file.before),
    after: mask(file.path, file.after),
  }));
}

function buildMask({ requested }: EditedFleet["details"]): (path: string, text: string) => string {
  const copied = [...requested.values()].flatMap(({ files }) => files);
  const places = new Map(copied.map(({ path, at }) => [path.normalize(), at]));
  return (path, text) => {
    if (text === "") return text;
    const at = places.get(path.normalize());
    return (at === undefined ? maskAsConfig(path, text) : maskForReview(at, text)) ?? `${SECRET_MARK}\n`;
  };
}

/** The edits for display: secrets are masked, with a note if that makes the diff unusable as a patch. */
export function editView(result: EditedFleet, names: Names): EditView {
  const patch = patchView(result, names);
  const files = maskFiles(result);
  if (renderDiff(files) === renderDiff(patch.files)) return patch;
  const hidden = files.flatMap(({ path, before, after, status }) =>
    before === after && status === undefined ? [`Only secrets change in \`${path}\`.`] : [],
  );
  return { ...patch, files, notes: [...patch.notes, MASKED, ...hidden] };
}

/** The edits with unmasked text, only for `edit --diff`, whose patch must apply. */
export function patchView(result: EditedFleet, names: Names): EditView {
  const { files, refusals, notes, unchecked } = result;
  const hosts = result.hosts.map((each) => ({ ...each, host: each.host.id }));
  const guarded = [...result.details.requested]
    .map(([host, requested]) => ({ host, work: describeWork(requested) }))
    .filter(({ work }) => work.length > 0);
  return { ...names, hosts, files, refusals, notes, unchecked, ...(guarded.length > 0 && { guarded }) };
}

function describeWork({ files, activations, checks }: RequestedWork): readonly string[] {
  return [
    ...files.map(({ at, text }) => `${text === null ? "remove" : "write"} ${at}`),
    ...activations.map(({ tool, activate }) => `activate: ${tool === "command" ? activate : tool}`),
    ...checks.map((check) => `check: ${check}`),
  ];
}

const MASKED = "Secrets are masked in this diff. `pointsman edit --diff` prints the unmasked patch.";
