import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { GuardedFile } from "#apply/engine/index.js";
import { maskSecrets, SECRET_MARK } from "#formats/secrets/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { err, hostId, need, ok, sha256Of, slowDigestOf } from "#model/index.js";
import { programWith } from "../../../test/builders/run-examples.js";
import { ROOT } from "../../../test/repository/root.js";
import { buildProgram } from "../../../test/rollout/fake-fleet.js";
import { makeScratch } from "../../../test/run/incident-plan.js";
import { runPhases, runStep } from "../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../test/run/scripted-sessions.js";
import { fitFiles } from "./fit-files.js";

const HERE: SessionOf = async () =>
  ok({
    close: async () => undefined,
    run: async ({ words: [program, ...words] }) => {
      const { status, stdout, stderr } = spawnSync(program, words, { encoding: "utf8" });
      return { kind: "ended", code: status ?? 1, stdout, stderr };
    },
  });

interface Given {
  readonly name: string;
  /** What the host had when its copy was made. */
  readonly copied: string;
  readonly edit: (copy: string) => string;
  /** What it has now; null: no file. */
  readonly own?: string | null;
  readonly sessionOf?: SessionOf;
  readonly isGuarded?: true;
}

/** What the host program would write, or why the run does not begin. */
async function write({
  name,
  copied,
  edit,
  own = copied,
  sessionOf = HERE,
  isGuarded,
}: Given): Promise<string> {
  const scratch = makeScratch();
  onTestFinished(scratch.remove);
  const [path, staged] = [join(scratch.path, name), join(scratch.path, "staged")];
  if (own !== null) writeFileSync(path, own);
  const copy = maskSecrets(path, copied);
  const persist = [{ kind: "file", path, before: sha256Of(copy), text: edit(copy) } as const];
  const program = buildProgram({ hosts: 1, phases: 1 });
  const files = persist.map(({ kind: _, ...file }) => file);
  const guarded = { files, activations: [], checks: [], timeoutSeconds: 1 };
  const work = isGuarded ? { persist: [], guarded } : { persist };
  const steps = [{ host: hostId("h1"), forward: [], revert: [], ...work }];
  const phases = program.phases.map((phase) => ({ ...phase, steps }));
  const fitted = await fitFiles({ ...program, phases }, sessionOf, new Map([[sha256Of(copy), copy]]));
  if (!fitted.ok) return fitted.error.more.join().replace(path, name);
  const [warning] = fitted.value.checks;
  if (warning !== undefined) return warning.detail.replace(path, name);
  expect(JSON.stringify(fitted.value)).not.toContain("hush");
  const item = fitted.value.program.phases[0]?.steps[0]?.persist[0];
  expect(item).toMatchObject({ before: sha256Of(own ?? "") });
  writeFileSync(staged, item?.kind === "file" ? item.text : "");
  const script = '. "$1"; kind=file target=$2 text=$3; export LC_ALL=C; with_secrets';
  spawnSync("sh", ["-c", script, "sh", join(ROOT, "host/6-files.sh"), path, staged]);
  return readFileSync(staged, "utf8");
}

const move = (text: string): string => text.replace("10.0.0.1", "10.77.0.1");
const CONFIG = { name: "config.yaml", copied: "token: hush\nnode-ip: 10.0.0.1\n", edit: move };
const OPEN = { ...CONFIG, copied: "node-ip: 10.0.0.1\n" };
const noShell: SessionOf = async () => err({ why: "no shell" });

describe("A file whose copy has marks", () => {
  it.each([
    [
      "config.yaml",
      '# größer\nnode-ip: 10.0.0.1\ntoken: "hush ü&\\\\1"\nagent-token: |\n  hush\n  hush2\ndebug: true',
    ],
    [
      "k3s.service",
      "[Service]\r\nExecStart=k3s server --token 'hush' --node-ip 10.0.0.1 --agent-token=hush2\r\n",
    ],
    ["interfaces", "#password: hush\niface e0 inet static\n  address 10.0.0.1\n  wpa-psk hush 2\n\n"],
  ])("keeps the secrets of %s, which never reach the program of the run", async (name, copied) => {
    expect(await write({ name, copied, edit: move })).toBe(move(copied));
  });

  it("keeps a secret that was changed since the plan", async () => {
    const own = CONFIG.copied.replace("hush", "hush-again");
    expect(await write({ ...CONFIG, own })).toBe(move(own));
  });

  it("gives each secret to its own mark if the edit changes their order", async () => {
    const [a, b] = ["a:\n  password: hush1\n", "b:\n  password: hush2\n"];
    const edit = (copy: string): string => copy.replace(/(a:.*)(b:.*)/s, "$2$1");
    expect(await write({ name: "wifi.yaml", copied: a + b, edit })).toBe(b + a);
  });
});

