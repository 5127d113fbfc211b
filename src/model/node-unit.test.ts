import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { withFiles } from "../../test/builders/plan-files.js";
import { chooseUnit, LIST_RENAMED_UNITS, listK3sUnits } from "./node-unit.js";

const source = { file: "pointsman.yaml", line: 1, column: 1 };

it.each<readonly [readonly { path: string; at?: string }[], string]>([
  [[{ path: "n/k3s-node.service" }], "k3s-node"],
  [[{ path: "n/k3s.service" }], "k3s"],
  [[{ path: "n/k3s-node.service.d/ip.conf" }], "k3s-node"],
  [[{ path: "k3s-n2.service", at: "/etc/systemd/system/k3s-agent.service" }], "k3s-agent"],
  [[{ path: "n/k3s.service" }, { path: "n/k3s-agent.service" }], "k3s-agent"],
  [[{ path: "n/config.yaml" }], "k3s-agent"],
])("An agent with the entries %j runs as %s", (entries, unit) => {
  const configuration = entries.map((entry) => ({ ...entry, dialect: "k3s" as const, source }));
  expect(chooseUnit(listK3sUnits({ configuration }), "k3s-agent")).toBe(unit);
});

it("A host lists the other units that run a node, and none that only calls k3s", () => {
  const files = {
    "k3s-agent.service": "ExecStart=/usr/local/bin/k3s agent\n",
    "k3s-backup.service": "ExecStart=/usr/local/bin/k3s etcd-snapshot save\n",
    "k3s-edge.service": "ExecStart=/usr/local/bin/k3s \\\n  server\n",
    "k3s-node.service": "ExecStart=/usr/local/bin/k3s agent --server https://s1:6443\n",
  };
  const script = LIST_RENAMED_UNITS.replace("/etc/systemd/system", ".");
  const listed = withFiles(files, (cwd) => execFileSync("sh", ["-c", script], { cwd, encoding: "utf8" }));
  expect(listed).toBe("k3s-edge\nk3s-node\n");
});
