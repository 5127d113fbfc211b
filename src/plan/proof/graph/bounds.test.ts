import { describe, expect, it } from "vitest";
import { hostId, linkName, viewOf } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import {
  buildSnapshotWorld,
  buildWorld,
  evaluateFlow,
  type FlowKey,
  type World,
} from "#simulate/dataplane/index.js";
import { routedIpv6, withRules } from "../../../../test/builders/firewall-builder.js";
import { buildHost, buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { buildStaged, type StagedNetwork } from "../../../../test/builders/random-network.js";
import { A_TO_B, present, vary } from "../../../../test/builders/routed-variants.js";
import { type PhaseProblem, type PhaseProof, provePhase } from "../index.js";
import { openBounds } from "./bounds.js";
import { cross } from "./crossing.js";
import { buildStraightEvaluator } from "./straight-flows.js";

const SENDER: HostSketch = {
  links: { e0: { on: "near", addresses: ["10.0.0.1/24"] } },
  routes: ["default via 10.0.0.3"],
};
const TARGET: HostSketch = {
  links: { e0: { on: "far", addresses: ["10.9.0.9/24"] } },
  routes: ["default via 10.9.0.3"],
};
const FLOW = { from: hostId("h0"), to: ip("10.9.0.9") };

function router(addresses: readonly string[] = ["10.0.0.3/24"]): HostSketch {
  return {
    links: { e0: { on: "near", addresses }, e1: { on: "far", addresses: ["10.9.0.3/24"] } },
    sysctls: { ip_forward: 1 },
  };
}

/** All other flows are checked too, so that graphs are built. */
function prove(network: StagedNetwork, more: Partial<PhaseProblem> = {}): PhaseProof {
  return provePhase({
    ...network,
    demandOf: ({ from, to }) => (from === FLOW.from && to === FLOW.to ? "delivered" : "any"),
    labels: new Map(),
    maxWalks: 1e6,
    ...more,
  });
}

describe("A proof by graphs", () => {
  it("distinguishes gateway stages that route the same if only one has the next hop's address", () => {
    const gateway = [router(["10.0.0.2/24", "10.0.0.3/24"]), router(["10.0.0.2/24"])];
    expect(prove(buildStaged([[SENDER], gateway, [TARGET]]))).toMatchObject({
      kind: "hazard",
      witness: { flow: FLOW, verdict: "lost", stages: [{ host: "h1", stage: 1 }] },
    });
  });

  it("finds the state in which both gateways have given up the address that they shared", () => {
    const gateway = (last: number): readonly HostSketch[] =>
      [["10.0.0.3/24"], []].map((shared) => ({
        links: {
          e0: { on: "near", addresses: [`10.0.0.${last}/24`, ...shared] },
          e1: { on: "far", addresses: [`10.9.0.${last}/24`] },
        },
        sysctls: { ip_forward: 1 },
      }));
    const target = { ...TARGET, routes: ["default via 10.9.0.4"] };
    const proof = prove(buildStaged([[SENDER], gateway(4), gateway(5), [target]]));
    expect(proof).toMatchObject({ kind: "hazard", witness: { flow: FLOW, verdict: "lost" } });
    const stages = proof.kind === "hazard" ? proof.witness.stages : [];
    expect(stages.map(({ host, stage }) => `${host} ${stage}`).sort()).toEqual(["h1 1", "h2 1"]);
  });

  it("lists no verdict for which request and reply would have to meet one host in two stages", () => {
    const closed = { ...router(), routes: ["blackhole 10.9.0.9/32", "blackhole 10.0.0.1/32"] };
    const network = buildStaged([[SENDER], [router(), closed], [TARGET]]);
    const proof = prove(network, { demandOf: () => "free" });
    expect(proof.kind === "proved" && proof.lookup(FLOW)?.verdicts).toEqual(["delivered", "lost"]);
  });

  it("finds full-size packets lost if the router before a low-MTU link has no route back to their sender", () => {
    const narrow = (end: number) => ({ on: "narrow", addresses: [`10.5.0.${end}/24`], mtu: 1400 });
    const sysctls = { ip_forward: 1 };
    const first = {
      links: { e0: { on: "near", addresses: ["10.0.0.4/24"] }, e1: narrow(1) },
      routes: ["10.9.0.0/24 via 10.5.0.2", "blackhole 10.0.0.1/32"],
      sysctls,
    };
    const second = { links: { e0: narrow(2), e1: { on: "far", addresses: ["10.9.0.4/24"] } }, sysctls };
    // Replies go by `router`, so only the ICMP error needs the route.
    const network = buildStaged([
      [{ ...SENDER, routes: ["default via 10.0.0.4"] }],
      [first],
      [second],
      [router()],
      [TARGET],
    ]);
    expect(prove(network, { isSized: true })).toMatchObject({
      kind: "hazard",
      witness: { flow: { ...FLOW, size: "full" }, verdict: "lost" },
    });
  });

  it("does not treat a connection as a ping", () => {
    const network = buildStaged([
      [SENDER],
      [router()],
      [{ ...TARGET, sysctls: { icmp_echo_ignore_all: 1 } }],
    ]);
    const proof = prove(network, {
      demandOf: () => "free",
      connectionsOf: () => [{ port: { protocol: "tcp", number: 6443 } }],
    });
    const flows = [FLOW, { ...FLOW, port: { protocol: "tcp", number: 6443 } } as const];
    expect(flows.map((flow) => proof.kind === "proved" && proof.lookup(flow)?.verdicts)).toEqual([
      ["lost-reply"],
      ["delivered"],
    ]);
  });

  it.each(["rp_filter", "arp_filter"])(
    "detects that a route in the next phase makes a host with `%s` ignore its gateway's ARP",
    (name) => {
      const sketch: HostSketch = {
        links: {
          ...TARGET.links,
          e1: { on: "side", addresses: ["10.8.0.9/24"] },
        },
        routes: ["default via 10.9.0.3"],
        sysctls: { [`conf.e0.${name}`]: 1 },
      };
      const network = buildStaged([[SENDER], [router()], [sketch]]);
      const stray = buildHost("h2", { ...sketch, routes: ["10.9.0.3/32 dev e1"] }).routes.slice(-1);
      const hosts = network.hosts.map(({ id, stages }) => ({
        id,
        stages:
          id === "h2" ? stages.map((host) => ({ ...host, routes: [...host.routes, ...stray] })) : stages,
      }));
      expect([prove(network).kind, prove({ ...network, hosts }).kind]).toEqual(["proved", "hazard"]);
    },
  );
});

describe("The over-approximation of a full-size flow into a 1500-byte link", () => {
  it.each([
    [1504, "delivered"],
    [1505, "lost"],
  ])("has only its walk's verdict if all other links have MTU %i: %s", (mtu, verdict) => {
    const wide = (on: string, address: string) => ({ on, addresses: [address], mtu });
    const { hosts, segments } = buildStaged([
      [{ ...SENDER, links: { e0: wide("near", "10.0.0.1/24") } }],
      [{ ...router(), links: { ...router().links, e1: wide("far", "10.9.0.3/24") } }],
      [{ ...TARGET, links: { e0: wide("far", "10.9.0.9/24") } }],
    ]);
    const [world, key] = [buildWorld(hosts, segments), { host: 0, to: FLOW.to, size: "full" } as const];
    expect(evaluateFlow(world, key, false).verdicts).toEqual([verdict]);
    expect(openBounds({ world, hosts }, segments)?.of(key)?.verdicts).toEqual([verdict]);
  });
});

describe("A hop over a bridge to a host that answers no ARP, but may already have been learnt", () => {
  it("is followed by graphs only if no rules can see the frame", () => {
    const mac = "02:00:00:00:09:01";
    const sketch = {
      a: SENDER,
      b: { links: { e0: { on: "far", addresses: ["10.0.0.3/24"] } }, sysctls: { "conf.e0.arp_ignore": 8 } },
      s: {
        links: {
          br0: { type: { kind: "bridge", isVlanAware: false } as const, mac },
          e0: { on: "near", master: "br0", mac },
          e1: { on: "far", master: "br0", mac },
        },
      },
    };
    const handing = { host: 0, link: linkName("e0"), nextHop: ip("10.0.0.3"), source: ip("10.0.0.1") };
    const [open, filtered] = [buildSnapshot(sketch), withRules(sketch, { s: ["-P FORWARD DROP"] })].map(
      (snapshot) => cross(buildSnapshotWorld(snapshot), handing),
    );
    expect(open).toMatchObject({ isOdd: false, mayBeLost: true, landings: [{ host: 1, link: "e0" }] });
    expect(filtered?.isOdd).toBe(true);
  });
});

describe("A flow of one state that is read from graphs", () => {
  it("is unknown, as in its walk, if only an incoming link's MTU is too low for a small packet", () => {
    const narrow = { links: { e0: { on: "near", addresses: ["10.0.0.3/24"], mtu: 68 } } };
    const { hosts, segments } = buildStaged([[SENDER], [narrow], [TARGET]]);
    const [world, key] = [buildWorld(hosts, segments), { host: 0, to: FLOW.to }];
    const flows = [buildStraightEvaluator(world, segments)(key), evaluateFlow(world, key, true)];
    expect(flows.map(({ verdict }) => verdict)).toEqual(["unknown", "unknown"]);
  });
});

describe("openBounds", () => {
  it.each<Partial<World>>([{ proxies: [4] }, { partlyRead: [4] }, { layer2Varying: [4] }])(
    "opens no graphs for a world with %j",
    (traits) => {
      const { world, hosts, segments } = vary("");
      expect(openBounds({ world: { ...world, ...traits }, hosts }, segments)).toBeNull();
    },
  );

  it("opens no graphs for IPv6", () => {
    const { hosts: all, segments } = routedIpv6({});
    const hosts = [...all.values()].map((host) => ({ id: host.id, stages: [viewOf(host, IPV6)] }));
    expect(openBounds({ world: buildWorld(hosts, segments), hosts }, segments)).toBeNull();
  });

  it("shares graphs between worlds that fit, and answers for each in any order", () => {
    const { segments } = vary("");
    const all = ["", "r: route blackhole B", "x: -P INPUT DROP"].map((text) =>
      present(openBounds(vary(text), segments)),
    );
    const graphs = all.map((bounds) => bounds.enter());
    expect(graphs.map((one) => graphs.indexOf(one))).toEqual([0, 0, 2]);
    expect([0, 1, 2, 0].map((at) => all[at]?.of(A_TO_B)?.verdicts).join()).toBe(
      "delivered,lost,delivered,delivered",
    );
  });

  it.each<Partial<FlowKey>>([
    { host: -1 },
    { pod: ip("10.42.0.2") },
    { size: "full", keptMtus: { from: 1400, to: 1400 } },
  ])("has no answer for a flow with %j", (more) => {
    const view = vary("");
    expect(openBounds(view, view.segments)?.of({ ...A_TO_B, ...more })).toBeNull();
  });
});
