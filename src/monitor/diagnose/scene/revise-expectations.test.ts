import { describe, expect, it } from "vitest";
import { type Fleet, hostId, mapHosts, type Snapshot } from "#model/index.js";
import { formatIp, IPV4 } from "#model/ip/index.js";
import { evaluatePairs, expectPairs, findMissingAddresses } from "#monitor/verify/index.js";
import type { Network } from "#simulate/boot/index.js";
import { at, buildSnapshot } from "../../../../test/builders/fleet-builder.js";
import { reviseExpectations } from "./revise-expectations.js";

/** `a` and `b` with the router `r` between them. No route leads to the second network of `b`. */
function site({ gateway = "10.2.0.1", addresses = ["10.2.0.2/24", "10.2.0.3/24"] } = {}): Snapshot {
  return buildSnapshot({
    a: { links: { e0: { on: "x", addresses: ["10.1.0.2/24"] } }, routes: ["default via 10.1.0.1"] },
    r: {
      links: { e0: { on: "x", addresses: ["10.1.0.1/24"] }, e1: { on: "y", addresses: ["10.2.0.1/24"] } },
      sysctls: { ip_forward: 1 },
    },
    b: {
      links: { e0: { on: "y", addresses }, e1: { on: "z", addresses: ["10.9.0.2/24"] } },
      routes: [`default via ${gateway}`],
    },
  });
}

/** The outcome of each ping of `a`, if the hosts are as in `real` and the files as in the healthy site. */
function verifyFromA(snapshot: Snapshot, real: Snapshot, fleet: Fleet | null = null): Record<string, string> {
  const network: Network = {
    snapshot,
    booted: site(),
    directory: "state",
    fleet,
    tree: null,
    configurations: new Map(),
    placeOf: (source) => source,
    issues: [],
    assumptions: [],
    damage: [],
  };
  const targets = [...snapshot.hosts.keys()];
  const scope = { clusters: [], hasPorts: false, nodeAddressOf: () => null, senders: [hostId("a")], targets };
  const working = expectPairs({ ...scope, snapshot: real }).filter(
    ({ expected }) => expected === "delivered",
  );
  const measured = expectPairs({ ...scope, snapshot, missing: findMissingAddresses(network, targets) }).map(
    (pair) => {
      const observed = working.some(({ to }) => to === pair.to) ? "delivered" : "lost";
      return { ...pair, observed, why: "" } as const;
    },
  );
  const { pairs } = evaluatePairs(reviseExpectations(network, measured, IPV4));
  return Object.fromEntries(pairs.map(({ to, outcome }) => [formatIp(to), outcome]));
}

const WRONG_GATEWAY = site({ gateway: "10.2.0.99" });

describe("With a snapshot of a broken network, `verify`", () => {
  it("reports the flows that the config files deliver, and no others", () => {
    expect(verifyFromA(WRONG_GATEWAY, WRONG_GATEWAY)).toMatchObject({
      "10.2.0.1": "as-expected",
      "10.2.0.2": "differs",
      "10.9.0.2": "as-expected",
    });
  });

  it("pings an address that the host has lost", () => {
    const broken = site({ addresses: ["10.2.0.2/24"] });
    expect(verifyFromA(broken, broken)).toMatchObject({ "10.2.0.2": "as-expected", "10.2.0.3": "differs" });
  });

  it("accepts the network once it is repaired", () => {
    expect(new Set(Object.values(verifyFromA(WRONG_GATEWAY, site())))).toEqual(new Set(["as-expected"]));
  });

  it("accepts a loss that an invariant asks for", () => {
    const fleet: Fleet = {
      name: "home",
      hosts: [],
      segments: [],
      clusters: [],
      zones: [],
      operator: null,
      assumptions: [],
      invariants: [
        {
          from: { kind: "any" },
          to: { kind: "host", host: hostId("b") },
          expect: "lost",
          why: "",
          source: at("f", 1),
        },
      ],
    };
    expect(verifyFromA(WRONG_GATEWAY, WRONG_GATEWAY, fleet)["10.2.0.2"]).toBe("as-expected");
  });
});

describe("With a snapshot whose firewalls were not read, `verify`", () => {
  const issue = { severity: "unmodelled", code: "unread", message: "", hint: "", source: null } as const;
  const unread = (snapshot: Snapshot): Snapshot =>
    mapHosts(snapshot, (host) => ({ ...host, filter: { issue, seesBridged: false } }));

  it("does not show a host as unreachable for an address that no route leads to", () => {
    expect(verifyFromA(unread(site()), site())).toMatchObject({
      "10.2.0.2": "nothing-expected",
      "10.9.0.2": "as-expected",
    });
  });

  it("still reports a broken route", () => {
    expect(verifyFromA(unread(WRONG_GATEWAY), WRONG_GATEWAY)["10.2.0.2"]).toBe("differs");
  });
});
