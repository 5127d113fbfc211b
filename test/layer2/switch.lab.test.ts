import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runProgram } from "../builders/run-program.js";
import { ROOT } from "../repository/root.js";
import { makeScratch } from "../run/incident-plan.js";

const PROGRAM = join(ROOT, "bin/pointsman");
const { path: cwd, remove } = makeScratch();
for (const name of ["site", "stacked"]) cpSync(join(import.meta.dirname, name), cwd, { recursive: true });
afterAll(remove);

it.each([
  ["hosts", "", /: bonds\..*pointsman lab kernel --systemd/s],
  ["a cluster", "clusters: { c: { servers: [ubu] } }", /: bonds\.\s+Next: +Use a machine/],
])("A kernel without bonds is refused, with the way to a full one for %s", async (_, more, advice) => {
  writeFileSync(join(cwd, "fleet.yaml"), readFileSync(join(cwd, "pointsman.yaml"), "utf8") + more);
  writeFileSync(join(cwd, "ip"), '#!/bin/sh\n[ "$*" != "link add type bond" ]\n', { mode: 0o755 });
  const env = { ...process.env, PATH: `${cwd}:${process.env["PATH"]}` };
  expect(
    await runProgram([PROGRAM, "lab", "up", "--systemd", "--fleet", "fleet.yaml"], { cwd, env }),
  ).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(advice),
  });
});

const SCRIPT = `set -e
pointsman lab up --name t --fleet pointsman.yaml >&2
pve() { ip netns exec pml-t-h1 "$@"; }
ubu() { ip netns exec pml-t-h2 "$@"; }
pve fping -r 9 10.1.0.12 10.30.0.12 | sort
pve ip -d link show bond0 | grep -o 'ad_num_ports [0-9]'
ubu sh -c 'ip link add link bond0 name tagged up type vlan id 20; ip addr add 10.20.0.12/24 dev tagged; fping -r 9 10.20.0.1'
pointsman lab cut t pve eno2 --vlan 30
pve fping -r 0 10.30.0.12 || pve fping -r 9 10.1.0.12`;

it("Under the full kernel, the switch speaks LACP, has trunks and access ports, and can lack a tag", async () => {
  const { stdout, stderr } = await runProgram([PROGRAM, "lab", "kernel"], { cwd, env: process.env }, SCRIPT);
  expect(stdout.trim().split("\n"), stderr).toEqual([
    "10.1.0.12 is alive",
    "10.30.0.12 is alive",
    "ad_num_ports 2",
    "10.20.0.1 is alive",
    "10.30.0.12 is unreachable",
    "10.1.0.12 is alive",
  ]);
});
