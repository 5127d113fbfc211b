import { expect, it } from "vitest";
import { programWith } from "../../../../test/builders/run-examples.js";
import { asNames, cellNamed, lanOf, readyWith } from "../../../../test/run/run-parts.js";
import { openAccepted } from "./accepted-cells.js";
import { GUARDED_GATE } from "./guarded-phases.js";

const LAN = lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24" });
const CELLS = ["a 10.0.0.2", "b 10.0.0.1", "a 10.0.0.2:6443", "a 10.0.0.2:10250", "b 10.0.0.1:6443"];

it.each([
  ["closed-port:b:tcp-6443", true, ["a 10.0.0.2:6443 any"]],
  ["dropped-flows:10.0.0.1", true, ["b 10.0.0.1 any"]],
  ["closed-port:b:tcp-6443", false, []],
])("With `%s`, a phase that is guarded (%s) leaves only %j open", (name, isGuarded, open) => {
  const expected = CELLS.map((cell) => cellNamed(cell));
  const phase = { number: 1, steps: [], gate: GUARDED_GATE, expected, ...(isGuarded && { isGuarded }) };
  const ready = readyWith([LAN, LAN], { waived: [{ name, why: "It is closed." }] });
  const { phases } = openAccepted(programWith({ phases: [phase] }), ready);
  expect(asNames(phases.flatMap((each) => each.expected)).filter((cell) => cell.endsWith(" any"))).toEqual(
    open,
  );
});
