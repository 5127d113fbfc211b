import { expect, it } from "vitest";
import { type HostReach, ok } from "#model/index.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { runStep } from "../../../../../test/run/run-parts.js";
import { sessions } from "./sessions.js";

it("The check closes the sessions that it opens for changes", async () => {
  const closed: string[] = [];
  const open: HostReach["open"] = async (host) =>
    ok({
      host,
      close: async () => void closed.push(host),
      run: async () => ({ kind: "ended", code: 0, stdout: "", stderr: "" }),
    });
  const findings = await runCheck(sessions, [runStep("a"), runStep("b")], { reach: { open } });
  expect(findings).toMatchObject([{ outcome: "ok" }]);
  expect(closed).toEqual(["a", "b"]);
});
