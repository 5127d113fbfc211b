import { describe, expect, it } from "vitest";
import { hostId, type Snapshot, UNSTATED_WAY } from "#model/index.js";
import type { ClientInUse, PlanFile } from "#plan/file/index.js";
import { type RulesSketch, withRules } from "../../../test/builders/firewall-builder.js";
import type { HostSketch, SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { planWith } from "../../../test/run/run-parts.js";
import { checkClients } from "./check-clients.js";

const node = (last: number, ...routes: readonly string[]): HostSketch => ({
  links: { e0: { on: "lan", addresses: [`10.0.0.${last}/24`] } },
  routes: ["default via 10.0.0.1", ...routes],
});
const SITE: SnapshotSketch = { a: node(2), b: node(3) };
const GATEWAY = { e0: { on: "lan", addresses: ["10.0.0.1/24"] } };

const from = (client: string, number: number): ClientInUse => ({
  host: "a",
  client,
  server: "10.0.0.2",
  port: { protocol: "tcp", number },
  ...(number === 22 && { wayIn: "recorded" }),
});
const CLIENTS = [from("192.168.9.5", 22), from("192.168.9.5", 5432), from("10.0.0.3", 7946)];
const [SSH, DATABASE, PEER] = ["a-ssh-from-192.168.9.5", "a-to-192.168.9.5", "b-to-10.0.0.2"];

const allow = (...matches: readonly string[]): readonly string[] => [
  "-P INPUT DROP",
  "-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
  ...matches.map((match) => `-A INPUT ${match} -j ACCEPT`),
];

interface Step {
  readonly site?: SnapshotSketch;
  readonly old?: RulesSketch;
  readonly after?: Snapshot;
  readonly accepted?: readonly string[];
  readonly plan?: Partial<PlanFile>;
}

/** `a` gets these rules. */
function check(rules: RulesSketch, { site = SITE, old = [], after, accepted = [], plan = {} }: Step = {}) {
  const scene = {
    plan: planWith(plan),
    before: withRules(site, { a: old }),
    after: after ?? withRules(site, { a: rules }),
    changed: [hostId("a")],
    accepted,
  };
  return checkClients(scene, CLIENTS).map(
    ({ isClosed, name }) => `${isClosed ? "closed" : "unknown"} ${name}`,
  );
}

describe("After a guarded step", () => {
  it.each<[string, RulesSketch, readonly string[]]>([
    ["all are let in", allow("-s 10.0.0.0/24", "-s 192.168.9.0/24"), []],
    ["only the subnet is let in", allow("-s 10.0.0.0/24"), [`closed ${SSH}`, `closed ${DATABASE}`]],
    ["only SSH is let in", allow("-p tcp --dport 22"), [`closed ${DATABASE}`, `closed ${PEER}`]],
    ["replies are dropped", ["-A OUTPUT -p tcp --sport 5432 -j DROP"], [`closed ${DATABASE}`]],
    ["a rule is not understood", ["-A INPUT -p tcp --dport 22 -m cpu --cpu 0 -j DROP"], [`unknown ${SSH}`]],
    [
      "only such a rule lets one in",
      allow("-p tcp --dport 22 -m cpu --cpu 0", "-p tcp --dport 1024:9000"),
      [`unknown ${SSH}`],
    ],
  ])("the clients are judged if %s", (_, rules, expected) => {
    expect(check(rules)).toEqual(expected);
  });

  it("a route that swallows the replies closes their connections", () => {
    const after = withRules({ ...SITE, a: node(2, "blackhole 192.168.9.0/24") }, {});
    expect(check([], { after })).toEqual([`closed ${SSH}`, `closed ${DATABASE}`]);
  });

  it.each<[string, HostSketch]>([
    ["has no route to the office", { links: GATEWAY, sysctls: { ip_forward: 1 } }],
    [
      "is a device whose routes are not stated",
      {
        links: { ...GATEWAY, wan: { type: { kind: "other", name: UNSTATED_WAY } } },
        routes: ["default dev wan"],
        sysctls: { ip_forward: 1 },
      },
    ],
  ])("the host's own rules decide if its gateway %s", (_, gw) => {
    const site = { ...SITE, gw };
    expect(check(allow("-s 10.0.0.0/24"), { site })).toEqual([`closed ${SSH}`, `closed ${DATABASE}`]);
    expect(check(allow("-p tcp"), { site })).toEqual([]);
  });

  it("a client that the model did not let in before is unknown, unless it does now", () => {
    const old = ["-A INPUT -p tcp --dport 5432 -j DROP"];
    expect(check([...old, "-A INPUT -p udp -j DROP"], { old })).toEqual([`unknown ${DATABASE}`]);
    expect(check([], { old })).toEqual([]);
    expect(check(old, { old })).toEqual([]);
  });

  it("all clients are unknown if the rules cannot be read", () => {
    const unread = { "iptables-nft.txt": null, "iptables-legacy.txt": null, "nft.json": null };
    expect(check(unread, { old: unread })).toEqual(
      [SSH, DATABASE, "a-to-10.0.0.3"].map((name) => `unknown ${name}`),
    );
  });

  it("what happens to another host meanwhile does not count", () => {
    expect(check([], { after: withRules(SITE, { b: ["-P OUTPUT DROP"] }) })).toEqual([]);
  });

  it("a login is accepted only by its own name, or by the fleet file", () => {
    const closed = allow("-s 10.0.0.0/24");
    expect(check(closed, { accepted: [DATABASE] })).toEqual([`closed ${SSH}`]);
    expect(check(closed, { accepted: ["any-to-192.168.9.5", SSH] })).toEqual([]);
    const to = { kind: "prefix", prefix: "192.168.9.0/24" } as const;
    const invariants = [{ from: { kind: "any" }, to, expect: "lost", why: "closed" } as const];
    expect(check(closed, { plan: { invariants } })).toEqual([]);
  });
});

it("A router that stops forwarding closes the connections to the hosts behind it", () => {
  const links = { ...GATEWAY, e1: { addresses: ["192.168.9.1/24"] } };
  const before = withRules({ ...SITE, gw: { links, sysctls: { ip_forward: 1 } } }, {});
  const after = withRules(
    { ...SITE, gw: { links, sysctls: { ip_forward: 1 } } },
    { gw: ["-P FORWARD DROP"] },
  );

  const scene = { plan: planWith({}), before, after, changed: [hostId("gw")], accepted: [] };
  expect(checkClients(scene, CLIENTS).map(({ name }) => name)).toEqual([SSH, DATABASE]);
});
