import { describe, expect, it } from "vitest";
import { type HostAnswer, hostId, ok } from "#model/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  confirmed,
  DOWN,
  exit,
  FAILED,
  H1,
  LOST,
  REFUSED,
  record,
  status,
} from "../../../../test/rollout/scene-parts.js";
import { VirtualClock } from "../../../../test/rollout/virtual-clock.js";
import { type RunContext, speakTo } from "../rounds/context.js";
import { HostClient } from "./host-client.js";
import { type Arming, arm, recall, release, revert, runChecks, unclaim } from "./subcommands.js";

const HOST = hostId("h1");
const ARMING = {
  record: "r-p1",
  seconds: 60,
  step: { forward: [["ip", "link", "set", "up"]], revert: [], persist: [] },
  keep: [],
} as const;

const said = (code: number, stdout: string): HostAnswer => ({ kind: "ended", code, stdout, stderr: "" });
const LATE: HostAnswer = { kind: "timed-out", afterMs: 1000 };

/** A host that answers the first arm request too late. `isCutOff`: the request did not finish, and the staged data is gone. */
class SlowHost {
  readonly asked: string[] = [];
  isOlder = false;
  readonly #isCutOff: boolean;
  #isStaged = false;
  #isArmed = false;
  #looks = 0;

  constructor({ isCutOff }: { readonly isCutOff: boolean }) {
    this.#isCutOff = isCutOff;
  }

