import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunPolicy, RunProgram } from "#apply/engine/index.js";
import { originalTree } from "#formats/secrets/index.js";
import { ok } from "#model/index.js";
import { renderPlanFile } from "#plan/file/index.js";
import { onServers, withChange } from "../../../../test/builders/control-plane.js";
import { planChangeFile } from "../../../../test/builders/plan-change-file.js";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { filesWithChange } from "../../../../test/renumber-lab/fleet.js";
import { expectProbed, findGateProbes } from "../gate-probes/gate-probes.js";
import { buildRunProgram } from "./build-run-program.js";
import { say } from "./messages.js";
import { readReadyPlan } from "./ready-plan.js";

function programOf(entry: string): RunProgram {
  return programFor(withChange(entry));
}

function programFor(
  files: Readonly<Record<string, string>>,
  policy: Partial<RunPolicy> = {},
  strategy: "auto" | "full-stop" = "auto",
): RunProgram {
  const planned = planChangeFile(files, strategy);
  if (typeof planned === "string" || planned.file === null || planned.change.after.tree === null)
    throw new Error("expected a plan");
  const {
    file,
    change: {
      after: { tree, fleet },
    },
  } = planned;
  const ready = withFiles({ "plan.json": renderPlanFile(file) }, (folder) =>
    readReadyPlan(join(folder, "plan.json")),
  );
  if (!ready.ok) throw new Error(ready.error.message);
  const built = buildRunProgram(ready.value, {
    runId: "run",
    fleet,
    policy,
    openTree: () => ok(originalTree(tree)),
    systems: new Map(
      file.files.flatMap(({ host, dialect }) => (dialect === "nixos" ? [[host, `/nix/store/${host}`]] : [])),
    ),
  });
  if (!built.ok) throw new Error(built.error.message);
  return expectProbed(built.value, findGateProbes(ready.value, built.value), []);
}

function nodeLines({ phases }: RunProgram, phase: number, way: "forward" | "revert"): readonly string[] {
  const commands = phases[phase - 1]?.steps[0]?.[way] ?? [];
  return commands.filter(([first]) => first.startsWith("node-")).map((words) => words.join(" "));
}

describe("The run for nodes whose units have other names", () => {
  const unit = (role: string): string => `[Service]\nExecStart=/usr/local/bin/k3s ${role}\n`;
  const filesFor = (entry: string): Readonly<Record<string, string>> => {
    const files = withChange(entry);
    const fleet = (files["pointsman.yaml"] ?? "")
      .replace("{ k3s: s1.yaml }", "{ k3s: s1/k3s-main.service }, $&")
      .replace("{ k3s: a1.yaml }", "{ k3s: a1/units }, $&");
    const units = { "s1/k3s-main.service": unit("server"), "a1/units/k3s-node.service": unit("agent") };
    const backup = { "a1/units/k3s-backup.service": unit("etcd-snapshot save") };
    return { ...files, ...backup, ...units, "pointsman.yaml": fleet };
  };

  it("restarts those units", () => {
    const commands = programFor(filesFor("flannelBackend: host-gw")).phases.flatMap(({ steps }) =>
      steps.flatMap(({ host, forward }) =>
        forward.flatMap(([first, name]) => (first === "node-restart" ? `${host} ${name}` : [])),
      ),
    );
    expect([...new Set(commands)].toSorted()).toEqual(["a1 k3s-node", "s1 k3s-main", "s2 k3s", "s3 k3s"]);
  });

  it("looks for those units in a guarded step", () => {
    const entry = "{ hosts: [s1, a1], files: [{ from: r.yaml, to: /etc/rancher/k3s/registries.yaml }] }";
    const files = {
      ...filesFor(""),
      "r.yaml": "mirrors: {}\n",
      "change.yaml": `version: 1\nchanges:\n  - ${entry}\n`,
    };
    const planned = planChangeFile(files);
    if (typeof planned === "string") throw new Error(planned);
    const steps = planned.file?.guarded?.batches.flat() ?? [];
    expect(Object.fromEntries(steps.map(({ host, activations }) => [host, activations[0]?.save]))).toEqual({
      s1: expect.stringContaining(" k3s-main "),
      a1: expect.stringContaining(" k3s-node "),
    });
  });

  it("stops those units for a full stop", () => {
    const { services } = programFor(filesFor("flannelBackend: host-gw"), {}, "full-stop");
    expect(services).toContainEqual({ host: "a1", units: ["k3s-node.service"] });
    expect(services).toContainEqual({ host: "s1", units: ["k3s-main.service"] });
  });
});

