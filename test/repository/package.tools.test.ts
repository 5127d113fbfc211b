import { isAscii } from "node:buffer";
import { spawnSync } from "node:child_process";
import { cpSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildPointsman } from "./built.js";
import { ROOT } from "./root.js";

const manifest: {
  readonly version: string;
  readonly files: readonly string[];
  readonly devDependencies: Readonly<Record<string, string>>;
} = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

const BUNDLED = [
  "@rgrove/parse-xml",
  "commander",
  "diff",
  "fastest-levenshtein",
  "get-east-asian-width",
  "jsonc-parser",
  "p-limit",
  "picomatch",
  "yaml",
  "yocto-queue",
  "zod",
];

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-package-"));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function node(cwd: string, args: readonly string[]): { code: number | null; text: string } {
  const done = spawnSync(process.execPath, args, { cwd, encoding: "utf8" });
  return { code: done.status, text: `${done.stdout}${done.stderr}` };
}

/** A directory with only the command line. */
function copyProgram(name: string): string {
  buildPointsman();
  const built = readdirSync(join(ROOT, "dist")).filter((file) => /^(?:pointsman|program)[.-]/.test(file));
  for (const path of ["bin", "package.json", ...built.map((file) => join("dist", file))])
    cpSync(join(ROOT, path), join(folder, name, path), { recursive: true });
  return join(folder, name);
}

describe("The npm package", () => {
  it("starts without looking for a dependency, and has the licence of each that it contains", () => {
    const home = copyProgram("alone");
    expect(node(home, ["bin/pointsman", "--version"])).toEqual({ code: 0, text: `${manifest.version}\n` });
    const licences = readFileSync(join(home, "dist", "program.licenses.txt"), "utf8");
    for (const name of BUNDLED) {
      const [file = ""] = globSync(join(ROOT, "node_modules", name, "{LICENSE,license}*"));
      expect(licences).toContain(readFileSync(file, "utf8").trim());
      expect(BUNDLED).toEqual(
        expect.arrayContaining(Object.keys(readLock()[`node_modules/${name}`]?.dependencies ?? {})),
      );
    }
    expect(isAscii(readFileSync(join(home, "dist", "program-core.js")))).toBe(true);
  });

  it("lists the libraries in its bundle, with their locked versions, in CycloneDX form", () => {
    const dist = join(copyProgram("listed"), "dist");
    expect(JSON.parse(readFileSync(join(dist, "program.cdx.json"), "utf8"))).toMatchObject({
      bomFormat: "CycloneDX",
      metadata: { component: { purl: `pkg:npm/pointsman@${manifest.version}` } },
      components: BUNDLED.map((name) => ({
        purl: `pkg:npm/${name.replace("@", "%40")}@${readLock()[`node_modules/${name}`]?.version}`,
      })),
    });
  });

  it("has the program once, and no compiled code", () => {
    buildPointsman();
    const shipped = globSync(
      manifest.files.filter((path) => path.startsWith("dist/")),
      { cwd: ROOT },
    );
    expect(shipped.filter((path) => statSync(join(ROOT, path)).size > 2 ** 20)).toEqual([
      "dist/program-core.js",
    ]);
  });

  it("keeps its compiled code out of the temporary directory, which other users can write to", () => {
    const temporary = mkdtempSync(join(folder, "temporary-"));
    buildPointsman();
    const done = spawnSync(process.execPath, [join(ROOT, "bin", "pointsman"), "--version"], {
      env: { TMPDIR: temporary },
    });
    expect([done.status, readdirSync(temporary)]).toEqual([0, []]);
  });

  it("says how to build it if it is not built", () => {
    const bare = join(folder, "bare");
    cpSync(join(ROOT, "bin"), join(bare, "bin"), { recursive: true });
    cpSync(join(ROOT, "package.json"), join(bare, "package.json"));
    expect(node(bare, [join(bare, "bin", "pointsman"), "--version"])).toEqual({
      code: 1,
      text: "This checkout of Pointsman is not built: dist/pointsman.js is missing. Run `npm start` or `npm run build`.\n",
    });
  });

  it("has a lock that names no registry", () => {
    const lock = readFileSync(join(ROOT, "package-lock.json"), "utf8");
    expect(lock).not.toContain('"resolved"');
    expect(lock).not.toMatch(/https?:\/\/[^"]*registry/);
  });

  it("is locked to the dependencies of package.json", () => {
    expect(readLock()[""]?.devDependencies).toEqual(manifest.devDependencies);
  });

  it("is locked on every platform: `npm ci` refuses a lock that leaves out an optional package of another one", () => {
    const packages = readLock();
    const named = Object.values(packages).flatMap((one) => Object.keys(one.optionalDependencies ?? {}));
    const locked = new Set(Object.keys(packages).map((path) => path.split("node_modules/").at(-1)));
    expect(named.filter((name) => !locked.has(name))).toEqual([]);
  });
});

interface LockedPackage {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

function readLock(): Readonly<Record<string, LockedPackage>> {
  const lock: { readonly packages: Readonly<Record<string, LockedPackage>> } = JSON.parse(
    readFileSync(join(ROOT, "package-lock.json"), "utf8"),
  );
  return lock.packages;
}
