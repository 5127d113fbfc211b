import { expect, it } from "vitest";
import type { HostStep } from "#apply/engine/index.js";
import { type HostReach, type HostSession, ok } from "#model/index.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { runStep } from "../../../../../test/run/run-parts.js";
import { commands, guardable } from "./armable.js";

/** Runs a check on hosts that refuse to arm if `why` is given, and returns what they were sent. */
async function ask(rule: typeof commands, steps: readonly HostStep[], why?: string) {
  const requests: string[] = [];
  let uploaded = "";
  const open: HostReach["open"] = async (host) =>
    ok({
      host,
      close: async () => void requests.push(`${host} close`),
      run: async ({ words, input = "" }) => {
        requests.push(`${host} ${words[2]}`);
        if (words[2] === "stage") uploaded += input;
        const isRefused = why !== undefined && words[2] === "armable";
        return {
          kind: "ended",
          code: isRefused ? 3 : 0,
          stdout: isRefused ? `why ${why}\n` : "",
          stderr: "",
        };
      },
    });
  const findings = await runCheck(rule, steps, { reach: { open } });
  return { findings, requests, uploaded };
}

const work = (save: string, path: string) => ({
  files: [{ path, text: "new" }],
  activations: [{ tool: "command", save, activate: ":", undo: ":" } as const],
  checks: [],
  timeoutSeconds: 1,
});

it("A host is asked once about the commands of all its phases, and its refusal fails the check", async () => {
  const steps = [runStep("a", ["ip first"]), runStep("a", ["node-system k3s /nix/store/a", "ip last"])];
  const { findings, requests, uploaded } = await ask(commands, steps, "no iproute2");
  expect(findings).toMatchObject([{ outcome: "failed", host: "a", detail: "no iproute2." }]);
  expect(requests).toEqual(["a stage", "a armable", "a close"]);
  expect(uploaded).toContain(String.raw`ip\tfirst\nip\tlast\n`);
});

it("A host gets the time of one request for each of its steps, and the hint names the option", async () => {
  const run: HostSession["run"] = async ({ timeoutMs }) => ({ kind: "timed-out", afterMs: timeoutMs });
  const open: HostReach["open"] = async (host) => ok({ host, run, close: async () => undefined });
  const steps = ["a", "b", "b"].map((host) => runStep(host, ["ip first"]));
  const [once, twice] = await runCheck(commands, steps, { reach: { open } });
  const secondsIn = (detail = "") => Number(/\d+/.exec(detail)?.[0] ?? -1);
  expect(secondsIn(twice?.detail)).toBe(2 * secondsIn(once?.detail));
  expect(once?.hint).toContain("--request-timeout");
});

it("All activations of a host are tried, without a file that a proved phase writes first", async () => {
  const persist = [{ kind: "file", path: "/etc/early", before: null, text: "" } as const];
  const steps = [
    runStep("a", [], { persist }),
    runStep("a", [], { guarded: work("hash one", "/etc/early") }),
    runStep("a", [], { guarded: work("hash two", "/etc/late") }),
    runStep("b"),
  ];
  const { findings, requests, uploaded } = await ask(guardable, steps);
  expect(findings).toMatchObject([{ outcome: "ok" }]);
  expect(requests).toEqual(["a guardable", "a stage", "a armable", "a close"]);
  expect(uploaded.match(/hash \w+|\/etc\/\w+/g)).toEqual(["/etc/late", "hash one", "hash two"]);
});

it("No host is asked about guarded steps if there are none", async () => {
  expect(await runCheck(guardable, [runStep("a")])).toMatchObject([{ reason: "no-host" }]);
});
