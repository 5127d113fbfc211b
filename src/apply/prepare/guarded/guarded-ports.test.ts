import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { type HostId, hostId } from "#model/index.js";
import type { GuardedStep, PlanFile } from "#plan/file/index.js";
import { saved } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, type HostSketch } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  activationBy,
  cellNamed,
  guardedBy,
  guardedStep,
  lanOf,
  plannedPhase,
  planWith,
} from "../../../../test/run/run-parts.js";
import {
  hostsIn,
  measuring,
  sessionsAnswering,
  sessionsPrinting,
} from "../../../../test/run/scripted-sessions.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { buildGuardedPorts, FIRST_HOST, type GuardedRun } from "./guarded-ports.js";
import { say } from "./messages.js";
import { NEW_DNS } from "./new-dns.js";
import { readAround, saveState } from "./real-state.js";

const [A, B] = [hostId("a"), hostId("b")];
const node = (last: number): HostSketch => ({
  links: { e0: { on: "lan", addresses: [`10.0.0.${last}/24`] } },
  sysctls: { icmp_echo_ignore_all: 0 },
});
const phaseOf = (number: number, host: HostId) => ({
  number,
  steps: [{ host, forward: [], revert: [], persist: [] }],
  gate: { consecutive: 1, settleSeconds: 0, timeoutSeconds: 1 },
  expected: [{ from: A, to: "10.0.0.2", expected: "delivered" as const }],
});
const [FIRST, SECOND] = [phaseOf(1, A), phaseOf(2, B)];

interface Given extends Partial<RunProgram> {
  readonly skipped?: readonly string[];
  readonly secondTool?: string;
}

