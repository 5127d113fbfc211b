import { describe, expect, it } from "vitest";
import { mapHosts } from "#model/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { runRule } from "../../../test/builders/rule-case.js";
import { dnsServerDead } from "./dns-server-dead.js";

const UNREAD = buildSnapshot({ n1: { links: { e0: { on: "lan", addresses: ["10.0.0.9/24"] } } } });

describe("dns-server-dead", () => {
  it.each([
    [[false], ["error 10.0.0.1"]],
    [[true, false], ["warning 10.0.0.2"]],
    [[true], []],
  ])("is an error only if no server answers: %j", (replies, expected) => {
    const dnsServers = replies.map((answers, index) => ({ address: `10.0.0.${index + 1}`, answers }));
    const findings = runRule(dnsServerDead, {
      snapshot: mapHosts(UNREAD, (host) => ({ ...host, dnsServers })),
    });
    expect(findings.map(({ severity, subject }) => `${severity} ${subject}`)).toEqual(expected);
  });

  it("says nothing of a snapshot without the servers", () => {
    expect(runRule(dnsServerDead, { snapshot: UNREAD })).toEqual([]);
  });
});
