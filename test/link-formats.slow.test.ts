import { describe, expect, it } from "vitest";
import { interfacesOf } from "./builders/link-changes.js";
import { planChangeFile } from "./builders/plan-change-file.js";
import { LINK_HOSTS } from "./contract/link-hosts.js";
import type { HostFiles } from "./contract/link-steps.js";

/** Two such hosts on one segment, without IPv6 addresses under NetworkManager. */
function planFor({ format, path, files }: HostFiles, change: string): unknown {
  const os = format === "uci" ? "openwrt" : format === "nixos" ? "nixos" : "debian";
  const own = Object.entries(files).flatMap(([file, written]) => {
    const text = written.includes("NetworkManager") ? written.replace(/.*2001.*\n/, "") : written;
    return [
      [`a/${file}`, text],
      [`b/${file}`, text.replace("0.0.2", "0.0.3").replace("::2", "::3")],
    ];
  });
  const result = planChangeFile({
    ...Object.fromEntries(own),
    "change.yaml": `version: 1\nchanges: [${change}]\n`,
    "pointsman.yaml": `version: 1
name: two
hosts:
  a: { os: ${os}, configuration: [{ ${format}: a/${path} }] }
  b: { os: ${os}, configuration: [{ ${format}: b/${path} }] }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: a, link: eth1 }, { host: b, link: eth0 }] }
`,
  });
  return typeof result === "string" ? result : [result.outcome.kind, ...result.unmodelledLines];
}

describe("a change file with new interfaces", () => {
  const STACK = `{ hosts: a, bond: { name: bond0, ports: [eth0, eth1] } },
    { hosts: a, bridge: { name: br0, ports: [bond0] } }, { hosts: all, vlan: { id: 30 }, network: 10.30.0.0/24 }`;

  it.each(Object.entries(LINK_HOSTS))("is proved for %s, although DNS settings move", (_, host) => {
    expect(planFor(host, STACK)).toEqual(["proved"]);
  });

  it("takes the host number from a VLAN's parent if nothing else decides", () => {
    const result = planChangeFile({
      a: interfacesOf(["eth0: address 10.0.0.2/24", "eth1: address 10.1.0.7/24"]),
      "change.yaml": "version: 1\nchanges: [{ hosts: a, link: eth1, vlan: { id: 5 }, network: 10.5.0.0/24 }]",
      "pointsman.yaml": `version: 1
name: one
hosts: { a: { os: debian, configuration: [{ ifupdown: a }] } }
segments: { lan: { ports: [{ host: a, link: eth1 }] } }`,
    });
    expect(typeof result === "string" ? result : result.change.after.tree?.read("a")).toContain(
      "10.5.0.7/24",
    );
  });

  it("is guarded if DNS settings also change", () => {
    const change = "{ hosts: a, bridge: { name: br0, ports: [eth0] }, dns: { servers: [10.0.0.54] } }";
    expect(planFor(LINK_HOSTS.netplan, change)).toEqual(["guarded"]);
  });

  it("is refused for RouterOS", () => {
    const files = { "a.rsc": "/ip address\nadd address=10.0.0.2/24 interface=eth0\n" };
    expect(() =>
      planFor({ format: "routeros", path: "a.rsc", files }, "{ hosts: a, vlan: { id: 30 } }"),
    ).toThrow("cannot change the interfaces");
  });
});