/** A run that changes `a` and then `b`. Only the hosts in `live` can be read. */
function openRun({ skipped = [], secondTool = "command", ...more }: Given = {}) {
  const path = mkdtempSync(join(tmpdir(), "guarded-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const fleet: { live: Record<string, HostSketch>; reads: number } = {
    live: { a: node(1), b: node(2) },
    reads: 0,
  };
  const collect = async (asked: readonly HostId[]) => {
    fleet.reads += Number(asked.length > 1);
    const hosts = asked.map((host) => ({ host, outcome: host in fleet.live ? "whole" : "unreachable" }));
    return { hosts, files: new Map(renderSnapshot(buildSnapshot(fleet.live))) };
  };
  const batches = [
    [A, "command"],
    [B, secondTool],
  ].map(([host, tool]) => [{ host, files: [], activations: [{ tool }] }]);
  const run = {
    read: {
      plan: { ...planWith({}), guarded: { batches } },
      before: buildSnapshot(fleet.live),
      after: buildSnapshot(fleet.live),
    },
    program: programWith({ hosts: [A, B], phases: [FIRST, SECOND], ...more }),
    hosts: { collect, sessionOf: sessionsPrinting({ a: "", b: "" }), measure: async () => [] },
    folder: { path },
    skipped,
    accepted: [],
  } as unknown as GuardedRun;
  return { run, fleet, ports: buildGuardedPorts(run) };
}

const many = (length: number) => Array.from({ length }, (_, at) => hostId(`h${at}`));

it.each<[string, Given, number]>([
  ["before each phase if it is small", { hosts: many(16) }, 2],
  ["once for equal steps if it is large", { hosts: many(17) }, 1],
  ["again for another tool", { hosts: many(17), secondTool: "netplan" }, 2],
  ["never in a fix", { fix: { keepsQuorum: true } }, 0],
  ["never if the check is skipped", { skipped: [FIRST_HOST] }, 0],
])("A whole fleet is read %s", async (_, given, reads) => {
  const { fleet, ports } = openRun(given);
  for (const phase of [FIRST, SECOND]) await ports.beforeGuarded?.(phase);
  expect(fleet.reads).toBe(reads);
});

const DEAF = { a: { ...node(1), sysctls: { icmp_echo_ignore_all: 1 } }, b: node(2) };

it.each<[string, Record<string, HostSketch>, Given, boolean, readonly unknown[]]>([
  [
    "finds what the same step would do to the next host",
    DEAF,
    {},
    true,
    [expect.stringContaining("10.0.0.2")],
  ],
  ["does not guess about another step", DEAF, { secondTool: "netplan" }, true, []],
  ["does not look ahead after a failed gate", DEAF, {}, false, []],
  ["takes a silent bystander as it was", { a: node(1) }, {}, true, []],
  ["stops if the changed host cannot be read", { b: node(2) }, {}, true, [say.notRead([A])]],
  ["adds nothing then to a failed gate", { b: node(2) }, {}, false, []],
  ["forecasts nothing if the check is skipped", DEAF, { skipped: [FIRST_HOST] }, true, []],
])("After its first host, a run %s", async (_, ...[live, given, hasPassed, expected]) => {
  const { fleet, ports } = openRun(given);
  await ports.beforeGuarded?.(FIRST);
  fleet.live = live;
  expect((await ports.learn?.(FIRST, hasPassed))?.faults).toEqual(expected);
});

it("The state after a step has no learnt neighbours, and no cable to a link that is gone", async () => {
  const { run, fleet } = openRun();
  expect(await readAround(run, FIRST, [A, B])).toEqual({ ok: false, error: [A] });
  await saveState(run, [A, B]);
  const neighbours = ["stale", "permanent", "noarp"].map(
    (state, at) => `10.0.0.1${at} lladdr 02:00:00:00:00:09 dev e1 nud ${state}`,
  );
  fleet.live = { a: { links: { e1: {} }, neighbours }, b: node(2) };
  const states = await readAround(run, FIRST, [A, B]);
  const now = states.ok ? states.value.now : null;
  expect(now?.hosts.get(A)?.neighbours.map(({ state }) => state)).toEqual(["permanent", "noarp"]);
  expect(now?.segments).toEqual([{ id: "lan", ports: [{ host: "b", link: "e0" }] }]);
});

describe("After a proved phase", () => {
  const lan = lanOf({ a: node(1), b: node(2) });
  function portsOf(plan: Partial<PlanFile>, hosts: Partial<OpenedHosts>, given: Given = {}) {
    const read = { before: lan, after: lan, plan: planWith({ phases: [plannedPhase()], ...plan }) };
    return buildGuardedPorts({
      ...openRun({ phases: [FIRST, phaseOf(2, A), phaseOf(3, B)], ...given }).run,
      read,
      hosts: hostsIn(lan, hosts),
    });
  }
  const silent = [say.dnsSilent("10.0.0.53", ["a"])];

  it.each<[string, Partial<GuardedStep>, string[], string[][]]>([
    ["before the phase and after a gate that passed", {}, [], [silent, silent]],
    [
      "only afterwards if the step adds an address",
      { addresses: { removed: [], added: ["10.1.0.1/24"] } },
      [],
      [[], silent],
    ],
    [
      "only afterwards if it starts a VPN",
      { activations: [activationBy("ufw"), activationBy("wg-quick")] },
      [],
      [[], silent],
    ],
    ["never if the check is skipped", {}, [NEW_DNS], [[], []]],
  ])("a silent new DNS server stops the run %s", async (_, more, skipped, expected) => {
    const step = guardedStep(A, {
      newDnsServers: ["10.0.0.53", "10.0.0.54"],
      activations: [activationBy("ufw")],
      ...more,
    });
    const { beforeGuarded, learn } = portsOf(
      guardedBy(step),
      { measure: measuring({ "a DNS server 10.0.0.53": "lost" }) },
      { skipped: [FIRST_HOST, ...skipped] },
    );
    expect([
      await beforeGuarded?.(SECOND),
      (await learn?.(SECOND, true))?.faults,
      (await learn?.(SECOND, false))?.faults,
    ]).toEqual([...expected, []]);
  });

  it("a silent new DNS server also stops a step between the proved phases", async () => {
    const between = [guardedStep(A, { pass: "dns-clients", inPhase: 1, newDnsServers: ["10.0.0.53"] })];
    const ask = (observed: "lost" | "delivered") =>
      portsOf(
        { guarded: { batches: [], between } },
        { measure: measuring({ "a DNS server 10.0.0.53": observed }) },
      ).beforeGuarded?.(FIRST);
    expect(await ask("lost")).toEqual(["The new DNS server `10.0.0.53` does not answer `a`"]);
    expect(await ask("delivered")).toEqual([]);
  });

  it.each<[string, Record<string, string | number | null>, boolean, RegExp]>([
    [
      "are carried to a host with the same stored rules",
      { a: "x", b: "x" },
      true,
      /^the same change would break/,
    ],
    ["are not carried to one with others", { a: "x", b: "y" }, true, /^$/],
    ["are not carried if those cannot be read", { a: 1, b: 1 }, true, /^$/],
    ["are not carried if the hosts do not answer", {}, true, /^$/],
    ["explain a failed gate", {}, false, /^`a` drops packets/],
  ])("new firewall rules %s", async (_, sums, hasPassed, expected) => {
    let rules = "";
    const collect: OpenedHosts["collect"] = async (asked) => {
      const { hosts, files } = await hostsIn(lan).collect(asked, []);
      const empty = asked.flatMap((host) =>
        ["iptables-nft.txt", "iptables-legacy.txt", "nft.json"].map(
          (name) => [`hosts/${host}/${name}`, ""] as const,
        ),
      );
      return { hosts, files: new Map([...files, ...empty, ["hosts/a/iptables-nft.txt", rules]]) };
    };
    const sessionOf = sessionsAnswering((host, script) =>
      script.includes("sha256sum") ? (sums[host] ?? null) : "",
    );
    const ports = portsOf(guardedBy(guardedStep(A), guardedStep(B)), { collect, sessionOf });
    const phase = { ...phaseOf(2, A), expected: [cellNamed("b 10.0.0.1")] };
    await ports.beforeGuarded?.(phase);
    rules = saved(["-A INPUT -p icmp --icmp-type 8 -j DROP"]);
    expect((await ports.learn?.(phase, hasPassed))?.faults.join()).toMatch(expected);
  });
});

it("A large fleet is read again for a batch in which one host is the first server", async () => {
  const { run, fleet } = openRun({ hosts: many(17) });
  const plan = planWith({
    clusters: [clusterOf(["s"], ["a", "b"])],
    guarded: { batches: [[guardedStep("a")], [guardedStep("b"), guardedStep("s")]] },
  });
  await buildGuardedPorts({ ...run, read: { ...run.read, plan } }).beforeGuarded?.(SECOND);
  expect(fleet.reads).toBe(1);
});

it("A fleet is not read for a phase that a silent DNS server stops", async () => {
  const { run, fleet } = openRun();
  const plan = planWith(guardedBy(guardedStep("a", { newDnsServers: ["10.0.0.53"] })));
  const hosts = { ...run.hosts, measure: measuring({ "a DNS server 10.0.0.53": "lost" }) };
  await buildGuardedPorts({ ...run, hosts, read: { ...run.read, plan } }).beforeGuarded?.(FIRST);
  expect(fleet.reads).toBe(0);
});

it("Nothing is forecast for a probe that no later gate has", async () => {
  const { fleet, ports } = openRun({ phases: [FIRST, { ...SECOND, expected: [] }] });
  await ports.beforeGuarded?.(FIRST);
  fleet.live = DEAF;
  expect((await ports.learn?.(FIRST, true))?.faults).toEqual([]);
});
