import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { type HostSession, hostId, ok } from "#model/index.js";
import { scratchWith } from "../../../../test/run/scratch-run.js";
import { HostClient } from "./host-client.js";

const PROGRAM = readHostProgram();
const HOST = hostId("h1");
const [ASK, TRACK] = ["requests/ask.sh", "requests/track.sh"];

/** A folder of this machine as the host. `ask` without a question does nothing. */
function openHost(installed: string | null, mayInstall = true) {
  const folder = scratchWith(installed === null ? {} : { "pointsman-host": installed });
  const file = join(folder, "pointsman-host");
  const uploads: string[] = [];
  const run: HostSession["run"] = async ({ words: [program, ...words], input = "" }) => {
    if (words[0] === "-c") {
      if (!mayInstall)
        return { kind: "ended", code: 1, stdout: "", stderr: "sudo: a password is required\n" };
      uploads.push(input);
    }
    const env = { PATH: process.env["PATH"], POINTSMAN_STATE: folder };
    const { status, stdout, stderr } = spawnSync(program, words, { input, env, encoding: "utf8" });
    return { kind: "ended", code: status ?? -1, stdout, stderr };
  };
  const connect = (): HostClient =>
    new HostClient({
      host: HOST,
      hostProgram: { ...PROGRAM, folderOf: () => folder },
      requestTimeoutMs: 60_000,
      reach: { open: async () => ok({ host: HOST, run, close: async () => undefined }) },
    });
  return { client: connect(), connect, file, uploads, text: () => readFileSync(file, "utf8") };
}

const textWith = (...scripts: readonly string[]): string => PROGRAM.withScripts(scripts).text;

describe("A host", () => {
  it("gets no script at first, and then only that of a request, once", async () => {
    const { client, uploads, text } = openHost(null);
    await client.install();
    expect(text()).toBe(textWith());
    for (const _ of [1, 2]) expect(await client.look(["ask"])).toEqual({ kind: "done", value: "" });
    await client.install();
    expect(text()).toBe(textWith(ASK));
    expect(uploads).toHaveLength(2);
    expect(uploads.join("")).toBe(text());
  });

  it("answers two clients that add scripts at the same time", async () => {
    const { connect, text } = openHost(textWith());
    const replies = await Promise.all([connect().look(["ask", "-"]), connect().look(["track"])]);
    expect(replies).toMatchObject([{ why: "expected a question, found `-`" }, { kind: "done" }]);
    expect([textWith(ASK, TRACK), textWith(TRACK, ASK)]).toContain(text());
  });

  it("gets a script although another run has claimed it", async () => {
    const { client } = openHost(textWith());
    expect(await client.tell(["claim", "other"])).toMatchObject({ kind: "done" });
    expect(await client.look(["ask"])).toEqual({ kind: "done", value: "" });
  });

  it("keeps its scripts in an upgrade", async () => {
    const { client, text } = openHost(`${textWith(TRACK)}#file requests/retired.sh\n`);
    await client.install();
    expect(text()).toBe(textWith(TRACK));
  });

  it("gets all scripts in place of a release that had them built in, because its records may need any", async () => {
    const { client, text } = openHost("echo pointsman-host 2 0123456789ab\n");
    await client.install();
    expect(text()).toBe(PROGRAM.text);
  });

  it("is repaired if a script was damaged", async () => {
    const { client, file, text } = openHost(null);
    writeFileSync(file, textWith(ASK).slice(0, -20));
    await client.install();
    expect(text()).toBe(textWith(ASK));
  });
});

describe("A user who may run only the host program", () => {
  it("needs no upload after the documented installation", async () => {
    const { client } = openHost(PROGRAM.text, false);
    expect(await client.install()).toMatchObject({ kind: "done" });
    expect(await client.look(["ask"])).toEqual({ kind: "done", value: "" });
  });

  it("is told what to install if a script is missing, and that is no answer to the request", async () => {
    expect(await openHost(textWith(), false).client.look(["ask"])).toEqual({
      kind: "unreachable",
      why: expect.stringContaining("init --host-program"),
    });
  });

  it("can call only the scripts of requests, and stage none", async () => {
    const { client } = openHost(PROGRAM.text, false);
    for (const words of [
      ["../activation/ufw"],
      ["ufw"],
      ["../steps/node-restart", "run_step"],
      ["node-restart", "k3s"],
      ["stage", "r-p1", "script-ufw.sh"],
    ])
      expect(await client.tell(words)).toEqual({ kind: "refused", why: expect.stringMatching(/^expected /) });
  });
});
