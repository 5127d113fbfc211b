// Builds the npm package for this commit, and keeps it only if it works outside a checkout. Beside it goes the list of its libraries.
import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { installNodePackages } from "./install.js";
import { ROOT, runOrExit } from "./spawn.js";
import { runTests } from "./vitest.js";

const changed = execFileSync("git", ["status", "--porcelain"], { cwd: ROOT, encoding: "utf8" });
if (changed !== "") {
  process.stderr.write(`Expected a checkout without changes, found these. Commit them first.\n${changed}`);
  process.exit(1);
}
installNodePackages();
const { name, version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const file = join(ROOT, `${name}-${version}.tgz`);
runOrExit("npm", ["pack", "--loglevel=warn"]);
process.exitCode = runTests([], ["test/repository/release"], { POINTSMAN_PACKAGE: file });
if (process.exitCode === 0) {
  const libraries = join(ROOT, `${name}-${version}.cdx.json`);
  copyFileSync(join(ROOT, "dist", "program.cdx.json"), libraries);
  process.stdout.write(`\nThe package is ${file}\nIts bundled libraries are listed in ${libraries}\n`);
} else rmSync(file);
