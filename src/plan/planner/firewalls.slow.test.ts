import { describe, expect, it } from "vitest";
import { plan } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { hostId, mapHosts, type Snapshot } from "#model/index.js";
import { buildPlanFile, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { type RulesSketch, twoRouters, withRules } from "../../../test/builders/firewall-builder.js";
import type { HostSketch, SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { planBetween } from "../../../test/builders/proved-plan.js";
import { findPlan } from "./find-plan.js";

/** Both endpoints are nodes, and move from router `r` to `s`. */
function move(rules: Readonly<Record<string, RulesSketch>>) {
  const [before, after] = [
    withRules(twoRouters("r", "r", { cni0: {} }), rules),
    withRules(twoRouters("s", "s", { cni0: {} }), rules),
  ];
  return {
    before,
    after,
    outcome: findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"], helpers: [] }),
  };
}

describe("A change that leads flows through another host", () => {
  it("is refused with the rule if its FORWARD drops them", () => {
    const rule = expect.stringContaining(
      "s: the policy DROP of `FORWARD` (table filter, s/iptables-nft.txt:2)",
    );
    expect(move({ s: ["-P FORWARD DROP"] }).outcome).toMatchObject({
      kind: "refused",
      broken: expect.arrayContaining([expect.objectContaining({ from: "a", to: "10.0.2.2", rule })]),
    });
  });

  it.each([7443, 8443])("is refused if it drops %i, where the API or its load balancer listens", (number) => {
    const components = [
      { name: "kube-apiserver", state: "running", port: 7443, endpointPort: 8443 },
    ] as const;
    const serve = (end: Snapshot): Snapshot =>
      mapHosts(end, (host) => (host.id === "b" ? { ...host, components, listening: [7443, 8443] } : host));
    const ends = move({ s: [`-A FORWARD -i e0 -p tcp --dport ${number} -j DROP`] });
    const [before, after] = [serve(ends.before), serve(ends.after)];
    expect(ends.outcome.kind).toBe("proved");
    expect(findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] })).toMatchObject({
      kind: "refused",
      broken: [{ from: "a", port: { number } }],
    });
    expect(renderSnapshot(before).get("hosts/b/components.json")).toContain(String(number));
  });

  it("is refused if only a port of the cluster is dropped", () => {
    const port = { protocol: "tcp", number: 2380 };
    expect(move({ s: ["-A FORWARD -i e0 -p tcp --dport 2380 -j DROP"] }).outcome).toMatchObject({
      kind: "refused",
      broken: [{ from: "a", to: "10.0.2.2", port }],
    });
  });

  it("is refused if only what leaves the fleet is dropped", () => {
    expect(move({ s: ["-t raw -A PREROUTING -i e0 ! -d 10.0.0.0/16 -j DROP"] }).outcome).toMatchObject({
      kind: "refused",
      broken: [{ from: "a", why: expect.stringContaining("rule drops") }],
    });
  });

  it("has no order if both routers drop connections that they see in only one direction", () => {
    const rules = ["-A FORWARD -p tcp -m conntrack --ctstate INVALID -j DROP"];
    expect(move({ r: rules, s: rules }).outcome.kind).toBe("impossible");
  });

  it.each<[string, RulesSketch]>([
    ["were not read", { "iptables-legacy.txt": null }],
    ["are not understood", ["-A FORWARD -m geoip -j DROP"]],
  ])("is not proved if its rules %s", (_, s) => {
    expect(move({ s }).outcome.kind).toBe("unknown");
  });

  it("names what is missing if its rules were not read", () => {
    const said = (s: RulesSketch): string => JSON.stringify(move({ s }).outcome);
    expect(said({ "iptables-legacy.txt": null })).toMatch(/its rules were not read \([^)]*iptables-legacy/);
    expect(said(["-A FORWARD -m geoip -j DROP"])).not.toContain("its rules were not read");
  });

  it("is proved through rules that accept them, and again from its file, which stores each line once", () => {
    const rules = ["-P FORWARD DROP", "-A FORWARD -s 10.0.0.0/16 -j ACCEPT"];
    const { outcome, ...ends } = move({ r: rules, s: rules });
    if (outcome.kind !== "proved") throw new Error(outcome.kind);
    const text = renderPlanFile(
      buildPlanFile(outcome, { ...ends, version: "", fleet: null, from: "", to: "", assumptions: [] }),
    );
    const again = (written: string): string => {
      const read = parsePlanFile(written, "plan.json");
      return read.ok ? reprovePlan(read.value).kind : read.error.message;
    };
    expect(text.split("-A FORWARD")).toHaveLength(2);
    expect([again(text), again(text.replace("/16 -j ACCEPT", "/16 -j DROP"))]).toEqual(["proved", "refuted"]);
    expect(again(text.replace('"0+', '"90+'))).toContain("missing lines");
  });
});

