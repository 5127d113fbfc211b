import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { changeViews, type Host, hostId, mapHosts, need, type Snapshot } from "#model/index.js";
import { openNetwork } from "#workspace/index.js";
import { type RuleCase, runRule } from "../../../test/builders/rule-case.js";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { configurationNotInForce } from "./configuration-not-in-force.js";

const FLEET = `version: 1
name: s
hosts: { a: { configuration: [{ networkd: a/lan.network }] } }
segments: { lan: { ports: [{ host: a, link: eth0 }] } }
`;

function boot(lines: string) {
  const text = `[Match]\nName=eth0\n[Network]\nAddress=10.0.0.5/24\nAddress=fd00:1::5/64\n${lines}\n`;
  const folder = saveFiles({ "pointsman.yaml": FLEET, "a/lan.network": text });
  return need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml") }));
}

/** The host runs as if its file had the lines `live`, and that file has the lines `stated`. */
function check(live: string | Snapshot, stated: string, more: Partial<RuleCase> = {}) {
  const { snapshot: booted, configurations } = boot(stated);
  const snapshot = typeof live === "string" ? boot(live).snapshot : live;
  return runRule(configurationNotInForce, { snapshot, booted, configurations, ...more });
}

const ROUTE = "[Route]\nDestination=10.9.0.0/16\nGateway=10.0.0.2";
const MAC = "[Link]\nMACAddress=02:00:00:00:09:0";

describe("configuration-not-in-force", () => {
  it.each([
    ["", "Address=10.0.1.5/22", "the address `10.0.1.5/22 dev eth0`", ["the host has `10.0.0.5/24`"]],
    ["", "Address=fd00::5/64", "the address `fd00::5/64 dev eth0`", ["the host has `fd00:1::5/64`"]],
    ["", ROUTE, "the route `10.9.0.0/16 via 10.0.0.2", ["the host has no route to that network"]],
    [ROUTE, `${ROUTE}\nTable=100`, "table 100", ["the host has no route to that network"]],
    ["Gateway=10.0.0.7", "Gateway=10.0.0.1", "via 10.0.0.1", [expect.stringContaining("via 10.0.0.7")]],
    ["", "Gateway=fe80::1", "via fe80::1", ["the host has no route to that network"]],
    ["", "[RoutingPolicyRule]\nFrom=10.0.0.5\nTable=100\nPriority=9", "the rule", []],
    ["", "[Link]\nMTUBytes=9000", "MTU 9000", []],
    [`${MAC}1`, `${MAC}2`, "the MAC address `02:00:00:00:09:02`", []],
  ])("finds that a host with %j lacks %j, and is silent once it has that", (live, stated, text, evidence) => {
    expect(check(live, stated)).toMatchObject([
      {
        severity: "warning",
        message: expect.stringContaining(text),
        source: { file: "a/lan.network" },
        evidence,
      },
    ]);
    expect(check(stated, stated)).toEqual([]);
  });

  it("reports nothing if the host has extra state, or no files are known", () => {
    expect(check(ROUTE, "")).toEqual([]);
    expect(check("", ROUTE, { booted: null })).toEqual([]);
  });

  it("is an error only if the host has the checkout's files", () => {
    const host = hostId("a");
    const pending = { host, path: "a/lan.network", at: "/etc/x", change: "other", isDrift: false } as const;
    const severities = [[], [pending]].map(
      (others) => check("", ROUTE, { heldFiles: { hosts: [host], others } })[0]?.severity,
    );
    expect(severities).toEqual(["error", "warning"]);
  });

  it("finds an address that another host had first", () => {
    const fail = (view: Host): Host =>
      view.isIpv6View
        ? { ...view, addresses: view.addresses.map((one) => ({ ...one, dad: "failed" })) }
        : view;
    const live = mapHosts(boot("").snapshot, (host) => changeViews(host, fail));
    expect(check(live, "")).toContainEqual(
      expect.objectContaining({ evidence: ["it is `dadfailed`: another host had it first"] }),
    );
  });

  it("reports nothing of a link without a carrier", () => {
    const live = mapHosts(boot("").snapshot, (host) => ({
      ...host,
      links: host.links.map((link) => ({ ...link, hasCarrier: false })),
    }));
    expect(check(live, "Address=fd00::5/64")).toEqual([]);
  });
});
