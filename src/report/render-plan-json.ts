import { formatFlow } from "#dataplane/index.js";
import type { Witness } from "#prove/index.js";
import type { NoPlanView } from "./plan-view.js";
import { renderJson } from "./render-json.js";

/** Why there is no plan, as one JSON document. */
export function renderNoPlanJson(none: NoPlanView): string {
  const tried = none.tried.map((each) => ({ ...each, witnesses: each.witnesses.map(witnessJson) }));
  return renderJson({ ...none, tried });
}

/** A witness with its addresses as text. */
export function witnessJson(witness: Witness): object {
  const { stages, flow, verdict, path, back, hops } = witness;
  return { stages, flow: formatFlow(flow), verdict, path, back, hops };
}
