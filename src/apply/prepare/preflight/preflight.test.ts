import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { HostRecord, HostStatus, PreflightCheck, RunPhase, RunProgram } from "#apply/engine/index.js";
import { parseFleet } from "#formats/fleet/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { err, type Fleet, type HostReach, hostId, ok } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { guardedStep, runPhases, runStep } from "../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import type { PreflightContext } from "./checks/check.js";
import { failed, fine, notApplicable, warning } from "./checks/finding.js";
import { PREFLIGHT_CHECKS, preflight } from "./preflight.js";

const H = hostId("h1");
const STATUS: HostStatus = { bootId: "b", uptimeSeconds: 10, claim: null, records: [] };

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "ob-git-"));
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

function fleetOf(host: string): Fleet {
  const read = parseFleet(`version: 1\nname: f\nhosts:\n  h1: ${host}\n`, "pointsman.yaml");
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value.fleet;
}

/** Sessions of hosts that print this whatever they are asked. */
function printing(stdout: string): SessionOf {
  return async () =>
    ok({
      run: async () => ({ kind: "ended", code: 0, stdout, stderr: "" }),
      close: async () => undefined,
    });
}

const NO_REACH: HostReach = {
  open: async () => err({ kind: "refused", why: "Expected a login, found none.", hint: "Add your key." }),
};

function program(given: Partial<RunProgram> = {}): RunProgram {
  return programWith({
    hosts: [H],
    phases: [
      {
        number: 1,
        steps: [{ host: H, forward: [], revert: [], persist: [] }],
        gate: { consecutive: 1, settleSeconds: 1, timeoutSeconds: 1 },
        expected: [],
      },
    ],
    ...given,
  });
}

/** A context with one healthy host, apart from the given overrides. */
function contextWith(given: Partial<PreflightContext>): PreflightContext {
  return {
    program: program(),
    fleet: fleetOf("{}"),
    clusters: [],
    reach: NO_REACH,
    hostProgram: { text: "", sha256: "" },
    sessionOf: printing(""),
    statusOf: async () => ok(STATUS),
    measure: async () => [],
    configurationFolder: null,
    nowMs: () => 0,
    skipped: [],
    ...given,
  };
}

/** What the check of this name says, each outcome on one line. */
async function inspection(name: string, given: Partial<PreflightContext> = {}): Promise<readonly string[]> {
  const skipped = PREFLIGHT_CHECKS.filter((other) => other !== name);
  const checks = await preflight(contextWith({ ...given, skipped }));
  return checks.filter((check) => check.name === name).map(line);
}

function line({ outcome, detail, hint }: PreflightCheck): string {
  return [`${outcome}:`, detail, hint].join(" ").trim();
}

