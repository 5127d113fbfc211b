import { installNodePackages } from "./install.js";
import { isInstalled } from "./spawn.js";
import { runTests } from "./vitest.js";

/** How much of the comparison with the kernel belongs to the quick tests. */
const COMPARISON = {
  POINTSMAN_COMPARISON: "1",
  POINTSMAN_LAB_FLEETS: "20",
  POINTSMAN_LAB_IPV6_FLEETS: "3",
};

/** The tools needed to create network namespaces and send packets in them. */
const MISSING = ["ip", "python3"].filter((command) => !isInstalled(command));

const args = process.argv.slice(2);
installNodePackages();
process.exitCode = args.length === 0 ? testAll() : testSome();

/** @returns {number} The exit code. */
function testAll() {
  const isRoot = process.getuid?.() === 0;
  const canCompare = isRoot && MISSING.length === 0;
  const code = runTests(["unit"], [], canCompare ? COMPARISON : {});
  const reason = isRoot ? `\`${MISSING.join("` and `")}\`, not installed here` : "root";
  if (!canCompare)
    process.stdout.write(`Left out: the short comparison with the kernel, which needs ${reason}.\n`);
  return code;
}

/** Runs the tests that the arguments name (paths, or options of vitest such as `--project=unit`), whatever they need. */
function testSome() {
  const isChosen = args.some((arg) => arg.startsWith("--project"));
  return runTests(isChosen ? [] : ["unit", "system", "hosts"], args);
}
