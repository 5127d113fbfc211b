import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { RunPolicy, RunProgram } from "#apply/engine/index.js";
import { type Failure, hostId, linkName, type Operation, type Result } from "#model/index.js";
import type { Strategy } from "#plan/search/index.js";
import type { Action } from "#plan/steps/index.js";
import { loadFleet, openFolderTree } from "#workspace/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import { need } from "../../../../test/builders/saved-fleet.js";
import { writeFiles } from "../../../../test/cli/snapshot-files.js";
import { fleetFiles, type RenumberCase, USUAL } from "../../../../test/renumber-lab/fleet.js";
import { makeScratch, planTrees, writePlan } from "../../../../test/run/incident-plan.js";
import { asLines, changeBy, onLan, partOf, RESTART, runBy, runStep } from "../../../../test/run/run-parts.js";
import { buildRunProgram } from "./build-run-program.js";
import { kernelCommands, nodeCommands, settingsCommands } from "./cluster-commands.js";
import { readReadyPlan } from "./ready-plan.js";
import { listSavers } from "./snapshot-savers.js";
import { changeTimeLimits, withTimeLimits } from "./time-limits.js";

const scratch = makeScratch();
afterAll(scratch.remove);

interface Asked extends Partial<RenumberCase> {
  /** Applied to the text of each file. */
  readonly alter?: (text: string) => string;
}

let made = 0;

/** Plans and proves once, for runs with any policy. */
function prepare({
  alter = (text) => text,
  ...given
}: Asked): (policy: Partial<RunPolicy>) => Result<RunProgram, Failure> {
  const folder = join(scratch.path, String(++made));
  const files = Object.entries(fleetFiles({ ...USUAL, agents: 1, ...given }));
  writeFiles(folder, Object.fromEntries(files.map(([path, text]) => [path, alter(text)])));
  const ready = readReadyPlan(writePlan(folder, planTrees(folder, "before", "after")));
  const fleet = loadFleet(join(folder, "pointsman.yaml"));
  if (!ready.ok) return () => ready;
  const openTree = (): ReturnType<typeof openFolderTree> => openFolderTree(join(folder, "after"));
  const request = {
    runId: "r",
    fleet: fleet.ok ? fleet.value.fleet : null,
    openTree,
    systems: new Map(),
  };
  return (policy) => buildRunProgram(ready.value, { ...request, policy });
}

function programOf(asked: Asked): RunProgram {
  return need(prepare(asked)({}));
}

function stepsOf({ phases }: RunProgram, name: string) {
  return phases.flatMap(({ steps }) =>
    steps
      .filter(({ host }) => host === name)
      .map(({ forward, revert, persist, released }) => ({
        forward: forward.map((words) => words.join(" ")),
        revert: revert.map((words) => words.join(" ")),
        files: persist.flatMap((item) =>
          "path" in item ? `${item.path}${item.isEarly ? " early" : ""}` : [],
        ),
        released,
      })),
  );
}

