import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import type { SessionOf } from "#hosts/probe/index.js";
import { hostId, ok } from "#model/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import type { CheckContext } from "./check.js";
import { kernelModules } from "./kernel-modules.js";

const VLAN = "link add link e0 name e0.2 type vlan id 2";
const UNKNOWN = "Error: Unknown device type.";

it.each([
  [VLAN, false, UNKNOWN, /^failed .*`8021q`.*lab kernel/],
  ["link add name b type bond", false, UNKNOWN, /^failed .*`bonding`/],
  [VLAN, true, UNKNOWN, /^ok /],
  [VLAN, false, "Error: 8021q: VLAN properties not specified.", /^ok /],
  [VLAN, false, "unshare: unshare failed: Operation not permitted", /^ok /],
  ["link set dev b type bond miimon 100", false, UNKNOWN, /^skipped /],
])(
  "checks `ip %s` (module installed: %s) if the kernel says %s",
  async (line, isInstalled, answer, expected) => {
    const tools = `modprobe() { ${isInstalled}; }; unshare() { echo '${answer}' >&2; false; }\n`;
    const sessionOf: SessionOf = async () =>
      ok({
        run: async (request) => {
          const input = tools + request.words[2]?.replaceAll("/sys/module", "/dev/null");
          return {
            kind: "ended",
            code: 0,
            stdout: execFileSync("sh", { input, encoding: "utf8" }),
            stderr: "",
          };
        },
        close: async () => undefined,
      });
    const steps = [
      { host: hostId("a"), forward: [["ip", ...line.split(" ")] as const], revert: [], persist: [] },
    ];
    const gate = { consecutive: 1, settleSeconds: 1, timeoutSeconds: 1 };
    const program = programWith({ phases: [{ number: 1, steps, gate, expected: [] }] });
    const found = await kernelModules.look({ program, sessionOf } as CheckContext);
    expect(found.map(({ outcome, detail, hint }) => `${outcome} ${detail} ${hint}`).join()).toMatch(expected);
  },
);
