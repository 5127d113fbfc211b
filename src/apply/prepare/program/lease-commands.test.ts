import { expect, it } from "vitest";
import { buildSnapshot } from "../../../../test/fleet-builder.js";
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
