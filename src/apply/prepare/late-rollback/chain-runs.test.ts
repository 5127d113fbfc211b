import { expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { chainRuns } from "./chain-runs.js";

/** Each place is `HOST:PATH`. */
function run(runId: string, ...places: string[]): RunProgram {
  const steps = places.map((place) => {
    const [host = "", path = ""] = place.split(":");
    const persist = [{ kind: "file", path, before: null, text: runId }] as const;
    return { host: hostId(host), forward: [], revert: [], persist };
  });
  const gate = { consecutive: 1, settleSeconds: 1, timeoutSeconds: 1 };
  return programWith({ runId, phases: [{ number: 1, steps, gate, expected: [] }] });
}

const OWN = run("a", "h1:/x");

it("A run that blocks a blocking run is in the way too, also on another host", () => {
  const later = [run("b", "h1:/x", "h2:/y"), run("c", "h2:/y", "h3:/z"), run("d", "h3:/z")];
  expect(chainRuns(OWN, ["b"], later)).toEqual(["b", "c", "d"]);
});

it("A run is not in the way if it wrote another file, another host's, or wrote before the blocking run", () => {
  const later = [run("b", "h2:/y"), run("c", "h1:/x", "h2:/y"), run("d", "h2:/z"), run("e", "h3:/y")];
  expect(chainRuns(OWN, ["c"], later)).toEqual(["c"]);
});

it("A run that a host names stays in the list without its journal", () => {
  expect(chainRuns(OWN, ["b"], [])).toEqual(["b"]);
});
