import { distinctBy } from "#model/index.js";
import { type Caveat, type LostUse, type Waiver, withWaivers } from "#plan/file/index.js";
import { isAccepted } from "./lost-uses.js";
import { listOwnObjections, listWaived } from "./objection.js";
import type { DecidedChange, VerdictRequest } from "./request.js";

/**
 * Lists each objection once, the search's own first, and writes into a plan what it was allowed to pass over. `flows`: the accepted
 * names that are among its invariants.
 */
export function recordObjections(
  result: DecidedChange,
  { accepted = [], ports }: VerdictRequest,
  flows: readonly string[],
): DecidedChange {
  const raised =
    result.file === null ? [...listOwnObjections(result), ...result.objections] : listWaived(result);
  const objections = distinctBy(raised, ({ name }) => name);
  if (result.file === null) {
    const mark = (use: LostUse): LostUse =>
      isAccepted(use, accepted, objections) ? { ...use, isAccepted: true } : use;
    const marked = result.caveats.map((each) => (each.uses ? { ...each, uses: each.uses.map(mark) } : each));
    return { ...result, objections, caveats: marked };
  }
  const { caveats = [] } = result.file;
  const all: readonly Waiver[] = [
    ...objections.map(({ name, why }) => ({ name, why: ports.reword(why) })),
    ...flows.map((name) => ({ name, why: findAllowed(caveats, name)?.message ?? UNPROTECTED })),
    ...caveats.flatMap(({ uses = [], message }) =>
      uses.filter(({ name }) => accepted.includes(name)).map(({ name }) => ({ name, why: message })),
    ),
  ];
  if (all.length === 0) return { ...result, objections };
  const file = withWaivers(
    result.file,
    distinctBy(all, ({ name }) => name),
    (use) => isAccepted(use, accepted, objections),
  );
  return { ...result, objections, file, caveats: file.caveats ?? [] };
}

const UNPROTECTED = "Neither the proof nor the gates protect this traffic.";

/** The loss that the name of a flow allows, if one is known. */
function findAllowed(caveats: readonly Caveat[], name: string): Caveat | undefined {
  return caveats.find(({ waiver }) => waiver === name);
}