describe("Before a run", () => {
  it("asks each host for its status once, and once more to see that its clock goes forward", async () => {
    const asked: string[] = [];
    const statusOf: PreflightContext["statusOf"] = async (host) => {
      asked.push(host);
      return ok(STATUS);
    };
    const context = contextWith({ statusOf });
    await preflight(context);
    expect(asked.sort()).toEqual(context.program.hosts.flatMap((host) => [host, host]).sort());
  });

  it("asks the hosts while its probes wait, but reads the clocks alone, and keeps the order of its results", async () => {
    const events: string[] = [];
    const isAsked = Promise.withResolvers<void>();
    const sessionOf: SessionOf = async () =>
      ok({
        run: async ({ words }) => {
          const isClock = words.includes("date +%s");
          await setImmediate();
          events.push(isClock ? "clock" : "question");
          if (!isClock) isAsked.resolve();
          return { kind: "ended", code: 0, stdout: "0", stderr: "" };
        },
        close: async () => undefined,
      });
    const measure: PreflightContext["measure"] = async () => {
      events.push("probes");
      await isAsked.promise;
      return [];
    };
    const checks = await preflight(contextWith({ sessionOf, measure }));
    expect(events).toEqual(["clock", "probes", "question"]);
    const names = checks.map(({ name }) => name);
    expect(names.filter((name) => PREFLIGHT_CHECKS.includes(name))).toEqual(PREFLIGHT_CHECKS);
  });

  it("only the checks that send traffic or need root can be skipped", async () => {
    const checks = await preflight(contextWith({ skipped: [...PREFLIGHT_CHECKS, "sessions"] }));
    const skipped = checks.filter(({ detail }) => detail.includes("--skip-check"));
    expect(skipped.map(({ name }) => name)).toEqual(PREFLIGHT_CHECKS);
    expect(PREFLIGHT_CHECKS).toEqual([
      ...["etcd-members", "etcd-snapshot", "new-address", "virtual-address", "new-gateway", "new-dns"],
      ...["workloads", "peers", "first-host", "baseline"],
    ]);
    expect(checks.find(({ name }) => name === "sessions")?.outcome).toBe("failed");
  });

  it("a missing answer stops the run by name if it could have been an objection, and is a note otherwise", async () => {
    const step = {
      host: H,
      forward: [["ip", "addr", "del", "10.0.0.1/24", "dev", "e0"] as const],
      revert: [],
      persist: [],
    };
    const context = contextWith({
      program: program({ phases: runPhases({ steps: [step] }) }),
      sessionOf: sessionsAnswering(() => null),
    });
    const outcomes = async (accepted: readonly string[]) =>
      (await preflight({ ...context, accepted }))
        .filter(({ name }) => name === "ssh-address" || name === "keepalived")
        .map(({ outcome, waivers = [] }) => [outcome, ...waivers]);
    expect(await outcomes([])).toEqual([["failed", "unanswered:ssh-address:h1"], ["warning"]]);
    expect((await outcomes(["unanswered:ssh-address:h1"])).map(([outcome]) => outcome)).toEqual([
      "warning",
      "warning",
    ]);
  });

  it("a check that crashes has failed, and the others still run", async () => {
    const said = await inspection("baseline", {
      measure: async () => {
        throw new Error("boom");
      },
    });
    expect(said).toEqual(["failed: The check crashed: boom. Report this as a bug."]);
  });

  it.each([
    [0, /^ok: /],
    [3, /^failed: On `h1`: not \/etc\/a\./],
  ])("a host with a guarded step is asked about its files, and exits %i", async (code, expected) => {
    const guarded = { files: [{ path: "/etc/a", text: "" }], activations: [], checks: [], timeoutSeconds: 1 };
    const phases = program().phases.map((phase) => ({
      ...phase,
      steps: phase.steps.map((step) => ({ ...step, guarded })),
    }));
    const open: HostReach["open"] = async () =>
      ok({
        host: H,
        run: async ({ input }) => ({ kind: "ended", code, stdout: `why not ${input}`, stderr: "" }),
        close: async () => undefined,
      });
    expect(await inspection("guarded", { reach: { open }, program: program({ phases }) })).toEqual([
      expect.stringMatching(expected),
    ]);
  });

  it("sessions of both kinds are opened", async () => {
    const open = async (): ReturnType<HostReach["open"]> =>
      ok({
        host: H,
        run: async () => ({ kind: "ended", code: 0, stdout: "", stderr: "" }) as const,
        close: async () => undefined,
      });
    expect(await inspection("sessions", { reach: { open } })).toEqual([
      "ok: 1 host can be reached for probes and for changes.",
    ]);
    expect(await inspection("sessions", { sessionOf: async () => err({ why: "no route" }) })).toEqual([
      "failed: On `h1`: no session for probes: no route. On `h1`: no session for changes: Expected a login, found none. Add your key.",
    ]);
  });

  it("the host program has to answer", async () => {
    expect(await inspection("host-program")).toEqual(["ok: The host program runs on 1 host."]);
    expect(await inspection("host-program", { statusOf: async () => err("read-only file system") })).toEqual([
      "failed: Cannot run the host program on `h1`: read-only file system. It needs a root login or a sudo rule (`pointsman init --sudoers USER`), and a writable state directory.",
    ]);
  });

  it("a host program failure shared by many hosts is reported once", async () => {
    const program = programWith({ hosts: ["a", "b", "c"].map(hostId) });
    const statusOf: PreflightContext["statusOf"] = async (host) =>
      err(host === "b" ? "no space" : "no `sudo`");
    const [said] = await inspection("host-program", { program, statusOf });
    expect(said).toContain("on `a`, `c`: no `sudo`. ");
    expect(said).toContain("on `b`: no space. ");
  });

  it.each<[string, readonly HostStatus[], string]>([
    ["well", [STATUS, { ...STATUS, uptimeSeconds: 11 }], "ok"],
    ["another boot meanwhile", [STATUS, { ...STATUS, bootId: "c" }], "failed"],
    ["a clock that goes backward", [STATUS, { ...STATUS, uptimeSeconds: 9 }], "failed"],
  ])("boot ids and clocks are read: %s", async (_, statuses, outcome) => {
    let at = 0;
    const said = await inspection("boot-id", { statusOf: async () => ok(statuses[at++] ?? STATUS) });
    expect(said[0]?.split(":")[0]).toBe(outcome);
  });

  it.each([0, 1])("a host that is silent at query %i is not blamed for its boot id", async (silentAt) => {
    let at = 0;
    const statusOf: PreflightContext["statusOf"] = async () =>
      at++ === silentAt ? err("silent") : ok(STATUS);
    expect(await inspection("boot-id", { statusOf })).toEqual([expect.stringMatching(/^ok: /)]);
  });

  const record: HostRecord = {
    id: "run-0-p1",
    state: "armed",
    hasRebooted: false,
    secondsLeft: 5,
    persisted: "no",
    note: "",
  };
  it.each<[string, Partial<HostStatus>, string]>([
    ["nothing", {}, "ok: No host is locked or has an unfinished change."],
    ["its own claim", { claim: "run" }, "ok: No host is locked or has an unfinished change."],
    [
      "a record that is reverted",
      { records: [{ ...record, state: "reverted" }] },
      "ok: No host is locked or has an unfinished change.",
    ],
    [
      "another claim",
      { claim: "run-0" },
      "failed: On `h1`: run `run-0` holds the lock. Run `pointsman resume run-0` or `pointsman rollback run-0`. If neither works, or its journal is lost, run `pointsman unlock run-0`.",
    ],
    [
      "an armed record",
      { records: [record] },
      "failed: On `h1`: the earlier change `run-0-p1` is unfinished (ready to apply). Finish its run with `pointsman resume`. To roll it back manually, run `sh /var/lib/pointsman/pointsman-host revert run-0-p1` on the host. To keep the host as it is, run `pointsman unlock run-0`.",
    ],
  ])("leftovers of other runs are found: %s", async (_, status, expected) => {
    expect(await inspection("leftovers", { statusOf: async () => ok({ ...STATUS, ...status }) })).toEqual([
      expected,
    ]);
  });

  it.each([
    ["100", 102_000, "ok: All clocks agree within 5 s."],
    [
      "100",
      200_000,
      "warning: The clock on `h1` differs from this machine's by 99 s. Check NTP on the host. The run is not affected, but log timestamps will not match.",
    ],
    [
      "300",
      200_000,
      "warning: The clock on `h1` differs from this machine's by 100 s. Check NTP on the host. The run is not affected, but log timestamps will not match.",
    ],
  ])("clocks are compared: %s s there, %s ms here", async (clock, nowMs, expected) => {
    expect(await inspection("clock-skew", { sessionOf: printing(`${clock}\n`), nowMs: () => nowMs })).toEqual(
      [expected],
    );
  });

  it("an uncommitted configuration is reported, and stops nothing", async () => {
    const given = { configurationFolder: folder };
    const git = (...words: readonly string[]): void => {
      execFileSync("git", ["-C", folder, "-c", "user.name=a", "-c", "user.email=a@b", ...words], {
        stdio: "ignore",
      });
    };
    expect(await inspection("configuration-committed")).toEqual([
      "skipped: The plan is from a commit or a change file, or writes no files.",
    ]);
    expect((await inspection("configuration-committed", given))[0]).toMatch(
      /^warning: .* not in a git repository\./,
    );
    git("init", "-q");
    writeFileSync(join(folder, "a.nix"), "{ }\n");
    expect(await inspection("configuration-committed", given)).toEqual([
      `warning: \`${folder}\` has uncommitted changes in \`a.nix\`. Commit the config files to keep a record of what is written to the hosts.`,
    ]);
    git("add", "a.nix");
    git("commit", "-q", "-m", "a");
    expect(await inspection("configuration-committed", given)).toEqual([
      "ok: The configuration is committed.",
    ]);
  });

  const system = "/nix/store/abc-nixos-system";
  it.each([
    [
      "old-system",
      "{ os: nixos }",
      `${system}\n${system}\n`,
      "ok: Each NixOS host would boot the network that it has now.",
    ],
    [
      "old-system",
      "{ os: nixos }",
      "/nix/var/nix/profiles/system\n",
      "failed: On `h1`: /nix/var/nix/profiles/system is missing. Repair the profile first. Without it, there is no system to boot or to roll back to.",
    ],
    [
      "old-system",
      "{ os: nixos }",
      `${system}\n${system}-2\n`,
      `warning: On \`h1\`: the running system is \`${system}-2\`, but a reboot would start \`${system}\`. Run \`nixos-rebuild switch\` on the host first, so that a reboot returns to the running system.`,
    ],
    [
      "old-system",
      "{ os: nixos }",
      `${system}\n${system}-2\n${system}-2 ${system}\n`,
      "ok: Each NixOS host would boot the network that it has now.",
    ],
    ["old-system", "{ os: debian }", "", "skipped: No changed host is a NixOS host."],
    ["interfaces-new", "{ os: proxmox }", "none\n", "ok: No Proxmox host has a pending network change."],
    [
      "interfaces-new",
      "{ os: proxmox }",
      "staged\n",
      "failed: On `h1`: /etc/network/interfaces.new exists. Proxmox will replace the interfaces file with it at the next boot. Apply or revert the pending change in the Proxmox web interface first.",
    ],
    ["uci-changes", "{ os: openwrt }", "uci\n", "ok: No OpenWrt host has uncommitted settings."],
    [
      "uci-changes",
      "{ os: openwrt }",
      "uci\nnetwork.lan.netmask='255.0.0.0'\n",
      "failed: On `h1`: `uci changes` lists 1 uncommitted change. Review them, then run `uci commit` or `uci revert`. Otherwise they would be committed with the plan's changes.",
    ],
    ["uci-changes", "{ os: openwrt }", "no-uci\n", "failed: On `h1`: uci is not installed."],
    [
      "ifupdown2",
      "{ configuration: [{ ifupdown: i }] }",
      "/usr/sbin/ifup\n",
      "ok: ifupdown is installed on every changed host that needs it.",
    ],
    [
      "ifupdown2",
      "{ configuration: [{ ifupdown: i }] }",
      "none\n",
      "failed: On `h1`: neither ifupdown nor ifupdown2 is installed, so nothing would read the changed files at boot. List the host's real config files in the fleet file, or pass `--persist never` and edit them yourself.",
    ],
    ["console", "{ console: in the rack }", "", "ok: Every changed host has a console listed."],
    [
      "console",
      "{}",
      "",
      "warning: The fleet file lists no console for `h1`. In case SSH fails, add `console: TEXT` with each host's location or BMC address.",
    ],
  ])("platforms are checked: %s of %s that says %j", async (name, host, stdout, expected) => {
    expect(await inspection(name, { fleet: fleetOf(host), sessionOf: printing(stdout) })).toEqual([expected]);
  });

  it("stops if ifupdown lacks the package for a new bond", async () => {
    const usual = program();
    const forward = [["ip", "link", "add", "name", "bond0", "type", "bond"]] as const;
    const phases = usual.phases.map((phase) => ({
      ...phase,
      steps: phase.steps.map((step) => ({ ...step, forward })),
    }));
    const fleet = fleetOf("{ configuration: [{ ifupdown: i }] }");
    const sessionOf = printing("/sbin/ifup\nno-bond\nno-bridge\n");
    expect(await inspection("ifupdown2", { fleet, sessionOf, program: { ...usual, phases } })).toEqual([
      expect.stringMatching(/^failed: .*`ifenslave`/),
    ]);
  });

  it.each([
    ["", /^ok: /],
    ["nocloud\n", /^warning: On `h1`: cloud-init.*config: disabled/],
    ["hetzner\n", /^failed: On `h1`: cloud-init .* at every boot/],
  ])("files that cloud-init rewrites are reported, if it says %j", async (stdout, expected) => {
    const file = { kind: "file", path: "/etc/netplan/50-cloud-init.yaml", before: null, text: "" } as const;
    const usual = program();
    const phases = usual.phases.map((phase) => ({
      ...phase,
      steps: phase.steps.map((step) => ({ ...step, persist: [file] })),
    }));
    const [said] = await inspection("cloud-init", {
      program: { ...usual, phases },
      sessionOf: printing(stdout),
    });
    expect(said).toMatch(expected);
    expect((await inspection("cloud-init"))[0]).toMatch(/^skipped: /);
  });

  it.each([
    ["networkmanager", "/etc/NetworkManager/system-connections/a.nmconnection", /^ok: /],
    ["networkmanager", "/etc/sysconfig/network-scripts/ifcfg-eth0", /^failed: /],
    ["networkmanager", "/run/NetworkManager/system-connections/Wired connection 1.nmconnection", /^failed: /],
    ["netplan", "/run/NetworkManager/system-connections/netplan-eth0.nmconnection", /^ok: /],
    ["netplan", "/etc/NetworkManager/system-connections/a.nmconnection", /^failed: /],
  ] as const)(
    "A run that writes files of %s checks a link with the profile %s",
    async (platform, file, expected) => {
      const usual = contextWith({}).program;
      const forward = [["ip", "addr", "add", "10.0.0.3/24", "dev", "eth0"]] as const;
      const phases = usual.phases.map((phase) => ({
        ...phase,
        steps: phase.steps.map((step) => ({
          ...step,
          forward,
          persist: [{ kind: "check", platform } as const],
        })),
      }));
      const sessionOf = printing(`eth0:${file}\n`);
      expect((await inspection("network-manager", { program: { ...usual, phases }, sessionOf }))[0]).toMatch(
        expected,
      );
    },
  );

  it.each([
    ["network-manager", "10.0.0.3/24", "eth0\n", /^failed: On `h1`: NetworkManager .*`eth0`/],
    ["keepalived", "10.0.0.2/16", "runs\n", /^warning: On `h1`: keepalived/],
    ["keepalived", "10.0.0.2/16", "", /^ok: /],
    ["network-manager", "10.0.0.3/24", "wlan0\n", /^ok: /],
    ["ssh-address", "10.0.0.3/24", "10.0.0.2\n", /^failed: On `h1`: sshd listens only on `10.0.0.2`/],
    ["ssh-address", "10.0.0.3/24", "10.0.0.2\n10.1.0.2\n", /^ok: /],
    ["ssh-address", "10.0.0.3/24", "0.0.0.0\n::\n", /^ok: /],
    ["ssh-address", "10.0.0.3/24", "", /^ok: /],
    ["ssh-address", "10.0.0.2/16", "10.0.0.2\n", /^skipped: /],
  ])(
    "`%s` checks a host that goes from 10.0.0.2/24 to %s and says %j",
    async (name, to, stdout, expected) => {
      const forward = [
        ["ip", "addr", "add", to, "dev", "eth0"],
        ["ip", "addr", "del", "10.0.0.2/24", "dev", "eth0"],
      ] as const;
      const phases = program().phases.map((phase) => ({
        ...phase,
        steps: [{ host: H, forward, revert: [], persist: [] }],
      }));
      const [said] = await inspection(name, { program: program({ phases }), sessionOf: printing(stdout) });
      expect(said).toMatch(expected);
    },
  );

  it.each([
    ["ssh-address", "10.0.0.2\n"],
    ["keepalived", "runs\n"],
  ])("`%s` skips a host whose address is deleted and added in one batch", async (name, stdout) => {
    const address = ["10.0.0.2/24", "dev", "eth0", ";"];
    const forward = [["ip-batch", "addr", "del", ...address, "addr", "add", ...address]] as const;
    const steps = [{ host: H, forward, revert: [], persist: [] }];
    const phases = program().phases.map((phase) => ({ ...phase, steps }));
    const [said] = await inspection(name, { program: program({ phases }), sessionOf: printing(stdout) });
    expect(said).toMatch(/^skipped: /);
  });

  it("a host that does not answer fails the check", async () => {
    const sessionOf: SessionOf = async () => err({ why: "Expected a login, found none." });
    expect(await inspection("interfaces-new", { fleet: fleetOf("{ os: proxmox }"), sessionOf })).toEqual([
      "failed: On `h1`: cannot check /etc/network: no session: Expected a login, found none. The change needs that answer, so run the command again.",
    ]);
  });

  it("the platform of a host that does not change is not checked", async () => {
    const given = { program: program({ phases: [] }), fleet: fleetOf("{ os: nixos }") };
    expect(await inspection("old-system", given)).toEqual(["skipped: No changed host is a NixOS host."]);
  });

  it("checks that need the fleet file are skipped without one", async () => {
    for (const name of ["old-system", "interfaces-new", "uci-changes", "ifupdown2", "console"])
      expect(await inspection(name, { fleet: null })).toEqual([
        "skipped: Some pre-flight checks were skipped because they need the fleet file (`--fleet FILE`).",
      ]);
  });

  const cell: Cell = { from: H, to: "10.0.0.1", expected: "delivered" };
  it.each<[CellReading["observed"], string, string]>([
    ["delivered", "", "ok: Connectivity matches the plan (1 probe)."],
    [
      "lost",
      "",
      "failed: Current connectivity differs from the plan in 1 of 1 probe: `h1` cannot reach `10.0.0.1`. Investigate with `pointsman collect` and `pointsman trace`. Then fix the network, or plan again.",
    ],
    [
      "not-measured",
      "the host has neither fping nor ping",
      "failed: 1 of 1 probe could not be run: `h1` could not test `10.0.0.1` (the host has neither fping nor ping). Every host needs fping or ping, and permission to use it.",
    ],
  ])("the matrix has to be as expected: %s", async (observed, why, expected) => {
    const said = await inspection("baseline", {
      program: program({ baseline: [cell] }),
      measure: async (cells) => cells.map((one) => ({ cell: one, observed, why })),
    });
    expect(said).toEqual([expected]);
  });
});

