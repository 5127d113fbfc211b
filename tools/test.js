import { installNodePackages } from "./install.js";
import { runTests } from "./vitest.js";

const args = process.argv.slice(2);
installNodePackages();
process.exitCode = runTests(chooseProjects(), args);

/** Without arguments, the quick tests. Otherwise the tests that the arguments name, whatever they need. */
function chooseProjects() {
  if (args.length === 0) return ["unit"];
  return args.some((arg) => arg.startsWith("--project")) ? [] : ["unit", "slow", "system", "hosts"];
}
