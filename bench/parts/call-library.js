import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { check, collect, findSource, initFleet, runStatus, verify } from "pointsman";

/** `node call-library.js FUNCTION SSH_CONFIG FOLDER HOST...` calls one function of the library, in a directory that `init` has filled. */
const [name = "", configFile = "", scratch = "", ...hosts] = process.argv.slice(2);
const reach = /** @type {const} */ ({ kind: "ssh", configFile, acceptsNewHostKeys: false });
const empty = () => mkdtempSync(join(scratch, "empty-"));

function source() {
  const found = findSource(".", { nowMs: Date.now() });
  if (!found.ok) throw new Error(found.error.message);
  return found.value.source;
}

/** @type {Record<string, () => Promise<{ ok: true } | { ok: false, error: import("pointsman").Failure }>>} */
const CALLS = {
  initFleet: () => initFleet({ hosts, folder: empty(), reach, now: new Date(), note: () => {} }),
  collect: () => collect({ fleetPath: "pointsman.yaml", reach }),
  check: async () => check(source()),
  verify: () => verify({ source: source(), reach, hosts: null, hasPorts: true }),
  runStatus: () =>
    runStatus({ stateFolder: empty(), fleetPath: "pointsman.yaml", run: null, reach, asksHosts: true }),
};

const result = await CALLS[name]?.();
if (!result?.ok) throw new Error(result?.error.message ?? `The library has no function ${name}.`);