describe("The run of a renumbering", () => {
  const build = prepare({});
  const program = need(build({}));
  const [certified, held, moved, closed, ended] = stepsOf(program, "s2");

  it.each([
    [20, {}, undefined, [240, 300, 630]],
    [200, {}, "600", [660, 720, 1680]],
    [900, {}, "1800", [1860, 1920, 4680]],
    [90_000, {}, undefined, [240, 300, 630]],
    [200, { restartSeconds: 400, gateSeconds: 50, healthTimeoutSeconds: 70 }, "400", [50, 70, 770]],
  ])("has time limits for a node that last took %i s to start, given %j", (took, given, start, limits) => {
    const { phases, policy } = withTimeLimits(program, given, new Map([[hostId("s2"), took]]));
    const phase = phases.find(({ steps }) => steps[0]?.host === "s2");
    expect(phase?.steps[0]?.forward.find(([first]) => first === "start-timeout")?.[1]).toBe(start);
    expect([phase?.gate.timeoutSeconds, policy.healthTimeoutSeconds, policy.deadlineSeconds]).toEqual(limits);
  });

  it.each([
    [{ hookSeconds: 5 }, { healthTimeoutSeconds: 720, deadlineSeconds: 1680, restartSeconds: 600 }],
    [{ restartSeconds: 1800 }, { healthTimeoutSeconds: 1920, deadlineSeconds: 4680 }],
    [{ gateSeconds: 1660 }, { healthTimeoutSeconds: 720, deadlineSeconds: 2680 }],
    [{ deadlineSeconds: 5 }, null],
  ])("changes only the limits that follow from %j once it has begun", (given, policy) => {
    const begun = withTimeLimits(program, {}, new Map([[hostId("s2"), 200]]));
    expect(changeTimeLimits(begun, given)).toMatchObject(
      policy ? { value: { policy } } : { error: { kind: "usage" } },
    );
  });

  it("restarts a server with both addresses in its certificates, and without them on rollback", () => {
    expect(certified?.forward.slice(1)).toEqual([
      "node-settings k3s 10.10.0.2 10.10.0.2 10.20.0.2",
      "node-restart k3s",
      "etcd-certified k3s 10.10.0.2 10.20.0.2",
      "repeat-at-boot",
    ]);
    expect(certified?.revert.slice(1)).toEqual(["node-settings k3s", "node-restart k3s"]);
  });

  it("makes the new address survive a reboot", () => {
    expect(held?.forward).toContain("repeat-at-boot");
    expect(held?.files).toEqual([]);
  });

  it("moves it with both peer URLs and its new files, and rolls back with the old URL last", () => {
    expect(moved?.forward).toEqual([
      "etcd-urls k3s 10.10.0.2 10.20.0.2",
      "etcd-hand-over k3s 10.20.0.1 10.10.0.3",
      "ip-batch addr del 10.10.0.2/24 dev eth0 ; addr add 10.10.0.2/24 brd + dev eth0 ;",
      "node-files new",
      "node-settings k3s 10.20.0.2 10.10.0.2 10.20.0.2",
      "node-restart k3s",
      "etcd-certified k3s 10.10.0.2 10.20.0.2",
      "repeat-at-boot",
    ]);
    expect(moved?.files).toEqual(["/etc/rancher/k3s/config.yaml early"]);
    expect(moved?.revert.slice(2)).toEqual([
      "node-files old",
      "node-settings k3s 10.10.0.2 10.10.0.2 10.20.0.2",
      "node-restart k3s",
      "etcd-certified k3s 10.10.0.2 10.20.0.2",
      "etcd-urls k3s 10.10.0.2",
    ]);
  });

  it("ends with one peer URL, the network's files and none of its own", () => {
    expect(closed?.forward).toEqual(["etcd-urls k3s 10.20.0.2", "repeat-at-boot"]);
    expect(ended).toEqual({
      forward: ["ip addr del 10.10.0.2/24 dev eth0", "node-settings k3s"],
      revert: ["node-settings k3s 10.20.0.2 10.10.0.2 10.20.0.2", "ip addr add 10.10.0.2/24 brd + dev eth0"],
      files: ["/etc/systemd/network/10-lan.network"],
      released: ["10.10.0.2"],
    });
  });

  it("expects of a member the peer URLs that it was last told, before each phase and after it", () => {
    let told: readonly string[] = ["10.10.0.2"];
    for (const { steps, turns } of program.phases) {
      const before = told;
      const forward = steps.find(({ host }) => host === "s2")?.forward;
      told = forward?.findLast(([subcommand]) => subcommand === "etcd-urls")?.slice(2) ?? before;
      expect(turns?.[0]?.peers).toContainEqual({ host: "s2", before, after: told });
    }
    expect(told).toEqual(["10.20.0.2"]);
  });

  it("offers the leadership first to the server whose restart is furthest away", () => {
    expect(stepsOf(program, "s1")[0]?.forward[0]).toBe("etcd-hand-over k3s 10.10.0.3 10.10.0.2");
    expect(stepsOf(program, "s3")[0]?.forward[0]).toBe("etcd-hand-over k3s 10.10.0.2 10.10.0.1");
  });

  it("restarts an agent by its own unit, and tells etcd nothing", () => {
    const commands = stepsOf(program, "a1").flatMap(({ forward }) => forward);
    expect(commands).toContain("node-restart k3s-agent");
    expect(commands.filter((command) => command.startsWith("etcd-"))).toEqual([]);
  });

  it("knows that three members have none to spare, and five have", () => {
    expect(program.tightClusters).toEqual(["home"]);
    expect(programOf({ servers: 5 }).tightClusters).toBeUndefined();
  });

  it("makes a new address in the same subnet outlive the old one, even if the link does not promote secondaries", () => {
    const commands = stepsOf(programOf({ target: "same-subnet" }), "s3").flatMap(({ forward }) => forward);
    expect(commands.filter((each) => /^(?:ip|sysctl)/.test(each)).map((each) => each.slice(0, 64))).toEqual([
      "ip addr add 10.10.0.103/24 brd + dev eth0",
      "sysctl -w net.ipv4.conf.eth0.promote_secondaries=1",
      expect.stringMatching(/^ip-batch addr del 10.10.0.3/),
      "ip addr del 10.10.0.3/24 dev eth0",
      "sysctl -w net.ipv4.conf.eth0.promote_secondaries=0",
    ]);
  });

  it("cannot be a trial", () => {
    expect(build({ persist: "never" })).toMatchObject({
      error: { message: expect.stringContaining("`--persist never`") },
    });
  });

  it("is not kept half way", () => {
    expect(build({ onFailure: "keep-confirmed" })).toMatchObject({
      error: { message: expect.stringContaining("`--on-failure keep-confirmed`") },
    });
  });

  it("drives RKE2 by its units", () => {
    const rke2 = programOf({ alter: (text) => text.replace("  home:\n", "$&    distribution: rke2\n") });
    const restarts = ["s1", "a1"].map((host) =>
      stepsOf(rke2, host)
        .flatMap(({ forward }) => forward)
        .filter((each) => /restart/.test(each)),
    );
    expect(restarts).toEqual([
      ["node-restart rke2-server", "node-restart rke2-server"],
      ["node-restart rke2-agent"],
    ]);
  });
});

