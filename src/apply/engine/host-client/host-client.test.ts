import { describe, expect, it } from "vitest";
import { type HostAnswer, hostId, ok } from "#model/index.js";
import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { DOWN, exit, FAILED, LOST, status } from "../../../../test/rollout/scene-parts.js";
import type { RunContext } from "../rounds/context.js";
import { HostClient } from "./host-client.js";

const HOST = hostId("h1");

/** A host whose user may run the host program by `sudo` and nothing else. */
function clientOf(version: HostAnswer, stderr = "sudo: a password is required\n"): HostClient {
  const refusal: HostAnswer = {
    kind: "ended",
    code: 1,
    stdout: "",
    stderr,
  };
  return new HostClient({
    host: HOST,
    hostProgram: { text: "", sha256: "0123456789abcdef" },
    requestTimeoutMs: 1000,
    reach: {
      open: async () =>
        ok({
          host: HOST,
          run: async ({ words }) => (words[2] === "version" ? version : refusal),
          close: async () => undefined,
        }),
    },
  });
}

describe("install, for a user who may only run the host program,", () => {
  it("accepts an installed program that reports the same text", async () => {
    const client = clientOf({
      kind: "ended",
      code: 0,
      stdout: "pointsman-host 2 0123456789ab\n",
      stderr: "",
    });
    expect(await client.install()).toEqual({ kind: "done", value: "pointsman-host 2 0123456789ab\n" });
  });

  it.each([
    ["none", { code: 2, stdout: "", stderr: "sh: 0: cannot open" }, "missing"],
    ["another version", { code: 0, stdout: "pointsman-host 1\n", stderr: "" }, "`pointsman-host 1`"],
    [
      "another text of this version",
      { code: 0, stdout: "pointsman-host 2 ba9876543210\n", stderr: "" },
      "`pointsman-host 2 ba9876543210`",
    ],
  ])("says what to install if there is %s", async (_, answer, found) => {
    expect(await clientOf({ kind: "ended", ...answer }).install()).toEqual({
      kind: "refused",
      why: expect.stringMatching(`${found}.*pointsman-host 2 0123456789ab.*init --host-program`),
    });
  });
});

it.each([
  "Sorry, user ops is not allowed to execute '/bin/sh -c ...' as root on h1.\n",
  "sudo-rs: I'm sorry ops. I'm afraid I can't do that\n",
])("also treats %j as a refusal by `sudo`", async (said) => {
  const missing: HostAnswer = { kind: "ended", code: 2, stdout: "", stderr: "" };
  expect(await clientOf(missing, said).install()).toMatchObject({
    kind: "refused",
    why: expect.stringContaining("init --host-program"),
  });
});

it.each([
  [0, "done"],
  [3, "refused"],
  [64, "refused"],
  [4, "failed"],
  [1, "unknown"],
  [137, "unknown"],
])("treats the host program's exit code %i as `%s`", async (code, kind) => {
  const client = clientOf({ kind: "ended", code, stdout: "why its words\n", stderr: "" });
  expect(await client.tell(["version"])).toMatchObject({ kind });
});

describe("install, if a different host program answers,", () => {
  function clientOfClaimed(run: string | null): {
    readonly client: HostClient;
    readonly laid: () => boolean;
  } {
    let isLaid = false;
    const speaker = run === null ? {} : { speaker: { run, controller: "c1", predecessors: [] } };
    const answers = new Map([
      ["version", "pointsman-host 2 ba9876543210\n"],
      ["status", "host pointsman-host 2\nboot 1b-2c\nuptime 12\nclaim run-a\n"],
    ]);
    const client = new HostClient({
      host: HOST,
      hostProgram: { text: "", sha256: "0123456789abcdef" },
      requestTimeoutMs: 1000,
      ...speaker,
      reach: {
        open: async () =>
          ok({
            host: HOST,
            run: async ({ words }) => {
              isLaid ||= words[1] === "-c";
              return { kind: "ended", code: 0, stdout: answers.get(words[2] ?? "") ?? "", stderr: "" };
            },
            close: async () => undefined,
          }),
      },
    });
    return { client, laid: () => isLaid };
  }

  it("refuses to replace it while another run has claimed the host and works with it", async () => {
    const { client, laid } = clientOfClaimed("run-b");
    expect(await client.install()).toEqual({
      kind: "refused",
      why: "locked by run run-a",
      reason: { code: "claimed", by: "run-a" },
    });
    expect(laid()).toBe(false);
  });

  it("leaves it in place for a read-only client", async () => {
    const { client, laid } = clientOfClaimed(null);
    expect(await client.install()).toEqual({ kind: "done", value: "pointsman-host 2 ba9876543210\n" });
    expect(laid()).toBe(false);
  });

  it("replaces it for the run that has the host, as when a newer Pointsman resumes it", async () => {
    const { client, laid } = clientOfClaimed("run-a");
    expect(await client.install()).toMatchObject({ kind: "done" });
    expect(laid()).toBe(true);
  });
});

