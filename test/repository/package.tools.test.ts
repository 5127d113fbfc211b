import { isAscii } from "node:buffer";
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildPointsman } from "./built.js";
import { ROOT } from "./root.js";

const manifest: { readonly version: string; readonly devDependencies: Readonly<Record<string, string>> } =
  JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

const BUNDLED = ["commander", "diff", "get-east-asian-width", "yaml", "zod"];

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
      const file = name === "get-east-asian-width" ? "license" : "LICENSE";
      expect(licences).toContain(readFileSync(join(ROOT, "node_modules", name, file), "utf8").trim());
      expect(readLock()[`node_modules/${name}`]?.dependencies).toBeUndefined();
    }
    expect(isAscii(readFileSync(join(home, "dist", "program.cjs")))).toBe(true);
  });

  it("lists the libraries in its bundle, with their locked versions, in CycloneDX form", () => {
    const dist = join(copyProgram("listed"), "dist");
    expect(JSON.parse(readFileSync(join(dist, "program.cdx.json"), "utf8"))).toMatchObject({
      bomFormat: "CycloneDX",
      metadata: { component: { purl: `pkg:npm/pointsman@${manifest.version}` } },
      components: BUNDLED.map((name) => ({
        purl: `pkg:npm/${name}@${readLock()[`node_modules/${name}`]?.version}`,
      })),
    });
  });

  it("starts even if its compiled code is truncated, or is for another Node.js", () => {
    const home = copyProgram("uncached");
    const cache = join(home, "dist", `program-${process.version}-${process.platform}-${process.arch}.cache`);
    for (const spoil of [() => truncateSync(cache, 1000), () => rmSync(cache)]) {
      spoil();
      expect(node(home, ["bin/pointsman", "--version"])).toEqual({ code: 0, text: `${manifest.version}\n` });
    }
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