describe("A file whose comments have changed on the host", () => {
  const copied = "# eth0\na: 1\nip: 10.0.0.1\nz: 2\n";
  const file = { name: "config.yaml", copied, edit: move };

  it.each([
    ["at the top", `# ticket 5\n${copied}`],
    ["above the edited line", copied.replace("ip:", "\n  # ours\nip:")],
    ["below it", copied.replace("z:", "# ours\nz:")],
    ["at the end", `${copied}\n# no line end`],
    ["by a removal", copied.replace("# eth0\n", "")],
    ["by a secret", `# password: hush\n${copied}`],
  ])("keeps them: %s", async (_, own) => {
    expect(await write({ ...file, own })).toBe(move(own));
  });

  it("keeps them beside secrets, and beside the comments and lines of the edit", async () => {
    const edit = (copy: string): string => `# planned\nnew: 1\n${copy.replace(/node-ip.*\n/, "")}`;
    const own = "token: hush\n# on the host\nnode-ip: 10.0.0.1\n";
    expect(await write({ ...CONFIG, edit, own })).toBe("# planned\nnew: 1\ntoken: hush\n# on the host\n");
  });

  it.each([
    ["a line that is commented out", copied.replace("z:", "#z:")],
    ["a comment with a setting", `# ticket 5\n${copied}b: 3\n`],
    ["a comment that may take in the next line", `# ticket 5 \\\n${copied}`],
    ["a header that only looks like a comment", `#cloud-config\n${copied}`],
    ["a semicolon where it starts no comment", `; b: 3\n${copied}`],
  ])("is refused for %s", async (_, own) => {
    expect(await write({ ...file, own })).toContain("differs from the copy");
  });
});

describe("Before anything changes", () => {
  it.each<[string, Given, string]>([
    ["another line", { ...CONFIG, own: `${CONFIG.copied}debug: true\n` }, "differs from the copy"],
    ["another text without secrets", { ...OPEN, own: "debug: true\n" }, "differs from the copy"],
    ["no file", { ...CONFIG, own: null }, "does not exist"],
    [
      "a mark too many",
      { ...CONFIG, edit: (copy) => `${copy}psk: secret-not-copied\n` },
      "has no secret to fill",
    ],
    ["secrets that cannot be read", { ...CONFIG, sessionOf: noShell }, "contains secrets"],
  ])("a run is refused for %s", async (_, given, words) => {
    expect(await write(given)).toContain(`h1: config.yaml ${words}`);
  });

  it("a file without secrets that cannot be read is a warning", async () => {
    expect(await write({ ...OPEN, sessionOf: noShell })).toBe(
      "Cannot read these files, so they are compared with the plan only in the phase that writes them: `config.yaml` on `h1`.",
    );
  });
});

describe("A file of a guarded step", () => {
  const [real, marked] = ["token: made-up\n", `token: ${SECRET_MARK}\n`];
  const holding = (text: string, shown = text) => `sum ${sha256Of(text)}\n${shown}`;
  const runOf = (file: Partial<GuardedFile>) =>
    programWith({
      phases: runPhases({
        steps: [
          runStep("a", [], {
            guarded: {
              files: [{ path: "/etc/rancher/k3s/config.yaml", text: "new", ...file }],
              activations: [],
              checks: [],
              timeoutSeconds: 1,
            },
          }),
        ],
      }),
    });
  const before = sha256Of(marked);

  it.each<[string, Partial<GuardedFile>, string | null, Partial<GuardedFile>]>([
    ["was not read for the plan", {}, null, {}],
    ["is new", { before: null }, "sum -\n", {}],
    ["has the marks itself", { before, text: marked }, holding(marked, ""), {}],
    ["is removed with its secret", { before, text: null }, holding(real), { before: sha256Of(real) }],
  ])("fits if it %s", async (_, file, answer, patch) => {
    expect(
      await fitFiles(
        runOf(file),
        sessionsAnswering(() => answer),
      ),
    ).toEqual(ok({ program: runOf({ ...file, ...patch }), checks: [] }));
  });

  it.each<[Partial<GuardedFile>, string | null, string]>([
    [{ text: marked }, holding(real), "has no secret"],
    [{ before: null, text: marked }, "sum -\n", "has no secret"],
    [{ before, text: marked }, null, "not readable"],
    [{ before }, "sum -\n", "does not exist"],
    [{ before }, holding(`${real}more`, real), "differs"],
    [{ before: null }, holding(real), "differs"],
  ])("is refused otherwise, with the reason (%#)", async (file, answer, text) => {
    expect(
      await fitFiles(
        runOf(file),
        sessionsAnswering(() => answer),
      ),
    ).toMatchObject({ error: { more: [expect.stringContaining(text)] } });
  });
});

