import { execFileSync, spawnSync } from "node:child_process";
import { expect, it, onTestFinished } from "vitest";
import { HostClient, type HostProgram, withScriptsOfRun } from "#apply/engine/index.js";
import { readHostProgram } from "#apply/prepare/index.js";
import { type HostSession, hostId, ok } from "#model/index.js";
import { programWith } from "../builders/run-examples.js";
import { batch, GUARDED, gate, stay, step } from "../rollout/scene-parts.js";
import { makeScratch } from "../run/incident-plan.js";

const HOST = hostId("h1");

/** Installs a program on a small disk, which then fills up. Each request runs in an empty network namespace. */
async function installAndFill(hostProgram: HostProgram) {
  const { path, remove } = makeScratch();
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m,mode=700", "hp", path]);
  onTestFinished(() => {
    execFileSync("umount", ["-l", path]);
    remove();
  });
  let requests = 0;
  const run: HostSession["run"] = async ({ words, input = "" }) => {
    requests += 1;
    const env = { PATH: process.env["PATH"], POINTSMAN_STATE: path };
    const { status, stdout, stderr } = spawnSync("unshare", ["-n", ...words], {
      input,
      env,
      encoding: "utf8",
    });
    return { kind: "ended", code: status ?? -1, stdout, stderr };
  };
  const client = new HostClient({
    host: HOST,
    hostProgram: { ...hostProgram, folderOf: () => path },
    requestTimeoutMs: 60_000,
    reach: { open: async () => ok({ host: HOST, run, close: async () => undefined }) },
  });
  await client.install();
  const toInstall = requests;
  await client.observe();
  expect(spawnSync("sh", ["-c", 'cat /dev/zero >"$0/ballast"', path]).stderr.toString()).toContain(
    "No space",
  );
  return { client, toInstall };
}

const RUN = programWith({
  phases: [
    {
      number: 1,
      steps: [step(HOST, { guarded: GUARDED })],
      gate: gate(1),
      expected: [],
      turns: [batch([stay(HOST)])],
    },
  ],
  boots: [{ host: HOST }],
});
const QUESTIONS = [
  ["holds", "10.0.0.1"],
  ["connections", "10.0.0.1"],
  ["pod-routes", "10.42.0.0"],
  ["node", "k3s-agent"],
  ["kube", "run", "k3s", "proxy"],
  ["who-has"],
  ["track"],
  ["trial-boot", "run", "revert"],
];

it("A host whose disk fills up during a run answers all its requests, also those of the next controller", async () => {
  const { client, toInstall } = await installAndFill(withScriptsOfRun(readHostProgram(), RUN));
  expect(toInstall).toBe(2);
  expect(await client.install()).toMatchObject({ kind: "done" });
  for (const words of QUESTIONS) expect(await client.look(words), words[0]).toMatchObject({ kind: "done" });
});

it("A host outside that run has none of these scripts, and a full disk takes none", async () => {
  const { client, toInstall } = await installAndFill(
    withScriptsOfRun(readHostProgram(), { ...RUN, phases: [], boots: [] }),
  );
  expect(toInstall).toBe(2);
  expect(await client.look(["holds", "10.0.0.1"])).toEqual({
    kind: "unreachable",
    why: expect.stringContaining("cannot be written"),
  });
});
