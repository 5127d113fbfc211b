import { expect, it } from "vitest";
import { runCheck } from "../../../../../test/run/run-check.js";
import { runStep } from "../../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../../test/run/scripted-sessions.js";
import { sshAddress } from "./ssh-address.js";

const DELETE = "ip addr del 10.0.0.1/24";

it.each([
  [[DELETE], "10.0.0.1\n", "failed"],
  [["ip -6 addr del fd00::1/64"], "fd00::1\n", "failed"],
  [[DELETE], "10.0.0.1\n10.0.0.2\n", "ok"],
  [[DELETE], "", "ok"],
  [[DELETE, "ip addr add 10.0.0.1/16"], "10.0.0.1\n", "skipped"],
  [["ip -6 addr change fd00::1/64"], "fd00::1\n", "skipped"],
  [["ip route del 10.0.0.1/32"], "10.0.0.1\n", "skipped"],
])("After %j, an sshd that listens on %j is `%s`", async (lines, text, outcome) => {
  expect(
    await runCheck(sshAddress, [runStep("a", lines), runStep("b")], {
      sessionOf: sessionsAnswering(() => text),
    }),
  ).toMatchObject([{ outcome }]);
});

it.each([
  ["names an address that goes", ["10.0.0.1"], "10.0.0.9", ["proxy-10.0.0.1"]],
  ["names no address, and its login comes from one that goes", [], "10.0.0.1", ["proxy-10.0.0.1"]],
  ["names an address that stays, on the host that loses another", ["10.9.0.1"], "10.0.0.1", []],
  ["names no address, and its login comes from one that stays", [], "10.0.0.9", []],
])(
  "A `ProxyCommand` stops a run only if it needs an address that goes: it %s",
  async (_, addresses, source, waivers) => {
    const checks = await runCheck(sshAddress, [runStep("a", [DELETE]), runStep("b")], {
      sessionOf: sessionsAnswering(() => `${source} 40000 10.0.0.2 22\n`),
      proxyOf: async (host) => (host === "b" ? { command: "via-jump %h %p", addresses } : null),
    });
    expect(checks.flatMap((check) => (check.outcome === "failed" ? check.waiver : []))).toEqual(waivers);
  },
);
