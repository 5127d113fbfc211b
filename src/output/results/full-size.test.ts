import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { evaluateOne } from "#simulate/dataplane/index.js";
import { buildSnapshot, ip } from "../../../test/builders/fleet-builder.js";
import { renderCounterexample, renderNoPlanText, renderTraceText } from "./index.js";

const fleet = buildSnapshot({
  a: { links: { e0: { on: "s", mtu: 9000, addresses: ["10.0.0.1/24"] } } },
  b: { links: { e0: { on: "s", mtu: 1500, addresses: ["10.0.0.2/24"] } } },
});
const a = hostId("a");
const to = ip("10.0.0.2");

describe("The size of packets in words", () => {
  it.each([
    [9000, "a to 10.0.0.2 with packets of 9000 bytes: lost, the request does not arrive."],
    ["full", "a to 10.0.0.2 with packets of 1500 bytes: delivered, request and reply arrive."],
  ] as const)("heads a trace: %s", (size, line) => {
    const flow = evaluateOne(fleet, a, to, size);
    expect(renderTraceText({ flow, target: null, exit: null }).split("\n")[0]).toBe(line);
  });

  it("heads a trace of full-size packets that never left the host, or were not sent", () => {
    const flow = evaluateOne(fleet, a, ip("10.0.0.1"), "full");
    expect(renderTraceText({ flow, target: null, exit: null })).toMatch(
      /^a to 10\.0\.0\.1 with full-size packets: /,
    );
  });

  it("is part of a counterexample", () => {
    const { hops } = evaluateOne(fleet, a, to, 9000);
    const counterexample = {
      flow: { from: a, to, size: "full" },
      demand: "delivered",
      verdict: "lost",
      path: [],
      back: [],
      hops,
      stages: [],
      alike: new Map(),
      memories: [],
    } as const;
    expect(renderCounterexample(counterexample)).toContain("a to 10.0.0.2 with full-size packets (lost");
  });

  it("is part of why a target is refused", () => {
    const broken = { from: a, to: "10.0.0.2", size: "full", why: null } as const;
    const text = renderNoPlanText({
      objections: [],
      result: "refused",
      from: "now",
      to: "then",
      why: "The target breaks flows.",
      findings: [],
      flows: [{ ...broken, before: ["delivered"], after: ["lost"] }],
      tried: [],
    });
    expect(text).toContain("a to 10.0.0.2 with full-size packets (lost)");
  });
});
