import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { type JournalEntry, renderEntry, sealEntry } from "#apply/engine/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { unpack } from "../../../test/recordings/unpack.js";
import { ROOT } from "../../../test/repository/root.js";

/** A real run that widened a prefix. `state-done` has it as done, and `state` as rolled back. */
const folder = unpack(join(ROOT, "test/released/0.1.0.tar.gz"));
const RUN = "20261226T185453Z-3c74";

it("`rollback --as-change` prints the change file for a run that is done, without a terminal or a host", async () => {
  const { code, stdout } = await runHere(folder, ["rollback", RUN, "--as-change", "--state", "state-done"]);
  expect(code).toBe(0);
  expect(parse(stdout)).toEqual({
    version: 1,
    changes: [{ hosts: ["a1", "a2", "s1"], link: "eth0", within: "10.10.0.0/23", prefix: 24 }],
  });
});

it("It prints none for a run that is not", async () => {
  const answer = await runHere(folder, ["rollback", RUN, "--as-change", "--state", "state"]);
  expect(answer).toMatchObject({ code: 3, stdout: "" });
});

it("It prints none for a run that wrote no file, since that change would do nothing", async () => {
  cpSync(join(folder, "state-done"), join(folder, "state-never"), { recursive: true });
  const journal = join(folder, "state-never/rack/runs", RUN, "journal.ndjson");
  const lines = readFileSync(journal, "utf8").replace('"persist":"on-confirm"', '"persist":"never"');
  const entries: JournalEntry[] = [];
  for (const line of lines.trim().split("\n")) {
    const entry: JournalEntry = JSON.parse(line);
    entries.push(sealEntry(entries.at(-1) ?? null, entry, entry.time));
  }
  writeFileSync(journal, entries.map(renderEntry).join(""));
  const answer = await runHere(folder, ["rollback", RUN, "--as-change", "--state", "state-never"]);
  expect(answer).toMatchObject({ code: 3, stdout: "", stderr: expect.stringContaining("wrote no config") });
});
