import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import type { Files } from "../../../test/builders/plan-files.js";

const UPLINK = "config interface 'wan'\n option device 'eth0'\n option proto 'static'\n";
const ROUTER = `config interface 'lan'\n option device 'eth1'\n option proto 'static'\n option ipaddr '10.7.0.1/16'
${UPLINK} option ipaddr '203.0.113.2/30'\n option gateway '203.0.113.1'\n`;
const VPN =
  "config route\n option interface 'lan'\n option target '10.9.0.0/16'\n option gateway '10.7.0.9'\n";
const READ = "{ role: router, os: openwrt, configuration: [{ uci: network }] }";
const DESCRIBED = "{ role: router, device: { links: { eth1: [10.7.0.1/16] } } }";

interface Home {
  /** The current router. */
  readonly old?: string;
  /** More lines below `hosts`, and more ports. */
  readonly hosts?: string;
  readonly ports?: string;
  readonly network?: string;
  readonly link?: string;
  readonly changes?: string;
}

/** Two nodes that get a new gateway, and the declaration of that gateway. */
function home(routers: string, given: Home = {}): Files {
  const { old = READ, hosts = "", ports = "", network = ROUTER } = given;
  const { changes = "[{ hosts: role=node, gateway: 10.7.0.2 }]" } = given;
  const node = (n: number): string =>
    `network: { version: 2, ethernets: { eth0: { addresses: [10.7.0.1${n}/16], routes: [{ to: default, via: 10.7.0.1 }] } } }\n`;
  return {
    "pointsman.yaml": `version: 1
name: home
hosts:
  n1: { role: node, os: ubuntu, configuration: [{ netplan: n1.yaml }] }
  n2: { role: node, os: ubuntu, configuration: [{ netplan: n2.yaml }] }
  gw: ${old}
${hosts}segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: eth1 }${ports}] }
`,
    ...{ "n1.yaml": node(1), "n2.yaml": node(2), network },
    "change.yaml": `version: 1\nchanges: ${changes}\n${routers === "" ? "" : `routers:\n  ${routers}\n`}`,
  };
}

function planned(result: PlanResult | string): PlanResult {
  if (typeof result === "string") throw new Error(result);
  return result;
}

const lostFlows = ({ outcome }: PlanResult): readonly string[] =>
  outcome.kind === "refused" ? outcome.broken.map(({ from, to, why }) => `${from} ${to}: ${why}`) : [];

const STATED = "10.7.0.2: { forwards: default }";
const OLD_UPLINK = {
  kind: "outside",
  notCovered: expect.any(String),
  message: expect.stringContaining("`n2` to `203.0.113.2` (`gw`)"),
};
const ROUTE = ["ip route replace default via 10.7.0.2 dev eth0 proto static"];

describe("a change file that states what a second router forwards", () => {
  it.each([
    ["its files", {}, [OLD_UPLINK]],
    ["its address alone", { old: DESCRIBED }, []],
  ])("has a proved plan with no caveat about it if %s describe the first router", (_, given, caveats) => {
    const result = planned(planChangeFile(home(STATED, given)));
    if (result.file === null) throw new Error(JSON.stringify(result.outcome));
    expect(
      result.file.phases
        .flatMap(({ steps }) => steps)
        .map(({ operations }) => operations.map(({ command }) => command)),
    ).toEqual([ROUTE, ROUTE]);
    expect(result.caveats).toEqual(caveats);
    expect(result.assumptions).toContainEqual(
      expect.stringMatching(/^`10\.7\.0\.2` forwards `default` .* in `.*change\.yaml:4:3`/),
    );
    const read = parsePlanFile(renderPlanFile(result.file), "plan.json");
    expect(read.ok && reprovePlan(read.value).kind).toBe("proved");
  });

  it("has the caveat as long as nothing is stated", () => {
    const { caveats } = planned(planChangeFile(home("", { old: DESCRIBED })));
    expect(caveats.map(({ kind }) => kind)).toEqual(["outside"]);
  });

  it("is planned from live state, in which that router does not appear", () => {
    const result = planned(planLiveChange(home(STATED, { old: DESCRIBED }), ["gw"]));
    expect([result.outcome.kind, result.caveats]).toEqual(["proved", []]);
  });
});

