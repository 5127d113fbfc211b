import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { buildRunProgram, replayWhole } from "#apply/prepare/index.js";
import { need } from "#model/index.js";
import { parsePlanFile } from "#plan/file/index.js";
import { loadFleet, locateEnds, openPlannedTree } from "#workspace/index.js";
import { type Files, planFiles, runbookOf } from "../../../../test/builders/plan-files.js";
import { renumberedCluster } from "../../../../test/builders/renumbered-cluster.js";
import { saveFiles } from "../../../../test/builders/saved-fleet.js";
import { runHere } from "../../../../test/cli/in-process.js";
import { filesWithChange } from "../../../../test/renumber-lab/fleet.js";

const SUBNET = "renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.254, hosts: role=node";
const AGENT = "hosts: a1, renumber: { from: 10.10.0.2, to: 10.10.0.9 }";
const MTU = "hosts: role=node, mtu: 1400";
const ONE = { servers: 1 } as const;

function withKubeadm(entry: string): Files {
  const files = filesWithChange({ distribution: "rke2" }, entry);
  const fleet = String(files["pointsman.yaml"])
    .replace("rke2", "kubeadm")
    .replace(/, \{ k3s: .*? \}/g, "");
  return { ...files, "pointsman.yaml": fleet };
}

async function write(files: Files, strategy = "auto", ...options: readonly string[]) {
  const folder = saveFiles(files);
  const planned = await runHere(folder, [
    "plan",
    "--change",
    "change.yaml",
    "--strategy",
    strategy,
    "-o",
    "plan.json",
  ]);
  expect(planned.code, planned.stdout + planned.stderr).toBe(0);
  const { stdout: book } = await runHere(folder, ["show", "plan.json", "--runbook", ...options]);
  expect(book).not.toMatch(/sed -i|nft list|of-this-lab/);
  const [there = "", back = ""] = book.split("## Rollback procedure");
  return { folder, there, back };
}

