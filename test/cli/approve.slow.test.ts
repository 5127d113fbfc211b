import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { digestOf } from "#plan/file/index.js";
import { wrapped } from "../builders/wrapped.js";
import { ROOT } from "../repository/root.js";
import { type Answer, runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const NODES = ["n1", "n2"];
const SECRET = "K10madeupsecret";
const REFUSED =
  "`pointsman apply` cannot run this plan: it has a manual step on `n2`: rke2-agent must restart";
const MTU_DIFFERS = "`router-10.30.0.254` is assumed to have MTU 1500 (none is configured)";
const STALE = "The checkout does not match the plan: the contents of `n2/50-lan.yaml` differ.";
const FLEET = ["--fleet", "pointsman.yaml"];
/** A nonexistent lab, so that no test reaches a host. */
const NO_HOSTS = ["--yes", "--lab", "not-there"];

const FILES = {
  "pointsman.yaml": `version: 1
name: shop
hosts:
${NODES.map((n) => `  ${n}: { role: node, os: ubuntu, configuration: [{ netplan: ${n}/50-lan.yaml }, { k3s: ${n}/config.yaml }] }`).join("\n")}
segments:
  lan: { mtu: 9000, ports: [{ host: n1, link: eno1 }, { host: n2, link: eno1 }] }
clusters:
  shop: { servers: [n1], agents: [n2] }
`,
  ...Object.fromEntries(
    NODES.flatMap((name, index) => [
      [`${name}/config.yaml`, `node-ip: 10.30.0.1${index}\n`],
      [
        `${name}/50-lan.yaml`,
        `network:\n  version: 2\n  ethernets:\n    eno1:\n      addresses: [10.30.0.1${index}/24]\n      auth: { password: ${SECRET} }\n      mtu: 1500\n      routes: [{ to: default, via: 10.30.0.1 }]\n`,
      ],
    ]),
  ),
  "change.yaml": change("gateway: 10.30.0.254, mtu: 9000"),
  "mtu.yaml": "version: 1\nchanges:\n  - { hosts: role=node, mtu: 9000 }\n",
  "gateway.yaml": change("gateway: 10.30.0.254"),
};

let folder: string;
let commit: string;
let planned: Answer;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-approve-"));
  writeFiles(folder, FILES);
  git("init", "-q");
  git("add", ".");
  git("commit", "-qm", "base");
  commit = git("rev-parse", "HEAD");
  planned = await plan("change.yaml", "-o", "plan.json");
});

afterEach(() => git("reset", "-q", "--hard", commit));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function change(requests: string): string {
  return `version: 1\nchanges:\n  - { hosts: role=node, ${requests} }\nrouters:\n  10.30.0.254: { forwards: [default] }\n`;
}

function git(...words: readonly string[]): string {
  const who = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"];
  return execFileSync("git", [...who, ...words], { cwd: folder, encoding: "utf8" }).trim();
}

function run(...words: readonly string[]): Promise<Answer> {
  return runHere(folder, words);
}

function plan(file: string, ...options: readonly string[]): Promise<Answer> {
  return run("plan", ...FLEET, "--from", "git:HEAD", "--change", file, ...options);
}

function stored(): string {
  return readFileSync(join(folder, "plan.json"), "utf8");
}

/** Writes `edited.json` with a digest that fits. */
function reseal(text: string, keys: object = {}): void {
  const json = { ...JSON.parse(text), ...keys };
  writeFileSync(join(folder, "edited.json"), JSON.stringify({ ...json, digest: digestOf(json) }));
}

