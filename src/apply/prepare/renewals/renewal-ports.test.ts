import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { HostStep } from "#apply/engine/index.js";
import { type Activation, type HostReach, hostId, ok } from "#model/index.js";
import type { Told } from "#plan/file/index.js";
import { buildProgram } from "../../../../test/rollout/fake-fleet.js";
import { activationBy, lanOf, planWith, runPhases, runStep } from "../../../../test/run/run-parts.js";
import { hostsIn, measuring, sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { watchRenewals } from "./renewal-ports.js";

const STATE = lanOf({ gw: "10.0.0.1/24", pc: "10.0.0.7/24", web: "10.0.0.8/24" });
const NEEDS: Readonly<Record<string, string>> = {
  gw: "serves 0043\nserves 0035",
  pc: `address 2: e0    inet 10.0.0.7/24 scope global dynamic e0
route4 default via 10.0.0.1 dev e0 proto dhcp
held /etc/fstab nas:/`,
};

/** As a second DHCP client prints it. */
const lease = (router: string): string => `lease fixed-address 10.0.0.7;\nlease option routers ${router};`;
const WORKING = { name: "10.0.0.5", offer: lease("10.0.0.1"), "who-has": "02:00:00:00:00:01" };

function step(host: string, tool: Activation["tool"]): HostStep {
  return runStep(host, [], {
    guarded: { files: [], activations: [activationBy(tool)], checks: [], timeoutSeconds: 9 },
  });
}

interface Given {
  readonly before?: Partial<typeof WORKING>;
  readonly accepted?: readonly string[];
  readonly told?: Told;
}

/** A run with one phase for each step. `gate` tests one of them while the hosts get these answers, as a controller that has resumed. */
async function begin(steps: readonly HostStep[], { before, accepted = [], told }: Given = {}) {
  const path = mkdtempSync(join(tmpdir(), "renewals-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const phases = runPhases(...steps.map((each) => ({ steps: [each] })));
  const asked: string[] = [];
  const watch = (answers: Readonly<Record<string, string>>) => {
    const open: HostReach["open"] = async (host) =>
      ok({
        host,
        close: async () => {},
        run: async ({ words: [, , verb = "", ...words] }) => {
          asked.push(...words);
          const lines = words.map((word) =>
            (answers[verb === "ask" ? word.replace(/,.*/, "") : verb] ?? "").replace(/^(?=.)/gm, `${word} `),
          );
          return { kind: "ended", code: 0, stdout: lines.join("\n"), stderr: "" };
        },
      });
    const sessionOf = sessionsAnswering((host, script) =>
      script.includes("print_resolver") ? "by-files\nnameserver 10.0.0.1" : (NEEDS[host] ?? ""),
    );
    const measure = measuring({ "pc 10.0.0.50:2049": "lost" });
    const caveats = told && [{ kind: "lease" as const, message: "", told: [told] }];
    return watchRenewals({
      program: { ...buildProgram(), phases, hosts: ["gw", "pc", "web"].map(hostId) },
      read: { plan: { ...planWith(), ...(caveats && { caveats }) }, before: STATE, after: STATE },
      hosts: hostsIn(STATE, { reach: { open }, sessionOf, measure }),
      folder: { path, runId: "r", fleet: "f" },
      accepted,
    });
  };
  const obstacles = await watch({ ...WORKING, ...before }).begin();
  const gate = async (now: Partial<typeof WORKING>, index = 0): Promise<string> => {
    const resumed = watch({ ...WORKING, ...now });
    await resumed.begin();
    const faults = await Promise.all(phases.slice(index, index + 1).map(resumed.findFaults));
    return faults.flat().join();
  };
  return { obstacles, gate, asked };
}

describe("The gate after a step on a client's server", () => {
  const steps = [step("gw", "ufw")];

  it.each([
    [{}, /^$/],
    [{ offer: "" }, /on `pc`, no DHCP server answers on `e0`.*--accept dhcp-client:pc:e0/],
    [{ offer: lease("") }, /would lack the default route/],
    [{ offer: lease("10.0.0.2") }, /^$/],
    [{ offer: lease("10.0.0.2"), "who-has": "none" }, /`10.0.0.2`, which does not answer ARP/],
    [{ name: "" }, /`nas`, a server in \/etc\/fstab, no longer resolves/],
    [{ name: "10.0.0.6" }, /^$/],
    [{ name: "10.0.0.50" }, /does not answer there/],
  ])("judges the answers %j", async (now, fault) => {
    expect(await (await begin(steps)).gate(now)).toMatch(fault);
  });

  it("does not ask for what did not work before, or is accepted", async () => {
    const { gate } = await begin(steps, { before: { name: "" }, accepted: ["dhcp-client:pc:e0"] });
    expect(await gate({ name: "", offer: "" })).toBe("");
  });

  it.each([
    ["dhcp-server:gw:e0", { offer: "" }],
    ["dhcp-router:10.0.0.2", { offer: lease("10.0.0.2"), "who-has": "none" }],
    ["dns-record:nas", { name: "" }],
  ])("lets pass what a plan has accepted as %s", async (name, now) => {
    expect(await (await begin(steps, { accepted: [name] })).gate(now)).toBe("");
  });

  it("holds a changed answer to the plan, even if it works", async () => {
    const told: Told = {
      kind: "router",
      server: "gw",
      before: ["10.0.0.1"],
      after: ["10.0.0.3"],
      hosts: ["pc"],
    };
    const { gate } = await begin(steps, { told });
    expect(await gate({ offer: lease("10.0.0.2") })).toContain("is `10.0.0.2`, but the plan has `10.0.0.3`");
    expect(await gate({ offer: lease("10.0.0.3") })).toBe("");
  });

  it("is not reached if the client has no tool to ask with", async () => {
    const before = { offer: "unsent" };
    expect((await begin(steps, { before })).obstacles).toEqual([
      expect.stringContaining("--accept unasked:pc"),
    ]);
    expect((await begin(steps, { before, accepted: ["unasked:pc"] })).obstacles).toEqual([]);
  });
});

it.each([step("web", "ufw"), step("gw", "chrony")])(
  "A step that cannot affect a client sends no question",
  async (each) => {
    const { gate, asked } = await begin([each]);
    expect(await gate({ name: "", offer: "" })).toBe("");
    expect(asked).toEqual([]);
  },
);

it("A question waits for a later step that may mend its answer, but not for a firewall", async () => {
  const { gate } = await begin([
    step("gw", "dnsmasq"),
    step("gw", "netplan"),
    step("web", "ufw"),
    step("pc", "ufw"),
  ]);
  const faults = [];
  for (const index of [0, 1, 2, 3]) faults.push((await gate({ offer: "" }, index)) !== "");
  expect(faults).toEqual([false, true, false, true]);
});
