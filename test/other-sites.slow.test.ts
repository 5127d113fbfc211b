import { describe, expect, it } from "vitest";
import { planChangeFile, planLiveChange } from "./builders/plan-change-file.js";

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
  ])("are a caveat if %s", (_, site) => {
    expect(plan(site)).toMatchObject({
      outcome: { kind: "proved" },
      caveats: expect.arrayContaining([
        {
          kind: "partly-read",
          message: expect.stringContaining("beyond `r1`"),
          notCovered: "traffic beyond `r1`, `r2`",
        },
      ]),
    });
  });

  it("are not mentioned if only a route to another network is added", () => {
    expect(plan({ change: "routes: { add: [10.7.0.0/24 via 10.0.0.1] }", forwards: "" })).toMatchObject({
      outcome: { kind: "proved" },
      caveats: [],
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

const UPLINK = "{ to: default, via: 10.0.0.1 }";

/** Files that change the gateway of `a` to the Linux router `g`, or away from it if it has a route into a `tunnel`. */
function withRouter({ far = "203.0.113", routes = UPLINK, rule = "", tunnel = "", mtu = 1500 }) {
  const tunnels = `, tunnels: { t0: { mode: gre, local: 10.0.0.2, remote: 10.0.0.1, routes: [{ to: ${tunnel}, via: 10.99.0.1, on-link: true }] } }`;
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: ubuntu, configuration: [{ netplan: a.yaml }] }
  g: { os: ubuntu, configuration: [{ netplan: g/etc/netplan/1.yaml }${rule && ", { netfilter: rules.v4 }"}] }
  r1: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
  r2: { role: router, device: { links: { lan: [${far}.1/24] } } }
  far: { os: ubuntu, configuration: [{ netplan: far.yaml }] }
segments:
  here: { ports: [{ host: a, link: eth0 }, { host: g, link: eth0 }, { host: r1, link: lan }] }
  there: { ports: [{ host: far, link: eth0 }, { host: r2, link: lan }] }
`,
    "a.yaml": netplan("10.0.0").replace("10.0.0.1", tunnel ? "10.0.0.2" : "10.0.0.1"),
    "far.yaml": netplan(far),
    "g/etc/netplan/1.yaml": `network: { version: 2, ethernets: { eth0: { mtu: ${mtu}, addresses: [10.0.0.2/24], routes: [${routes}] } }${tunnel && tunnels} }\n`,
    "g/etc/sysctl.conf": "net.ipv4.ip_forward=1\n",
    "rules.v4": `*filter\n:FORWARD ACCEPT [0:0]\n-A FORWARD ${rule} -j DROP\nCOMMIT\n`,
    "change.yaml": `version: 1\nchanges: [{ hosts: a, gateway: 10.0.0.${tunnel ? 1 : 2} }]\n`,
  };
}

describe("A new path to another site", () => {
  it.each(["203.0.113", "10.9.0"])("is proved if a plain router hands on the traffic to %s.5", (far) => {
    expect(planChangeFile(withRouter({ far }))).toMatchObject({ outcome: { kind: "proved" } });
  });

  it.each([
    ["its firewall drops the requests", { rule: "-d 203.0.113.5" }],
    ["its firewall sees only one direction", { far: "10.9.0", rule: "-m conntrack --ctstate INVALID" }],
    ["it ends in a blackhole route", { routes: `${UPLINK}, { to: 203.0.113.0/24, type: blackhole }` }],
    ["its router has a smaller MTU", { mtu: 1400 }],
    ["its router has no route", { routes: "" }],
    ["it bypasses the tunnel to a public address", { tunnel: "203.0.113.5/32" }],
    ["it bypasses the tunnel for all outside traffic", { routes: "", tunnel: "default" }],
  ])("is unknown if %s", (_, site) => {
    expect(planChangeFile(withRouter(site))).toMatchObject({ outcome: { kind: "unknown" } });
  });
});

it.each([
  ["files", planChangeFile],
  ["live hosts", planLiveChange],
])("From %s, a host must keep its route to a router that tunnels all outside traffic", (_, planFrom) => {
  const files = withRouter({ routes: "", tunnel: "default" });
  const result = planFrom({
    ...files,
    "pointsman.yaml": files["pointsman.yaml"].replace(/^ {2}(r2|far|there):.*\n/gm, ""),
    "a.yaml": files["a.yaml"].replace("default", "192.0.2.0/24"),
    "change.yaml": "version: 1\nchanges: [{ hosts: a, routes: { remove: [192.0.2.0/24] } }]\n",
  });
  expect(result).toMatchObject({ outcome: { kind: expect.stringMatching(/^(unknown|refused)$/) } });
});

describe("A device of which the fleet file states little", () => {
  const planBeside = (change: string) =>
    planChangeFile({
      "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ifupdown: interfaces }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], store: [10.1.0.1/24], wan: [] }, routes: { default: wan } } }
  nas: { device: { links: { lan: [10.1.0.5/24] }, forwards: false } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: gw, link: lan }] }
  store: { ports: [{ host: gw, link: store }, { host: nas, link: lan }] }
`,
      interfaces: `auto eth0
iface eth0 inet static
  address 10.0.0.5/24
  gateway 10.0.0.1
iface eth0 inet6 static
  address 2001:db8::5/64
`,
      "change.yaml": `version: 1\nchanges: [{ hosts: a, ${change} }]\n`,
    });

  it.each([
    "routes: { add: [10.77.0.0/16 via 10.0.0.1] }",
    "addresses: { add: [10.0.0.6/24] }",
    "addresses: { add: [fd00:7::5/64] }",
  ])("is not mentioned for `%s`", (change) => {
    const result = planBeside(change);
    expect(result).toMatchObject({ outcome: { kind: "proved" } });
    expect(result).not.toHaveProperty("file.notCovered");
  });

  it("stops a plan that affects the way to it", () => {
    expect(planBeside("mtu: 1400")).toMatchObject({ outcome: { kind: "unknown" } });
  });
});
