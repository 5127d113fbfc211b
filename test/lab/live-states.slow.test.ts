import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { plan, trace } from "#commands/index.js";
import { evaluateMatrix, type FlowResult } from "#simulate/dataplane/index.js";
import { LIVE_STATES as FOLDER, hasLiveStates } from "../recordings/outside.js";
import { readLabSnapshot } from "./simulator.js";

/** Their README describes `kernel.json`. */
const states = hasLiveStates("the comparison of the simulator with states of real nodes")
  ? readdirSync(FOLDER).filter((name) => existsSync(join(FOLDER, name, "kernel.json")))
  : [];

const cells = z.record(z.string(), z.union([z.boolean(), z.string()]));
const kernelSchema = z.object({ ping: cells, others: cells });

function kernelOf(name: string): z.infer<typeof kernelSchema> {
  return kernelSchema.parse(JSON.parse(readFileSync(join(FOLDER, name, "kernel.json"), "utf8")));
}

/** A flow in the format of `kernel.json`; `unknown` counts only with a reason that names a rule or a file. */
function cellOf({ verdicts, reasons = [] }: FlowResult): boolean | string {
  if (verdicts.includes("unknown"))
    return /\.txt|\.json|eBPF/.test(reasons.join()) ? "unknown" : "unexplained";
  return verdicts.includes("delivered") && (verdicts.length === 1 || "either");
}

function expectedOf(name: string, measured: z.infer<typeof cells>): unknown {
  const isRead = !name.endsWith("without-root");
  return Object.fromEntries(
    Object.entries(measured).map(([cell, seen]) => [
      cell,
      seen === "unmeasured" ? expect.anything() : isRead ? seen : "unknown",
    ]),
  );
}

function traceOther(name: string, cell: string): FlowResult {
  const [, sender = "", rest = ""] = /^(\S+?)(?:->| )(.*)$/.exec(cell) ?? [];
  const result = trace({
    source: { kind: "snapshot", directory: join(FOLDER, name) },
    from: { pod: "pod@node-1", node: "node-1" }[sender] ?? sender,
    to: /\d+\.[\d.]+/.exec(rest)?.[0] ?? (rest.startsWith("pod") ? "pod@node-2" : "node-2"),
    tcp: /(?:tcp |:)(\d+)$/.exec(rest)?.[1],
    size: null,
  });
  if (!result.ok) throw new Error(result.error.message);
  return result.value.flow;
}

// The live states are other people's files, and so are not in the repository.
describe.skipIf(states.length === 0)("Live states of real nodes", () => {
  it.each(states)("match the kernel for every ping: %s", (name) => {
    const flows = evaluateMatrix(readLabSnapshot(join(FOLDER, name)));
    const evaluated = Object.fromEntries(flows.map((flow) => [`${flow.from} ${flow.to}`, cellOf(flow)]));
    expect(evaluated).toEqual(expectedOf(name, kernelOf(name).ping));
  });

  it.each(states.filter((name) => Object.keys(kernelOf(name).others).length > 0))(
    "match the kernel for TCP, pods and Services: %s",
    (name) => {
      const { others } = kernelOf(name);
      const evaluated = Object.fromEntries(
        Object.keys(others).map((cell) => [cell, cellOf(traceOther(name, cell))]),
      );
      expect(evaluated).toEqual(expectedOf(name, others));
    },
  );

  it.each([
    ["k3s-500-services", "proved"],
    // The host that would have to forward drops what it forwards.
    ["docker-forward-drop-nft", "refused"],
  ])("give the right answer for the change of %s", (name, kind) => {
    const result = plan({
      from: { kind: "snapshot", directory: join(FOLDER, name) },
      to: { kind: "snapshot", directory: join(FOLDER, `${name}-wanted`) },
      names: { from: name, to: "wanted" },
      strategy: "live",
      version: "",
    });
    expect(result.ok && result.value.outcome.kind).toBe(kind);
  });
});
