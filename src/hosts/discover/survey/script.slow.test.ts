import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { SURVEY_SCRIPT } from "./script.js";

/** The survey's lines about active units, on a host where these are active, and how often it has asked. */
function surveyWith(active: string): { readonly said: readonly string[]; readonly questions: number } {
  return withFiles({}, (folder) => {
    const systemctl = `[ "$1" = is-active ] || exit 1
shift; echo >>${folder}/asked
for unit do case " ${active} " in *" $unit "*) echo active ;; *) echo activating ;; esac; done`;
    for (const [name, script] of Object.entries({ systemctl, k3s: "exit 1" }))
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const env = { ...process.env, PATH: `${folder}:${process.env["PATH"]}` };
    const { stdout } = spawnSync("sh", [], { input: SURVEY_SCRIPT, env, encoding: "utf8" });
    return {
      said: stdout.match(/^active .*/gm) ?? [],
      questions: readFileSync(join(folder, "asked")).length,
    };
  });
}

it("A survey asks systemd once, and gives each state to its own unit", () => {
  expect(surveyWith("networking k3s-agent keepalived network")).toEqual({
    said: ["active networking", "active k3s-agent", "active keepalived"],
    questions: 1,
  });
  expect(surveyWith("")).toEqual({ said: [], questions: 1 });
});
