import { describe, expect, it } from "vitest";
import { hostId, type Invariant, mapHosts, type Snapshot } from "#model/index.js";
import { readInvariants } from "#plan/review/index.js";
import { limitSize } from "#simulate/dataplane/index.js";
import { twoNodes, withRules } from "../../../../test/builders/firewall-builder.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { cellNamed, lanOf, onLan } from "../../../../test/run/run-parts.js";
import { carryRules, carrySettings } from "./carry-effect.js";
import { findFaults, type Lesson } from "./find-faults.js";
import { say } from "./messages.js";

const WAIVER = "forecast:n2";
const [SERVER, AGENT] = [hostId("n1"), hostId("n2")];

function cluster(rules: Parameters<typeof withRules>[1] = {}): Snapshot {
  return mapHosts(withRules(twoNodes(), rules), (host) => ({
    ...host,
    listening: host.id === SERVER ? [6443, 10250] : [10250],
    sysctls: new Map([...host.sysctls, ["icmp_echo_ignore_all", 0]]),
  }));
}

/** The agent has changed and passed its gate, and the server is next. */
function learn(before: Snapshot, now: Snapshot, invariants: readonly Invariant[] = []): string {
  const later = mapHosts(now, (host) => {
    const effect = { before: before.hosts.get(AGENT) ?? host, after: now.hosts.get(AGENT) ?? host };
    return host.id === AGENT ? host : carrySettings(carryRules(host, effect), effect);
  });
  const ahead = [{ from: AGENT, to: "10.0.0.1", expected: "delivered" } as const];
  return findFaults({
    before,
    now,
    later,
    waiver: WAIVER,
    failed: [],
    ahead,
    findStated: readInvariants(invariants, now),
  }).join("\n");
}

const closing = (port: number): string => `-A INPUT -p tcp -m tcp --dport ${port} -j DROP`;

describe("What a run learns from its first host", () => {
  it("fails the gate if the checks meet the limit of size", () => {
    const now = cluster();
    const findStated: Lesson["findStated"] = (from, to) => {
      limitSize(20_000_000, "hops", 900);
      return readInvariants([], now)(from, to);
    };
    expect(
      findFaults({ before: now, now, later: now, failed: [], ahead: [], findStated, waiver: WAIVER }),
    ).toEqual([expect.stringContaining("too large to simulate")]);
  });

  it("includes rules that block the VRRP peers of the plan", () => {
    const now = cluster({ n2: ["-A INPUT -p 112 -j DROP"] });
    const vrrp = [SERVER, AGENT].map((host) => ({
      host,
      link: null,
      addresses: [ip("10.0.0.50")],
      peers: [],
      sender: null,
    }));
    const lesson = {
      before: cluster(),
      now,
      later: now,
      failed: [],
      ahead: [],
      findStated: readInvariants([], now),
      waiver: WAIVER,
    };
    expect(findFaults(lesson)).toEqual([]);
    expect(findFaults({ ...lesson, vrrp })).toEqual([expect.stringContaining("vrrp-blocked")]);
  });

  it("names a new error by its rule", () => {
    expect(learn(cluster(), cluster({ n2: [closing(10250)] }))).toMatch(
      /`n2`.*cluster-port-closed.*--dport 10250/,
    );
  });

  it("ignores an old error", () => {
    expect(learn(cluster({ n2: [closing(10250)] }), cluster({ n2: [closing(23), closing(10250)] }))).toBe("");
  });

  it("ignores what an invariant exempts", () => {
    const source = { file: "", line: 1, column: 1 };
    const free: Invariant = {
      from: { kind: "any" },
      to: { kind: "host", host: SERVER },
      expect: "free",
      why: "",
      source,
    };
    expect(learn(cluster(), cluster({ n2: [closing(6443)] }), [free])).toBe("");
  });

  it("finds a rule that harms only a later host, whatever chains Kubernetes has there", () => {
    const n1 = ["-A INPUT -j KUBE-FIREWALL", "-A KUBE-FIREWALL -s 10.42.1.9/32 -j DROP"];
    expect(learn(cluster({ n1 }), cluster({ n1, n2: [closing(6443)] }))).toMatch(/`n1`.*--dport 6443/);
  });

  it("finds it although fail2ban has other bans there", () => {
    const n1 = ["-A INPUT -j f2b-sshd", "-A f2b-sshd -s 192.0.2.9/32 -j DROP"];
    expect(learn(cluster({ n1 }), cluster({ n1, n2: [closing(6443)] }))).toMatch(/`n1`.*--dport 6443/);
  });

  it("finds it although Docker has another network there", () => {
    const n1 = ["-A FORWARD -i br-0123456789ab -j ACCEPT"];
    expect(learn(cluster({ n1 }), cluster({ n1, n2: [closing(6443)] }))).toMatch(/`n1`.*--dport 6443/);
  });

  it("does not guess for a host whose own rules differ", () => {
    const n1 = ["-A INPUT -p tcp -m tcp --dport 6443 -j ACCEPT"];
    expect(learn(cluster({ n1 }), cluster({ n1, n2: [closing(6443)] }))).toBe("");
  });

  it("finds a probe that a later gate would lose by a rule", () => {
    expect(learn(cluster(), cluster({ n2: ["-A INPUT -d 10.0.0.1/32 -p icmp -j DROP"] }))).toMatch(
      /`10.0.0.1`.*-p icmp/,
    );
  });

  it("finds one that it would lose by a sysctl", () => {
    const now = mapHosts(cluster(), (host) =>
      host.id === AGENT
        ? { ...host, sysctls: new Map([...host.sysctls, ["icmp_echo_ignore_all", 1]]) }
        : host,
    );
    expect(learn(cluster(), now)).toContain("`10.0.0.1`");
  });

  it("accepts an MTU that the others will get too", () => {
    const now = mapHosts(cluster(), (host) => ({
      ...host,
      links: host.links.map((link) =>
        host.id === AGENT && link.name === "e0" ? { ...link, mtu: 9000 } : link,
      ),
    }));
    expect(learn(cluster(), now)).toBe("");
  });
});

