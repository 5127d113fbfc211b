import { expect, it, onTestFinished } from "vitest";
import { err } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { makeScratch } from "../../../../test/run/incident-plan.js";
import {
  hostIn,
  lanOf,
  onLan,
  runBy,
  runStep,
  USUAL_GATE,
  withFields,
} from "../../../../test/run/run-parts.js";
import { hostsIn, sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { readAround, saveState } from "./real-state.js";

const LAN = withFields(lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24" }), { a: runBy("k3s") });

/** Reads the state around a step on `a`, which follows another guarded phase. */
async function around(hosts: OpenedHosts) {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  const asked = [...LAN.hosts.keys()];
  const reader = {
    read: { after: LAN },
    folder: { path, runId: "", fleet: "" },
  };
  for (const a of ["10.0.0.8/24", "10.0.0.9/24"])
    await saveState({ ...reader, hosts: hostsIn(lanOf({ a })) }, asked);
  return readAround(
    { ...reader, hosts },
    { number: 1, steps: [runStep("a")], gate: USUAL_GATE, expected: [] },
    asked,
  );
}

it("The real state has what was last read, with the plan's owners, wiring and unread hosts", async () => {
  const states = await around(
    hostsIn(lanOf({ a: { ...onLan("10.0.0.7/24"), neighbours: ["proxy 10.0.0.5 dev e0"] } })),
  );
  if (!states.ok) throw new Error("not read");
  const { before, now } = states.value;
  expect([before, now].map((state) => hostIn(state, "a").addresses.at(-1)?.ip)).toEqual(
    ["10.0.0.9", "10.0.0.7"].map(ip),
  );
  expect(hostIn(now, "a")).toMatchObject({ ...runBy("k3s"), neighbours: [{ isProxy: true }] });
  expect([hostIn(now, "b"), now.segments]).toEqual([hostIn(LAN, "b"), LAN.segments]);
});

it("A host that does not answer at once is not collected", async () => {
  expect(await around(hostsIn(LAN, { sessionOf: sessionsAnswering(() => null) }))).toEqual(err(["a"]));
});

it("Files that are no snapshot count as not read", async () => {
  const collect: OpenedHosts["collect"] = async (asked) => ({
    ...(await hostsIn(LAN).collect(asked, [])),
    files: new Map(),
  });
  expect(await around(hostsIn(LAN, { collect }))).toEqual(err(["a"]));
});
