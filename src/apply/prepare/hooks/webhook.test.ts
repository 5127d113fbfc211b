import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import type { NewJournalEntry, RunEvent } from "#apply/engine/index.js";
import { Webhook } from "./webhook.js";

let server: Server;
let bodies: unknown[];
let failures: string[];
let respond: (request: IncomingMessage, response: ServerResponse) => void;

beforeEach(async () => {
  bodies = [];
  failures = [];
  respond = (_, response) => response.end();
  server = createServer((request, response) => {
    let body = "";
    request.setEncoding("utf8").on("data", (piece) => {
      body += piece;
    });
    request.on("end", () => {
      bodies.push(JSON.parse(body));
      respond(request, response);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
});
afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

function port(): number {
  const address: string | AddressInfo | null = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

function webhook(
  url = `http://127.0.0.1:${port()}/secret-path`,
  timeoutMs = 60_000,
  graceMs = 120_000,
): Webhook {
  return new Webhook({
    url,
    run: "R1",
    fleet: "home",
    timeoutMs,
    graceMs,
    entries: () => [],
    pauseMs: 10,
    onFailure: (what) => failures.push(what),
  });
}

function event(entry: NewJournalEntry): RunEvent {
  return { kind: "journal", entry: { ...entry, seq: 1, time: "", previous: "", hash: "" } };
}

const END = event({ kind: "end", outcome: { kind: "rolled-back", why: "a secret reason" } });

describe("A webhook", () => {
  it("receives the milestones of a run in order, and nothing of the plan", async () => {
    const hook = webhook();
    hook.tell(event({ kind: "resume", by: "me" }));
    hook.tell(event({ kind: "note", what: "something", detail: "else" }));
    hook.tell({ kind: "waiting", for: "the cluster", secondsLeft: 3 });
    hook.tell(event({ kind: "decision", phase: 1, decision: "take-back", why: "a secret reason" }));
    hook.tell(END);
    await hook.settle();
    expect(bodies).toEqual([
      { run: "R1", fleet: "home", event: "resume", outcome: null },
      { run: "R1", fleet: "home", event: "phase 1: take-back", outcome: null },
      { run: "R1", fleet: "home", event: "end", outcome: "rolled-back" },
    ]);
    expect(failures).toEqual([]);
  });

  it("is retried once if it does not accept a message", async () => {
    respond = (_, response) => response.writeHead(bodies.length === 1 ? 503 : 200).end();
    const hook = webhook();
    hook.tell(END);
    await hook.settle();
    expect(bodies).toHaveLength(2);
    expect(failures).toEqual([]);
  });

  it("that refuses twice causes a note, which omits its path", async () => {
    respond = (_, response) => response.writeHead(403).end();
    const hook = webhook();
    hook.tell(END);
    await hook.settle();
    expect(bodies).toHaveLength(2);
    expect(failures).toEqual([
      `Could not post an update to the webhook at \`127.0.0.1:${port()}\`: HTTP status 403. The run was not affected.`,
    ]);
  });

  it("that never answers is given up in time", async () => {
    respond = () => undefined;
    const hook = webhook(undefined, 300);
    hook.tell(END);
    await hook.settle();
    expect(failures).toEqual([
      `Could not post an update to the webhook at \`127.0.0.1:${port()}\`: no answer within 0.3 s. The run was not affected.`,
    ]);
  });

  it("that is unreachable causes a note", async () => {
    const closed = port();
    await new Promise((resolve) => server.close(resolve));
    const hook = webhook(`http://127.0.0.1:${closed}/`);
    hook.tell(END);
    await hook.settle();
    expect(failures).toEqual([
      `Could not post an update to the webhook at \`127.0.0.1:${closed}\`: it could not be reached (ECONNREFUSED). The run was not affected.`,
    ]);
  });

  it("is called with the user name and password from its URL", async () => {
    const given: unknown[] = [];
    respond = ({ headers }, response) => {
      given.push(headers.authorization);
      response.end();
    };
    const hook = webhook(`http://ops:p%40ss@127.0.0.1:${port()}/`);
    hook.tell(END);
    await hook.settle();
    expect(failures).toEqual([]);
    expect(given).toEqual([`Basic ${Buffer.from("ops:p@ss").toString("base64")}`]);
  });

  it("is retried for as long as it answers 429", async () => {
    respond = (_, response) => response.writeHead(bodies.length < 4 ? 429 : 200).end();
    const hook = webhook();
    hook.tell(END);
    await hook.settle();
    expect([bodies.length, failures]).toEqual([4, []]);
  });

  it("that hangs does not hold up the end of the run, which overtakes older notices", async () => {
    respond = () => undefined;
    const hook = webhook(undefined, 3_600_000, 100);
    for (const phase of [1, 2, 3])
      hook.tell(event({ kind: "decision", phase, decision: "confirm", why: "" }));
    hook.tell(END);
    await hook.settle();
    expect(failures).toHaveLength(2);
    expect(JSON.stringify(bodies)).not.toMatch(/phase [23]/);
  });

  it.each([
    ["hangs", false, 120],
    ["answers", true, 3_600_000],
  ])("that %s is named in a progress line only if the run has to wait", async (_, answers, graceMs) => {
    if (!answers) respond = () => undefined;
    const hook = webhook(undefined, 3_600_000, graceMs);
    const waits: RunEvent[] = [];
    hook.tell(END);
    await hook.settle((wait) => waits.push(wait));
    const named = { kind: "waiting", for: `the answer of the webhook at \`127.0.0.1:${port()}\`` };
    expect(waits).toMatchObject(answers ? [] : [named]);
  });

  it("of Slack receives waiting milestones in one message, and no reasons", async () => {
    const hook = webhook(`slack+http://127.0.0.1:${port()}/`);
    hook.tell(event({ kind: "resume", by: "me" }));
    hook.tell(event({ kind: "decision", phase: 1, decision: "take-back", why: "a secret reason" }));
    hook.tell(END);
    await hook.settle();
    expect(bodies.slice(1)).toEqual([
      {
        text: "```\nPointsman: home\nRun R1 is rolling back phase 1.\nRun R1 was rolled back. See 'pointsman status R1'.\n```",
      },
    ]);
  });

  it("does not follow redirects", async () => {
    respond = (_, response) => response.writeHead(302, { location: "http://127.0.0.1:1/" }).end();
    const hook = webhook();
    hook.tell(END);
    await hook.settle();
    expect(failures).toHaveLength(1);
  });
});

it("A run without an end is reported as unknown, and each notice has two tries", async () => {
  respond = (_, response) => response.writeHead(bodies.length % 2 === 1 ? 503 : 200).end();
  const hook = webhook(`slack+http://127.0.0.1:${port()}/`);
  hook.tell(event({ kind: "decision", phase: 1, decision: "confirm", why: "" }));
  await expect.poll(() => bodies.length).toBe(2);
  await hook.settle();
  expect(bodies).toEqual(
    ["confirming", "confirming", "unknown", "unknown"].map((word) => ({
      text: expect.stringContaining(word),
    })),
  );
  expect(failures).toEqual([]);
});

it("An active run has one timer to renew its alert, and none is left", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const hook = webhook("no URL");
  for (const by of ["one", "two"]) hook.tell(event({ kind: "resume", by }));
  expect(vi.getTimerCount()).toBe(1);
  await hook.settle();
  expect(vi.getTimerCount()).toBe(0);
});
