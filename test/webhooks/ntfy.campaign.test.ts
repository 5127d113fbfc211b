import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Notice, postNotices } from "#apply/webhook/index.js";
import { findMirror } from "#hosts/lab/index.js";
import { freeAddress, postRun, serve, startWatch } from "./receivers.js";

/** Debian 12 has no ntfy, so Debian 13's is unpacked. */
const SUITE = "trixie";
const folder = mkdtempSync(join(tmpdir(), "pointsman-receivers-"));

function run(program: string, args: readonly string[]): string {
  const env = { ...process.env, NTFY_PASSWORD: "pä@ss" };
  return execFileSync("sh", ["-c", '"$@" 2>&1', "sh", program, ...args], {
    cwd: folder,
    encoding: "utf8",
    env,
  });
}

beforeAll(async () => {
  mkdirSync(join(folder, "lists/partial"), { recursive: true });
  const key = "signed-by=/usr/share/keyrings/debian-archive-keyring.gpg";
  writeFileSync(join(folder, "sources.list"), `deb [${key}] ${await findMirror(SUITE)} ${SUITE} main\n`);
  const options = [
    ...[`Dir::Etc::SourceList=${folder}/sources.list`, "Dir::Etc::SourceParts=-", `Dir::Cache=${folder}`],
    ...[`Dir::State::Lists=${folder}/lists`, "Dir::State::status=/dev/null", "Acquire::Languages=none"],
  ].flatMap((option) => ["-o", option]);
  run("apt-get", [...options, "update"]);
  run("apt-get", [...options, "download", "ntfy"]);
  for (const name of readdirSync(folder).filter((one) => one.endsWith(".deb")))
    run("dpkg-deb", ["-x", name, "."]);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("ntfy", () => {
  async function start(settings: object = {}): Promise<string> {
    const address = await freeAddress();
    writeFileSync(join(folder, "ntfy.yaml"), JSON.stringify({ "listen-http": address, ...settings }));
    await serve(folder, "usr/bin/ntfy", ["serve", "--config=ntfy.yaml"], `http://${address}/v1/health`);
    return address;
  }

  async function messages(address: string): Promise<readonly { message: string }[]> {
    const text = await (await fetch(`http://${address}/ops/json?poll=1`)).text();
    return text
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  }

  it("takes a run's messages with a password or a token, and not without", async () => {
    const address = await start({ "auth-file": "users.db", "auth-default-access": "read-only" });
    run("usr/bin/ntfy", ["user", "--config=ntfy.yaml", "add", "--role=admin", "me"]);
    const token = /tk_\w+/.exec(run("usr/bin/ntfy", ["token", "--config=ntfy.yaml", "add", "me"]))?.[0];
    expect((await postRun(`ntfy+http://${address}/ops`, null)).join()).toContain("403");
    expect(await postRun(`ntfy+http://me:pä%40ss@${address}/ops`, { kind: "done" })).toEqual([]);
    expect(await postRun(`ntfy+http://:${token}@${address}/ops`, null)).toEqual([]);
    expect(await messages(address)).toMatchObject(
      [3, 3, 3, 5].map((priority) => ({ priority, title: "Pointsman: büro 家" })),
    );
  });

  it("takes the longest message as text", async () => {
    const address = await start();
    const lines = Array.from({ length: 50 }, () => `\ud800${"😀".repeat(5000)}`);
    const notice: Notice = { json: null, lines, severity: "info", alerts: [] };
    await postNotices([notice], { url: `ntfy+http://${address}/ops`, fleet: lines.join() });
    expect(await messages(address)).toMatchObject([{ message: expect.stringMatching(/^[😀.\s]{800,}$/u) }]);
  });

  it("receives a run's outcome despite its rate limit", async () => {
    const address = await start({
      "visitor-request-limit-burst": 1,
      "visitor-request-limit-replenish": "2s",
    });
    expect(await postRun(`ntfy+http://${address}/ops`, { kind: "done" })).toEqual([]);
    await expect.poll(async () => (await messages(address)).at(-1)?.message).toContain("done");
  });

  it("receives the alerts of 100 hosts once each, in a few messages", async () => {
    const address = await start();
    const { fake } = await startWatch(`ntfy+http://${address}/ops`, 100);
    for (const host of fake.hosts) fake.set(host, { routes: [] });
    await fake.pass(15_000);
    const alerts = async () => JSON.stringify(await messages(address)).match(/Alert: `h\d+`: route/g);
    await expect.poll(alerts, { interval: 1000 }).toHaveLength(100);
    expect((await messages(address)).length).toBeLessThan(10);
  });
});