describe("a change to a gateway address that no host has", () => {
  it("gets the advice to assign that address, not to allow flows to break", () => {
    const { outcome, wayOut } = planned(planChangeFile(home("")));
    expect(outcome).toMatchObject({
      kind: "refused",
      findings: [
        {
          rule: "next-hop-unowned",
          wayOut: expect.stringMatching(/add it to the router.*`routers:`/),
        },
      ],
    });
    expect(wayOut).toBeNull();
  });
});

describe("traffic that the second router is not declared to forward", () => {
  const kindOf = (files: Files): string => planned(planChangeFile(files)).outcome.kind;

  it("is lost: a network that only the first one has a route for", () => {
    const network = `${ROUTER}${VPN}`;
    const refused = planned(planChangeFile(home(STATED, { network })));
    expect(lostFlows(refused)).toEqual(
      ["n1", "n2"].map(
        (host) =>
          `${host} 10.9.0.0/16: \`10.7.0.2\` is not known to forward \`10.9.0.0/16\`, which is now routed via \`gw\``,
      ),
    );
    expect(refused.wayOut).toContain("{ flow: { from: n1, to: 10.9.0.0/16 }, expect: free,");
    expect(kindOf(home("10.7.0.2: { forwards: [default, 10.9.0.0/16] }", { network }))).toBe("proved");
  });

  it("needs no declaration for a different address of the same router", () => {
    const links = "{ eth1: [10.7.0.1/16, 10.7.0.2/16], wan: [203.0.113.2/30] }";
    const old = `{ role: router, device: { links: ${links}, routes: { default: 203.0.113.1 } } }`;
    const changes = "[{ hosts: n1, routes: { add: [10.20.0.0/16 via 10.7.0.2] } }]";
    expect(kindOf(home("", { old, changes }))).toBe("proved");
  });

  it("needs no declaration for a router that moves with its subnet", () => {
    const links = "{ eth1: [10.7.0.1/16], wan: [203.0.113.2/30] }";
    const old = `{ role: router, device: { links: ${links}, routes: { default: 203.0.113.1 } } }`;
    const changes = "[{ hosts: all, renumber: { from: 10.7.0.0/16, to: 10.8.0.0/16 } }]";
    const files = home("", { old, changes });
    const routed = files["n1.yaml"]?.replace("routes: [", "$&{ to: 10.20.0.0/16, via: 10.7.0.1 }, ") ?? "";
    expect(kindOf({ ...files, "n1.yaml": routed })).toBe("proved");
  });

  it("is not declared at all by a router's routes of the other family", () => {
    const device = '{ links: { eth1: [10.7.0.2/16, "fd00:7::2/64"] }, routes: { default: 10.7.0.1 } }';
    const files = home("", {
      old: '{ role: router, device: { links: { eth1: [10.7.0.1/16, "fd00:7::1/64"] } } }',
      hosts: `  second: { role: router, device: ${device} }\n`,
      ports: ", { host: second, link: eth1 }",
      changes: '[{ hosts: n1, gateway6: "fd00:7::2" }]',
    });
    const dual = files["n1.yaml"]
      ?.replace("addresses: [", '$&"fd00:7::11/64", ')
      .replace("routes: [", '$&{ to: "::/0", via: "fd00:7::1" }, ');
    expect(kindOf({ ...files, "n1.yaml": dual ?? "" })).toBe("proved");
  });

  it.each([
    ["fe80::5054:ff:fe00:1", "fd00:7::1", "proved"],
    ["fe80::5054:ff:fe00:1", "fd00:7::2", "refused"],
    ["fd00:7::1", "fe80::5054:ff:fe00:1", "proved"],
    ["fd00:7::1", "fe80::5054:ff:fe00:2", "refused"],
  ])("follows the owner of an unlisted link-local address: from %s to %s is %s", (from, to, kind) => {
    const router = (n: number): string =>
      `{ role: router, macs: { eth1: "52:54:00:00:00:0${n}" }, device: { links: { eth1: [10.7.0.${n}/16, "fd00:7::${n}/64"], wan: ["2001:db8:${n}::2/64"] }, routes: { "::/0": "2001:db8:${n}::1" } } }`;
    const files = home("", {
      ...{ old: router(1), hosts: `  gw2: ${router(2)}\n`, ports: ", { host: gw2, link: eth1 }" },
      changes: `[{ hosts: n1, routes: { add: ["fd00:20::/56 via ${to}"] } }]`,
    });
    const n1 = `network: { version: 2, ethernets: { eth0: { addresses: ["fd00:7::11/64"], routes: [{ to: "fd00:20::/48", via: "${from}" }] } } }\n`;
    expect(kindOf({ ...files, "n1.yaml": n1 })).toBe(kind);
  });

  it("is lost: the internet, which no invariant is offered for", () => {
    const refused = planned(planChangeFile(home("10.7.0.2: { forwards: 10.9.0.0/16 }")));
    expect(lostFlows(refused)).toHaveLength(2);
    expect(refused.wayOut).toBeNull();
  });

  it.each([
    ["10.9.0.0/16", "refused"],
    ["10.20.0.0/16", "proved"],
    ["198.51.99.0/24", "proved"],
  ])("is lost only if the network has its own route now: a node's new route to %s is %s", (to, kind) => {
    const given = {
      network: ROUTER + VPN,
      changes: `[{ hosts: n1, routes: { add: [${to} via 10.7.0.2] } }]`,
    };
    expect(kindOf(home(STATED, given))).toBe(kind);
    expect(kindOf(home("10.7.0.2: { forwards: 10.0.0.0/8 }", given))).toBe("proved");
  });

  it("is lost: a host of the fleet behind the first one, unless its next hop is stated", () => {
    const behind = {
      old: "{ role: router, device: { links: { eth1: [10.7.0.1/16], dmz: [10.9.0.1/24] }, routes: { default: eth1 } } }",
      hosts: "  nas: { device: { links: { lan: [10.9.0.9/24] }, routes: { default: 10.9.0.1 } } }\n",
      ports: "] }\n  dmz: { ports: [{ host: gw, link: dmz }, { host: nas, link: lan }",
    };
    expect(kindOf(home(STATED, behind))).toBe("refused");
    expect(kindOf(home("10.7.0.2: { forwards: [default, 10.9.0.0/24 via 10.7.0.1] }", behind))).toBe(
      "proved",
    );
  });
});

