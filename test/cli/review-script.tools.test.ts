import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ROOT } from "../repository/root.js";
import { makeScratch } from "../run/incident-plan.js";
import { writeFiles } from "./snapshot-files.js";

it("A review starts with the duplicates that `init` has skipped", () => {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  const text = "auto e0\niface e0 inet static\n address 10.0.0.2/24\n";
  writeFiles(path, { "east/a/interfaces": text, "west/b/interfaces": text });
  const script = `git init -q; pointsman init; git add -A
    git -c user.name=test -c user.email=test@example.invalid commit -qm base; "$0" HEAD`;
  const env = { ...process.env, PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}` };
  execFileSync("sh", ["-ec", script, join(ROOT, "examples/ci/review.sh")], { cwd: path, env });
  expect(readFileSync(join(path, "review.md"), "utf8")).toMatch(
    /^# .*\s*Warning: `west\/b\/interfaces` .* `a`/,
  );
}, 120_000);

/** The output for an edit of one host, in a repository without a fleet file. */
function reviewEdit(edit: string, options = "", more: Readonly<Record<string, string>> = {}): string {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  const text = (last: number) =>
    `auto e0\niface e0 inet static\n address 10.0.0.${last}/24\n gateway 10.0.0.1\n`;
  writeFiles(path, { "a/interfaces": text(2), "b/interfaces": text(3), ...more });
  const script = `git init -q; git add -A; git -c user.name=test -c user.email=test@example.invalid commit -qm base
    sed -i '${edit}' a/interfaces; "$0" HEAD ${options} || echo "exit $?"`;
  const env = { ...process.env, PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}` };
  return String(execFileSync("sh", ["-ec", script, join(ROOT, "examples/ci/review.sh")], { cwd: path, env }));
}

it("A review lists the gateway that it planned with, not a mistyped one", () => {
  expect(reviewEdit("s/0.1$/0.254/")).toMatch(/^Guessed hosts: a, b, gateway-10-0-0-1\n/);
}, 120_000);

it("A review passes a DNS edit only with the option that it names", () => {
  const edit = "$a dns-nameservers 10.0.0.1";
  expect(reviewEdit(edit)).toMatch(/--allow-guarded.*^exit 3$/ms);
  expect(reviewEdit(edit, "--allow-guarded")).not.toMatch(/^(?:exit|Refused)/m);
}, 120_000);

it("A review's next step needs no temporary file", () => {
  const output = reviewEdit("s/0.2/0.9/");
  expect(output).toMatch(/^Next: .*pointsman init/m);
  expect(output).not.toContain(".pointsman-base.yaml");
}, 120_000);

const REVIEW_ONLY = ">/dev/null || true; cat review.md";

it("A review names the manual without the runner's path", () => {
  const review = reviewEdit("s/0.2/0.3/", REVIEW_ONLY);
  expect(review).toContain("See: `pointsman docs ");
  expect(review).not.toContain(ROOT);
}, 120_000);

it("A review folds away the proof of a plan that `--strict` refuses, and of no other", () => {
  const [shown, folded] = reviewEdit("s,/24,/23,", REVIEW_ONLY).split("<details><summary>The refused plan");
  expect(shown).toMatch(/^Refused/m);
  expect(shown).not.toMatch(/^Proved/m);
  expect(folded).toMatch(/^Proved.*<\/details>/ms);
  expect(reviewEdit("s/0.2/0.9/", REVIEW_ONLY)).not.toContain("The refused plan");
}, 120_000);

it("A review says first whether the plan cuts off something in use, or only a range", () => {
  const headOf = (route: string): string => {
    const edit = `$a up ip route add blackhole ${route}`;
    const review = reviewEdit(edit, REVIEW_ONLY, { "a/etc/fstab": "10.60.0.10:/data /data nfs\n" });
    return review.split("\n").filter(Boolean).slice(1, 3).join("\n");
  };
  expect(headOf("10.60.0.0/24")).toMatch(
    /^Refused: .*\nNo longer reachable: 10\.60\.0\.10 \(`?a\/etc\/fstab:1/,
  );
  expect(headOf("93.184.0.0/16")).toMatch(/^- \*\*No longer reachable\*\*: `93\.184\.0\.0\/16`/);
}, 120_000);

it("A refusal's text does not become markup", () => {
  const review = reviewEdit("$a <user> x", REVIEW_ONLY);
  expect(review).toMatch(/`<user>`.* \\\[unreadable-input/);
  expect(review.replaceAll(/`[^`\n]+`/g, "")).not.toMatch(/[^\\][<[]/);
}, 120_000);
