import { describe, expect, it } from "vitest";
import { planChangeFile } from "./plan-change-file.js";

const netplan = (network: string) =>
  `network: { version: 2, ethernets: { eth0: { addresses: [${network}.5/24], routes: [{ to: default, via: ${network}.1 }] } } }\n`;

/** `a` and `far` are behind routers of which only the LAN side is known. */
function plan({
  far = "10.9.0",
  change = "gateway: 10.0.0.2",
  forwards = "default via 10.0.0.1",
  fleet = "",
}) {
  return planChangeFile({
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: ubuntu, configuration: [{ netplan: a.yaml }] }
  far: { os: ubuntu, configuration: [{ netplan: far.yaml }] }
  r1: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
  r2: { role: router, device: { links: { lan: [${far}.1/24] } } }
segments:
  here: { ports: [{ host: a, link: eth0 }, { host: r1, link: lan }] }
  there: { ports: [{ host: far, link: eth0 }, { host: r2, link: lan }] }
${fleet}
`,
    "a.yaml": netplan("10.0.0"),
    "far.yaml": netplan(far),
    "change.yaml": `version: 1\nchanges: [{ hosts: a, ${change} }]\n${forwards && `routers: { 10.0.0.2: { forwards: [${forwards}] } }`}\n`,
  });
}

describe("Unknown flows to another site", () => {
  it.each([
    ["the new gateway hands them to the old one", {}],
    [
      "the site is public and the new gateway leads to the internet",
      { far: "203.0.113", forwards: "default" },
    ],
    [
      "only a route to another network is added",
      { change: "routes: { add: [10.7.0.0/24 via 10.0.0.1] }", forwards: "" },
    ],
  ])("are a caveat if %s", (_, site) => {
    expect(plan(site)).toMatchObject({
      outcome: { kind: "proved" },
      caveats: expect.arrayContaining([
        { kind: "partly-read", message: expect.stringContaining("beyond `r1`") },
      ]),
    });
  });

  it.each([
    ["the site is private and the new gateway leads only to the internet", { forwards: "default" }],
    [
      "they alone get another route",
      { far: "203.0.113", change: "routes: { add: [203.0.113.5/32 via 10.0.0.2] }" },
    ],
    ["the host gets another address", { change: "renumber: { 10.0.0.5: 10.0.0.6 }", forwards: "" }],
    ["the operator works there", { fleet: "operator: far" }],
    ["a cluster spans both sites", { fleet: "clusters: { c: { servers: [a], agents: [far] } }" }],
    [
      "an invariant names them",
      { fleet: "invariants: [{ flow: { from: far, to: a }, expect: delivered, why: x }]" },
    ],
  ])("stop the plan if %s", (_, site) => {
    expect(plan(site)).toMatchObject({ outcome: { kind: "unknown" } });
  });
});