it.each([
  [1, [], true],
  [1, [""], false],
  [1, [":1", ":2"], false],
  [2, [""], true],
  [2, [":1"], true],
  [2, [":1", ":2"], false],
])(
  "%i new errors of a check on one host, with the names %j accepted, fail a gate: %s",
  (count, numbers, fails) => {
    const addresses = ["10.0.0.1/24", "10.0.0.11/24"];
    const lan = (...taken: readonly string[]): Snapshot =>
      lanOf({ a: addresses.join(" "), b: ["10.0.0.2/24", ...taken].join(" ") });
    const now = lan(...addresses.slice(0, count));
    const findStated = readInvariants([], now);
    const accepted = ["a", "b"].flatMap((host) =>
      numbers.map((number) => `duplicate-address:${host}${number}`),
    );
    const faults = findFaults({
      before: lan(),
      now,
      later: now,
      failed: [],
      ahead: [],
      findStated,
      waiver: WAIVER,
      accepted,
    });
    expect(faults.join().includes("duplicate-address")).toBe(fails);
  },
);

describe("The model explains", () => {
  const lan = (...b: string[]) => withRules({ a: onLan("10.0.0.1/24"), b: onLan("10.0.0.2/24") }, { b });
  const open = lan();
  const faults = (given: Partial<Lesson>) =>
    findFaults({
      waiver: WAIVER,
      before: open,
      now: open,
      later: given.now ?? open,
      failed: [],
      ahead: [],
      findStated: () => undefined,
      ...given,
    });
  const port = cellNamed("a 10.0.0.2:80");
  const closed = lan(closing(80));

  it("a failed gate by the rule that drops its probes, once", () => {
    expect(faults({ now: closed, failed: [port, port] })).toEqual([
      expect.stringMatching(/^`b` drops packets by .*--dport 80/),
    ]);
  });

  it.each<[string, Partial<Lesson>]>([
    ["that was lost before", { before: closed, now: closed, failed: [port] }],
    ["that need not work", { now: closed, failed: [{ ...port, expected: "any" }] }],
    [
      "that it delivers or cannot follow",
      {
        now: closed,
        failed: ["a 10.0.0.2", "a names in lan", "gone 10.0.0.2:80"].map((name) => cellNamed(name)),
      },
    ],
    ["that no rule drops", { now: lanOf({ a: "10.0.0.1/24" }), failed: [port] }],
  ])("no probe %s", (_, given) => {
    expect(faults(given)).toEqual([]);
  });

  it("a later loss of a port, and of nothing else", () => {
    expect(faults({ later: closed, ahead: [port] })).toEqual([
      expect.stringMatching(/^the same change would break.*10.0.0.2:80.*--dport 80/),
    ]);
    expect(
      faults({ later: closed, ahead: [cellNamed("a 10.0.0.2"), cellNamed("a 10.0.0.2 with 1500 bytes")] }),
    ).toEqual([]);
  });

  it("a lasting error as a fact, and a coming one as a forecast", () => {
    const [before, now] = [cluster(), cluster({ n2: [closing(10250)] })];
    const fact = faults({ before, now });
    expect(fact).toEqual([expect.stringMatching(/^(?!the same).*\(cluster-port-closed: /)]);
    expect(faults({ before, now: before, later: now })).toEqual([say.forecast(fact, WAIVER)]);
    expect(faults({ before, now, later: lanOf({ a: "10.0.0.1/24", b: "10.0.0.1/24" }) })).toEqual([
      expect.stringMatching(/^the same/),
    ]);
  });

  it("several errors of one check in one line", () => {
    expect(
      faults({ before: cluster(), now: cluster({ n1: [closing(10250)], n2: [closing(10250)] }) }),
    ).toEqual([expect.stringContaining("(cluster-port-closed, and 1 more: ")]);
  });
});
