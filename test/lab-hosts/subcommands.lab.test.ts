import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { z } from "zod";
import { pointsman, type Run } from "../cli/command-line.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";

const folder = mkdtempSync(join(tmpdir(), "lab-verbs-"));
const env = { POINTSMAN_LAB_LABEL: "lvb", POINTSMAN_LAB_FOLDER: join(folder, "labs") };

/** What `lab up --json` did. */
let up: Run;

function lab(...args: readonly string[]): Run {
  return pointsman(folder, ["lab", ...args], env);
}

beforeAll(() => {
  buildPointsman();
  writeFiles(folder, { "pointsman.yaml": fleetText(), ...Object.fromEntries(HOSTS.map(networkFile)) });
  up = lab("up", "--fleet", "pointsman.yaml", "--from", ".", "--netns", "--name", "v", "--json");
  expect(up).toMatchObject({ code: 0, stderr: "" });
});

afterAll(() => {
  expect(lab("down", "--all").code).toBe(0);
  rmSync(folder, { recursive: true, force: true });
});

const HOSTS = ["h1", "h2", "r1"] as const;

/** Three hosts on one segment. */
function fleetText(): string {
  const hosts = HOSTS.map((host) => `  ${host}: { os: debian, configuration: [{ networkd: ${host} }] }`);
  const ports = HOSTS.map((host) => `{ host: ${host}, link: e0 }`);
  return `version: 1\nname: three\nhosts:\n${hosts.join("\n")}\nsegments:\n  wire: { ports: [${ports.join(", ")}] }\n`;
}

function networkFile(host: string, index: number): readonly [string, string] {
  return [`${host}/e0.network`, `[Match]\nName=e0\n\n[Network]\nAddress=10.0.0.${index + 1}/24\n`];
}

/** The output of a `lab` subcommand, if it matches its schema. */
function printed(subcommand: "up" | "list", { stdout }: Run): unknown {
  const document: unknown = JSON.parse(stdout);
  const schema = readFileSync(join(ROOT, "schemas", `lab-${subcommand}.schema.json`), "utf8");
  z.fromJSONSchema(JSON.parse(schema)).parse(document);
  return document;
}

const LIST = z.object({ labs: z.array(z.object({ lab: z.unknown(), running: z.array(z.string()) })) });

function listed(): z.infer<typeof LIST>["labs"][number] | undefined {
  return LIST.parse(printed("list", lab("list", "--json"))).labs[0];
}

function running(): readonly string[] | undefined {
  return listed()?.running;
}

it("reports what it built according to its schema, and the list agrees", () => {
  const built = printed("up", up);
  expect(built).toMatchObject({ lab: { name: "v", hosts: HOSTS.map((id) => ({ id, kind: "netns" })) } });
  expect(built).toEqual({ schemaVersion: 1, lab: listed()?.lab });
});

it("powers a host off and on, which the list shows according to its schema", () => {
  expect(lab("kill", "v", "h2")).toMatchObject({ code: 0, stdout: "", stderr: "" });
  expect(running()).toEqual(["h1", "r1"]);
  expect(lab("reboot", "v", "h2")).toMatchObject({
    code: 64,
    stderr: expect.stringContaining("Start it with `pointsman lab start`."),
  });
  expect(lab("freeze", "v", "h2")).toMatchObject({
    code: 64,
    stderr: expect.stringContaining("powered off"),
  });
  expect(lab("start", "v", "h2").code).toBe(0);
  expect(running()).toEqual(["h1", "h2", "r1"]);
});

it("reboots a host, which then has a new boot id", () => {
  const boot = (): string => lab("exec", "v", "h2", "--", "cat", "/proc/sys/kernel/random/boot_id").stdout;
  const before = boot();
  expect(lab("reboot", "v", "h2").code).toBe(0);
  expect(boot()).not.toBe(before);
});

it("lets a host hang and go on, and slows it down for a while", () => {
  expect(lab("freeze", "v", "h2").code).toBe(0);
  expect(lab("thaw", "v", "h2").code).toBe(0);
  expect(lab("slow", "v", "h2", "20").code).toBe(0);
  expect(lab("exec", "v", "h2", "--", "true").code).toBe(0);
  expect(lab("slow", "v", "h2", "off").code).toBe(0);
});

it("waits for a command that is slow to handle Ctrl-C, and exits as it does", async () => {
  const script = 'trap "sleep 0.5; echo tidied; exit 5" INT; echo ready; sleep 20';
  const words = [join(ROOT, "bin/pointsman"), "lab", "exec", "v", "h1", "--", "sh", "-c", script];
  const child = spawn(process.execPath, words, { env: { ...process.env, ...env }, detached: true });
  let said = "";
  child.stdout.on("data", (piece: Buffer) => {
    // The terminal sends it to all that it runs.
    if (said === "") process.kill(-(child.pid ?? Number.NaN), "SIGINT");
    said += piece.toString("utf8");
  });
  const code = await new Promise((resolve) => child.once("close", resolve));
  expect({ code, said }).toEqual({ code: 5, said: "ready\ntidied\n" });
});

it("exits as a shell does if a signal killed the command", () => {
  expect(lab("exec", "v", "h1", "--", "sh", "-c", "kill -TERM $$").code).toBe(143);
});

it("loses all frames of a cable until it is healed", () => {
  /** Pings until one is answered, or for this many seconds. */
  const ping = (seconds: number): number | null =>
    lab("exec", "v", "h1", "--", "ping", "-c1", `-w${seconds}`, "10.0.0.2").code;
  expect(lab("loss", "v", "h2", "e0", "100").code).toBe(0);
  expect(ping(1)).toBe(1);
  expect(lab("heal", "v", "h2", "e0").code).toBe(0);
  // ping exits at once if a neighbour resolution that began while frames were being dropped fails.
  expect([ping(30), ping(30)]).toContain(0);
});

it.each([
  [["slow", "v", "h2", "0"], "Expected a percentage from 1 to 100 or `off`, found `0`."],
  [["loss", "v", "h2", "e0", "30%"], "Expected a percentage from 1 to 100, found `30%`."],
  [["kill", "v", "h9"], "Lab `v` has no host `h9`."],
  [["thaw", "w", "h1"], "There is no lab named `w`."],
  [["build", "w", "--fleet", "pointsman.yaml"], "There is no lab named `w`."],
  [["build", "v", "--fleet", "pointsman.yaml"], "Fleet `three` has no NixOS hosts."],
])("says what was expected and found for %j", (args, message) => {
  const run = lab(...args);
  expect([run.code, run.stdout]).toEqual([64, ""]);
  expect(run.stderr).toContain(`Error: ${message}\n  Next:  `);
});