describe("A plan that `apply` refuses", () => {
  let stopped: Answer;
  beforeAll(async () => {
    writeFiles(folder, {
      "rke2.yaml": FILES["pointsman.yaml"].replace("servers:", "distribution: rke2, $&"),
      "move.yaml":
        "version: 1\nchanges:\n  - { hosts: n2, renumber: { from: 10.30.0.11, to: 10.30.0.21 } }\n",
    });
    stopped = await run(
      "plan",
      "--fleet",
      "rke2.yaml",
      "--from",
      ".",
      "--change",
      "move.yaml",
      "--strategy",
      "full-stop",
      "-o",
      "stop.json",
    );
  });

  it("says so right under its verdict in plan, show and report", async () => {
    for (const { stdout } of [stopped, await run("show", "stop.json")])
      expect(stdout.split("\n\n")[0]).toMatch(wrapped(REFUSED));
    expect((await run("report", "--plan", "stop.json")).stdout.split(/^## (?!Stages)/m)[0]).toMatch(
      wrapped(REFUSED),
    );
  });

  it("is in fact refused, and by `rehearse` before a lab is built", async () => {
    const applied = await run("apply", "stop.json", ...NO_HOSTS);
    expect([applied.code, applied.stderr]).toEqual([3, expect.stringContaining("a manual step")]);
    const rehearsed = await run("rehearse", "stop.json");
    expect([rehearsed.code, rehearsed.stderr]).toEqual([3, expect.stringContaining("a manual step")]);
  });

  it("says so even if that was removed from the file", async () => {
    reseal(readFileSync(join(folder, "stop.json"), "utf8"), { caveats: [] });
    expect(JSON.parse((await run("prove", "edited.json", "--json")).stdout).omitted).toContain(
      "runbook-only",
    );
    expect((await run("show", "edited.json")).stdout).toMatch(wrapped(REFUSED));
  });

  it("suggests a next step if the only named strategy gives up", async () => {
    const words = ["--from", ".", "--change", join(folder, "mtu.yaml"), "--strategy", "rolling-stop"];
    const { code, stdout } = await runHere(join(ROOT, "examples/control-plane"), [
      "plan",
      ...FLEET,
      ...words,
    ]);
    expect([code, stdout]).toEqual([3, expect.stringContaining("Omit `--strategy`")]);
  });

  it("is not refused while the cluster runs", () => {
    expect([planned.code, planned.stdout]).toEqual([0, expect.not.stringContaining("refuses")]);
  });
});

describe("The approver of a plan", () => {
  it("gets the findings that the change introduces", async () => {
    expect(JSON.parse(stored()).findings).toMatchObject([{ rule: "mtu-differs" }]);
    for (const words of [["show"], ["show", "--runbook"], ["report", "--plan"]])
      expect((await run(...words, "plan.json")).stdout).toMatch(wrapped(MTU_DIFFERS));
  });

  it("does not see existing findings attributed to the change", async () => {
    const file = join(folder, "n2/50-lan.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace("mtu: 1500", "mtu: 1504"));
    git("commit", "-qam", "another MTU");
    expect((await plan("gateway.yaml")).stdout).not.toContain("mtu-differs");
    expect((await plan("gateway.yaml", "--verbose")).stdout).toMatch(/Existing findings.*mtu-differs on n2/s);
    expect(JSON.parse((await plan("gateway.yaml", "--json")).stdout).findings).toBeUndefined();
    expect(planned.stdout).toMatch(/New warning: .*\[mtu-differs/s);
  });

  it("reads the digest, the commit and what is not checked in the text of `prove`", async () => {
    const { code, stdout } = await run("prove", "plan.json");
    expect(code).toBe(0);
    expect(stdout).toContain(
      `Planned at commit ${commit} (--from)\nDigest: ${JSON.parse(stored()).digest}\n`,
    );
    expect(stdout).toMatch(wrapped("the 2 files that it writes (pass `--fleet FILE`"));
    expect(stdout).not.toContain("omits");
  });

  it("gets the same file by planning again", async () => {
    expect((await plan("change.yaml", "--json")).stdout).toBe(stored());
  });

  it("gets the same digest in another checkout, from another directory and with different arguments", async () => {
    const copy = join(folder, "deep/er");
    git("clone", "-q", ".", copy);
    const words = ["--fleet", join(copy, "pointsman.yaml"), "--from", `git:${commit}`];
    const { stdout } = await run("plan", ...words, "--change", "./deep/er/change.yaml", "--json");
    expect(JSON.parse(stdout).digest).toBe(JSON.parse(stored()).digest);
    rmSync(join(folder, "deep"), { recursive: true });
  });

  it("has the file checked against the quoted digest", async () => {
    const { digest } = JSON.parse(stored());
    const prove = (file: string): Promise<Answer> => run("prove", file, "--digest", digest);
    expect((await prove("plan.json")).code).toBe(0);
    reseal(stored(), { assumptions: [] });
    const other = {
      code: 7,
      stdout: "",
      stderr: expect.stringMatching(wrapped(`\`${digest}\`, found \`sha256`)),
    };
    expect(await prove("edited.json")).toEqual(other);
    writeFileSync(join(folder, "edited.json"), stored().replace("mtu 9000", "mtu 9001"));
    expect(await prove("edited.json")).toMatchObject({
      code: 7,
      stderr: expect.stringContaining("modified"),
    });
  });

  it("finds no secret in the text of `plan` and `edit`, and all of them in a patch", async () => {
    const edit = ["edit", "--change", "change.yaml"];
    for (const { stdout } of [await plan("change.yaml", "--verbose"), await run(...edit)]) {
      expect(stdout).not.toContain(SECRET);
      expect(stdout).toMatch(/\+ {6}mtu: 9000\n/);
      expect(stdout).toContain("Secrets are masked in this diff");
    }
    expect((await run(...edit, "--diff")).stdout).toContain(SECRET);
    expect((await run(...edit, "--json")).stdout).not.toContain(SECRET);
  });

  it("finds no secret in the runbook, but the lines to edit", async () => {
    const { stdout } = await run("show", "plan.json", "--runbook");
    expect(stdout).not.toContain(SECRET);
    expect(stdout).toMatch(/Edit this copy of `.*50-lan.yaml` on `n1` as follows.*\+ {6}mtu: 9000\n/s);
  });

  it("is told in the runbook to supply a file whose secret changes", async () => {
    const file = join(folder, "n2/50-lan.yaml");
    // Changing a password in use would block the plan, because it is not modelled.
    writeFileSync(file, `${readFileSync(file, "utf8").replace("0.1 }", "0.254 }")}# password: ${SECRET}2\n`);
    await run("plan", ...FLEET, "--from", "git:HEAD", "--to", ".", "--runbook", "book.md");
    const book = readFileSync(join(folder, "book.md"), "utf8");
    expect(book).not.toContain(SECRET);
    expect(book).toMatch(/not shown, .*`n2\/50-lan.yaml`.*\n\n.*\n.*\n.* stage \S+ file-1. <"\$FILE"/);
  });

  it("sees in the text which files are written", async () => {
    for (const { stdout } of [planned, await run("show", "plan.json")])
      expect(stdout).toContain("/etc/netplan/50-lan.yaml on n1, n2");
    // Each of these files has a secret, so no digest is shown.
    expect((await run("show", "plan.json", "--verbose")).stdout).not.toContain("on n1, sha256:");
  });

  it("is told the caveats that were taken out of the file", async () => {
    reseal(stored(), { caveats: [], assumptions: [] });
    expect((await run("prove", "edited.json")).stdout).toMatch(/Pod traffic on .*\(Missing\s+from/s);
    const { omitted } = JSON.parse((await run("prove", "edited.json", "--json")).stdout);
    expect(omitted).toEqual(["api-away", "pod-gap"]);
    for (const words of [["show"], ["report", "--plan"]]) {
      const { stdout } = await run(...words, "edited.json");
      expect(stdout).toContain("Pod traffic on");
    }
  });

  it("is warned of a file whose addresses were replaced throughout", async () => {
    writeFileSync(join(folder, "edited.json"), stored().replaceAll(".254", ".253"));
    const { code, stdout } = await run("prove", "edited.json");
    expect([code, stdout]).toEqual([7, expect.stringMatching(wrapped("It may not be the change"))]);
  });

  it("sees the diff without secrets, and none in a redacted report", async () => {
    const { stdout } = await run("report", "--plan", "plan.json", ...FLEET);
    expect(stdout).toMatch(/auth: .*\n- {6}mtu: 1500\n(.*\n)?\+ {6}mtu: 9000\n/);
    expect(stdout).toContain(commit);
    expect(stdout).not.toContain(SECRET);
    const redacted = await run("report", "--plan", "plan.json", ...FLEET, "--redact");
    expect(redacted.stdout).toContain("2 files to write");
    expect(redacted.stdout).not.toMatch(new RegExp(`mtu: 9000|${commit}`));
  });

  it("sees which flows are lost as expected", async () => {
    expect((await run("report", "--plan", "plan.json")).stdout).toMatch(
      /4 flows expected to fail.*\| `router-10.30.0.254` \| `10.42.0.1` on `n1` \|/s,
    );
  });
});

describe("A checkout", () => {
  it("fits the plan that was made from it, also once the edits are committed", async () => {
    const fits = { code: 0, stdout: expect.stringMatching(wrapped("and 2 files to write")) };
    expect(await run("prove", "plan.json", ...FLEET)).toMatchObject(fits);
    for (const file of NODES.map((name) => join(folder, name, "50-lan.yaml")))
      writeFileSync(file, readFileSync(file, "utf8").replace("1500", "9000").replace("0.1 }", "0.254 }"));
    git("commit", "-qam", "edited");
    expect(await run("prove", "plan.json", ...FLEET)).toMatchObject(fits);
  });

  it("fits a plan of its working files once they are edited, though the change file adds a router", async () => {
    await run("plan", ...FLEET, "--change", "gateway.yaml", "-o", "here.json");
    for (const file of NODES.map((name) => join(folder, name, "50-lan.yaml")))
      writeFileSync(file, readFileSync(file, "utf8").replace("0.1 }", "0.254 }"));
    const stdout = expect.stringMatching(wrapped("already has the new files"));
    expect(await run("prove", "here.json", ...FLEET)).toMatchObject({ code: 0, stdout });
  });

  it.each(["before", "after"])("does not fit a plan with a different digest for a file %s", async (end) => {
    reseal(stored().replace(JSON.parse(stored()).files[1][end], "0".repeat(64)));
    const { code, stdout } = await run("prove", "edited.json", ...FLEET, "--json");
    expect([code, JSON.parse(stdout).staleFiles]).toEqual([7, [{ host: "n2", path: "n2/50-lan.yaml" }]]);
  });

  const INVARIANT = "invariants: [{ flow: { from: any, to: n2 }, expect: free, why: spare }]\nclusters:";
  it.each([
    ["name: shop", "name: other", ["fleet"]],
    ["n2: { role: node,", "n2: { ssh: elsewhere, role: node,", ["fleet"]],
    ["clusters:", INVARIANT, ["invariants"]],
    ["lan: {", "wan: {", ["start", "target"]],
  ])("does not fit if its fleet file differs at `%s`", async (old, young, parts) => {
    writeFileSync(join(folder, "pointsman.yaml"), FILES["pointsman.yaml"].replace(old, young));
    const { code, stdout } = await run("prove", "plan.json", ...FLEET, "--json");
    expect([code, JSON.parse(stdout).fit.differences]).toMatchObject([7, parts.map((part) => ({ part }))]);
  });

  it("does not fit a plan that leaves a file out", async () => {
    reseal(stored(), { files: JSON.parse(stored()).files.slice(1) });
    const stdout = expect.stringMatching(wrapped("the files to write differ: `n1/50-lan.yaml`"));
    expect(await run("prove", "edited.json", ...FLEET)).toMatchObject({ code: 7, stdout });
  });

  it("is reported to be at a different commit, and fits even if the plan's commit is gone", async () => {
    git("commit", "-qm", "later", "--allow-empty");
    reseal(stored().replaceAll(commit.slice(0, 12), "0".repeat(12)));
    const { code, stdout } = await run("prove", "edited.json", ...FLEET);
    expect([code, stdout]).toEqual([0, expect.stringContaining("current state, desired state")]);
    expect(stdout).toContain(`The checkout is at a different commit: ${git("rev-parse", "HEAD")}\n`);
  });

  it("is found for a plan made elsewhere, even if the plan has its paths as typed", async () => {
    cpSync(join(ROOT, "examples/inc-0004"), join(folder, "sub"), { recursive: true });
    const fleet = ["--fleet", "sub/pointsman.yaml"];
    const { stdout } = await run("plan", ...fleet, "--from", "sub/wide/", "--to", "./sub/fixed", "--json");
    const { fleetFile, ...json } = JSON.parse(stdout);
    expect([fleetFile, json.from, json.to]).toEqual(["sub/pointsman.yaml", "wide", "fixed"]);
    const old = { ...json, from: "sub/wide/", to: "./sub/fixed" };
    for (const text of [stdout, JSON.stringify(old)]) {
      reseal(text);
      expect(await run("show", "edited.json", "--runbook")).toMatchObject({ code: 0, stderr: "" });
    }
  });

  it("is told that its change file differs", async () => {
    writeFileSync(join(folder, "change.yaml"), FILES["gateway.yaml"]);
    const { code, stdout } = await run("prove", "plan.json", ...FLEET);
    expect([code, stdout]).toEqual([
      7,
      expect.stringMatching(wrapped("the change file `change.yaml`, but your copy")),
    ]);
  });

  it("does not fit once a host has joined", async () => {
    const host = "  n3: { role: other, os: ubuntu, configuration: [{ netplan: n3.yaml }] }\nsegments:";
    writeFiles(folder, {
      "pointsman.yaml": FILES["pointsman.yaml"].replace("segments:", host),
      "n3.yaml": "network: { version: 2 }\n",
    });
    const stdout = expect.stringMatching(/different fleet file.*operator differ: n3/s);
    expect(await run("prove", "plan.json", ...FLEET)).toMatchObject({ code: 7, stdout });
  });

  it("is asked for the change file that it lacks", async () => {
    rmSync(join(folder, "change.yaml"));
    const { code, stderr } = await run("prove", "plan.json", ...FLEET);
    writeFileSync(join(folder, "change.yaml"), FILES["change.yaml"]);
    expect(code).toBe(64);
    expect(stderr).toContain("`change.yaml`, which is missing");
  });

  it.each([true, false])(
    "is stale after an edit (committed: %s), and each command says so",
    async (commits) => {
      appendFileSync(join(folder, "n2/50-lan.yaml"), "# later\n");
      if (commits) git("commit", "-qam", "later");
      const stale = expect.stringMatching(wrapped(STALE));
      expect(await run("prove", "plan.json", ...FLEET)).toMatchObject({ code: 7, stdout: stale });
      expect((await run("prove", "plan.json", ...FLEET)).stdout).toContain("were edited after planning");
      expect(await run("show", "plan.json", "--runbook")).toMatchObject({ stdout: stale, stderr: stale });
      expect(await run("report", "--plan", "plan.json", ...FLEET)).toMatchObject({ stdout: stale });
    },
  );
});

describe("A plan of a branch", () => {
  const edit = (file: string, old: string, young: string): void => {
    writeFileSync(join(folder, file), readFileSync(join(folder, file), "utf8").replace(old, young));
    git("commit", "-qam", "edited");
  };
  const proveAt = (file: string): Promise<Answer> => run("prove", file, ...FLEET);
  const misfit = (cause: string): object => ({
    code: 7,
    stdout: expect.stringMatching(new RegExp(`^Refused: .* does not match the checkout\n  ${cause}`)),
  });
  let branch: string;
  beforeAll(async () => {
    edit("n2/50-lan.yaml", "0.1 }", "0.254 }");
    branch = git("rev-parse", "HEAD");
    await run("plan", ...FLEET, "--from", `git:${commit}`, "--to", "git:HEAD", "-o", "pr.json");
    await run("plan", ...FLEET, "--from", `git:${commit}`, "--to", ".", "-o", "dot.json");
    git("reset", "-q", "--hard", commit);
  });

  it("fits the working files of either end", async () => {
    expect((await proveAt("pr.json")).code).toBe(0);
    git("reset", "-q", "--hard", branch);
    expect((await proveAt("pr.json")).code).toBe(0);
  });

  it.each([
    ["the network in a file that it reads", "n1/50-lan.yaml", "mtu: 1400"],
    ["a comment in a file that it writes", "n2/50-lan.yaml", "mtu: 1500 # later"],
  ])("does not fit once %s has changed", async (_, file, young) => {
    edit(file, "mtu: 1500", young);
    expect(await proveAt("pr.json")).toMatchObject(misfit("The working files match neither"));
  });

  describe("that lacks a commit of the starting point", () => {
    const planTo = (to: string, ...more: readonly string[]): Promise<Answer> =>
      run("plan", ...FLEET, "--from", `git:${newer}`, "--to", to, ...more);
    let newer: string;

    it("is refused if it undoes that commit, until that is accepted by name", async () => {
      edit("n1/50-lan.yaml", "0.1 }", "0.254 }");
      newer = git("rev-parse", "HEAD");
      const name = `undone-commit:${newer.slice(0, 12)}`;
      const refusal = { code: 3, stdout: expect.stringContaining(name) };
      expect(await planTo(`git:${branch}`)).toMatchObject(refusal);
      const { code, stdout } = await planTo(`git:${branch}`, "--accept", name, "--json");
      expect([code, JSON.stringify(JSON.parse(stdout).waived)]).toEqual([0, expect.stringContaining(name)]);
      git("reset", "-q", "--hard", branch);
      expect(await planTo(".")).toMatchObject(refusal);
    });

    it("is refused in a shallow clone, unless that shows the start to be an ancestor", async () => {
      edit("n1/50-lan.yaml", "0.1 }", "0.254 }");
      newer = git("rev-parse", "HEAD");
      git("branch", "-f", "base", commit);
      git("branch", "-f", "newer", newer);
      git("branch", "-f", "feat", branch);
      const clone = mkdtempSync(join(tmpdir(), "shallow-"));
      onTestFinished(() => rmSync(clone, { recursive: true }));
      git("clone", "-q", "--depth=1", "--no-single-branch", `file://${folder}`, clone);
      const plan = (from: string, ...more: readonly string[]): Promise<Answer> =>
        runHere(clone, [
          "plan",
          ...FLEET,
          "--from",
          `git:origin/${from}`,
          "--to",
          "git:origin/feat",
          ...more,
        ]);
      const name = `not-read:history:${newer.slice(0, 12)}`;
      expect(await plan("newer")).toMatchObject({ code: 3, stdout: expect.stringContaining(name) });
      expect((await plan("newer", "--accept", name)).code).toBe(0);
      expect((await plan("base")).code).toBe(0);
      git("-C", clone, "fetch", "-q", "--unshallow");
      expect((await plan("newer")).stdout).toContain(`undone-commit:${newer.slice(0, 12)}`);
    });

    it("passes if it has the same edit, or if no host has the edited file", async () => {
      edit("n1/50-lan.yaml", "0.1 }", "0.254 }");
      edit("change.yaml", "version: 1", "version: 1 # later");
      newer = git("rev-parse", "HEAD");
      git("reset", "-q", "--hard", branch);
      edit("n1/50-lan.yaml", "0.1 }", "0.254 }");
      edit("n1/50-lan.yaml", "mtu: 1500", "mtu: 1500 # later");
      expect((await planTo("git:HEAD")).code).toBe(0);
    });
  });

  it("suggests the remote's name of a branch that was only fetched", async () => {
    git("update-ref", "refs/remotes/origin/new-gw", branch);
    const { stderr } = await run("plan", ...FLEET, "--from", "git:HEAD", "--to", "git:new-gw");
    expect(stderr).toContain("`git:origin/new-gw`");
  });

  it("names the commit that was not fetched", async () => {
    reseal(readFileSync(join(folder, "pr.json"), "utf8").replaceAll(branch.slice(0, 12), "0".repeat(12)));
    expect(await proveAt("edited.json")).toMatchObject(misfit("The plan's commit 0{12} .*\n.*git fetch"));
  });

  it("leads from its starting commit to the branch if its target is a directory", async () => {
    expect(await proveAt("dot.json")).toMatchObject(misfit("The plan .* directory `.`"));
  });

  it("says in its report that whole files are written", async () => {
    const { stdout } = await run("report", "--plan", "pr.json");
    expect(stdout.split(/^## Plan$/m)[0]).toContain("writes 1 file. Only network settings are checked");
  });
});

describe("`apply --digest`", () => {
  const apply = (file: string, digest: string): Promise<Answer> =>
    run("apply", file, "--digest", digest, ...NO_HOSTS);

  it("refuses another plan, and one that only claims the digest", async () => {
    const { digest } = JSON.parse(stored());
    reseal(stored(), { assumptions: [] });
    const other = await apply("edited.json", digest);
    expect([other.code, other.stderr]).toEqual([7, expect.stringContaining(`plan digest \`${digest}\``)]);
    writeFileSync(join(folder, "edited.json"), stored().replace("mtu 9000", "mtu 9001"));
    expect((await apply("edited.json", digest)).code).toBe(7);
  });

  const applyWith = (old: string, young: string): Promise<Answer> => {
    writeFileSync(join(folder, "pointsman.yaml"), FILES["pointsman.yaml"].replace(old, young));
    return apply("plan.json", JSON.parse(stored()).digest);
  };

  it("refuses a mismatched checkout that plain `apply` accepts", async () => {
    const stderr = expect.stringMatching(/match the approved plan.*current\s+state\s+differs/s);
    expect(await applyWith("lan: {", "wan: {")).toMatchObject({ code: 7, stderr });
    expect((await run("apply", "plan.json", ...NO_HOSTS)).stderr).toContain("not-there");
  });

  it("reports a different `ssh:`, and continues", async () => {
    const { stdout, stderr } = await applyWith("n2: { role: node,", "n2: { ssh: elsewhere, role: node,");
    expect(stdout + stderr).toMatch(/n2\s+at\s+elsewhere\s+\(was\s+n2\).*not-there/s);
  });

  it("accepts the plan's full digest, but not a partial one", async () => {
    const hex = JSON.parse(stored()).digest.slice("sha256:".length);
    expect((await apply("plan.json", hex)).stderr).toContain("not-there");
    expect((await apply("plan.json", hex.slice(0, 8))).code).toBe(64);
  });
});