describe("The run for a new flannel backend", () => {
  const program = programOf("flannelBackend: host-gw");

  it("restarts a server with its new files, and checks the backend on its Node", () => {
    expect(nodeLines(program, 2, "forward")).toEqual(["node-files new", "node-restart k3s"]);
    expect(program.phases[1]?.turns?.[0]?.restarts).toMatchObject([
      { host: "s1", before: { backend: "vxlan" }, after: { backend: "host-gw" } },
    ]);
  });

  it("restarts an agent after the servers in both directions, and measures it there", () => {
    const restarts = (phase: number) =>
      [nodeLines(program, phase, "forward"), nodeLines(program, phase, "revert")].map((lines) =>
        lines.includes("node-restart k3s-agent"),
      );
    expect([restarts(1), restarts(5)]).toEqual([
      [false, true],
      [true, false],
    ]);
    expect(program.phases[0]?.turns?.[0]).toMatchObject({
      restarts: [],
      restartsBack: [{ host: "a1", before: { backend: "vxlan" } }],
    });
    expect(program.phases[4]?.turns?.[0]).toMatchObject({ restarts: [{ host: "a1" }], restartsBack: [] });
  });
});

describe("The run for a virtual address", () => {
  const program = programOf("vip: 10.0.0.10");

  it("starts keepalived, and expects the address to be silent before and to answer on one server after", () => {
    const expected = (cells: RunProgram["baseline"]) =>
      cells.filter(({ to }) => to === "10.0.0.10").map((cell) => cell.expected);
    const guarded = {
      files: [{ path: "/etc/keepalived/keepalived.conf" }],
      activations: [{ tool: "keepalived" }],
    };
    expect(program.phases[0]?.steps).toMatchObject(["s1", "s2", "s3"].map((host) => ({ host, guarded })));
    expect(program.phases[0]?.handwork).toBeUndefined();
    expect(expected(program.baseline)).toEqual(new Array(4).fill("lost"));
    expect(expected(program.phases[0]?.expected ?? [])).toEqual(new Array(4).fill("delivered"));
    expect(program.phases.map(({ turns }) => turns?.[0]?.virtualAddress)).toEqual(
      new Array(7).fill("10.0.0.10"),
    );
  });

  it("refuses `--persist never` even if no node restarts, because keepalived needs its file", () => {
    const prepared = { joinBy: "10.0.0.10", settings: onServers("tls-san: [10.0.0.10]\n") };
    expect(() => programFor(withChange("vip: 10.0.0.10", prepared), { persist: "never" })).toThrow(
      say.noGuardedTrial().message,
    );
  });

  it("leaves kube-vip to the operator", () => {
    expect(programOf("vip: 10.0.0.10, vipHolder: kube-vip").phases[0]).toMatchObject({
      steps: [],
      handwork: { hosts: ["s1"] },
    });
  });

  it("gives a server the name by the drop-in, and its own files only with the restart for the URL", () => {
    expect(nodeLines(program, 3, "forward")).toEqual([
      "node-settings k3s 10.0.0.12 10.0.0.10",
      "node-restart k3s",
    ]);
    expect(nodeLines(program, 5, "forward").slice(0, 3)).toEqual([
      "node-files new",
      "node-settings k3s",
      "node-restart k3s",
    ]);
    expect(nodeLines(program, 5, "revert")).toEqual([
      "node-files old",
      "node-settings k3s 10.0.0.12 10.0.0.10",
      "node-restart k3s",
    ]);
  });
});

describe("The run of a full stop", () => {
  it("lowers the MTU of pods, and leaves the restarts to the start of the cluster", () => {
    const program = programFor(filesWithChange({}, "hosts: all, segment: main, mtu: 1400"), {}, "full-stop");
    expect(nodeLines(program, 1, "forward")).toEqual(["node-pods k3s 1350 cni0 flannel.1"]);
    expect(nodeLines(program, 1, "revert")).toEqual(["node-pods k3s 1450 cni0 flannel.1"]);
    expect(program.phases[0]?.turns).toBeUndefined();
    expect(program.starts?.[0]?.restarts.map(({ host }) => host)).toEqual(["s1", "s2", "s3", "a1"]);
  });

  it("gives two etcd members their new files, and checks their backend after the start", () => {
    const program = programFor(
      filesWithChange({ servers: 2 }, "cluster: home, flannelBackend: host-gw"),
      {},
      "full-stop",
    );
    expect(nodeLines(program, 1, "forward")).toEqual(["node-files new"]);
    expect(program.starts?.[0]?.restarts[0]).toMatchObject({
      before: { backend: "vxlan" },
      after: { backend: "host-gw" },
    });
  });
});

describe("The run for flags in a NixOS system", () => {
  it("activates the system for the restart, and makes it the boot default in the same phase", () => {
    const program = programFor(filesWithChange({ isNixos: true }, "cluster: home, flannelBackend: host-gw"));
    expect(nodeLines(program, 2, "forward")).toEqual(["node-system k3s /nix/store/s1", "node-restart k3s"]);
    expect(nodeLines(program, 2, "revert")).toEqual(["node-system k3s old", "node-restart k3s"]);
    expect(program.phases[1]?.steps[0]?.persist).toEqual([{ kind: "nixos-system", system: "/nix/store/s1" }]);
  });

  it("takes only the unit from a system whose network is not due yet", () => {
    const program = programFor(
      filesWithChange({ isNixos: true }, "hosts: a1, renumber: { from: 10.10.0.4, to: 10.10.0.9 }"),
    );
    const lines = program.phases.flatMap(({ number }) => nodeLines(program, number, "forward"));
    expect(lines.filter((line) => line.includes("/nix/"))).toEqual(["node-unit k3s /nix/store/a1"]);
  });
});

