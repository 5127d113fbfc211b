import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { oneLine } from "#model/text/index.js";
import { PLAIN } from "#output/results/index.js";
import { Progress, TerminalRequests } from "#output/terminal/index.js";
import { renderPlanFile } from "#plan/file/index.js";
import { exampleProgram } from "../../../test/builders/run-examples.js";
import { snapshotFiles, writeFiles } from "../../../test/cli/snapshot-files.js";
import { TestTerminal } from "../../../test/cli/test-terminal.js";
import { folderOf, open, stanza, withIfupdown } from "../../../test/rule-files/fleets.js";
import { plan } from "../plan/plan.js";
import { consent } from "./consent.js";

let folder: string;
let path: string;
let digest: string;
let terminal: TestTerminal;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-consent-"));
  path = join(folder, "plan.json");
  for (const name of ["now", "then"]) writeFiles(join(folder, name), snapshotFiles());
  const snapshot = (name: string): { kind: "snapshot"; directory: string } => ({
    kind: "snapshot",
    directory: join(folder, name),
  });
  const made = plan({
    from: snapshot("now"),
    to: snapshot("then"),
    names: { from: "now", to: "then" },
    strategy: "auto",
    version: "0",
  });
  if (!made.ok || made.value.file === null) throw new Error("there is no plan to agree to");
  writeFileSync(path, renderPlanFile(made.value.file));
  digest = made.value.file.digest;
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));
beforeEach(() => {
  terminal = new TestTerminal();
});

const WARNING = {
  name: "console",
  outcome: "warning",
  detail: "No console for n1.",
  hint: "Note one.",
} as const;

async function mayBegin(
  isGiven: boolean,
  planDigest = digest,
  file = path,
  more: Partial<RunProgram> = {},
): Promise<boolean> {
  const isSilent = terminal.answers.length === 0;
  const progress = new Progress(terminal);
  const none = (): void => undefined;
  const requests = new TerminalRequests({
    terminal,
    progress,
    hasBegun: () => false,
    onLeaving: none,
    quit: none,
  });
  const watch = { progress, ask: requests.ask, isInterrupted: () => requests.wish() !== "go-on" };
  const asked = consent({ path: file, isGiven, watch, style: PLAIN })(
    { ...exampleProgram(), ...more, planDigest },
    [WARNING],
  );
  if (isSilent && terminal.questions.length > 0) terminal.send("SIGINT");
  return asked.finally(() => requests.close());
}

const VERDICT = "Nothing to do: the current and the desired state are the same.";

describe("Consent to a run", () => {
  it("names what the plan affects and asks for the start of its digest", async () => {
    terminal.answers.push(digest.slice("sha256:".length, "sha256:".length + 8));
    expect(await mayBegin(false)).toBe(true);
    expect(terminal.text()).toBe(
      `Warning: No console for n1. Note one.\n${VERDICT}\nImpact: 0 of 3 hosts, no services are stopped.\nDigest: ${digest}\n`,
    );
    expect(terminal.questions).toEqual(["To apply, type the first 8 hex digits of the digest: "]);
  });

  it("also accepts the full digest", async () => {
    terminal.answers.push(digest);
    expect(await mayBegin(false)).toBe(true);
  });

  it.each(["yes", "", "y", "0"])("is not given by `%s`", async (answer) => {
    terminal.answers.push(answer);
    expect(await mayBegin(false)).toBe(false);
    expect(terminal.text()).toMatch(/\nThat does not match the digest\.\n$/);
  });

  it("is not given by an interrupt", async () => {
    expect(await mayBegin(false)).toBe(false);
    expect(terminal.text()).toMatch(/\nInterrupted: nothing was changed\.\n$/);
  });

  it("is not requested if given in advance, but problems are still shown", async () => {
    expect(await mayBegin(true)).toBe(true);
    expect(terminal.questions).toEqual([]);
    expect(terminal.text()).toBe(`Warning: No console for n1. Note one.\n${VERDICT}\n`);
  });

  it("is not requested for a plan that has changed since it was checked", async () => {
    expect(await mayBegin(false, "sha256:another")).toBe(false);
    expect(terminal.questions).toEqual([]);
    expect(terminal.text()).toMatch(/plan file has changed/);
  });
});

describe("The lack of a spare etcd member", () => {
  const tight = { tightClusters: ["home"] };

  it.each([
    ["yes", true],
    ["", false],
    ["y", false],
  ])("gets its own prompt after the digest: `%s`", async (answer, isGiven) => {
    terminal.answers.push(digest, answer);
    expect(await mayBegin(false, digest, path, tight)).toBe(isGiven);
    expect(terminal.questions.at(-1)).toBe("Type `yes` to accept that etcd has no spare member: ");
  });

  it("is reported even with --yes", async () => {
    expect(await mayBegin(true, digest, path, tight)).toBe(true);
    expect(terminal.text()).toContain("of home is down, etcd loses quorum");
  });
});

it("The ports that new rules close are listed beforehand, even with --yes", async () => {
  const target = withIfupdown(["iptables -A INPUT -p udp -j DROP"], {
    a: stanza("eth0", "10.0.0.7", "gateway 10.0.0.1"),
  });
  const ends = { from: open(withIfupdown([])), to: open(target), names: { from: "now", to: "then" } };
  const made = plan({ ...ends, strategy: "auto", version: "0", guarded: true });
  if (!made.ok || made.value.file === null) throw new Error("there is no plan to agree to");
  const file = join(folderOf({ "plan.json": renderPlanFile(made.value.file) }), "plan.json");

  expect(await mayBegin(true, made.value.file.digest, file)).toBe(true);
  expect(terminal.text()).toMatch(/^a\n +~ address +10\.0\.0\.2\/24 -> 10\.0\.0\.7\/24/m);
  expect(oneLine(terminal.text())).toContain("udp/1-65535");
});