const using =
  (use: (client: HostClient) => unknown) =>
  ({ ports }: RunContext) =>
    use(
      new HostClient({
        ...ports,
        host: HOST,
        requestTimeoutMs: 1000,
        speaker: { run: "r", controller: "c", predecessors: ["a", "b"] },
      }),
    );
const CLAIM = "h1 claim r@c a b";

scenes(
  "A controller's client",
  using(async (client) => {
    for (const words of ["flush", "arm r-p1 9", "switch r-p1", "claim r"])
      await client.tell(words.split(" "));
  }),
  {},
  {
    "claims the host before its first request about the run": [
      {},
      { requests: `h1 flush, ${CLAIM}, h1 arm p1@c 9, h1 switch p1@c, ${CLAIM}`, sessions: "h1 kept" },
    ],
    "sends none until that succeeds, and logs in again after a loss": [
      { answers: { claim: [LOST, ""] } },
      {
        requests: `h1 flush, ${CLAIM}, ${CLAIM}, h1 switch p1@c, ${CLAIM}`,
        sessions: "h1 kept, h1 closed, h1 fresh",
      },
    ],
  },
);

scenes(
  "A query",
  using((client) => client.look(["holds", "a"])),
  {},
  {
    "is repeated once after a timeout": [
      { answers: { holds: [{ kind: "timed-out", afterMs: 1234 }] } },
      { result: { kind: "unknown", why: "no answer within 1.2 s" }, requests: "h1 holds a, h1 holds a" },
    ],
    "reports a failed login": [
      { answers: { holds: [LOST] }, refusesNewLogins: true },
      { result: { kind: "unreachable", why: "no login" } },
    ],
    "prefers the host program's reason": [
      { answers: { holds: [exit(4, "why own", "noise")] } },
      { result: { kind: "failed", why: "own" }, requests: "h1 holds a" },
    ],
    "falls back to the last error line": [
      { answers: { holds: [exit(4, "", "a\nb\n")] } },
      { result: { kind: "failed", why: "b" } },
    ],
    "falls back to the exit code": [
      { answers: { holds: [exit(4)] } },
      { result: { kind: "failed", why: "exit code 4 with no error message" } },
    ],
  },
);

const installing = (answer: HostAnswer): Scene => ({ answers: { install: [answer] } });

scenes(
  "Installing",
  using(async (client) => (await client.install()).kind),
  { answers: { version: [exit(127)] } },
  {
    "uploads a missing program": [
      {},
      { result: "done", requests: "h1 version, h1 install", uploads: ["program"] },
    ],
    "is not tried without a connection": [
      { answers: { version: [DOWN] } },
      { result: "unreachable", requests: "h1 version" },
    ],
    "replaces a program whose status fails": [
      { answers: { version: ["old"], status: [FAILED] } },
      { result: "done", uploads: ["program"] },
    ],
    "replaces one whose status is unreadable": [
      { answers: { version: ["old"], status: ["old"] } },
      { result: "done", uploads: ["program"] },
    ],
    "ignores a warning of sudo": [
      installing(exit(0, "", "sudo: unable to resolve host")),
      { result: "done" },
    ],
    "does not blame sudo for another failure": [installing(exit(1, "", "sh: error")), { result: "unknown" }],
  },
);

scenes(
  "Observing",
  using(async (client) => (await client.observe()).kind),
  { answers: { version: [exit(127)] } },
  {
    "asks twice for a readable status": [
      { answers: { status: ["noise"] } },
      { result: "unknown", requests: "h1 status, h1 status" },
    ],
    "reinstalls a lost program": [
      { answers: { status: [exit(2), status()] } },
      { result: "done", requests: "h1 status, h1 version, h1 install, h1 status" },
    ],
    "gives up if that fails twice": [
      { answers: { status: [exit(127)], install: [FAILED] } },
      { result: "unknown", requests: "h1 status, h1 version, h1 install, h1 status, h1 version, h1 install" },
    ],
  },
);

scenes(
  "A new login",
  using(async (client) =>
    [await client.observe(), await client.observeAfresh(), await client.observe()].map(({ kind }) => kind),
  ),
  {},
  {
    "replaces the session": [
      {},
      { result: ["done", "done", "done"], sessions: "h1 kept, h1 fresh, h1 closed" },
    ],
    "keeps the old one if it fails": [
      { refusesNewLogins: true },
      { result: ["done", "unreachable", "done"], sessions: "h1 kept" },
    ],
  },
);

it("The program is installed and run by `sh` in the host's own directory", async () => {
  const sent: (readonly string[])[] = [];
  const run = async ({ words }: { readonly words: readonly string[] }) => {
    sent.push(words);
    return exit(0);
  };
  const reach = { open: async () => ok({ host: HOST, run, close: async () => {} }) };
  await new HostClient({
    host: HOST,
    reach,
    requestTimeoutMs: 1,
    hostProgram: { text: "", sha256: "abc", folderOf: () => "/own" },
  }).install();
  expect(sent).toEqual([
    ["sh", "/own/pointsman-host", "version"],
    ["sh", "/own/pointsman-host", "status"],
    ["sh", "-c", expect.stringContaining("folder=$1 wanted=$2"), "pointsman-install", "/own", "abc"],
  ]);
});
