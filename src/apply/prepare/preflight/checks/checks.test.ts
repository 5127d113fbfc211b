import { describe, expect, it } from "vitest";
import type { HostRecord, HostStatus, HostStep, PersistItem } from "#apply/engine/index.js";
import { parseFleet } from "#formats/fleet/index.js";
import { err, ok, type Result } from "#model/index.js";
import { programWith, TEST_POLICY } from "../../../../../test/builders/run-examples.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { guardedStep, runPhases, runStep } from "../../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../../test/run/scripted-sessions.js";
import { networkManager } from "./active-profiles.js";
import type { PreflightRule } from "./check.js";
import { clockSkew, skewSeconds } from "./clock-skew.js";
import { cloudInit } from "./cloud-init.js";
import { evaluateSnapshots } from "./etcd.js";
import { passedOver, warning } from "./finding.js";
import { bootIds } from "./host-program.js";
import { keepalived } from "./keepalived.js";
import { leftovers } from "./leftovers.js";
import { say } from "./messages.js";
import { oldSystem } from "./old-system.js";
import { ifupdown2 } from "./pending-changes.js";

describe("A snapshot of etcd", () => {
  it.each([
    [
      "a fresh one",
      ["seen 1000 1120 whole on-demand-1", "none\n", ""],
      "ok",
      "The latest etcd snapshot of cluster `home` is 2 min old.",
    ],
    [
      "the newest of several servers",
      ["seen 1000 400000 whole a", "seen 399940 400000 unchecked b.zip"],
      "ok",
      "The latest etcd snapshot of cluster `home` is 1 min old.",
    ],
    [
      "an old one",
      ["seen 0 180000 whole a"],
      "warning",
      "The latest etcd snapshot of cluster `home` is 50 h old.",
    ],
    [
      "one that cannot be read back",
      ["seen 1000 1060 broken a b"],
      "warning",
      "etcdctl cannot read `a b`, the latest etcd snapshot of cluster `home`.",
    ],
    [
      "none",
      ["none\n", "unseen\n"],
      "warning",
      "No etcd snapshot was found for cluster `home`: the snapshot directory is empty or missing.",
    ],
    [
      "a folder for root alone",
      ["unseen\n", "unseen\n"],
      "warning",
      "No etcd snapshot was found for cluster `home`: only root can read the snapshot directory.",
    ],
    [
      "no answer",
      ["", ""],
      "warning",
      "No etcd snapshot was found for cluster `home`: only root can read the snapshot directory.",
    ],
  ] as const)("%s", (_, answers, outcome, detail) => {
    expect(evaluateSnapshots("home", answers)).toMatchObject({ outcome, detail });
  });
});

describe("The clock of a host", () => {
  it.each([
    [100, 99_500, 100_500, 0],
    [100, 101_000, 101_000, 0],
    [100, 103_000, 103_000, 2],
    [100, 90_000, 91_000, 9],
    [100, 90_000, 120_000, 0],
  ])("of %i s, asked from %i to %i ms, is off by %i s", (clock, from, to, seconds) => {
    expect(skewSeconds(clock, from, to)).toBe(seconds);
  });

  it("that cannot be read has the maximum skew", () => {
    expect(skewSeconds(Number.NaN, 0, 0)).toBe(Number.MAX_SAFE_INTEGER);
  });
});