it("A fix leaves out the checks that need a working network", async () => {
  const made = await preflight(
    contextWith({ program: program({ fix: { keepsQuorum: false } }), skipped: PREFLIGHT_CHECKS }),
  );
  expect(PREFLIGHT_CHECKS.filter((name) => made.every((check) => check.name !== name))).toEqual([
    "etcd-members",
    "etcd-snapshot",
    "virtual-address",
    "new-gateway",
    "first-host",
    "baseline",
  ]);
});

it.each<[string, Partial<RunPhase>, Partial<PreflightContext>, string[]]>([
  ["a proved step", {}, {}, ["leftovers", "kernel-modules"]],
  ["a guarded step", { isGuarded: true }, {}, ["leftovers", "first-host"]],
  ["a rollback", {}, { isRollback: true }, ["kernel-modules"]],
])("For %s, the checks are made that say that they apply to it", async (_, kind, given, expected) => {
  const phases = runPhases({ ...kind, steps: [runStep("h1", ["ip link add b0 type bond"])] });
  const names = ["leftovers", "kernel-modules", "first-host"];
  const made = await preflight(
    contextWith({
      ...given,
      program: program({ phases }),
      guardedSteps: [guardedStep("h1")],
    }),
  );
  expect(
    made.flatMap(({ name, outcome }) => (outcome === "skipped" || !names.includes(name) ? [] : name)),
  ).toEqual(expected);
});

