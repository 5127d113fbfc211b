import { isOfCutover } from "#model/index.js";
import type { Action } from "#plan/steps/index.js";
import type { HostView } from "../plan-view.js";
import { hereDocument } from "./words.js";

/** A command that `ip -batch` and `bridge -batch` read as a shell would. */
const PLAIN = /^(ip|bridge) ([a-z][\w:.,/@+ -]*)$/;

/**
 * The lines of a script, in which the commands of a cutover share as few processes as possible. A script that `keepsGoing` runs every
 * command even if one fails.
 */
export function renderLines<T extends Action>(
  { os }: HostView,
  actions: readonly T[],
  render: (action: T) => string,
  keepsGoing = false,
): readonly string[] {
  // busybox has no batch mode.
  if (os === "openwrt") return actions.map(render);
  const runs: { readonly program: string | null; readonly lines: string[] }[] = [];
  let isInside = false;
  for (const action of actions) {
    if (isOfCutover(action.operation)) isInside = action.operation.kind === "cutover-begin";
    const whole = render(action);
    const [, program = null, line = whole] = (isInside && PLAIN.exec(whole)) || [];
    if (runs.at(-1)?.program === program) runs.at(-1)?.lines.push(line);
    else runs.push({ program, lines: [line] });
  }
  return runs.flatMap(({ program, lines }) =>
    program === null
      ? lines
      : hereDocument(`${program}${keepsGoing ? " -force" : ""} -batch -`, lines, "BATCH"),
  );
}
