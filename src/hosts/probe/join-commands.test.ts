import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type HostAnswer, type HostCommand, hostId, ok } from "#model/index.js";
import { joinCommands } from "./join-commands.js";

function runHere({ words: [program, ...words], input = "", timeoutMs }: HostCommand): HostAnswer {
  const cwd = mkdtempSync(join(tmpdir(), "pointsman-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const { status, stdout, stderr } = spawnSync(program, words, {
    cwd,
    input,
    timeout: timeoutMs,
    encoding: "utf8",
  });
  return status === null
    ? { kind: "timed-out", afterMs: timeoutMs }
    : { kind: "ended", code: status, stdout, stderr };
}

function openHosts(answer = runHere) {
  const requests: (readonly [string, HostCommand])[] = [];
  const sessionOf = joinCommands(async (host) =>
    ok({
      close: async () => undefined,
      run: async (command) => {
        requests.push([host, command]);
        return answer(command);
      },
    }),
  );
  const ask = async (script: string, more: Partial<HostCommand> = {}, host = "h1") => {
    const session = await sessionOf(hostId(host));
    if (!session.ok) return expect.unreachable();
    return session.value.run({ words: ["sh", "-c", script], timeoutMs: 60_000, ...more });
  };
  return { ask, requests };
}

describe("Commands that a host is given at the same moment", () => {
  it("are one request, and each gets its own output and exit code", async () => {
    const { ask, requests } = openHosts();
    const answers = await Promise.all([
      ask(`printf "it's"; exit 3`),
      ask("cat"),
      ask("yes | head -n 100000"),
      ask("", { words: ["no-such-program"] }),
    ]);
    expect(answers).toMatchObject([
      { code: 3, stdout: "it's" },
      { code: 0, stdout: "" },
      { code: 0, stdout: "y\n".repeat(100_000) },
      { code: 127, stdout: "" },
    ]);
    expect(requests).toHaveLength(1);
  });

  it("do not wait for each other", async () => {
    const { ask } = openHosts();
    // Opening a FIFO blocks until its other end is opened.
    const meet = "mkfifo meeting 2>/dev/null";
    const answers = await Promise.all([ask(`${meet}; cat meeting`), ask(`${meet}; echo here >meeting`)]);
    expect(answers).toMatchObject([{ stdout: "here\n" }, { code: 0 }]);
  });

  it("share the longest timeout, and its end", async () => {
    const { ask } = openHosts(({ timeoutMs }) => ({ kind: "timed-out", afterMs: timeoutMs }));
    const late = { kind: "timed-out", afterMs: 7 };
    expect(await Promise.all([ask("", { timeoutMs: 5 }), ask("", { timeoutMs: 7 })])).toEqual([late, late]);
  });

  it("get no answer if one of them is missing, so that none gets another's", async () => {
    const { ask } = openHosts();
    const answers = await Promise.all([ask("echo one"), ask("kill -9 $PPID"), ask("echo three")]);
    expect(answers.map(({ kind }) => kind)).toEqual(["lost", "lost", "lost"]);
  });
});

it("A command travels as it is if it is alone on its host, comes later or has input", async () => {
  const { ask, requests } = openHosts();
  await Promise.all([ask("cat", { input: "text" }), ask("echo 1"), ask("echo 2", {}, "h2")]);
  await ask("echo 3");
  expect(requests.map(([host, { words }]) => `${host} ${words.at(-1)}`)).toEqual([
    "h1 cat",
    "h1 echo 1",
    "h2 echo 2",
    "h1 echo 3",
  ]);
});
