import { describe, expect, it } from "vitest";
import { hostId, isDefaultRoute, linkName } from "#model/index.js";
import { at, buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { configure, lines, runRule } from "../../../test/builders/rule-case.js";
import { routeNotFromColdBoot } from "./route-not-from-cold-boot.js";

function host(...routes: readonly string[]) {
  return buildSnapshot({
    a: { links: { eth0: { addresses: ["10.10.0.2/16"] }, "flannel.1": { addresses: [] } }, routes },
  });
}

describe("route-not-from-cold-boot", () => {
  it("finds a route that only an earlier prefix made possible, without any configuration", () => {
    expect(lines(runRule(routeNotFromColdBoot, { snapshot: host("default via 10.9.0.1 dev eth0") }))).toEqual(
      [
        "error a: Route `0.0.0.0/0 via 10.9.0.1 dev eth0` on `a` is left over from an earlier prefix and will not survive a reboot.",
      ],
    );
  });

  it("finds a route that was typed by hand", () => {
    const snapshot = host("default via 10.10.0.1", "10.11.0.0/16 via 10.10.0.1");
    const findings = runRule(routeNotFromColdBoot, { snapshot, booted: host("default via 10.10.0.1") });
    expect(lines(findings)).toEqual([
      "warning a: Route `10.11.0.0/16 via 10.10.0.1 dev eth0` on `a` is active, but is not in the config files.",
    ]);
  });

  it.each(["10.10.0.9", "10.99.0.1"])(
    "names the line with the unloaded gateway %s, and keeps the working route",
    (via) => {
      const stated = host(`default via ${via} dev eth0 onlink`)
        .hosts.get(hostId("a"))
        ?.routes.find(isDefaultRoute);
      if (stated === undefined) throw new Error("the host has no route");
      const operation = { kind: "route-add", route: { ...stated, isOnlink: false } } as const;
      const step = { operation, source: at("a.conf", 7), unit: "eth0", onRefusal: "continue" } as const;
      const findings = runRule(routeNotFromColdBoot, {
        snapshot: host("default via 10.10.0.1"),
        booted: host(),
        configurations: configure({ a: { steps: [step] } }),
      });
      expect(findings).toMatchObject([
        {
          source: { line: 7 },
          message: expect.stringContaining(via),
          wayOut: expect.stringContaining("10.10.0.1"),
        },
      ]);
      expect(findings[0]?.wayOut).not.toContain("delete");
    },
  );

  it("never offers to delete the only default route", () => {
    const findings = runRule(routeNotFromColdBoot, {
      snapshot: host("default via 10.10.0.1"),
      booted: host(),
    });
    expect(findings).toMatchObject([{ wayOut: expect.not.stringContaining("delete") }]);
  });

  it("ignores routes that are restored automatically: DHCP, routing daemons, flannel", () => {
    const snapshot = host(
      "default via 10.10.0.1 proto dhcp",
      "10.42.1.0/24 via 10.42.1.0 dev flannel.1 onlink",
      "10.12.0.0/16 via 10.10.0.1 proto bird",
    );
    expect(runRule(routeNotFromColdBoot, { snapshot, booted: host() })).toEqual([]);
    const dynamicLinks = [{ link: linkName("eth0"), protocol: "dhcp", source: at("a.conf", 1) }];
    const configurations = configure({ a: { dynamicLinks } });
    const byClient = host("default via 10.10.0.1");
    expect(runRule(routeNotFromColdBoot, { snapshot: byClient, booted: host(), configurations })).toEqual([]);
  });

  it("accepts a live host that matches its configuration", () => {
    const snapshot = host("default via 10.10.0.1");
    expect(runRule(routeNotFromColdBoot, { snapshot, booted: host("default via 10.10.0.1") })).toEqual([]);
  });
});