describe("A check of a platform", () => {
  const read = parseFleet(
    "version: 1\nname: f\nhosts:\n  a: { os: nixos, configuration: [{ k3s: k }, { ifupdown: i }] }\n  b: { configuration: [{ netplan: n }] }\n",
    "f.yaml",
  );
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  const { fleet } = read.value;
  const [bond, mtu] = [runStep("a", ["ip link add b0 type bond"]), "ip link set dev e0 mtu 1400"];
  const file = { kind: "file", path: "/etc/50-cloud-init.yaml", before: "", text: "" } as const;
  const other = { ...file, path: "/etc/other" };
  const persist: PersistItem[] = [
    file,
    { kind: "check", platform: "networkmanager" },
    { kind: "check", platform: "netplan" },
  ];
  const loadsProfiles = {
    files: [],
    activations: [{ tool: "networkmanager", save: "", activate: "", undo: "" }],
    checks: [],
    timeoutSeconds: 1,
  } as const;
  const profile = "e0:/etc/NetworkManager/system-connections/e0";

  it.each<[string, PreflightRule, HostStep[], string, string]>([
    ["asks for ifupdown only where it is used", ifupdown2, [runStep("b")], "none", "skipped"],
    ["needs the package for a new bond", ifupdown2, [bond], "no-bond\nno-bridge\n", "failed"],
    ["needs no other package", ifupdown2, [bond], "no-bridge\n", "ok"],
    [
      "needs none for a bond that exists",
      ifupdown2,
      [runStep("a", ["ip link set b0 type bond"])],
      "no-bond\n",
      "ok",
    ],
    [
      "asks cloud-init if one file is its own",
      cloudInit,
      [runStep("a", [], { persist: [other, file] })],
      "azure",
      "failed",
    ],
    [
      "does not if that file is deleted",
      cloudInit,
      [runStep("a", [], { persist: [other, { kind: "file-delete", path: file.path, before: "" }] })],
      "azure",
      "skipped",
    ],
    [
      "accepts a profile that the host's files replace",
      networkManager,
      [runStep("a", [mtu], { persist })],
      profile,
      "ok",
    ],
    [
      "accepts a profile that a later guarded step loads",
      networkManager,
      [runStep("a", [mtu]), runStep("a", [], { guarded: loadsProfiles })],
      profile,
      "ok",
    ],
    [
      "does not count the files of another host",
      networkManager,
      [runStep("a", [mtu]), runStep("b", [], { persist })],
      profile,
      "failed",
    ],
    [
      "ignores the profile of an unchanged interface",
      networkManager,
      [runStep("a", ["ip link set dev e1 master e0"])],
      profile,
      "ok",
    ],
    [
      "warns of keepalived if an address goes",
      keepalived,
      [runStep("a", [mtu, "ip addr del x"])],
      "runs",
      "warning",
    ],
    ["passes without keepalived", keepalived, [runStep("a", ["ip addr del x"])], "", "ok"],
    [
      "ignores keepalived otherwise",
      keepalived,
      [runStep("a", ["ip route del x", "ip addr add x"])],
      "runs",
      "skipped",
    ],
    [
      "accepts a running system outside the store",
      oldSystem,
      [bond],
      "/nix/store/a\n/run/current-system\n",
      "ok",
    ],
    ["tolerates a clock that is five seconds off", clockSkew, [bond], "5", "ok"],
  ])("%s", async (_, ...[rule, steps, text, outcome]) => {
    expect(await runCheck(rule, steps, { fleet, sessionOf: sessionsAnswering(() => text) })).toMatchObject([
      { outcome },
    ]);
  });

  it.each([
    [{ added: [], removed: ["10.0.0.1/24"] }, "warning"],
    [{ added: ["10.0.0.1/24"], removed: [] }, "skipped"],
  ])("judges keepalived by the addresses of a guarded step: %j", async (addresses, outcome) => {
    const given = {
      guardedSteps: [guardedStep("a", { addresses })],
      sessionOf: sessionsAnswering(() => "runs"),
    };
    expect(await runCheck(keepalived, [runStep("a")], given)).toMatchObject([{ outcome }]);
  });

  it("does not ask about files in a temporary change", async () => {
    const program = programWith({
      phases: runPhases({ steps: [bond] }),
      policy: { ...TEST_POLICY, persist: "never" },
    });
    for (const rule of [ifupdown2, networkManager])
      expect(await runCheck(rule, [], { fleet, program })).toMatchObject([{ reason: "no-host" }]);
    expect(await runCheck(ifupdown2, [], { program })).toEqual([passedOver(say.noFleet)]);
  });

  it("warns of a clock that cannot be read", async () => {
    expect(await runCheck(clockSkew, [bond], { sessionOf: sessionsAnswering(() => null) })).toEqual([
      warning(say.noClock("a", "the session was lost: cut"), ""),
    ]);
  });
});

describe("The status of a host", () => {
  const status = { bootId: "b", uptimeSeconds: 10, claim: "run", records: [] };
  const confirmed = (persisted: HostRecord["persisted"]): HostStatus => ({
    ...status,
    records: [{ id: "r", state: "confirmed", persisted, hasRebooted: false, secondsLeft: null, note: "" }],
  });

  it.each<[string, PreflightRule, Result<HostStatus, string>, string]>([
    ["may have a change that is on disk", leftovers, ok(confirmed("yes")), "ok"],
    ["is a warning if that was not written", leftovers, ok(confirmed("failed")), "warning"],
    ["has no leftovers if it is missing", leftovers, err("silent"), "ok"],
    ["has no broken clock if it is missing", bootIds, err("silent"), "ok"],
    ["needs an uptime", bootIds, ok({ ...status, uptimeSeconds: 0 }), "failed"],
  ])("%s", async (_, rule, first, outcome) => {
    expect(await runCheck(rule, [runStep("a")], { firstStatusOf: async () => first })).toMatchObject([
      { outcome },
    ]);
  });
});