describe("The host program", () => {
  const node = { ...buildHost("a", onLan("10.0.0.1/24")), ...runBy("k3s") };
  const e0 = linkName("e0");
  const pods = { kind: "pod-mtu", bridge: "cni0", mtu: 1400 } as const;
  const { routes } = buildHost("a", onLan("", "default via 10.0.0.9 dev e0 proto dhcp"));

  it.each<[string[], Operation]>([
    [["cutover-begin"], { kind: "cutover-begin" }],
    [["cutover-end e0"], { kind: "cutover-end", links: [e0], awaitsOwner: false }],
    [
      ["address-wait e0 fd00::1"],
      { kind: "ipv6", operation: { kind: "address-wait", link: e0, ip: ip("fd00::1") } },
    ],
    [["node-cni 1400 cni0"], { ...RESTART, settings: { from: pods, to: pods } }],
    [
      ["lease-renew e0 default 10.0.0.9"],
      { ...RESTART, isLease: true, expected: { ...RESTART.expected, routes } },
    ],
    [[], { ...RESTART, expected: { ...RESTART.expected, routes } }],
  ])("has its own command %j", (expected, operation) => {
    expect(asLines(kernelCommands({ kind: "service", operation, host: node }))).toEqual(expected);
  });

  it.each([
    [["ip a"], ["ip a"]],
    [["ip a", "ip b"], ["ip-batch a ; b ;"]],
    [
      ["ip a", "ip #b"],
      ["ip a", "ip #b"],
    ],
  ])("runs %j as %j", (lines, expected) => {
    expect(
      asLines(kernelCommands({ kind: "shell", operation: null, commands: runStep("a", lines).forward })),
    ).toEqual(expected);
  });

  const [mtu, restart] = ["link set dev e0 mtu 1400", ["configure", "node-restart k3s"]];
  it.each<[Strategy, (Operation | string)[], string[]]>([
    ["live", [mtu], [`ip ${mtu}`]],
    ["live", [RESTART, { ...RESTART }, mtu], ["etcd-hand-over k3s b", ...restart, ...restart, `ip ${mtu}`]],
    ["rolling-stop", [RESTART, { ...RESTART }, mtu], ["etcd-hand-over k3s b", `ip ${mtu}`, ...restart]],
    ["full-stop", [RESTART, mtu], [`ip ${mtu}`, "configure"]],
    [
      "live",
      [mtu, RESTART, "link set e0 mtu 1500"],
      ["etcd-hand-over k3s b", "configure", "node-restart k3s e0 1400 e0 1500"],
    ],
  ])("restarts a node as `%s` needs it (%#)", (strategy, operations, expected) => {
    const { change, forward, toStage: target } = partOf(changeBy(node, ...operations));
    const actions: Action[] = [...forward, { kind: "shell", operation: null, commands: [["ip", "-6"]] }];
    expect(
      asLines(
        nodeCommands(actions, {
          change,
          unit: "k3s",
          target,
          configure: [["configure"]],
          heirs: ["b"],
          strategy,
        }),
      ),
    ).toEqual(expected);
  });

  it("gives an agent its new address from its restart on", () => {
    const change = changeBy(node, "addr add 10.1.0.1/24 dev e0", { ...RESTART, nodeIp: ip("10.1.0.1") });
    expect([1, 2].flatMap((stage) => asLines(settingsCommands(change, "k3s", stage)))).toEqual([
      "node-settings k3s",
      "node-settings k3s 10.1.0.1",
    ]);
  });
});

it("One of the servers that move saves a snapshot, for the record of its first phase", () => {
  const program = programOf({});
  expect(listSavers(program)).toEqual([{ host: "s1", unit: "k3s", phase: 1 }]);
  const phases = program.phases.map(({ turns = [], ...phase }) => ({
    ...phase,
    turns: turns.map((batch) => ({
      ...batch,
      restarts: batch.restarts.filter(({ unit }) => unit !== "k3s"),
    })),
  }));
  expect(listSavers({ ...program, phases })).toEqual([]);
});
