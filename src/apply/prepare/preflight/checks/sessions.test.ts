import { expect, it } from "vitest";
import { err, type HostReach, ok } from "#model/index.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { runStep } from "../../../../../test/run/run-parts.js";
import { guardable } from "./guardable.js";
import { sessions } from "./sessions.js";

const guarded = { files: [], activations: [], checks: [], timeoutSeconds: 1 };

it.each([
  [sessions, ["close a", "close b"]],
  [guardable, ["install a", "guardable", "close a"]],
])("A check closes the sessions that it opens for changes (%#)", async (rule, expected) => {
  const done: string[] = [];
  const open: HostReach["open"] = async (host) =>
    ok({
      host,
      close: async () => void done.push(`close ${host}`),
      run: async ({ words }) => {
        done.push(...words.slice(2));
        return { kind: "ended", code: 0, stdout: "", stderr: "" };
      },
    });
  const firstStatusOf = async (host: string) => {
    done.push(`install ${host}`);
    return err("");
  };
  expect(
    await runCheck(rule, [runStep("a", [], { guarded }), runStep("b")], { reach: { open }, firstStatusOf }),
  ).toMatchObject([{ outcome: "ok" }]);
  expect(done).toEqual(expected);
});

it("No host is asked about guarded steps if there are none", async () => {
  expect(await runCheck(guardable, [runStep("a")])).toMatchObject([{ reason: "no-host" }]);
});
