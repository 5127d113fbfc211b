import { expect, it } from "vitest";
import { askComponents, askKubeVips, type SessionOf } from "#hosts/probe/index.js";
import { hostId, ok } from "#model/index.js";
import { askClaim } from "./ask-claim.js";
import { readHostProgram } from "./host-program.js";

const PROGRAM = readHostProgram();

/** A login that sees nothing by itself. A request that the host's program has prints what root sees. */
function logIn(program: string, ofRoot: string): SessionOf {
  return async () =>
    ok({
      close: async () => {},
      run: async ({ request }) => {
        const isKnown = program.includes(`\n#file requests/${request?.[0]}.sh\n`);
        return { kind: "ended", code: 0, stdout: isKnown ? ofRoot : "", stderr: "" };
      },
    });
}

it.each([
  ["`verify` sees a failed component", askComponents, "kubelet disconnected\n", { state: "disconnected" }],
  ["`diagnose` sees the interface of kube-vip", askKubeVips, "/vip.yaml\teth9\n", { link: "eth9" }],
])("Under the narrow sudo rule, %s if the host program has its readings", async (_, ask, ofRoot, seen) => {
  expect(await ask(logIn(PROGRAM.text, ofRoot), hostId("cp1"))).toMatchObject([seen]);
  expect(await ask(logIn(PROGRAM.withScripts([]).text, ofRoot), hostId("cp1"))).toEqual([]);
});

it("Under the narrow sudo rule, a reading of the hosts sees the lock of a run", async () => {
  expect(await askClaim(logIn(PROGRAM.text, "r1\n"), hostId("cp1"))).toBe("r1");
  expect(await askClaim(logIn(PROGRAM.text, ""), hostId("cp1"))).toBeNull();
});
