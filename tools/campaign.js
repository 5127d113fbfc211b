// Runs the campaigns whose path has NAME: npm run test:campaign -- NAME... [vitest options, such as -t TITLE].
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { installKubernetes } from "./kubernetes.js";
import { ROOT, runOrExit } from "./spawn.js";
import { runTests } from "./vitest.js";

const ENDING = ".campaign.test.ts";
const USAGE_ERROR = 64;

const args = process.argv.slice(2);
const firstOption = args.findIndex((word) => word.startsWith("-"));
const names = firstOption < 0 ? args : args.slice(0, firstOption);
const campaigns = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(ENDING))
  .sort();
const unknown = names.find((name) => !campaigns.some((path) => `test/${path}`.includes(name)));

if (names.length === 0 || unknown !== undefined) {
  const cause =
    unknown === undefined ? "Name a campaign" : `No campaign has \`${unknown}\` in its path. Name one`;
  const list = campaigns.map((path) => `  ${path.slice(0, -ENDING.length)}\n`).join("");
  process.stderr.write(`${cause}, or its folder: npm run test:campaign -- NAME\n\n${list}`);
  process.exit(USAGE_ERROR);
}
if (process.getuid?.() !== 0) {
  process.stderr.write("This needs root, to create hosts on this machine. Run it with sudo.\n");
  process.exit(1);
}
runOrExit(process.execPath, [join(ROOT, "tools", "install.js"), "--system"]);
runOrExit(process.execPath, [join(ROOT, "tools", "build.js")]);
await installKubernetes();
process.exitCode = runTests(["campaign"], ["--reporter=verbose", ...args]);
