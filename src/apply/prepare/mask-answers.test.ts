import { expect, it } from "vitest";
import { hostId, ok } from "#model/index.js";
import { lanOf } from "../../../test/run/run-parts.js";
import { hostsIn } from "../../../test/run/scripted-sessions.js";
import { maskAnswers } from "./mask-answers.js";

const SECRET = "c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2U";
const HEADS = ["why", "record r reverted rebooted no left - persisted no note"];

it.each([
  `Line unrecognized: \`PrivateKey=${SECRET}='`,
  `Key is not the correct length or format: \`${SECRET}'`,
  `password: ${SECRET}`,
  `bad indentation |     password: "${SECRET}"`,
  `auth_pass ${SECRET}`,
  `-----BEGIN PRIVATE KEY----- | ${SECRET} | -----END PRIVATE KEY-----`,
])("masks the output of an activation: %s", async (output) => {
  const host = hostId("h1");
  const stdout = HEADS.map((head) => `${head} exited with code 1: ${output} | the end\n`).join("");
  const run = async () => ({ kind: "ended", code: 4, stdout, stderr: "" }) as const;
  const session = await maskAnswers({ open: async () => ok({ host, run, close: async () => {} }) }).open(
    host,
    "change",
  );
  const answer = session.ok && (await session.value.run({ words: ["sh"], input: "", timeoutMs: 1 }));
  expect(answer).toMatchObject({ stdout: expect.stringMatching(/^why .* the end\nrecord .* the end\n$/) });
  expect(JSON.stringify(answer)).not.toContain(SECRET);
});

it("passes on a refused login and a lost session", async () => {
  const host = hostId("a");
  expect(await maskAnswers(hostsIn(lanOf({})).reach).open(host, "probe")).toMatchObject({
    error: { why: "denied" },
  });
  const lost = { kind: "lost", why: "cut" } as const;
  const opened = await maskAnswers({
    open: async () => ok({ host, run: async () => lost, close: async () => {} }),
  }).open(host, "probe");
  expect(opened.ok && (await opened.value.run({ words: ["true"], timeoutMs: 1 }))).toEqual(lost);
});
