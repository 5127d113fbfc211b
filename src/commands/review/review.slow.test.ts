import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Answer, runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";

const FLEET = `version: 1
name: site
hosts:
  n1: { role: node, os: ubuntu, configuration: [{ netplan: n1 }] }
  n2: { role: node, os: ubuntu, configuration: [{ netplan: n2 }] }
  gw: { role: router, device: { links: { lan: [10.30.0.1/24], stor: [10.30.9.1/24], wan: [] }, routes: { default: wan } } }
  nas: { device: { links: { lan: [10.30.9.5/24] }, routes: { default: 10.30.9.1 } } }
segments:
  lan: { ports: [{ host: gw, link: lan }, { host: n1, link: eth0 }, { host: n2, link: eth0 }] }
  stor: { ports: [{ host: gw, link: stor }, { host: nas, link: lan }] }
`;
const SITE = { "pointsman.yaml": FLEET, "n1/lan.yaml": netplan(11), "n2/lan.yaml": netplan(12) };
const HARMFUL = change("hosts: role=node, prefix: 20");
const ROUTE = change("hosts: role=node, routes: [10.50.0.0/16 via 10.30.0.1]");
/** A nonexistent lab, so that no test reaches a host. */
const NO_HOSTS = ["--yes", "--lab", "not-there"];

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-review-"));
  git("init", "-q");
  commit(SITE);
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function netplan(last: number, more = ""): string {
  return `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [10.30.0.${last}/24${more}]\n      routes:\n        - { to: default, via: 10.30.0.1 }\n`;
}

function change(entry: string, rest = ""): string {
  return `version: 1\nchanges:\n  - { ${entry} }\n${rest}`;
}

function git(...words: readonly string[]): string {
  const who = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"];
  return execFileSync("git", [...who, ...words], { cwd: folder, encoding: "utf8" }).trim();
}

function commit(files: Readonly<Record<string, string>> = {}): void {
  writeFiles(folder, files);
  git("add", "-A");
  git("commit", "--allow-empty", "-qm", "change");
}

function run(...words: readonly string[]): Promise<Answer> {
  return runHere(folder, words);
}

function read(path: string): string {
  return readFileSync(join(folder, path), "utf8");
}

async function review(files: Readonly<Record<string, string>>, ...options: readonly string[]) {
  commit(files);
  return { ...(await run("review", "HEAD^", ...options)), page: read("review/review.md") };
}

async function planStrictly(): Promise<number> {
  return (await run("plan", "--from", "git:HEAD^", "--to", ".", "--strict")).code;
}

function commandsOf(page: string): readonly (readonly string[])[] {
  return [...page.matchAll(/^pointsman (apply .*)$/gm)].map(([, words = ""]) => words.split(" "));
}

/** Whether `apply` accepts the plan and the checkout, and goes on to the hosts. */
async function reachesHosts(words: readonly string[] = []): Promise<boolean> {
  const { stderr } = await run(...words, ...NO_HOSTS);
  expect(stderr).not.toContain("not compared");
  return stderr.includes("not-there");
}

