import { findHarm, findRisks, HARMED_PROGRAMS } from "#edit/harm/index.js";
import type { Snapshot } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { type Network, NO_DETAILS } from "#simulate/boot/index.js";
import type { EditedFleet } from "./edit-result.js";

interface Reviewed {
  readonly live: Snapshot | undefined;
  readonly isPlanned?: boolean;
  readonly readBalancers: (network: Network) => Network["balancers"];
}

/** Refuses the hosts that the edited files would harm, and notes the risks. A plan finds the same in the two states. */
export function reviewEdits(edits: EditedFleet, { live, isPlanned, readBalancers }: Reviewed): EditedFleet {
  const { before, after, details } = edits;
  if (after === null) return edits;
  const balancers = readBalancers(before);
  const change = { ...details, before: { ...before, ...(balancers && { balancers }) }, after };
  const isAccepted = (host: string): boolean =>
    before.fleet?.accept?.includes(`${HARMED_PROGRAMS}:${host}`) === true;
  const refusals = isPlanned ? [] : findHarm(change, { live }).filter(({ host }) => !isAccepted(host));
  if (refusals.length === 0) {
    const risks = findRisks(change, live).map(({ message }) => message);
    return { ...edits, notes: [...risks, ...edits.notes] };
  }
  const hosts = new Set<string>(refusals.map(({ host }) => host));
  const theirs = new Set(findChangedFiles(change).flatMap(({ host, path }) => (hosts.has(host) ? path : [])));
  const files = edits.files.filter(({ path }) => !theirs.has(path));
  const options = [...hosts].map((host) => `--accept ${HARMED_PROGRAMS}:${host}`);
  const notes = [`To plan the change anyway, pass ${fewQuoted(options)} to \`plan\`.`, ...edits.notes];
  return { ...edits, after: null, details: NO_DETAILS, refusals, notes, files, tree: new Map() };
}