describe("A runbook has the commands of `apply`, and reverts each record", () => {
  it.each([
    ["new addresses for k3s", filesWithChange({}, SUBNET), "live", "etcd-hand-over k3s"],
    [
      "new addresses for RKE2",
      filesWithChange({ distribution: "rke2" }, SUBNET),
      "live",
      "node-restart rke2-agent",
    ],
    ["new addresses for kubeadm", withKubeadm(SUBNET), "live", "kubeadm-cluster 10.10.0.1 10.20.0.1"],
    ["an agent that stops", filesWithChange(ONE, AGENT), "rolling-stop", "node-files old"],
    ["a lower MTU", filesWithChange(ONE, MTU), "full-stop", "node-pods k3s 1350 cni0 flannel.1"],
    [
      "a lower MTU with downtime",
      filesWithChange(ONE, MTU),
      "full-stop",
      "node-pods k3s 1450 cni0 flannel.1",
    ],
    ["a virtual IP", filesWithChange({}, "cluster: home, vip: 10.10.0.100"), "live", "activate 1 keepalived"],
    [
      "flags on NixOS",
      filesWithChange({ ...ONE, isNixos: true }, "cluster: home, flannelBackend: host-gw"),
      "auto",
      "node-system k3s @NEW_NIXOS_SYSTEM@",
    ],
    ["an address on NixOS", filesWithChange({ ...ONE, isNixos: true }, AGENT), "live", "node-unit k3s old"],
  ])("for %s", async (_, files, strategy, line) => {
    const { folder, there, back } = await write(files, strategy);
    const ready = replayWhole(need(parsePlanFile(readFileSync(join(folder, "plan.json"), "utf8"), "")), "");
    const fleetFile = join(folder, "pointsman.yaml");
    const { phases } = need(
      buildRunProgram(ready, {
        runId: "run",
        policy: {},
        fleet: need(loadFleet(fleetFile)).fleet,
        systems: new Map(
          ready.plan.hosts.flatMap(({ name, os }) => (os === "nixos" ? [[name, "@NEW_NIXOS_SYSTEM@"]] : [])),
        ),
        openTree: () => openPlannedTree({ ...locateEnds(ready.plan, fleetFile), start: ready.states[0] }),
      }),
    );
    const applied = phases
      .flatMap(({ steps }) => steps)
      .flatMap(({ forward, revert }) => [...forward, ...revert]);
    const printed = there
      .match(/(?<=^\[(?:forward|revert)\]\n)[^[]*/gm)
      ?.join("")
      .replace(/ *#.*/g, "");
    expect(printed?.split("\n").filter(Boolean)).toEqual(applied.map((words) => words.join(" ")));
    expect(there).toContain(line);
    const recordsOf = (half: string, subcommand: string) =>
      new Set(
        [...half.matchAll(new RegExp(`(\\S+) 'sh \\S+ ${subcommand} ([\\w-]+)`, "g"))].map(
          ([, host, id]) => `${host} ${id}`,
        ),
      );
    expect(recordsOf(there, "arm").size).toBeGreaterThan(0);
    expect(recordsOf(there, "confirm")).toEqual(recordsOf(there, "arm"));
    expect(recordsOf(back, "revert")).toEqual(recordsOf(there, "arm"));
  });
});

describe("A runbook in which nodes move", () => {
  it("restarts k3s again in both directions, and waits for connections before the old address goes", async () => {
    const { there, back } = await write(filesWithChange(ONE, AGENT));
    expect(there).toMatch(
      /node-restart.*InternalIP 10.10.0.9.* confirm .*k3s-agent restart.*connections 10.10.0.2.*HostName=10.10.0.9 [^\n]* switch /s,
    );
    expect(back).toMatch(/ revert .*InternalIP 10.10.0.2.*k3s-agent restart.*delete the pods/s);
  });

  it("has files without a known path copied before the restart, and restored before its rollback", () => {
    const after = (node: number): string => (node === 1 ? "10.0.0.1" : "10.0.0.22");
    const file =
      planFiles(renumberedCluster({ servers: 1, agents: 1, backend: "vxlan", after })).file ??
      expect.unreachable();
    const parts = runbookOf({ ...file, files: file.files.map((each) => ({ ...each, at: null })) }).split(
      /^##/m,
    );
    expect(parts.filter((part) => part.includes("`a1.yaml`"))).toEqual([
      expect.stringMatching(/^# Phase .*Copy `a1.yaml`.*node-restart k3s-agent/s),
      expect.stringMatching(/^# Roll back .*`a1.yaml`.* revert /s),
    ]);
    expect(parts.find((part) => part.includes("Copy `a1.network`"))).toMatch(/^ Step 8/);
  });

  it.each([
    ["live", ["--manual-kubeadm"]],
    ["rolling-stop", []],
  ])("has kubeadm's commands by hand under %s %j, each while no timer runs", async (strategy, options) => {
    const { there, back } = await write(withKubeadm(SUBNET), strategy, ...options);
    expect(there).not.toMatch(/^kubeadm-|^etcd-|movable/m);
    expect(there).toMatch(/forward kubeadm-certify 10.20.0.1.*forward kubeadm-move 10.10.0.4 10.20.0.4/s);
    expect(back).toMatch(/revert kubeadm-move 10.20.0.1 10.10.0.1.*revert kubeadm-certify'/s);
    const order = there.match(/(?<=pointsman-host )(?:arm|confirm|by-hand)/g)?.join(" ");
    expect(order).not.toContain("arm by-hand");
    // etcd keeps its quorum only if each server is back before the next one moves.
    expect(there).toMatch(
      /restart what reads them\. This has no rollback timer\. Unless it prints `done`, fix.*forward kubeadm-move 10.10.0.1 .*`etcd 1 2`.*forward kubeadm-move 10.10.0.2 /s,
    );
    expect(back).toMatch(/outside\s+kubeadm's\s+default\s+paths/);
    const namesIn = (half: string) => listByHand(half).map(({ host, id, name }) => `${host} ${id} ${name}`);
    expect(namesIn(back).sort()).toEqual(namesIn(there).sort());
    expect(back.match(/-p\d+-r\d+'/g)?.length).toBeGreaterThan(0);
  });

  it("never moves the servers of kubeadm without a quorum, because `full-stop` is refused", async () => {
    await expect(write(withKubeadm(SUBNET), "full-stop")).rejects.toThrow(/etcd\s+must\s+run/);
  });

  it("has the same commands by hand as under the timer", async () => {
    const timed = await write(withKubeadm(SUBNET), "live");
    const { there, back } = await write(withKubeadm(SUBNET), "live", "--manual-kubeadm");
    const staged = timed.there.match(/^(?:kubeadm|etcd)-(?!snapshot)[^#\n]*/gm) ?? [];
    const byHand = listByHand(there + back).map(({ command }) => command);
    expect(byHand.length).toBeGreaterThan(20);
    expect(byHand.sort()).toEqual(staged.map((line) => line.trim()).sort());
  });
});

function listByHand(text: string) {
  const calls = text.matchAll(/(\S+) 'sh \S+ by-hand (\S+) \w+ (([\w-]+)[^']*)'/g);
  return [...calls].map(([, host, id, command, name]) => ({ host, id, command, name }));
}