it("The findings of a check are joined by outcome, worst first", async () => {
  const ofQuorums = [
    fine("Well."),
    notApplicable("None."),
    warning("Odd.", ""),
    warning("Slow.", "Wait."),
    ...["a", "b"].map((host) => ({ ...failed("down.", "Start it.", `down:${host}`), host: hostId(host) })),
  ];
  expect(
    (await preflight(contextWith({ ofQuorums }))).filter(({ name }) => name === "quorums"),
  ).toStrictEqual(
    [
      { outcome: "failed", detail: "On `a`, `b`: down.", hint: "Start it.", waivers: ["down:a", "down:b"] },
      warning("Odd. Slow.", "Wait."),
      notApplicable("None."),
      fine("Well."),
    ].map((finding) => ({ name: "quorums", ...finding })),
  );
});

it.each([
  ["a laptop that no host reaches stops no run", "other", [], "warning"],
  ["a laptop that one host still reaches does", "other", ["h2"], "failed"],
  ["a router does", "router", [], "failed"],
])("A silent device: %s", async (_, role, reaching, outcome) => {
  const cells = ["h1", "h2"].map(
    (from): Cell => ({ from: hostId(from), to: "10.0.0.9", expected: "delivered" }),
  );
  const said = await inspection("baseline", {
    fleet: fleetOf(`{ role: ${role}, device: { links: { lan: [10.0.0.9/24] } } }`),
    program: program({ baseline: cells }),
    measure: async (asked) =>
      asked.map((cell) => ({
        cell,
        observed: reaching.some((host) => host === cell.from) ? "delivered" : "lost",
        why: "",
      })),
  });
  expect(said).toEqual([expect.stringMatching(`^${outcome}: `)]);
});
