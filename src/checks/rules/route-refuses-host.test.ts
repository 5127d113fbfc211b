import { describe, expect, it } from "vitest";
import { buildSnapshot, type SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { configure, lines, runRule } from "../../../test/builders/rule-case.js";
import { routeRefusesHost } from "./route-refuses-host.js";

function network(routes: readonly string[]): SnapshotSketch {
  return {
    a: {
      links: { eth0: { on: "one", addresses: ["10.1.2.95/24"] } },
      routes: ["default via 10.1.2.1", ...routes],
    },
    gw: {
      sysctls: { ip_forward: 1 },
      links: {
        e1: { on: "one", addresses: ["10.1.2.1/24"] },
        e2: { on: "two", addresses: ["10.1.1.1/24"] },
      },
    },
    b: { links: { eth0: { on: "two", addresses: ["10.1.1.175/24"] } }, routes: ["default via 10.1.1.1"] },
  };
}

describe("route-refuses-host", () => {
  it.each(["unreachable", "blackhole", "prohibit"])(
    "finds a live %s route that covers another host",
    (type) => {
      const findings = runRule(routeRefusesHost, { snapshot: network([`${type} 10.1.1.128/25 proto bird`]) });
      expect(lines(findings)).toEqual([
        `warning a: Route \`${type} 10.1.1.128/25\` on \`a\` blocks traffic to \`10.1.1.175\` (\`b\`).`,
      ]);
      expect(findings[0]?.wayOut).toContain("protocol `bird`");
    },
  );

  it("counts what one route covers", () => {
    expect(lines(runRule(routeRefusesHost, { snapshot: network(["unreachable 10.1.1.0/24"]) }))).toEqual([
      "warning a: Route `unreachable 10.1.1.0/24` on `a` blocks traffic to 2 addresses of 2 hosts.",
    ]);
  });

  it("ignores hosts with a more specific route, and networks without a host", () => {
    const routes = ["unreachable 10.0.0.0/8", "10.1.1.0/24 via 10.1.2.1", "blackhole 192.168.219.64/26"];
    expect(runRule(routeRefusesHost, { snapshot: network(routes) })).toEqual([]);
  });

  it("treats a configured route as intended, and notes it", () => {
    const snapshot = buildSnapshot(network(["unreachable 10.1.1.0/24"]));
    const [finding] = runRule(routeRefusesHost, { snapshot, booted: snapshot });
    expect(finding?.severity).toBe("note");
    const [derived] = runRule(routeRefusesHost, { snapshot, configurations: configure({ a: {} }) });
    expect(derived?.severity).toBe("note");
  });
});
