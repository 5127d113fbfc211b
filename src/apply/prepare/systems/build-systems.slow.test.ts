import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type CommandWords, err, hostId, sha256Of } from "#model/index.js";
import { standInFor } from "../../../../test/run/scratch-run.js";
import { buildSystems } from "./build-systems.js";

const H1 = hostId("h1");
const OLD = `{ networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.1"; prefixLength = 24; } ]; }\n`;
const NEW = OLD.replace("24", "16");
const SYSTEM = "/nix/store/00000000000000000000000000000000-nixos-system-h1";
const FLEET = `version: 1
name: small
hosts:
  h1:
    os: nixos
    configuration:
      - nixos: hosts/h1.nix
segments:
  main:
    ports:
      - { host: h1, link: eth0 }
`;
const CHANGE = "version: 1\nchanges:\n  - hosts: [h1]\n    prefix: 16\n";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-test-"));
  write("net/pointsman.yaml", FLEET);
  write("net/hosts/h1.nix", OLD);
  write("flake.nix", "{ }\n");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

function git(...words: readonly string[]): void {
  execFileSync("git", ["-C", folder, "-c", "user.name=t", "-c", "user.email=t@t", ...words]);
}

interface Given {
  readonly from?: string;
  readonly to: string;
  readonly after?: string;
  readonly buildWith?: CommandWords | null;
}

/** Without a command of its own the builder says where it runs and what the module is there. */
const SHOW: CommandWords = [
  "sh",
  "-c",
  `pwd >&2; cat net/hosts/{host}.nix >&2; echo "$POINTSMAN_HOST" >&2; exit 3`,
];

async function build({ from = "", to, after = NEW, buildWith = SHOW }: Given): Promise<unknown> {
  const told: string[] = [];
  const built = await buildSystems({
    hosts: [H1],
    planned: { fleetFile: join(folder, "net/pointsman.yaml"), from, to },
    files: [
      {
        host: "h1",
        path: "hosts/h1.nix",
        dialect: "nixos",
        at: null,
        before: sha256Of(OLD),
        after: sha256Of(after),
      },
    ],
    buildWith,
    sessionOf: async () => err({ why: "no host" }),
    pipeTo: async () => err("no host"),
    tell: (what) => told.push(what),
  });
  if (built.ok) return [told, ...built.value];
  return built.error.more.length > 0 ? built.error.more : built.error.message;
}

function copies(): readonly string[] {
  return readdirSync(tmpdir()).filter((name) => name.startsWith("pointsman-systems-"));
}