describe("The run of a renumbering that moves a virtual address", () => {
  it("certifies both addresses, then brings the new one up, and keeps either from becoming a link's first", () => {
    const { phases } = programFor({
      ...withChange("", { ofCluster: "vip: 10.0.0.10", joinBy: "10.0.0.10" }),
      "change.yaml":
        "version: 1\nchanges: [{ hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }]",
    });
    const [certify, add, move, , release] = phases.flatMap(({ steps }) =>
      steps.filter(({ host }) => host === "s1"),
    );
    expect(certify?.forward.find(([word]) => word === "node-settings")?.slice(-2)).toEqual([
      "10.0.0.10",
      "10.1.0.10",
    ]);
    expect([certify, add, move].map((step) => step?.guarded?.activations[0]?.tool)).toEqual([
      undefined,
      "keepalived",
      undefined,
    ]);
    const flushed = [move?.forward, move?.revert].map((lines) =>
      lines?.find((words) => words[2] === "flush")?.at(-1),
    );
    expect(flushed).toEqual(["10.0.0.10/32", "10.1.0.10/32"]);
    expect(release?.revert.at(-1)).toEqual(["service-start", "keepalived"]);
  });
});

describe("The run that moves the virtual address of kubeadm", () => {
  function filesOf(entry: string, vip = "vip: 10.0.0.10"): Readonly<Record<string, string>> {
    const files = withChange("", { ofCluster: `distribution: kubeadm, backend: none, ${vip}` });
    return {
      ...files,
      "pointsman.yaml": files["pointsman.yaml"]?.replace(/, \{ k3s: \S+ \}/g, "") ?? "",
      "change.yaml": `version: 1\nchanges: [{ ${entry} }]`,
    };
  }

  function linesOf({ phases }: RunProgram, way: "forward" | "revert", hosts = /s1|a1/): readonly string[] {
    return phases
      .flatMap(({ steps }) => steps.filter(({ host }) => hosts.test(host)))
      .flatMap((step) => [
        ...step[way]
          .filter(([first]) => /^(?:kubeadm-[cm]|node|service)/.test(first))
          .map((words) => words.join(" ")),
        ...(step.guarded?.activations.map(({ tool }) => tool) ?? []),
      ]);
  }

  const clients = (pair: string): readonly string[] => [
    `kubeadm-move 10.0.0.11 10.0.0.11 ${pair}`,
    `kubeadm-cluster ${pair}`,
    `kubeadm-move 10.0.0.14 10.0.0.14 ${pair}`,
  ];

  it.each([
    ["keepalived", "keepalived"],
    ["kube-vip", "kubectl"],
  ])("keeps the old one on %s until no client uses it", (holder, tool) => {
    const program = programFor(filesOf(`cluster: c, vip: 10.0.0.20, vipHolder: ${holder}`));
    expect(linesOf(program, "forward")).toEqual([
      tool,
      "kubeadm-certify 10.0.0.20",
      ...clients("10.0.0.10 10.0.0.20"),
      tool,
    ]);
    expect(linesOf(program, "revert")).toEqual([
      tool,
      "kubeadm-certify",
      ...clients("10.0.0.20 10.0.0.10"),
      tool,
    ]);
    expect(program.phases.at(-1)?.steps[0]?.released).toEqual(["10.0.0.10"]);
    expect(program.phases.filter(({ handwork }) => handwork)).toEqual([]);
  });

  it("asks once for a load balancer, and expects its address on no server", () => {
    const program = programFor(filesOf("cluster: c, vip: 10.9.0.1, vipHolder: other"));
    expect(linesOf(program, "forward")).toEqual([
      "kubeadm-certify 10.9.0.1",
      ...clients("10.0.0.10 10.9.0.1"),
    ]);
    expect(
      program.phases.filter(({ handwork, turns }) => handwork || turns?.[0]?.virtualAddress),
    ).toMatchObject([{ number: 1 }]);
  });

  it("adds it to the commands of a renumbering", () => {
    const program = programFor(filesOf("hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }"));
    expect(linesOf(program, "forward").slice(0, 2)).toEqual([
      "kubeadm-certify 10.1.0.11 10.1.0.10",
      "keepalived",
    ]);
    expect(linesOf(program, "forward").filter((line) => line.endsWith(" 10.0.0.10 10.1.0.10"))).toHaveLength(
      3,
    );
    expect(linesOf(program, "revert", /a1/)).toEqual([expect.stringMatching(/ 10.1.0.10 10.0.0.10$/)]);
  });

  it("is refused if there is none", () => {
    expect(planChangeFile(filesOf("cluster: c, vip: 10.0.0.20", ""))).toContain("has no virtual IP");
  });
});
