import { describe, expect, it } from "vitest";
import { buildHost, buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { asLines } from "../../../../test/run/run-parts.js";
import { findGatewayCheck, leaseCommands } from "./lease-commands.js";

function hostsWith(...routes: readonly string[]) {
  const links = { e0: { addresses: ["10.0.0.2/24"] }, e1: { addresses: ["10.1.0.2/24"] } };
  const { hosts } = buildSnapshot({
    n1: { links, routes: [...routes, "10.9.0.0/16 via 10.1.0.1 dev e1 proto dhcp"] },
  });
  return [...hosts.values()];
}

const routesWith = (...routes: readonly string[]) => hostsWith(...routes).flatMap((host) => host.routes);

it("renews only the lease that changes, and names its routes as `ip` prints them", () => {
  const old = routesWith("default via 10.0.0.1 dev e0 proto dhcp");
  const next = routesWith("10.8.0.1/32 via 10.0.0.9 dev e0 proto dhcp", "default via 10.0.0.9 dev e0");
  expect(leaseCommands(old, next)).toEqual([["lease-renew", "e0", "10.8.0.1", "10.0.0.9"]]);
  expect(leaseCommands(next, old)).toEqual([["lease-renew", "e0", "default", "10.0.0.1"]]);
});

it("checks a gateway against the lease only if a client's script may have set it, and nothing else changes", () => {
  const [old, next] = ["default via 10.0.0.1 dev e0", "default via 10.0.0.9 dev e0"];
  const checkOf = (from: string, ...to: readonly string[]) =>
    findGatewayCheck([...hostsWith(from), ...hostsWith(...to)]);
  expect(checkOf(old, next)).toEqual(["lease-gateway", "e0", "10.0.0.9"]);
  expect(checkOf(old, next, "10.8.0.0/16 via 10.0.0.9 dev e0")).toBeNull();
  expect(checkOf(old, "default via 10.1.0.1 dev e1")).toBeNull();
  for (const mark of ["onlink", "proto static"])
    expect(checkOf(`${old} ${mark}`, `${next} ${mark}`)).toBeNull();
});

describe("On a host with two interfaces", () => {
  const routed = (...routes: string[]) =>
    buildHost("a", {
      links: { e0: { addresses: ["10.0.0.1/24"] }, e1: { addresses: ["10.1.0.1/24"] } },
      routes,
    });
  const [old, next, other] = [
    "default via 10.0.0.8",
    "default via 10.0.0.9",
    "default via 10.1.0.8 metric 9",
  ];

  it("only the changed lease is renewed, and known by its routes with gateways", () => {
    const leased = [other, next, "10.8.0.1/32 via 10.0.0.9", "10.9.0.0/16 dev e0"].map(
      (route) => `${route} proto dhcp`,
    );
    expect(
      asLines(
        leaseCommands(
          routed(`${other} proto dhcp`).routes,
          routed(...leased, "10.7.0.0/16 via 10.0.0.9").routes,
        ),
      ),
    ).toEqual(["lease-renew e0 default 10.0.0.9 10.8.0.1 10.0.0.9"]);
  });

  it.each([
    [old, next, ["lease-gateway", "e0", "10.0.0.9"]],
    [old, old, null],
    [old, "default dev e0", null],
    [old, `${next} metric 5`, null],
    [`${old} onlink`, `${next} onlink`, null],
    [`${old} proto static`, `${next} proto static`, null],
    ["10.7.0.0/16 via 10.0.0.8", "10.7.0.0/16 via 10.0.0.9", null],
  ])("the change from `%s` to `%s` is checked by %j", (before, after, expected) => {
    expect(findGatewayCheck([routed(other, before), routed(other, after)])).toEqual(expected);
  });
});

it("A host without stages has no gateway to check", () => {
  expect(findGatewayCheck([])).toBeNull();
});