  answer(words: readonly string[]): HostAnswer {
    const [subcommand = ""] = words.slice(2);
    this.asked.push(subcommand === "stage" ? `stage ${words[4]}` : subcommand);
    switch (subcommand) {
      case "stage":
        if (this.isOlder && words[4] === "all") return said(64, "");
        this.#isStaged = true;
        return said(0, "");
      case "arm":
        return this.#arm();
      case "status":
        return said(0, this.#status());
      default:
        return said(64, "");
    }
  }

  #arm(): HostAnswer {
    const isFirst = this.asked.filter((subcommand) => subcommand === "arm").length === 1;
    if (this.#isArmed) return said(3, "why already armed\n");
    if (!this.#isStaged) return said(3, "why nothing is staged\n");
    this.#isStaged = false;
    this.#isArmed = !isFirst || !this.#isCutOff;
    return isFirst ? LATE : said(0, "armed r-p1 deadline 100 boot b-1\n");
  }

  /** There is no record while arming is in progress. */
  #status(): string {
    this.#looks += 1;
    const isSeen = this.#isArmed && this.#looks > 1;
    const record = "record r-p1 armed rebooted no left 55 persisted no note\n";
    return `host pointsman-host 2\nboot b-1\nuptime 40\nclaim r\n${isSeen ? record : ""}`;
  }
}

function armOn(host: SlowHost): ReturnType<typeof arm> {
  const client = new HostClient({
    host: HOST,
    hostProgram: { text: "", sha256: "" },
    requestTimeoutMs: 1000,
    reach: {
      open: async () =>
        ok({ host: HOST, run: async ({ words }) => host.answer(words), close: async () => undefined }),
    },
  });
  return arm({ client, clock: new VirtualClock() }, ARMING);
}

const STAGED = ["stage all"];

describe("arm", () => {
  it("stages one text at a time on a host whose program is older", async () => {
    const host = new SlowHost({ isCutOff: false });
    host.isOlder = true;
    expect(await armOn(host)).toMatchObject({ kind: "done" });
    expect(host.asked.slice(1, 6)).toEqual([
      "stage forward",
      "stage revert",
      "stage persist",
      "stage keep",
      "arm",
    ]);
  });

  it("stages again what an interrupted arming has consumed", async () => {
    const host = new SlowHost({ isCutOff: true });
    expect(await armOn(host)).toMatchObject({ kind: "done", value: { bootId: "b-1" } });
    expect(host.asked).toEqual([...STAGED, "arm", "status", ...STAGED, "arm"]);
  });

  it("treats a host as armed if it refuses because the previous request finished after its timeout", async () => {
    const host = new SlowHost({ isCutOff: false });
    expect(await armOn(host)).toEqual({
      kind: "done",
      value: { earliestMs: 54_000, latestMs: 56_000, bootId: "b-1" },
    });
    expect(host.asked).toEqual([...STAGED, "arm", "status", ...STAGED, "arm", "status"]);
  });
});

const arming = (more: Partial<Arming["step"]>) => (run: RunContext) =>
  arm(speakTo(run, H1), { ...ARMING, step: { ...ARMING.step, ...more } });
const ARMED = { kind: "done", value: { earliestMs: 60_000, latestMs: 60_000, bootId: "b" } };
const NO = { kind: "refused", why: "no" };
const TWICE = "h1 stage p1 all, h1 stage p1 all";

scenes(
  "Arming a host",
  arming({}),
  {},
  {
    "uploads once": [{}, { result: ARMED, requests: "h1 stage p1 all, h1 arm p1 60" }],
    "uploads again after a failed connection": [
      { answers: { stage: [DOWN, ""] } },
      { result: ARMED, requests: `${TWICE}, h1 arm p1 60` },
    ],
    "has certainly not happened if both uploads are lost": [
      { answers: { stage: [LOST] } },
      { result: { kind: "unreachable", why: "the reply was lost: reset" }, requests: TWICE },
    ],
    "stops at a refused text": [
      { answers: { stage: [REFUSED] } },
      { result: NO, requests: "h1 stage p1 all, h1 stage p1 forward" },
    ],
    "is not repeated without a new upload": [
      { answers: { stage: ["", FAILED], arm: [LOST] } },
      { result: { kind: "failed", why: "broken" } },
    ],
    "is unknown without a deadline": [
      { answers: { arm: ["hello"] } },
      { result: { kind: "unknown", why: expect.stringContaining("found `hello`") } },
    ],
  },
);

scenes(
  "A file that is not ASCII",
  arming({ persist: [{ kind: "file", path: "/a", before: null, text: "ü" }] }),
  {},
  {
    "is uploaded by itself": [
      {},
      {
        result: ARMED,
        requests: `${["file-1", "forward", "revert", "persist", "keep"].map((name) => `h1 stage p1 ${name}`).join(", ")}, h1 arm p1 60`,
      },
    ],
  },
);

for (const way of ["forward", "revert"])
  scenes(
    `An unknown program in \`${way}\``,
    arming({ [way]: [["reboot"]] }),
    {},
    {
      "is never sent": [
        {},
        { result: { kind: "refused", why: expect.stringContaining("found `reboot`") }, requests: "" },
      ],
    },
  );

for (const [name, send] of Object.entries({ unclaim, release }))
  scenes(
    `A refusal of \`${name}\``,
    async (run) => (await send(speakTo(run, H1), "r")).kind,
    {},
    {
      "is a success if nothing is left to do": [
        { answers: { [name]: [REFUSED] } },
        { result: "done", requests: `h1 ${name} r, h1 status` },
      ],
    },
  );

for (const [patience, seconds] of [
  [1, 905],
  [600, 1360],
] as const)
  scenes(
    `A rollback with ${patience} s of patience`,
    async (run) => (await revert(speakTo(run, H1), "r-p1", true, { patienceMs: patience * 1000 })).kind,
    { takes: { status: 450 }, answers: { revert: [LOST], status: [status([record("r-p1", "reverting")])] } },
    { "may work for twice that, and at least 15 minutes": [{}, { result: "unknown", seconds }] },
  );

scenes(
  "Checks",
  (run) => runChecks(speakTo(run, H1), "r-p1"),
  {},
  {
    "have not passed without a result": [
      { answers: { check: [""] } },
      { result: { kind: "unknown", why: expect.stringContaining("`passed ID`") } },
    ],
  },
);

scenes(
  "A record is recalled",
  async (run) => (await recall(speakTo(run, H1), "r-p1")).kind,
  {},
  {
    "also if the host has it at hand": [{ past: confirmed(1) }, { result: "done", requests: "h1 recall p1" }],
    "again if the answer is lost": [
      { past: confirmed(1), answers: { recall: [LOST, ""] } },
      { result: "done", requests: "h1 recall p1, h1 status, h1 recall p1" },
    ],
    "without the subcommand if the host has it at hand": [
      { past: confirmed(1), answers: { recall: [exit(64, "why no")] } },
      { result: "done" },
    ],
    "unless the host has lost it": [{ answers: { recall: [exit(3, "why no")] } }, { result: "refused" }],
    "unless a file was edited": [
      { past: confirmed(1), answers: { recall: [exit(3, "reason edited\nwhy edited")] } },
      { result: "refused" },
    ],
  },
);
