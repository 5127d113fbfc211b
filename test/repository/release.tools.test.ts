import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildPointsman } from "./built.js";
import { brokenLinks, pages } from "./markdown.js";
import { ROOT } from "./root.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-release-"));

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function succeed(cwd: string, [program = "", ...words]: readonly string[], path = ""): string {
  const env = {
    ...process.env,
    PATH: `${path}${process.env["PATH"]}`,
    ...(program === "npm" && {
      NODE_ENV: "production",
      NODE_EXTRA_CA_CERTS: process.env["POINTSMAN_NPM_CA_CERTS"] ?? process.env["NODE_EXTRA_CA_CERTS"],
    }),
  };
  const done = spawnSync(program, words, { cwd, env, encoding: "utf8", maxBuffer: 2 ** 26 });
  expect(done.status, `${[program, ...words].join(" ")}:\n${done.stdout}${done.stderr}`).toBe(0);
  return done.stdout;
}

/** The package from `npm run release`, or from a clone without node_modules. It gets our dist/, so that only the git URL costs a build. */
function packageFile(): string {
  const given = process.env["POINTSMAN_PACKAGE"];
  if (given !== undefined) return given;
  const clone = join(folder, "clone");
  succeed(folder, ["git", "clone", "--quiet", ROOT, clone]);
  buildPointsman();
  cpSync(join(ROOT, "dist"), join(clone, "dist"), { recursive: true });
  const [{ filename }] = JSON.parse(succeed(clone, ["npm", "pack", "--json", "--prefer-offline"]));
  return join(clone, filename);
}

describe.each([
  {
    how: "in a project from its file",
    source: packageFile,
    isGlobal: false,
    compiler: "@typescript/typescript6/bin/tsc6",
  },
  {
    how: "globally from a git URL",
    source: () => `git+${pathToFileURL(ROOT).href}`,
    isGlobal: true,
    compiler: "typescript/bin/tsc",
  },
])("The package, installed $how,", ({ source, isGlobal, compiler }) => {
  const prefix = mkdtempSync(join(folder, "home-"));
  const home = isGlobal ? join(prefix, "lib") : prefix;
  const commands = join(prefix, isGlobal ? "bin" : "node_modules/.bin");
  const installed = join(home, "node_modules", "pointsman");
  const example = join(home, "inc-0004");
  const sh = (line: string): string => succeed(example, ["bash", "-ec", line], `${commands}${delimiter}`);

  beforeAll(() => {
    writeFileSync(join(prefix, "package.json"), "{}");
    // `--prefix` also moves the global npmrc, which may name the registry.
    const npmrc = succeed(prefix, ["npm", "config", "get", "globalconfig"]).trim();
    const place = isGlobal ? ["--global", "--prefix", prefix, "--globalconfig", npmrc] : [];
    succeed(prefix, ["npm", "install", ...place, "--prefer-offline", "--no-audit", "--no-fund", source()]);
    cpSync(join(installed, "examples", "inc-0004"), example, { recursive: true });
  });

  it("brings no other package, no source and no test, and has under 1,500 files", () => {
    const packages = readdirSync(join(home, "node_modules")).filter((name) => !name.startsWith("."));
    expect(packages).toEqual(["pointsman"]);
    const files = readdirSync(installed, { recursive: true, encoding: "utf8" }).filter((path) =>
      statSync(join(installed, path)).isFile(),
    );
    expect(files.length).toBeLessThan(1500);
    expect(files.filter((path) => /[.]test[.]|^(?:src|test|tools|node_modules)\//.test(path))).toEqual([
      "tools/full-kernel.sh",
    ]);
  });

  it("plans the incident's change, proves it again and writes its page", () => {
    sh("pointsman plan --from before --change changes/fixed.yaml -o plan.json");
    const { tool } = JSON.parse(readFileSync(join(example, "plan.json"), "utf8"));
    expect(sh("pointsman --version")).toBe(`${tool.version}\n`);
    expect(sh("pointsman prove plan.json")).toMatch(/^Proved/);
    sh("pointsman report --plan plan.json -o plan.html");
    expect(readFileSync(join(example, "plan.html"), "utf8")).toContain("<svg");
  });

  it("plans the tutorial's change", () => {
    cpSync(join(installed, "examples", "tutorial"), join(home, "tutorial"), { recursive: true });
    expect(sh("cd ../tutorial && pointsman plan --change change.yaml")).toMatch(/^Proved safe/);
  });

  it("has every page, and all that they link to", () => {
    expect(pages().flatMap((page) => brokenLinks(page, installed))).toEqual([]);
  });

  it("completes a host in bash", () => {
    const words = "COMP_WORDS=(pointsman trace r5); COMP_CWORD=2; _pointsman; echo $COMPREPLY";
    expect(sh(`eval "$(pointsman completion bash)"; ${words}`)).toBe("r5c\n");
  });

  it("gives each schema by the package's name", () => {
    const names = readdirSync(join(ROOT, "schemas"));
    const each = `for (const name of ${JSON.stringify(names)}) console.log(typeof require("pointsman/schemas/" + name).$schema)`;
    expect(succeed(home, [process.execPath, "-e", each])).toBe("string\n".repeat(names.length));
  });

  it("is a library with types, in which an IPv4 address is a number, and with the program for hosts", () => {
    cpSync(join(installed, "examples", "library", "review.mjs"), join(example, "review.mjs"));
    expect(sh("node review.mjs")).toContain("4 files to edit: proved");
    const lines = [
      'import { check } from "pointsman";',
      'export const found = check({ kind: "snapshot", directory: "." });',
      "// @ts-expect-error: a failure has no value.",
      "export const value = found.value;",
      'import type { PlanResult } from "pointsman";',
      'type Host = Extract<PlanResult["outcome"], { kind: "proved" }>["change"]["changes"][number]["stages"][number];',
      'export const asNumber = (ip: Exclude<Host["addresses"][number]["ip"], string>): number => ip;',
      "console.log(found.ok);",
    ];
    mkdirSync(join(home, "typed"));
    writeFileSync(join(home, "typed", "use.mts"), lines.join("\n"));
    const tsc = [process.execPath, join(ROOT, "node_modules", compiler)];
    const types = ["--types", "node", "--typeRoots", join(ROOT, "node_modules", "@types")];
    succeed(home, [...tsc, ...types, "--strict", "--lib", "es2023", "--module", "nodenext", "typed/use.mts"]);
    expect(succeed(home, [process.execPath, "typed/use.mjs"])).toBe("false\n");
    expect(sh("pointsman init --host-program")).toMatch(/^#!\/bin\/sh\n/);
  });
});