it.each([OPEN, CONFIG])(
  "A file that has its new text already keeps it, with its secrets: $copied",
  async (file) => {
    expect(await write({ ...file, own: move(file.copied) })).toBe(move(file.copied));
  },
);

it("A guarded step refuses such a file, because its undo would activate the new text", async () => {
  expect(await write({ ...OPEN, own: move(OPEN.copied), isGuarded: true })).toMatch(/config\.yaml differs/);
});

describe("A file whose plan has only a slow digest", () => {
  const OLD = "token: hush\nnode-ip: 10.0.0.1\n";

  /** The digests that the host is told to expect, in two steps that write one file. */
  async function expected(own: string, copies: readonly string[], sessionOf = HERE): Promise<unknown> {
    const scratch = makeScratch();
    onTestFinished(scratch.remove);
    const path = join(scratch.path, "config.yaml");
    writeFileSync(path, own);
    const program = buildProgram({ hosts: 1, phases: 2 });
    const phases = program.phases.map((phase, index) => {
      const [old, text] = index === 0 ? [OLD, move(OLD)] : [move(OLD), `${OLD}debug: true\n`];
      const persist = [{ kind: "file", path, before: slowDigestOf(old), text } as const];
      return { ...phase, steps: [{ host: hostId("h1"), forward: [], revert: [], persist }] };
    });
    const known = new Map(copies.map((text) => [slowDigestOf(text), text]));
    const fitted = await fitFiles({ ...program, phases }, sessionOf, known);
    if (!fitted.ok) return fitted.error.more.join();
    const items = fitted.value.program.phases.flatMap(({ steps }) => steps.flatMap(({ persist }) => persist));
    return items.map((item) => "before" in item && item.before);
  }

  it("is checked on its host by the SHA-256 of the checkout's text, or of its own", async () => {
    const plain = [sha256Of(OLD), sha256Of(move(OLD))];
    expect(await expected(OLD, [OLD])).toEqual(plain);
    expect(await expected(OLD, [])).toEqual(plain);
    expect(await expected(OLD, [OLD], noShell)).toEqual(plain);
  });

  it("stops the run if its secret has changed there, or if neither text can be read", async () => {
    for (const copies of [[OLD], []])
      expect(await expected(OLD.replace("hush", "other"), copies)).toContain("differs from the copy");
    expect(await expected(OLD, [], noShell)).toContain("is not readable");
  });
});

describe("A file that two steps write", () => {
  it.each([
    ["keeps its secrets", "# größer\n# password=hush-Hunter2\n"],
    ["needs none", "# ours\n"],
  ])("%s in both", async (_, lines) => {
    const scratch = makeScratch();
    onTestFinished(scratch.remove);
    const [path, staged] = [join(scratch.path, "dnsmasq.conf"), join(scratch.path, "staged")];
    const real = [`a=1\n${lines}`, `a=1,22\n${lines}b=3\n`, `a=22\n${lines}`];
    const copies = real.map((text) => maskSecrets(path, text));
    writeFileSync(path, real[0] ?? "");
    const program = buildProgram({ hosts: 1, phases: 2 });
    const phases = program.phases.map((phase, index) => {
      const files = [{ path, before: sha256Of(copies[index] ?? ""), text: copies[index + 1] ?? "" }];
      const guarded = { files, activations: [], checks: [], timeoutSeconds: 1 };
      return { ...phase, steps: [{ host: hostId("h1"), forward: [], revert: [], persist: [], guarded }] };
    });
    const fitted = need(await fitFiles({ ...program, phases }, HERE));
    expect(JSON.stringify(fitted)).not.toContain("hush");
    const written = fitted.program.phases.map(({ steps }) => {
      const file = steps[0]?.guarded?.files[0];
      expect(file?.before).toBe(sha256Of(readFileSync(path, "utf8")));
      writeFileSync(staged, file?.text ?? "");
      const script = '. "$1"; kind=file target=$2 text=$3; export LC_ALL=C; with_secrets; mv "$3" "$2"';
      spawnSync("sh", ["-c", script, "sh", join(ROOT, "host/6-files.sh"), path, staged]);
      return readFileSync(path, "utf8");
    });
    expect(written).toEqual(real.slice(1));
  });
});
