import { describe, expect, it } from "vitest";
import { bootHost, emptyConfiguration, hostId, linkName, type Operation } from "#model/index.js";
import { ipv6Operation } from "../../../test/builders/ipv6-builder.js";
import { buildCase, lines } from "../../../test/builders/rule-case.js";
import { runChecks } from "../run-checks.js";

function check(mtu: number, ...commands: readonly string[]): readonly string[] {
  const [id, link] = [hostId("a"), linkName("e0")];
  const operations: readonly Operation[] = [
    { kind: "link-mtu", link, mtu },
    { kind: "link-up", link },
    ...commands.map((line) => ({ kind: "ipv6", operation: ipv6Operation(line) }) as const),
  ];
  const steps = operations.map(
    (operation, at) =>
      ({
        operation,
        source: { file: "a", line: at + 1, column: 1 },
        unit: "e0",
        onRefusal: "continue",
      }) as const,
  );
  const configuration = { ...emptyConfiguration(), steps };
  const { host, issues } = bootHost({ id, configuration, hardware: [], sysctls: new Map() });
  const snapshot = { hosts: new Map([[id, host]]), segments: [] };
  const findings = runChecks(buildCase({ snapshot, issues, configurations: new Map([[id, configuration]]) }));
  return lines(findings.filter(({ severity }) => severity === "error"));
}

describe("mtu-too-small-for-ipv6", () => {
  it("is the only error for the address and the route that the kernel rejects", () => {
    expect(check(1279, "addr fd00::2/64 dev e0", "route default via fd00::1 dev e0")).toEqual([
      "error a: `e0` on `a` has MTU 1279, but IPv6 needs at least 1280.",
    ]);
  });

  it("accepts 1280, and less without IPv6", () => {
    expect([...check(1280, "addr fd00::2/64 dev e0"), ...check(1000)]).toEqual([]);
  });
});