describe("A change file in a pull request", () => {
  it.each(["change.yaml", "changes/2027/widen.yml", ".network/widen"])("is planned as %s", async (name) => {
    const { code, page } = await review({ [name]: HARMFUL });
    expect([code, await planStrictly()]).toEqual([3, 3]);
    expect(page).toMatch(/^# This change does not pass.*Refused: /s);
    expect(commandsOf(page)).toEqual([]);
  });

  it("is planned if it is edited, and not if it is moved or stays as it is", async () => {
    commit({ "change.yaml": ROUTE });
    expect([(await review({ "change.yaml": HARMFUL })).code, await planStrictly()]).toEqual([3, 3]);
    expect([
      (await review({ "NOTES.md": `\`\`\`yaml\n${HARMFUL}\`\`\`\n` })).code,
      await planStrictly(),
    ]).toEqual([0, 0]);
    git("mv", "change.yaml", "old.yaml");
    expect([(await review({})).code, await planStrictly()]).toEqual([0, 0]);
  });

  it("is planned if a file that it copies is edited", async () => {
    commit({
      "role.yaml": change("hosts: n1, files: [{ from: a.conf, to: /etc/a.conf }], activate: 'true'"),
      "a.conf": "1\n",
    });
    const { code, page } = await review({ "a.conf": "2\n" }, "--allow-guarded");
    expect([code, await planStrictly()]).toEqual([0, 3]);
    expect(page).toContain("/etc/a.conf");
    expect(page).not.toContain("were not read");
  });

  it("fails if it has errors, unlike another program's list of changes or another fleet's file", async () => {
    for (const text of [change("hosts: n1, prefx: 20"), `${HARMFUL}  - [\n`]) {
      const { code, page } = await review({ "change.yaml": text });
      expect([code, await planStrictly()]).toEqual([9, 3]);
      expect(page).toMatch(/^# This change does not pass.*change\.yaml:\d/s);
    }
    const others = { "log.yaml": change("kind: added"), "b/pointsman.yaml": FLEET, "b/change.yaml": HARMFUL };
    const { code, page } = await review(others);
    expect([code, await planStrictly()]).toEqual([0, 0]);
    expect(page).toContain("- `log.yaml`");
  });

  it("is planned on top of the other change files and the edited config files", async () => {
    const add = (host: string, last: number) =>
      change(`hosts: ${host}, addresses: { add: [10.30.0.${last}/24] }`);
    expect((await review({ "a.yaml": add("n1", 50), "b.yaml": add("n2", 50) })).code).toBe(3);
    expect(
      (await review({ "c.yaml": add("n2", 60), "n1/lan.yaml": netplan(11, ", 10.30.0.60/24") })).code,
    ).toBe(3);
    const { code, page } = await review({
      "d.yaml": add("n1", 70),
      "e.yaml": ROUTE,
      "n2/lan.yaml": netplan(12, ", 10.30.0.80/24"),
    });
    expect([code, commandsOf(page).length]).toEqual([0, 3]);
    const [files, first, second] = commandsOf(page);
    expect([await reachesHosts(files), await reachesHosts(first), await reachesHosts(second)]).toEqual([
      true,
      true,
      false,
    ]);
    await run("edit", "--change", "d.yaml", "--write");
    expect(await reachesHosts(second)).toBe(true);
  });

  it("still says what a new router forwards after `edit --write`", async () => {
    writeFiles(folder, {
      "change.yaml": change(
        "hosts: role=node, routes: [10.50.0.0/16 via 10.30.0.2]",
        "routers:\n  10.30.0.2: { forwards: [10.50.0.0/16] }\n",
      ),
    });
    expect((await run("edit", "--change", "change.yaml", "--write")).stderr).toContain(
      "Commit `change.yaml` too",
    );
    const { code, page } = await review({});
    expect([code, commandsOf(page).length]).toEqual([0, 1]);
    expect(await reachesHosts(commandsOf(page)[0])).toBe(true);
  });

  it("passes `plan --strict` once its edits are written", async () => {
    commit({ "change.yaml": ROUTE });
    expect(await planStrictly()).toBe(3);
    await run("edit", "--change", "change.yaml", "--write");
    expect(await planStrictly()).toBe(0);
  });
});

describe("After the merge", () => {
  it.each([
    ["config files", { "n1/lan.yaml": netplan(11, ", 10.30.0.60/24") }],
    ["a change file", { "change.yaml": ROUTE }],
  ])("`apply` runs the reviewed plan of %s, or names what another merge has changed", async (_, files) => {
    const base = git("rev-parse", "HEAD");
    const [words = []] = commandsOf((await review(files)).page);
    commit({ "NOTES.md": "Merged.\n" });
    await run("review", base);
    expect(commandsOf(read("review/review.md"))).toEqual([words]);
    expect(await reachesHosts(words)).toBe(true);
    commit({ "n2/lan.yaml": netplan(13) });
    const { code, stderr } = await run(...words, ...NO_HOSTS);
    expect(code).toBe(7);
    expect(stderr).toMatch(/does not match the approved plan.*n2/s);
  });
});

describe("A review", () => {
  it.each([
    ["config files", { "n2/lan.yaml": netplan(12, ", 10.30.0.11/24") }],
    ["a change file", { "change.yaml": change("hosts: n2, addresses: { add: [10.30.0.11/24] }") }],
  ])("takes `accept` from the base, for %s", async (_, files) => {
    const names = [...(await review(files)).page.matchAll(/--accept ([^\s`]+)/g)].map(([, name]) => name);
    const fleet = { "pointsman.yaml": `${FLEET}accept: ${JSON.stringify([...new Set(names)])}\n` };
    git("reset", "-q", "--hard", "HEAD^");
    const own = await review({ ...files, ...fleet });
    expect(own.code).toBe(3);
    expect(own.page).toContain("counts only for reviews after the merge");
    git("reset", "-q", "--hard", "HEAD^");
    commit(fleet);
    expect((await review(files)).page).toContain("Accepted: ");
  });

  it("leaves no plan of an earlier review, and does not list its own files", async () => {
    await review({ "change.yaml": ROUTE });
    expect((await review({})).page).not.toContain("were not read");
    await review({ "change.yaml": HARMFUL });
    expect(existsSync(join(folder, "review/plan.json"))).toBe(false);
    expect(git("status", "--porcelain")).toBe("");
    expect((await run("review", "no-such-branch")).code).not.toBe(0);
    expect(read("review/review.md")).toContain("no-such-branch");
  });

  it("folds away the proof of a plan that does not pass, and passes it with the option that it names", async () => {
    const { code, page } = await review({ "dns.yaml": change("hosts: n1, dns: [10.30.0.1]") });
    expect(code).toBe(3);
    expect(page).toMatch(/^Refused: .*--allow-guarded.*<summary>The refused plan/ms);
    expect((await run("review", "HEAD^", "--allow-guarded")).code).toBe(0);
    expect(read("review/review.md")).not.toContain("The refused plan");
  });

  it("does not pass a variable of Ansible until it is rendered, and does not take a change file for one", async () => {
    const managed = (last: number) => ({ "n1/lan.yaml": `# Ansible managed\n${netplan(last)}` });
    commit({ ...managed(11), "host_vars/n1.yml": "address: 10.30.0.11\n" });
    expect((await review({ "host_vars/n1.yml": "address: 10.30.0.21\n" })).page).toContain("Unknown: ");
    git("reset", "-q", "--hard", "HEAD^");
    expect((await review({ ...managed(21), "host_vars/n1.yml": "address: 10.30.0.21\n" })).code).toBe(0);
    expect((await review({ "roles/node.yaml": ROUTE })).code).toBe(0);
  });

  it("plans between two renderings", async () => {
    writeFiles(folder, { ".gitignore": "old\nnew\n" });
    const render = (name: string, last: number) => ({
      [`${name}/n1/lan.yaml`]: netplan(11),
      [`${name}/n2/lan.yaml`]: netplan(last),
    });
    const ends = ["--from", "old", "--to", "new"];
    expect((await review({ ...render("old", 12), ...render("new", 11) }, ...ends)).code).toBe(3);
    const { code, page } = await review(render("new", 13), ...ends);
    expect(code).toBe(0);
    expect(await reachesHosts(commandsOf(page)[0])).toBe(true);
  });

  it("keeps a file's name and text from becoming markup", async () => {
    const { page } = await review({ "<b>[x](y).yaml": change('hosts: "```<i>", mtu: 1400') });
    expect(page).toContain("<i>");
    expect(page.replaceAll(/^(`{4,})\n.*?^\1$/gms, "").replaceAll(/`[^`\n]+`/g, "")).not.toMatch(/<[bi]>/);
  });

  it("guesses the gateway from the base if there is no fleet file, and warns of what it has skipped", async () => {
    git("rm", "-qr", ".");
    const text = (last: number, gateway = 1) =>
      `auto e0\niface e0 inet static\n address 10.0.0.${last}/24\n gateway 10.0.0.${gateway}\n`;
    commit({ "a/interfaces": text(2), "b/interfaces": text(3), "west/c/interfaces": text(2) });
    const { code, page } = await review({ "b/interfaces": text(3, 254) });
    expect(code).toBe(3);
    expect(page).toMatch(/guessed: `a`, `b`,? (?:and )?`gateway-10-0-0-1`\..*`west\/c\/interfaces` shares/s);
    expect(git("status", "--porcelain")).toBe("");
  });
});

describe("`edit --write`", () => {
  it("makes the edits of `--diff`, and none if one is refused", async () => {
    commit({ "change.yaml": ROUTE });
    const { stdout: patch } = await run("edit", "--change", "change.yaml", "--diff");
    await run("edit", "--change", "change.yaml", "--write");
    execFileSync("git", ["apply", "--reverse"], { cwd: folder, input: patch });
    expect(git("status", "--porcelain")).toBe("");
    commit({
      "n2/lan.yaml": "network:\n  version: 2\n  ethernets:\n    eth0: { dhcp4: true }\n",
      "change.yaml": change("hosts: [n1, n2], gateway: 10.30.0.2"),
    });
    expect((await run("edit", "--change", "change.yaml", "--write")).code).not.toBe(0);
    expect(git("status", "--porcelain")).toBe("");
  });
});

describe("A file outside the repository", () => {
  const TEXT = "not for the author";
  const copying = (from: string) => ({
    "change.yaml": change(`hosts: n1, files: [{ from: ${from}, to: /etc/note }], activate: "true"`),
  });
  let outside: string;

  beforeEach(() => {
    outside = mkdtempSync(join(tmpdir(), "pointsman-outside-"));
    writeFiles(outside, { note: `${TEXT}\n`, "lan.yaml": `# ${TEXT}\n${netplan(11)}` });
    writeFiles(folder, { ".git/note": `${TEXT}\n` });
  });
  afterEach(() => rmSync(outside, { recursive: true }));

  function link(target: string, path: string): Record<string, string> {
    symlinkSync(target, join(folder, path));
    return {};
  }

  function mergeLink(): void {
    commit(link(outside, "merged"));
  }

  it.each([
    ["an absolute path", () => copying(join(outside, "note"))],
    ["a relative path", () => copying(`../${basename(outside)}/note`)],
    ["a path in .git", () => copying(".git/note")],
    ["a new link", () => link(join(outside, "lan.yaml"), "n1/more.yaml")],
    [
      "a link that leaves through another",
      () => ({
        ...link(".", "here"),
        ...link(`here/../${basename(outside)}/note`, "note"),
        [`${basename(outside)}/note`]: "harmless\n",
        ...copying("note"),
      }),
    ],
  ])("is not shown for %s", async (_, files) => {
    const { code, stdout, stderr, page } = await review(files(), "--allow-guarded");
    expect(code).toBe(64);
    expect(page).toContain("not among the files of the repository");
    expect(stdout + stderr + page).not.toContain(TEXT);
  });

  it.each([
    ["change file", copying("merged/note")],
    ["fleet file", { "pointsman.yaml": FLEET.replace("netplan: n1", "netplan: merged") }],
  ])("is not shown if the %s names it through a link that was merged before", async (_, files) => {
    mergeLink();
    const { code, page } = await review(files, "--allow-guarded");
    expect(code).toBe(64);
    expect(page).toContain("not among the files of the repository");
  });

  it("stops no review that does not read it, and no link inside the repository does", async () => {
    mergeLink();
    link("note", "linked");
    link("/dev/null", "masked");
    const { code, page } = await review({ note: `${TEXT}\n`, ...copying("linked") }, "--allow-guarded");
    expect(code).toBe(0);
    expect(page).toContain(TEXT);
  });
});
