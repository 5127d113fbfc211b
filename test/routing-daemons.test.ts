import { describe, expect, it } from "vitest";
import { planChangeFile, planLiveChange } from "./builders/plan-change-file.js";
import { checkFiles, type Files, planFiles } from "./builders/plan-files.js";
import { evaluate, stanza } from "./rule-files/fleets.js";

const BGP = "router bgp 65000\n neighbor 10.0.0.2 remote-as 65001\n";

const FLEET = `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ifupdown: a }, { routing: frr.conf }] }
  b: { os: debian, configuration: [{ ifupdown: b }] }
  r: { role: router, device: { links: { lan: [10.0.0.9/24], far: [10.9.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: r, link: lan }] }
`;

function hosts(daemon: string, folder = ""): Files {
  return {
    [`${folder}a`]: stanza("eth0", "10.0.0.1"),
    [`${folder}b`]: stanza("eth0", "10.0.0.2"),
    [`${folder}frr.conf`]: daemon,
  };
}

describe("A host with a routing daemon", () => {
  it.each([
    [BGP, "unknown"],
    ["hostname a\n", "lost"],
  ])("and %j reaches a network that its files have no route for: %s", (daemon, verdict) => {
    const flows = { "a 10.9.0.1": verdict, "b 10.0.0.9": "delivered" };
    expect(evaluate({ "pointsman.yaml": FLEET, ...hosts(daemon) }, flows)).toEqual(flows);
  });

  it("gets a proved plan only from a snapshot", () => {
    const change = "version: 1\nchanges: [{ hosts: [a], gateway: 10.0.0.9 }]\n";
    const files = { "pointsman.yaml": FLEET, ...hosts(BGP), "change.yaml": change };
    expect(planChangeFile(files)).toMatchObject({ outcome: { kind: "unknown" } });
    expect(planLiveChange(files)).toMatchObject({ outcome: { kind: "proved" } });
  });

  it("is warned of a neighbour's address that goes away", () => {
    const change = "version: 1\nchanges: [{ hosts: [b], renumber: { from: 10.0.0.2, to: 10.0.0.7 } }]\n";
    const result = planLiveChange({ "pointsman.yaml": FLEET, ...hosts(BGP), "change.yaml": change });
    const places = typeof result === "string" ? [] : result.caveats.flatMap(({ pins }) => pins?.places ?? []);
    expect(places).toMatchObject([{ place: expect.stringMatching(/frr\.conf$/), line: 2 }]);
  });

  it.each([
    ["node-ip: 10.0.0.77", BGP, ["node-ip-ambiguous"]],
    ["flannel-iface: eht0", BGP, ["flannel-link-ambiguous"]],
    ["node-ip: 10.0.0.77", `${BGP}interface lo\n ip address 10.0.0.77/32\n`, []],
  ])("has the errors of k3s's `%s`, unless the daemon sets addresses: %j", (setting, daemon, rules) => {
    const fleet = `${FLEET.replace("{ routing", "{ k3s: config.yaml }, { routing")}clusters: { c: { servers: [a] } }\n`;
    const a = `${stanza("eth0", "10.0.0.1")}  gateway 10.0.0.9\n`;
    const { findings } = checkFiles({ "pointsman.yaml": fleet, "config.yaml": setting, ...hosts(daemon), a });
    expect(findings.flatMap(({ severity, rule }) => (severity === "error" ? rule : []))).toEqual(rules);
  });

  it("may get a comment in the daemon's file", () => {
    const files = { "pointsman.yaml": FLEET, ...hosts(BGP, "before/"), ...hosts(`${BGP}! note\n`, "after/") };
    expect(planFiles(files).outcome.kind).toBe("nothing-to-do");
  });

  it.each([false, true])("gets no plan for an edit of the daemon's file (guarded: %s)", (isGuarded) => {
    const after = hosts(BGP.replace("65001", "65002"), "after/");
    const files = { "pointsman.yaml": FLEET, ...hosts(BGP, "before/"), ...after };
    expect(planFiles(files, "auto", isGuarded).outcome.kind).toBe("unknown");
  });
});
