import { installNodePackages, installSystemPackages } from "./install.js";
import { installKubernetes } from "./kubernetes.js";
import { runTests } from "./vitest.js";

/** The share of the long tests that this run covers: some of their random fleets, scenarios, shells and property runs. */
const SHARE = {
  POINTSMAN_LAB_FLEETS: "60",
  POINTSMAN_LAB_IPV6_FLEETS: "10",
  POINTSMAN_LAB_SHELLS: "busybox",
  POINTSMAN_SCENARIO_EVERY: "8",
  POINTSMAN_PROPERTY_SHARE: "0.25",
};

if (process.getuid?.() !== 0) {
  process.stderr.write("These tests make hosts in network namespaces and need root. Run them with sudo.\n");
  process.exit(1);
}
installNodePackages();
installSystemPackages();
await installKubernetes();
process.exitCode = runTests(["system", "hosts"], process.argv.slice(2), SHARE);
