import { describe, expect, it } from "vitest";
import { buildRunbook, type PlanRequest } from "#commands/index.js";
import { planChangeFile } from "../../../../test/builders/plan-change-file.js";
import { type Files, planFiles } from "../../../../test/builders/plan-files.js";
import { renumberedCluster } from "../../../../test/builders/renumbered-cluster.js";
import { filesWithChange } from "../../../../test/renumber-lab/fleet.js";

function runbookOf(files: Files, strategy?: PlanRequest["strategy"]): string {
  const { file } = planFiles(files, strategy);
  return file === null ? "" : buildRunbook(file, "no-fleet-file.yaml");
}

const AGENT_MOVES = renumberedCluster({
  servers: 1,
  agents: 1,
  backend: "vxlan",
  after: (node) => (node === 1 ? "10.0.0.1" : "10.0.0.22"),
});

describe("A runbook in which services restart", () => {
  it("has the files written in the phase of the restart, and restored before the rollback", () => {
    const book = runbookOf(AGENT_MOVES);
    expect(book).toContain("On `a1`, write the new files");
    expect(book.split(/^##/m).filter((part) => part.includes("Copy `"))).toEqual([
      expect.stringMatching(/^# Phase .*Copy `.*systemctl restart k3s-agent/s),
    ]);
    expect(book).toMatch(/^First restore the old config files on `a1`/m);
  });

  it("restores the files of a node once, before the restart that reads them", () => {
    const { file } = planFiles(AGENT_MOVES);
    const files = file?.files.map((one) => ({ ...one, at: `/etc/${one.path}` })) ?? [];
    const book = file === null ? "" : buildRunbook({ ...file, files }, "no-fleet-file.yaml");
    const commands = book.split("## Rollback procedure")[1]?.match(/cp -p|systemctl restart k3s/g);
    expect(files).not.toEqual([]);
    expect(commands).toEqual([...files.map(() => "cp -p"), "systemctl restart k3s", "systemctl restart k3s"]);
  });

  it("restarts a node under `rolling-stop` after its network is rolled back, as `apply` does", () => {
    const book = runbookOf(AGENT_MOVES, "rolling-stop");
    const rollback = book.slice(book.indexOf("## Rollback procedure"));
    expect(rollback).toMatch(/ip addr del 10.0.0.22.*systemctl restart k3s-agent/s);
  });
});

describe("A runbook for k3s flags on NixOS", () => {
  /** The lines that matter, before and in the rollback. */
  function activations(entry: string) {
    const planned = planChangeFile(filesWithChange({ isNixos: true, servers: 1 }, entry));
    const book =
      typeof planned === "string" || planned.file === null
        ? ""
        : buildRunbook(planned.file, "no-fleet-file.yaml");
    return book
      .split("## Rollback procedure")
      .map((half) => half.match(/back in place|(?<=nixos-rebuild )\w+(?=[`'\n])|restart k3s/g));
  }

  it("switches the server's system in both directions, and then restarts the agent", () => {
    const steps = ["switch", "restart k3s"];
    const [forward, rollback] = activations("cluster: home, flannelBackend: host-gw");
    expect([forward?.slice(0, 2), rollback?.slice(0, 3)]).toEqual([steps, ["back in place", ...steps]]);
  });

  it("builds the unit before a restart at a new address, and leaves the network to the next boot", () => {
    const steps = ["build", "restart k3s", "restart k3s"];
    const [forward, rollback] = activations("hosts: a1, renumber: { from: 10.10.0.2, to: 10.10.0.9 }");
    expect([forward?.slice(0, 4), rollback?.slice(0, 4)]).toEqual([
      [...steps, "boot"],
      ["back in place", ...steps],
    ]);
  });
});
