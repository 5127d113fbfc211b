import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { type NamingLine, renderScan, type ScannedPlace } from "#formats/pins/index.js";
import { controlPlane } from "../../../test/builders/control-plane.js";
import { eth0, planSite, type Site } from "../../../test/builders/loss-site.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";

const SPARE = eth0("iface eth0 inet static;address 10.0.0.61/24");
const CHANGES = {
  "removes its spare": [SPARE, eth0()],
  "removes its first": [SPARE, eth0("", "10.0.0.61/24")],
  moves: [eth0(), eth0("", "10.0.0.61/24")],
} as const;

function effectsOf({ file }: PlanResult): readonly string[] {
  if (file === null) throw new Error("expected a plan");
  return (file.lostUses ?? []).map(({ effect, what }) => `${effect} ${what}`);
}

/** The stale references as a plan rates them, before any objection. */
function rate(result: PlanResult | string): readonly string[] {
  if (typeof result === "string") throw new Error(result);
  const uses = result.caveats.flatMap(({ pins, uses = [] }) => (pins ? uses : []));
  return uses.map(({ effect, what }) => `${effect} ${what}`);
}

function planned(change: keyof typeof CHANGES, site: Site): PlanResult {
  const [before, after] = CHANGES[change];
  return planSite(before, after, site);
}

describe("A stale line", () => {
  it.each([
    ["removes its spare", "dnsmasq.conf", "dhcp-host=02:00:00:00:00:01,10.0.0.61", []],
    ["removes its spare", "dnsmasq.conf", "dhcp-option=6,10.0.0.61", ["cuts-off 10.0.0.61"]],
    ["moves", "dnsmasq.conf", "dhcp-option=3,10.0.0.11\ndhcp-option=6,10.0.0.61", ["cuts-off 10.0.0.11"]],
    ["moves", "ssh/ssh_known_hosts", "10.0.0.11 ssh-ed25519 AAAA", []],
    ["moves", "hosts.deny", "ALL: 10.0.0.11", []],
    ["moves", "exports", "/srv 10.0.0.11(rw)", ["cuts-off 10.0.0.11"]],
    ["moves", "exports", "/srv 10.0.0.0/28(rw) 10.0.0.48/28(rw)", []],
    ["moves", "exports", "/srv 10.0.0.11(rw)\n/pub 10.0.0.0/8(ro)", ["cuts-off 10.0.0.11"]],
    ["removes its spare", "exports", "/srv 10.0.0.61(rw)", ["may-cut-off 10.0.0.61"]],
    ["removes its first", "exports", "/srv 10.0.0.11(rw)", ["cuts-off 10.0.0.11"]],
  ] as const)("if a host %s, in /etc/%s of another: `%s` gives %j", (change, path, text, lost) => {
    expect(rate(planned(change, { files: [{ [`b/etc/${path}`]: `${text}\n` }] }))).toEqual(lost);
  });

  it.each([
    ["operator: b", []],
    ["", ["cuts-off 10.0.0.61"]],
  ])("in /etc/hosts, with `%s` in the fleet file, gives %j and is listed", (fleet, lost) => {
    const result = planned("removes its spare", { fleet, files: [{ "b/etc/hosts": "10.0.0.61 a\n" }] });
    expect(rate(result)).toEqual(lost);
    expect(result.caveats.flatMap(({ pins }) => pins?.places ?? [])).toHaveLength(1);
  });
});

describe("An open socket", () => {
  const sockets = (...addresses: readonly string[]): ScannedPlace[] =>
    addresses.map((ip) => ({
      place: "tcp port 53",
      lines: [{ kind: "socket", key: "named", addresses: [ip] }],
    }));

  it("is no loss if its program keeps another address, and a possible one otherwise", () => {
    expect(effectsOf(planned("removes its spare", { scanned: sockets("10.0.0.11", "10.0.0.61") }))).toEqual(
      [],
    );
    expect(rate(planned("removes its spare", { scanned: sockets("10.0.0.61") }))).toEqual([
      "may-cut-off 10.0.0.61",
    ]);
  });

  it("is cut off if it has a client, and its host moves", () => {
    const site = { scanned: sockets("10.0.0.11"), connections: ["10.0.0.12 10.0.0.11 53 in"] };
    expect(rate(planned("moves", site))).toEqual(["cuts-off 10.0.0.11"]);
  });
});

it.each([
  ["ip", []],
  ["externalIPs", ["cuts-off 10.0.0.14"]],
])("A node's address under a Service's key `%s` gives %j when the node moves", (key, lost) => {
  const line: NamingLine = { kind: "service", key, addresses: ["10.0.0.14"] };
  const found = [{ place: "Service kube-system/traefik", isOfCluster: true as const, lines: [line] }];
  const result = planLiveChange({
    ...controlPlane(),
    "state/hosts/a1/pins.json": renderScan({ found, unread: [] }),
    "change.yaml": "version: 1\nchanges:\n  - { renumber: { a1: 10.0.0.24 } }\n",
  });
  expect(rate(result)).toEqual(lost);
});

it.each([
  ["10.0.0.11 s1.lan", []],
  ["10.0.0.11 s1", ["s1.lan"]],
])(
  "A node that joins by `s1.lan`, with `%s` in its /etc/hosts, loses %j when that server moves",
  (line, lost) => {
    const files = controlPlane({ servers: 1, joinBy: "s1.lan" });
    const result = planChangeFile({
      ...files,
      "pointsman.yaml":
        files["pointsman.yaml"]?.replace("a1.network", "a1/etc/systemd/network/10.network") ?? "",
      "a1/etc/systemd/network/10.network": files["./a1.network"] ?? "",
      "a1/etc/hosts": `${line}\n`,
      "change.yaml": "version: 1\nchanges:\n  - { renumber: { s1: 10.0.0.21 } }\n",
    });
    if (typeof result === "string") throw new Error(result);
    expect(result.caveats.flatMap(({ uses = [] }) => uses.map(({ name }) => name))).toEqual(lost);
  },
);

it.each([
  ['dhcp-host = [ "02:00:00:00:00:01,10.0.0.2" ]', []],
  ['dhcp-option = [ "6,10.0.0.2" ]', ["cuts-off 10.0.0.2"]],
])("On NixOS, dnsmasq's `%s` gives %j when that address goes", (setting, lost) => {
  const result = planChangeFile({
    "pointsman.yaml": `version: 1
name: t
hosts: { a: { os: debian, configuration: [{ ifupdown: a/interfaces }] }, b: { os: nixos, configuration: [{ nixos: b.nix }] } }
segments: { lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }] } }
`,
    "a/interfaces": "auto e0\niface e0 inet static\n address 10.0.0.2/24\n",
    "b.nix": `{
  networking.useDHCP = false;
  networking.interfaces.e0.ipv4.addresses = [ { address = "10.0.0.3"; prefixLength = 24; } ];
  services.dnsmasq = { enable = true; settings.${setting}; };
}`,
    "change.yaml": "version: 1\nchanges:\n  - { renumber: { a: 10.0.0.9 } }\n",
  });
  expect(rate(result)).toEqual(lost);
});
