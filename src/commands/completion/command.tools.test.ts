import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runHere } from "../../../test/cli/in-process.js";
import { buildPointsman } from "../../../test/repository/built.js";
import { ROOT } from "../../../test/repository/root.js";

const EXAMPLE = join(ROOT, "examples", "inc-0004");
const home = mkdtempSync(join(tmpdir(), "pointsman-completion-"));

beforeAll(() => {
  buildPointsman();
  for (const run of ["20260101-a1", "copy of $run"])
    mkdirSync(join(home, "pointsman", "home", "runs", run), { recursive: true });
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

describe("Completion", () => {
  it.each([
    ["re", "review report rehearse resume"],
    ["docs lost-q", "lost-quorum"],
    ["docs the-login-is", "the-login-is-refused"],
    ["lab l", "list loss"],
    ["plan --to", "--to --to-fleet --to-snapshot"],
    ["plan --helpers ", "auto none"],
    ["plan --from ", ""],
    ["trace --tcp 22 nl-k8s-02 nl-k8s-01", "nl-k8s-01"],
    ["trace nl-k8s-01 nl-k8s-02 ", ""],
    ["trace --fleet missing.yaml ", ""],
    ["status ", "20260101-a1"],
    ["status --state elsewhere ", ""],
  ])("of `%s` offers `%s`", async (line, offered) => {
    const { code, stdout } = await runHere(EXAMPLE, ["completion", "bash", "--", ...line.split(" ")], {
      XDG_STATE_HOME: home,
    });
    expect([code, stdout.trim().replaceAll("\n", " ")]).toEqual([0, offered]);
  });

  // zsh has `compadd` only inside its line editor: here a function stands in for it.
  it.each([
    [
      "bash",
      `eval "$(pointsman completion bash)"; COMP_WORDS=(pointsman plan --helpers ""); COMP_CWORD=3; _pointsman; printf '%s\\n' "\${COMPREPLY[@]}"`,
    ],
    [
      "zsh",
      'compdef() { :; }; compadd() { print -l "$@"; }; eval "$(pointsman completion zsh)"; words=(pointsman plan --helpers ""); CURRENT=4; _pointsman',
    ],
    ["fish", "pointsman completion fish | source; complete -C 'pointsman plan --helpers '"],
  ])("works in %s", (shell, script) => {
    const env = { HOME: home, PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}` };
    const offered = execFileSync(shell, ["-c", script], { cwd: EXAMPLE, env, encoding: "utf8" });
    expect(offered.split("\n")).toEqual(expect.arrayContaining(["auto", "none"]));
  });
});
