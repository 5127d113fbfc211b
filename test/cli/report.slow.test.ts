import { cpSync, readFileSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { diagnosisOf, event, ROLLED_BACK, save } from "../report/subjects.js";
import { makeScratch, planIncident, writePlan } from "../run/incident-plan.js";
import { runHere } from "./in-process.js";

const { path: folder, remove } = makeScratch();
afterAll(remove);

const read = (name: string): string => readFileSync(join(folder, name), "utf8");
const report = (words: string) => runHere(folder, ["report", ...words.split(" ")]);

cpSync(ROLLED_BACK, join(folder, "state", "inc-0004", "runs", "first"), { recursive: true });
cpSync(ROLLED_BACK, join(folder, "edited"), { recursive: true });
save(
  folder,
  "edited/journal.ndjson",
  read("edited/journal.ndjson").replace('"passed":false', '"passed":true'),
);
save(folder, "edited.json", read("edited/plan.json").replace('"from": "before"', '"from": "other"'));
writePlan(folder, planIncident("wide", "fixed"), "other.json");
save(folder, "diagnosis", JSON.stringify(diagnosisOf("n1", ["a line"]), null, 2));
save(folder, "events", [event(0, "start"), event(5, "alarm")]);
save(folder, "notes", "# Störung\n\n## Timeline\n\n- 2026-03-02 09:00 UTC It\n  began.\n");
save(folder, "empty", "");
save(folder, "latin", Buffer.from("# Störung\n", "latin1"));
save(folder, "holed", `${read("events")}{"at":\n${read("events")}`);
save(folder, "zoneless", "## Timeline\n- 2026-03-02 09:00 It began.\n");
save(folder, "unheaded", "## Thoughts\nSome.\n");
truncateSync(save(folder, "huge", ""), 65 * 1024 * 1024);

describe("pointsman report", () => {
  it("takes the last run, and each file's format from its name", async () => {
    expect(await report("--run --state state -o a.HTML -o a.md")).toEqual({
      code: 0,
      stdout: "",
      stderr: "",
    });
    expect(read("a.HTML")).toMatch(/^<!doctype html>/);
    expect((await report("--run first --state state")).stdout).toBe(read("a.md"));
    expect((await report("--run --state state --format html")).stdout).toBe(read("a.HTML"));
  });

  it("reads files as Windows saves them, and events whose last line is being written", async () => {
    const words = "--diagnosis diagnosis --watch events --notes notes";
    const clean = await report(words);
    expect(clean.stdout).toMatch(/^# Störung\n.*\| It began\. \|/s);
    const texts = {
      diagnosis: read("diagnosis"),
      events: `${read("events")}{"schemaV`,
      notes: read("notes"),
    };
    for (const encoding of ["utf8", "utf16le"] as const) {
      for (const [name, text] of Object.entries(texts))
        save(folder, name, Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, encoding));
      expect(await report(words)).toEqual(clean);
    }
  });

  it.each([
    ["--diagnosis nothing", 64, "The diagnosis does not exist."],
    ["--diagnosis notes", 9, "invalid or incomplete JSON"],
    ["--diagnosis other.json", 9, "expected array, received undefined"],
    ["--watch empty", 9, "the file is empty"],
    ["--watch holed", 9, "Where: holed:3"],
    ["--watch huge", 9, "64 MiB"],
    ["--watch events --since noon", 64, "noon"],
    ["--watch events --until 2020-01-01T00:00Z", 64, "no events in that time range"],
    ["--diagnosis diagnosis --since 2020-01-01T00:00Z", 64, "--watch FILE"],
    ["--watch events --notes latin", 9, "not valid UTF-8"],
    ["--watch events --notes zoneless", 9, "Where: zoneless:2"],
    ["--watch events --notes unheaded", 9, "Thoughts"],
    ["--watch events --notes notes -o ./notes", 64, "would overwrite"],
    ["--plan edited.json", 7, "does not match its digest"],
    ["--run edited", 7, "Where: edited/journal.ndjson"],
    ["--run state", 64, "The journal does not exist."],
    ["--run --state state --plan other.json", 64, "not the plan of run"],
  ])("refuses %s", async (words, code, message) => {
    expect(await report(words)).toMatchObject({ code, stdout: "", stderr: expect.stringContaining(message) });
  });
});
