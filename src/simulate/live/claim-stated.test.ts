import { describe, expect, it } from "vitest";
import { type Host, isDefaultRoute, type Snapshot } from "#model/index.js";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { claimStated } from "./claim-stated.js";

function fleetWith(protocol: string, more: Partial<Host> = {}): Snapshot {
  const host = buildHost("a", {
    links: { eth0: { addresses: ["10.0.0.2/24"] } },
    routes: ["default via 10.0.0.1"],
  });
  const routes = host.routes.map((route) => (isDefaultRoute(route) ? { ...route, protocol } : route));
  return { hosts: new Map([[host.id, { ...host, routes, ...more }]]), segments: [] };
}

describe("A live route that the files state with the protocol `boot`", () => {
  it.each<[string, Snapshot, string, string[]]>([
    ["is theirs where a DHCP client has set it", fleetWith("dhcp"), "boot", ["a"]],
    ["keeps a protocol that was read", fleetWith("static"), "static", []],
    ["loses one that was guessed", fleetWith("static", { hasGuessedProtocols: true }), "boot", []],
  ])("%s", (_, live, protocol, signedByOthers) => {
    const claimed = claimStated(live, fleetWith("boot"));
    const [host] = claimed.snapshot.hosts.values();
    expect(host?.routes.find(isDefaultRoute)?.protocol).toBe(protocol);
    expect(claimed.signedByOthers).toEqual(signedByOthers);
  });
});
