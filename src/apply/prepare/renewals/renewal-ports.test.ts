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
const NEEDS = {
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
  /** In place of those in `NEEDS`. */
  readonly needs?: Readonly<Record<string, string>>;
  /** Further hosts, which are like `pc`. */
  readonly others?: readonly string[];
  /** The hosts have a program that does not know the questions. */
  readonly hasOldProgram?: boolean;
  readonly isNew?: boolean;
  /** The run is continued without this host. */
  readonly down?: string;
}

/** A run with one phase for each step. `gate` tests one of them while the hosts get these answers, as a controller that has resumed. */
async function begin(steps: readonly HostStep[], given: Given = {}) {
  const { before, accepted = [], told, others = [] } = given;
  const needs: Readonly<Record<string, string>> = {
    ...NEEDS,
    ...Object.fromEntries(others.map((host) => [host, NEEDS.pc])),
    ...given.needs,
  };
  const path = mkdtempSync(join(tmpdir(), "renewals-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const phases = runPhases(...steps.map((each) => ({ steps: [each] })));
  const asked: string[] = [];
  const watch = (answers: Readonly<Record<string, string>>, down?: string) => {
    const open: HostReach["open"] = async (host) =>
      ok({
        host,
        close: async () => {},
        run: async ({ words: [, , verb = "", ...words] }) => {
          asked.push(...words);
          if (given.hasOldProgram) return { kind: "ended", code: 64, stdout: "", stderr: "expected version" };
          const lines = words.map((word) =>
            (answers[verb === "ask" ? word.replace(/,.*/, "") : verb] ?? "").replace(/^(?=.)/gm, `${word} `),
          );
          return { kind: "ended", code: 0, stdout: lines.join("\n"), stderr: "" };
        },
      });
    const sessionOf = sessionsAnswering((host, script) =>
      script.includes("print_resolver") ? "by-files\nnameserver 10.0.0.1" : (needs[host] ?? ""),
    );
    const measure = measuring({ "pc 10.0.0.50:2049": "lost" });
    const caveats = told && [{ kind: "lease" as const, message: "", told: [told] }];
    return watchRenewals({
      program: {
        ...buildProgram(),
        phases,
        hosts: ["gw", "pc", "web", ...others].filter((host) => host !== down).map(hostId),
      },
      ...(given.isNew && { live: STATE }),
      read: { plan: { ...planWith(), ...(caveats && { caveats }) }, before: STATE, after: STATE },
      hosts: hostsIn(STATE, { reach: { open }, sessionOf, measure }),
      folder: { path, runId: "r", fleet: "f" },
      accepted,
    });
  };
  const obstacles = await watch({ ...WORKING, ...before }).begin();
  const gate = async (now: Partial<typeof WORKING>, index = 0): Promise<string> => {
    const resumed = watch({ ...WORKING, ...now }, given.down);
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

  it.each(["dhcp-server:far:e0", "dhcp-server:gw:e1"])("asks although %s is accepted", async (name) => {
    expect(await (await begin(steps, { accepted: [name] })).gate({ offer: "" })).toContain("no DHCP server");
  });

  it.each([
    ["local-names:gw:e0", /^$/],
    ["local-names:pc", /^$/],
    ["local-names:web", /could not be tested/],
  ])("tests a new DNS server unless %s is of that client", async (name, fault) => {
    const offer = (dns: string) => `${WORKING.offer}\nlease option domain-name-servers ${dns};`;
    const { gate } = await begin(steps, { before: { offer: offer("10.0.0.1") }, accepted: [name] });
    expect(await gate({ offer: offer("10.0.0.9") })).toMatch(fault);
  });

  it("does not blame the server if the client has lost its tool", async () => {
    expect(await (await begin(steps)).gate({ offer: "unsent" })).toMatch(/needs `perl`.*unasked:pc/);
  });

  it("does not keep the rollback waiting for all of a large fleet", async () => {
    const { gate, asked } = await begin(steps, { others: Array.from({ length: 200 }, (_, at) => `h${at}`) });
    const countOffers = () => asked.splice(0).filter((word) => word.startsWith("offer")).length;
    countOffers();
    expect([await gate({}), countOffers()]).toEqual(["", 201]);
    expect(await gate({ offer: "" })).toContain("no DHCP server");
    expect(countOffers()).toBeLessThan(64);
  });

  it("passes in a run that an earlier release has begun, whose host program cannot ask", async () => {
    const { obstacles, gate } = await begin(steps, { hasOldProgram: true });
    expect([obstacles, await gate({})]).toEqual([[], ""]);
    expect((await begin(steps, { hasOldProgram: true, isNew: true })).obstacles).toHaveLength(1);
  });

  it("does not ask a client that the run does without", async () => {
    expect(await (await begin(steps, { down: "pc" })).gate({ offer: "" })).toBe("");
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

describe("A DHCPDISCOVER", () => {
  const listOffers = (asked: readonly string[]) => asked.filter((word) => word.startsWith("offer"));

  it("is not sent for a step on a host that only forwards", async () => {
    const { asked } = await begin([step("web", "ufw")], { needs: { web: "forwards" } });
    expect([listOffers(asked), asked.includes("inform,e0,10.0.0.7")]).toEqual([[], true]);
  });

  it("is not sent on a router's uplink for a server behind it, and is not missed there", async () => {
    const uplink = "address 3: wan    inet 192.0.2.7/24 scope global dynamic wan";
    const gw = "serves 0043\naddress 2: e0    inet 10.0.0.1/24 scope global e0";
    const { asked } = await begin([step("gw", "ufw")], { needs: { gw, pc: `${NEEDS.pc}\n${uplink}` } });
    expect(listOffers(asked)).toEqual(["offer,e0,10.0.0.7"]);
    const pc = `address 2: e0    inet 10.0.0.7/24 scope global e0\n${uplink}`;
    const before = { offer: "unsent", inform: "unsent" };
    expect((await begin([step("gw", "ufw")], { needs: { gw, pc }, before })).obstacles).toEqual([]);
  });
});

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