describe("The new NixOS systems", () => {
  it("may be printed as a JSON string, as by `colmena eval`", async () => {
    write("net/hosts/h1.nix", NEW);
    expect(await build({ to: join(folder, "net"), buildWith: ["echo", `"${SYSTEM}"`] })).toContainEqual([
      H1,
      SYSTEM,
    ]);
  });

  it("are built by the operator's own command, which prints a path as its last line", async () => {
    write("net/hosts/h1.nix", NEW);
    const buildWith = ["sh", "-c", `echo built {host}; echo ${SYSTEM}`] as const;
    expect(await build({ to: join(folder, "net"), buildWith })).toEqual([
      ["Building the new NixOS system of `h1`."],
      [H1, SYSTEM],
    ]);
    expect(await build({ to: join(folder, "net"), buildWith: ["echo", "done"] })).toBe(
      "Expected the path of the new NixOS system of `h1` as the last line of `echo done`, found `done`. Nothing was changed.",
    );
    expect(await build({ to: join(folder, "net"), buildWith: ["no-such-builder"] })).toBe(
      "`no-such-builder` is not installed on this machine. It is needed to build the new NixOS system of `h1`. Nothing was changed.",
    );
  });

  it("are built in the flake's directory, from the plan's files and no others", async () => {
    expect(await build({ to: join(folder, "net") })).toBe(
      "`hosts/h1.nix` for `h1` has changed since the plan was made. Nothing was changed.",
    );
    write("net/hosts/h1.nix", NEW);
    expect(await build({ to: join(folder, "net") })).toEqual([folder, NEW.trim(), "h1"]);
  });

  it("are not built from copies whose secrets are marked", async () => {
    write("net/hosts/h1.nix", NEW);
    write("net/hosts/k3s.nix", '{ services.k3s.token = "secret-not-copied"; }\n');
    expect(await build({ to: join(folder, "net") })).toContain("`hosts/k3s.nix` contains the placeholder");
  });

  it("are built from a revision, whatever the directory now contains", async () => {
    write("net/hosts/h1.nix", NEW);
    git("init", "--quiet");
    git("add", "--all");
    git("commit", "--quiet", "--message", "new");
    write("net/hosts/h1.nix", "something else");
    const before = copies();
    const [place, ...rest] = (await build({ to: "git:HEAD" })) as readonly string[];
    expect(place).toContain("/pointsman-systems-");
    expect(rest).toEqual([NEW.trim(), "h1"]);
    expect(copies()).toEqual(before);
  });

  it.each(["folder", "revision"])(
    "are built from what a change file makes of a %s, which stays as it is",
    async (kind) => {
      write("net/change.yaml", CHANGE);
      git("init", "--quiet");
      git("add", "--all");
      git("commit", "--quiet", "--message", "old");
      const from = kind === "folder" ? join(folder, "net") : "git:HEAD";
      const to = join(folder, "net/change.yaml");
      const [place, ...rest] = (await build({ from, to })) as readonly string[];
      expect(place).toContain("/pointsman-systems-");
      expect(rest).toEqual([NEW.trim(), "h1"]);
      expect(execFileSync("git", ["-C", folder, "status", "--short"], { encoding: "utf8" })).toBe("");
    },
  );

  it("are refused if there is neither a flake nor a hive", async () => {
    write("net/hosts/h1.nix", NEW);
    rmSync(join(folder, "flake.nix"));
    git("init", "--quiet");
    expect(await build({ to: join(folder, "net"), buildWith: null })).toBe(
      "Cannot build the new NixOS system of `h1`: there is no `flake.nix` or `hive.nix` in or above the directory of its modules. Nothing was changed.",
    );
  });
});

it("A derivation is realised, and marks in comments or other files do not stop it", async () => {
  standInFor({ "nix-store": `[ "$*" = "--realise ${SYSTEM}.drv" ] && echo ${SYSTEM}` });
  write("net/hosts/h1.nix", NEW);
  write("net/hosts/k3s.yaml", "token: secret-not-copied\n");
  write("net/hosts/other.nix", "{ } # secret-not-copied\n");
  expect(await build({ to: join(folder, "net"), buildWith: ["echo", `${SYSTEM}.drv`] })).toContainEqual([
    H1,
    SYSTEM,
  ]);
});

it("The copy for a change file keeps relative links", async () => {
  write("net/change.yaml", CHANGE);
  symlinkSync("net", join(folder, "link"));
  const buildWith = ["sh", "-c", "{ ls -A; readlink link; } >&2; exit 1"] as const;
  expect(await build({ from: join(folder, "net"), to: join(folder, "net/change.yaml"), buildWith })).toEqual([
    "flake.nix",
    "link",
    "net",
    "net",
  ]);
  expect(await build({ to: join(folder, "gone") })).toContain("director");
});

it("Making the copy leaves alone a repository that the environment names", async () => {
  write("net/change.yaml", CHANGE);
  write("private.key", "");
  write(".gitignore", "*.key\n");
  git("init", "--quiet");
  git("add", "flake.nix", "net");
  vi.stubEnv("GIT_DIR", join(folder, ".git"));
  vi.stubEnv("GIT_WORK_TREE", folder);
  const built = build({ from: join(folder, "net"), to: join(folder, "net/change.yaml") });
  expect(await built.finally(() => vi.unstubAllEnvs())).toContain(NEW.trim());
  expect(execFileSync("git", ["-C", folder, "ls-files"], { encoding: "utf8" })).not.toContain("private.key");
});
