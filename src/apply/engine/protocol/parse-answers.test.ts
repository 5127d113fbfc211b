import { describe, expect, it } from "vitest";
import { record } from "../../../../test/rollout/scene-parts.js";
import { parseArmed, parseStatus, reasonOf, whyOf } from "./parse-answers.js";

const HEAD = "host pointsman-host 2\nboot 1b-2c\nuptime 120\n";

describe("The answer to status", () => {
  it("has the claim and each record, oldest first", () => {
    const text = `${HEAD}claim r1\nrecord r1-services switched rebooted no left 300 persisted no note\nrecord r1-p1 confirmed rebooted yes left - persisted failed note no space: left\n`;
    expect(parseStatus(text)).toEqual({
      ok: true,
      value: {
        bootId: "1b-2c",
        uptimeSeconds: 120,
        claim: "r1",
        records: [
          {
            id: "r1-services",
            state: "switched",
            hasRebooted: false,
            secondsLeft: 300,
            persisted: "no",
            note: "",
          },
          {
            id: "r1-p1",
            state: "confirmed",
            hasRebooted: true,
            secondsLeft: null,
            persisted: "failed",
            note: "no space: left",
          },
        ],
      },
    });
  });

  it("has no claim if the host says `-`", () => {
    expect(parseStatus(`${HEAD}claim -\n`)).toMatchObject({ ok: true, value: { claim: null, records: [] } });
  });

  it.each([
    ["nothing", "", "Expected `host pointsman-host 2` from the host program, found nothing"],
    ["another version", HEAD.replace("2\n", "1\n"), "found `host pointsman-host 1`"],
    ["no boot id", "host pointsman-host 2\nuptime 3\n", "Expected `boot` and the boot id"],
    ["no uptime", "host pointsman-host 2\nboot 1b\nuptime soon\n", "Expected `uptime` and whole seconds"],
    ["no claim", `${HEAD}`, "Expected `claim` and a run or `-`"],
    ["half a record", `${HEAD}claim -\nrecord r1-p1 arm`, "Expected a newline at the end of the answer"],
    [
      "an unknown state",
      `${HEAD}claim -\nrecord a asleep rebooted no left - persisted no note\n`,
      "Expected a record",
    ],
    [
      "a record twice",
      `${HEAD}claim -\n${"record a armed rebooted no left 1 persisted no note\n".repeat(2)}`,
      "Expected each record once",
    ],
    ["a line more", `${HEAD}claim -\nhello\n`, "Expected a record from the host program, found `hello`"],
  ])("with %s returns an error message, never a partial status", (_, text, words) => {
    const status = parseStatus(text);
    expect(status.ok).toBe(false);
    expect(status.ok ? "" : status.error).toContain(words);
  });
});

describe("The answer to arm", () => {
  it("has deadline and boot id", () => {
    expect(parseArmed("armed r-p1 deadline 400 boot 1b-2c\n")).toEqual({
      ok: true,
      value: { deadlineUptime: 400, bootId: "1b-2c" },
    });
  });

  it("returns an error message if they are missing", () => {
    expect(parseArmed("why already armed\n")).toEqual({
      ok: false,
      error:
        "Expected `armed ID deadline SECONDS boot BOOTID` from the host program, found `why already armed`. Its version may differ, or another program wrote this output.",
    });
  });
});

describe("The reason of a refusal", () => {
  it("is its last line `why`", () => {
    expect(whyOf("note x\nwhy first\nwhy claimed by r2\n")).toBe("claimed by r2");
  });

  it("is empty if there is none", () => {
    expect(whyOf("")).toBe("");
    expect(whyOf("whynot\n")).toBe("");
  });
});

describe("The code of a refusal", () => {
  it.each([
    ["taken-over r@c", "taken over by r@c", { code: "taken-over", by: "r@c" }],
    ["claimed r", "claimed by r", { code: "claimed", by: "r" }],
    [
      "busy",
      "busy: process 7 is at work on it; ask again, or `revert`, which does not wait for it",
      { code: "busy" },
    ],
    [
      "edited",
      "`/etc/a` was changed by somebody else after it was written, and is left as it is: keep a copy elsewhere, then remove it, as it was not there before",
      { code: "edited" },
    ],
  ])("is `%s`, from its line or from the text of a released host program", (line, released, reason) => {
    expect(reasonOf(`reason ${line}\nwhy in any words\n`)).toEqual(reason);
    expect(reasonOf(`why ${released}\n`)).toEqual(reason);
  });

  it.each([
    "",
    "why `/etc/a` was changed by somebody else\n",
    "reason claimed\n",
    "reason new\nwhy busy: x\n",
  ])("is missing in %j", (answer) => {
    expect(reasonOf(answer)).toBeNull();
  });
});

it.each([
  ["[no-timer] in any words", "in any words"],
  ["x; the dead-man is not alive: revert", "x; the dead-man is not alive: revert"],
])("reads the note `%s` as a record without a rollback timer", (text, note) => {
  const status = parseStatus(
    `${HEAD}claim -\nrecord a reverting rebooted no left - persisted no note ${text}\n`,
  );
  expect(status).toMatchObject({ value: { records: [{ note, reason: "no-timer" }] } });
});

it("reads the mark of a rollback that no process works on", () => {
  const line = "record a reverting rebooted no left 400 persisted no note [stalled] why";
  expect(parseStatus(`${HEAD}claim -\n${line}\n`)).toMatchObject({
    value: { records: [{ note: "why", isStalled: true }] },
  });
});

it.each(["armed", "switching", "switched", "confirmed", "reverting", "reverted", "failed"])(
  "A record may be `%s`",
  (state) => {
    expect(
      parseStatus(`${HEAD}claim -\nrecord a ${state} rebooted no left - persisted yes note\n`),
    ).toMatchObject({ value: { records: [{ state, persisted: "yes" }] } });
  },
);

it("A record must differ from each earlier one", () => {
  expect(parseStatus(`${HEAD}claim -\n${[..."aba"].map((id) => record(id, "armed")).join("")}`).ok).toBe(
    false,
  );
});

it("A status that ends after its first line has nothing for a boot id", () => {
  expect(parseStatus("host pointsman-host 2")).toEqual({
    ok: false,
    error: expect.stringContaining("found nothing."),
  });
});

it("An unknown reason names no holder", () => {
  expect(reasonOf("reason new r\n")).toBeNull();
});
