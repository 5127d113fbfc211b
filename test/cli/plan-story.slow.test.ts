import { describe, expect, it } from "vitest";
import { findForeignAdvice } from "../builders/foreign-advice.js";
import { LARGE_CHANGES, largeTutorial } from "../builders/large-tutorial.js";
import { folderOf } from "../rule-files/fleets.js";
import { runHere } from "./in-process.js";

/** Plans a change, and returns its text and a way to run more commands beside `plan.json`. */
async function plan(size: number, change: string, files: Readonly<Record<string, string>> = {}) {
  const folder = folderOf({ ...largeTutorial(size), ...files });
  const run = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await runHere(folder, line.split(" "));
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  };
  const strategy = change === "smaller-mtu" ? "full-stop" : "auto";
  return { run, text: await run(`plan --change ${change}.yaml --strategy ${strategy} -o plan.json`) };
}

/** The cells of the table of stages, without the times. */
function stagesIn(text: string): readonly string[] {
  const rows = /^Stage .*\n((?:.* {2}.*\n)+)/m.exec(text)?.[1]?.trimEnd().split("\n") ?? [];
  return rows.map((row) => row.split(/ {2,}/).toSpliced(3, 1).join(" | "));
}

describe("The text of a plan", () => {
  it.each(Object.keys(LARGE_CHANGES))(
    "has all before its commands on one screen: %s on 30 nodes",
    async (change) => {
      const { text } = await plan(30, change);
      const head =
        text
          .split(/^Phase 1 of/m, 1)[0]
          ?.trimEnd()
          .split("\n") ?? [];
      expect(head.length).toBeLessThanOrEqual(40);
      expect(findForeignAdvice(text, ["k3s", "flannel"])).toEqual([]);
      expect(head.filter((line) => line.length > 100)).toEqual([]);
      expect(head.join()).toMatch(/k3s\+etcd|Interrupts: The cluster is down/);
    },
  );

  it("tells a renumbering in five stages, says repeated commands once, and leaves none out of the review", async () => {
    const { text, run } = await plan(5, "subnet");
    expect(stagesIn(text)).toEqual([
      "renew certificates, one at a time | 1-3 | 3 servers | k3s+etcd | -",
      "add the new addresses | 4 | 5 nodes | - | -",
      "move the servers, one at a time | 5-9 | 3 servers | k3s+etcd 2x | pod traffic, connections",
      "move the agents, one at a time | 10-11 | 2 agents | k3s 2x | pod traffic, connections",
      "remove the old addresses | 12-13 | 5 nodes | - | connections",
    ]);
    expect(text).toContain("~ address          10.0.0.x/24 -> 10.20.0.x/24");
    expect(text.match(/! k3s: restart with .* in the certificates/g)).toHaveLength(1);
    expect(text).toContain("node-3 in phase 3  10.0.0.13  10.20.0.13");
    expect(text).toMatch(/Network policies are not enforced.*not\s+officially/s);

    const commands = (await run("show plan.json --verbose")).match(/(?<=^ {4})(?:rollback: )?ip .*/gm) ?? [];
    const review = await run("report --plan plan.json");
    expect(commands).toContain("ip addr del 10.0.0.15/24 dev eth0");
    expect(commands.filter((command) => !review.includes(`\n${command}\n`))).toEqual([]);
    expect(review).toContain("| `node-1` | ↻ |  |  | ● | ↻! | ● |  |  |  |  |  |  | ●! |");
    expect(review).toContain("<details><summary>Remove the old addresses</summary>");
    expect(text).toMatch(/^A move also recreates the pods.*\n\n/m);
    expect(await run("report --plan plan.json --redact")).not.toMatch(/\b10\.(?:20|0)\.0\.|node-1/);
    expect(review).not.toMatch(/\d+ (?:is|are) lost/);
  });

  it("names what restarts on kubeadm, where certificates need no restart", async () => {
    const fleet = largeTutorial(4)
      ["pointsman.yaml"]?.replace(/,\s*\{\s*"k3s": "[^"]*"\s*\}/g, "")
      .replace('"servers"', '"distribution": "kubeadm", $&');
    const { text } = await plan(4, "subnet", { "pointsman.yaml": fleet ?? "" });
    expect(stagesIn(text).join("\n")).toMatch(
      /certificates.* \| - \| -\n(?:.*\n)*move the servers.*control plane.*\n(?:.*\n)*move the agents.*kubelet/,
    );
    expect(text).toContain("also restarts kube-proxy and the CNI's agents, if they need it.");
    expect(findForeignAdvice(text, ["kubeadm"])).toEqual([]);
  });

  it("uses no pattern for addresses whose last number changes", async () => {
    const moves = [4, 5, 6, 7, 8].map((n) => `node-${n}: 10.0.0.${100 + n}`).join(", ");
    const { text } = await plan(8, "own", {
      "own.yaml": `version: 1\nchanges: [{ renumber: { ${moves} } }]\n`,
    });
    expect(text).not.toContain("10.0.0.x");
    expect(text).toContain("10.0.0.104");
  });

  it("explains its own activation, and shows the operator's commands in full", async () => {
    const own = `echo ${"word ".repeat(320)}end`;
    const entries = `{ hosts: role=node, dns: { servers: [10.0.0.1] } }, { hosts: router, activate: ${own}, undo: "true" }`;
    const { text, run } = await plan(3, "own", { "own.yaml": `version: 1\nchanges: [${entries}]\n` });
    expect(text).toContain("! run `netplan generate` and reload systemd-networkd");
    expect(text).toContain(`activate: ${own}\n`);
    expect(text).not.toMatch(/save:|does not restart/);
    expect(stagesIn(text)).toEqual([]);
    for (const line of ["show plan.json --verbose", "report --plan plan.json"]) {
      const full = await run(line);
      expect(full).toContain("save:     hash netplan");
      expect(full).toContain(`activate: ${own}\n`);
    }
  });
});
