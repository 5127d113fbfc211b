import type { Host } from "../host.js";
import { linkOf } from "../link-lookup.js";
import type { CutoverOperation, Operation } from "../operation.js";
import { err, ok, type Result } from "../result.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";

/** Whether an operation begins or ends a cutover. */
export function isOfCutover(operation: Operation | null): operation is CutoverOperation {
  return operation?.kind === "cutover-begin" || operation?.kind === "cutover-end";
}

/** The host at the beginning or the end of a cutover. A link that announces itself forgets its neighbours, as with a new MAC address. */
export function markCutover(host: Host, operation: CutoverOperation): Result<Host, Refusal> {
  if (operation.kind === "cutover-begin") return ok({ ...host, isInCutover: true });
  const { links, awaitsOwner } = operation;
  const missing = links.find((name) => linkOf(host, name) === null);
  if (missing !== undefined) return err(refuse.noSuchLink(missing));
  const neighbours = host.neighbours.filter(({ link, isProxy }) => isProxy || !links.includes(link));
  return ok({ ...(awaitsOwner ? host : leaveCutover(host)), neighbours });
}

/** The host once its gap is over. */
export function leaveCutover(host: Host): Host {
  const { isInCutover, ...rest } = host;
  return isInCutover ? rest : host;
}