describe("a declared router", () => {
  it("is the fleet's router with that address, if any, and gets its missing routes", () => {
    const second = (facts: string, changes?: string): Home => ({
      hosts: `  gw2: { role: router, device: { links: { lan: [10.7.0.2/16], wan: [] }${facts} } }\n`,
      ports: ", { host: gw2, link: lan }",
      ...(changes === undefined ? {} : { changes }),
    });
    for (const facts of ["", ", routes: { default: wan }"]) {
      const result = planned(planChangeFile(home(STATED, second(facts))));
      expect([result.outcome.kind, result.caveats]).toEqual(["proved", [OLD_UPLINK]]);
      expect([...result.change.before.snapshot.hosts.keys()]).toEqual(["n1", "n2", "gw", "gw2"]);
    }
    const route = "[{ hosts: role=node, routes: { add: [10.20.0.0/16 via 10.7.0.2] } }]";
    const given = {
      ...second(", routes: { default: wan }", route),
      network: ROUTER + VPN.replace("10.9.", "10.20."),
    };
    expect(planned(planChangeFile(home("", given))).outcome.kind).toBe("refused");
    expect(planned(planChangeFile(home("10.7.0.2: { forwards: 10.20.0.0/16 }", given))).outcome.kind).toBe(
      "proved",
    );
  });

  it("cannot have a different next hop from the one in the fleet file", () => {
    const hosts =
      "  gw2: { role: router, device: { links: { lan: [10.7.0.2/16] }, routes: { 10.9.0.0/16: 10.7.0.9 } } }\n";
    const routers = "10.7.0.2: { forwards: [default, 10.9.0.0/16 via 10.7.0.8] }";
    expect(planChangeFile(home(routers, { hosts, ports: ", { host: gw2, link: lan }" }))).toBe(
      "change.yaml:4:3 The next hop for `10.9.0.0/16` conflicts with the `routes` of `gw2` in the fleet file. Remove it here, or update the fleet file.",
    );
  });

  it("is attached to the VLAN of the hosts that route through it", () => {
    const vlan = (n: number): string =>
      `network: { version: 2, ethernets: { eth0: {} }, vlans: { lan7: { id: 7, link: eth0, addresses: [10.7.0.1${n}/16], routes: [{ to: default, via: 10.7.0.1 }] } } }\n`;
    const tagged =
      "config interface 'lan'\n option device 'eth1.7'\n option proto 'static'\n option ipaddr '10.7.0.1/16'\n";
    const files = { ...home(STATED, { network: tagged }), "n1.yaml": vlan(1), "n2.yaml": vlan(2) };
    expect(planned(planChangeFile(files)).outcome.kind).toBe("proved");
  });

  it("is not said to be outside a subnet that only a lease would show", () => {
    const changes = "[{ hosts: n1, routes: { add: [10.9.0.0/16 via 10.8.0.2] } }]";
    const files = home("10.8.0.2: { forwards: 10.9.0.0/16 }", { changes });
    const leased = { ...files, "n1.yaml": "network: { version: 2, ethernets: { eth0: { dhcp4: true } } }\n" };
    expect(planChangeFile(leased)).toMatch(
      /subnet of the router `10.8.0.2` is not known: `eth0` on `n1` gets its address from a lease/,
    );
  });

  it("needs a prefix length if no host's subnet contains it", () => {
    const changes = "[{ hosts: role=node, gateway: 10.0.0.1, onlink: true }]";
    expect(planChangeFile(home("10.0.0.1: { forwards: default }", { changes }))).toBe(
      "change.yaml:4:3 The router `10.0.0.1` is outside the subnets of the hosts that use it. Add the router's prefix length, for example `10.0.0.1/24`.",
    );
    const stated = home("10.0.0.1/8: { forwards: default }", { changes });
    expect(planned(planChangeFile(stated)).outcome.kind).toBe("proved");
  });

  it.each([
    [
      "10.7.0.3: { forwards: default }",
      "No host uses the router `10.7.0.3` after the change. Next hops in use: `10.7.0.2`, `203.0.113.1`. Fix the address, or remove it from `routers`.",
    ],
    [
      "10.7.0.1: { forwards: default }",
      "`10.7.0.1` belongs to `gw`, but `routers` is only for routers without a login. Remove it from `routers`. The routes of `gw` are read from the host itself.",
    ],
  ])("is refused as `%s`", (routers, expected) => {
    expect(planChangeFile(home(routers))).toBe(`change.yaml:4:3 ${expected}`);
  });

  it("is refused if the fleet file does not specify the wiring", () => {
    const files = home(STATED);
    const fleet = (files["pointsman.yaml"] ?? "").replace(/segments:.*/s, "");
    expect(planChangeFile({ ...files, "pointsman.yaml": fleet })).toMatch(
      /^change.yaml:4:3 .*on any segment/,
    );
  });
});