it("A plan that rests on a rule which is not understood says so under its headline", () => {
  const rules = { b: ["-A INPUT -s 10.0.1.2 -m geoip -j DROP"] };
  const file = planBetween(withRules(twoRouters("r"), rules), withRules(twoRouters("s"), rules));
  expect(file?.caveats).toContainEqual({
    kind: "packet-filter",
    message: expect.stringContaining("`-m geoip` is not modelled"),
    notCovered: "some firewall rules on `b`",
  });
});

describe("What pods need", () => {
  const nodes = (router: "r" | "s"): SnapshotSketch => {
    const { a, b, r, s } = twoRouters(router);
    const node = (own: HostSketch | undefined, side: number): HostSketch => ({
      ...own,
      sysctls: { ip_forward: 1 },
      links: {
        ...own?.links,
        cni0: { type: { kind: "bridge", isVlanAware: false }, addresses: [`10.42.${side}.1/24`] },
      },
    });
    const routes = [1, 2].map((side) => `10.42.${side}.0/24 via 10.0.${side}.2`);
    return { a: node(a, 1), b: node(b, 2), r: { ...r, routes }, s: { ...s, routes } };
  };

  it.each([
    ["-d 10.42.0.0/16 -j DROP", "refused"],
    ["-d 10.42.0.0/16 -j NFQUEUE", "unknown"],
    ["--dport 6443 -j DROP", "refused"],
    ["--dport 25 -j DROP", "proved"],
  ])("is kept by a plan: past `%s` it is %s", (rule, kind) => {
    const rules = { s: [`-A FORWARD -p tcp -s 10.42.0.0/16 ${rule}`] };
    const ends = { before: withRules(nodes("r"), rules), after: withRules(nodes("s"), rules) };
    expect(findPlan({ ...ends, clusters: [], invariants: [], strategies: ["live"] }).kind).toBe(kind);
  });
});

it("The operator's SSH is kept by a plan", () => {
  const { outcome, ...ends } = move({ s: ["-A FORWARD -p tcp --dport 22 -j DROP"] });
  const withOperator = findPlan({
    ...ends,
    operator: hostId("a"),
    clusters: [],
    invariants: [],
    strategies: ["live"],
  });
  expect([outcome.kind, withOperator.kind]).toEqual(["proved", "refused"]);
});

it("A target whose own rules drop the rerouted traffic has no plan", () => {
  const folders = {
    now: withRules(twoRouters("r"), {}),
    wanted: withRules(twoRouters("s"), { s: ["-P FORWARD DROP"] }),
  };
  const files = Object.entries(folders).flatMap(([name, snapshot]) =>
    [...renderSnapshot(snapshot)].map(([path, text]) => [`${name}/${path}`, text] as const),
  );
  const made = withFiles(Object.fromEntries(files), (folder) => {
    const at = (name: string) => ({ kind: "snapshot", directory: `${folder}/${name}` }) as const;
    return plan({
      from: at("now"),
      to: at("wanted"),
      names: { from: "", to: "" },
      strategy: "live",
      version: "",
    });
  });
  expect(made.ok && made.value.outcome).toMatchObject({
    kind: "refused",
    broken: expect.arrayContaining([
      expect.objectContaining({ rule: expect.stringContaining("the policy DROP of `FORWARD`") }),
    ]),
  });
});
