import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { hostId, linkName, mapHosts, type PodNetworkSetup, type Snapshot } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { parsePlanFile } from "#plan/file/index.js";
import { fleet } from "../../../../test/builders/fleet-text.js";
import { renderLivePlan } from "../../../../test/builders/proved-plan.js";
import { recordedCalico, withW2 } from "../../../../test/builders/recorded-calico.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { runIpLines } from "../../../../test/builders/run-ip-lines.js";
import { scratchRun } from "../../../../test/run/scratch-run.js";
import { hostsIn, sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { reviewRollback } from "./review-rollback.js";
import { readRollbackBaseline } from "./rollback-baseline.js";

interface Case {
  readonly before: string | Snapshot;
  readonly after: string | Snapshot;
  /** Statements that `after` has got since, or the whole network of today. */
  readonly since?: string;
  readonly today?: string | Snapshot;
  /** What the first host has reached before the run. */
  readonly probes?: readonly string[];
  /** The answer of `a` for a guarded step that follows the proved ones. */
  readonly guarded?: string;
  /** Those of the probes that the last gate has passed too, and that are lost today. */
  readonly lost?: readonly string[];
  /** The addresses that answer pings today. */
  readonly alive?: readonly string[];
  readonly accepted?: readonly string[];
  /** The text of a file that has come to `a` since the run. */
  readonly laterFile?: string;
}

/** The answer of a host without connections. */
const IDLE = "order l\nephemeral 32768 60999\nlogin \nend\n";

const OWN_FILE = { kind: "file", path: "/etc/netplan/50.yaml", before: null, text: "" } as const;

function collecting(
  snapshot: Snapshot,
  outcome = "whole",
  alive: readonly string[] = [],
  later = "",
): OpenedHosts {
  const files = `\n\u0001/etc/netplan/90.yaml\n${later}`;
  const hosts = [...snapshot.hosts.keys()].map((host) => ({ host, outcome }));
  const measure = async (cells: readonly Cell[]) =>
    cells.map((cell) => ({ cell, observed: alive.includes(cell.to) ? "delivered" : "lost" }));
  return {
    ...hostsIn(snapshot, {
      sessionOf: sessionsAnswering((_, script) =>
        script.includes("/proc/net/tcp") ? IDLE : script.includes("-cnewer") ? files : "",
      ),
    }),
    collect: async () => ({ files: renderSnapshot(snapshot), hosts }),
    measure,
  } as unknown as OpenedHosts;
}

function build(given: string | Snapshot): Snapshot {
  return typeof given === "string" ? fleet(given) : given;
}

async function review(
  {
    before,
    after,
    since = "",
    today,
    probes = [],
    guarded,
    lost = [],
    alive,
    accepted = [],
    laterFile,
  }: Case,
  outcome?: string,
) {
  const text = renderLivePlan({ before: build(before), after: build(after) }, { to: "after", files: [] });
  const read = parsePlanFile(text, "plan.json");
  const phases = read.ok ? read.value.plan.phases : expect.unreachable();
  const steps = phases.flatMap((phase, at) =>
    phase.steps.map(({ host }) => ({ host: hostId(host), phase: at + 1, answer: "" })),
  );
  if (guarded !== undefined) steps.push({ host: hostId("a"), phase: phases.length + 1, answer: guarded });
  const live = build(today ?? `${after}; a: ${since}`);
  const [from = hostId("a")] = live.hosts.keys();
  const baseline = probes.map((to): Cell => ({ from, to, expected: "delivered" }));
  const program = {
    ...programWith({}),
    hosts: [...live.hosts.keys()],
    baseline,
    phases: [
      {
        number: 1,
        steps: laterFile === undefined ? [] : [{ host: from, forward: [], revert: [], persist: [OWN_FILE] }],
        gate: { consecutive: 1, settleSeconds: 1, timeoutSeconds: 1 },
        expected: baseline.filter(({ to }) => lost.includes(to)),
      },
    ],
    movingAddresses: ["10.5.0.100"],
  };
  const run = {
    folder: scratchRun({ "plan.json": text }),
    program,
    hosts: collecting(live, outcome, alive, laterFile),
    fleet: null,
    clusters: [],
    skipped: [],
    accepted,
    recentRuns: { peers: [], addresses: new Set<string>() },
  };
  const well = { health: { units: {}, kubernetes: {} }, quorums: [], leftOut: [] };
  const reviewed = await reviewRollback(run, steps.toReversed(), well, false);
  return { ...reviewed, saved: readRollbackBaseline(run.folder) };
}

const B = "b: e0 on=lan 10.0.0.2/24";
const PLAIN = `a: e0 on=lan mac=1 10.0.0.1/24; ${B}`;
const BRIDGE = {
  before: `${PLAIN}; a: e1 on=other`,
  after: `${PLAIN}; a: e1 on=other master=br0; br0 bridge 10.5.0.1/24`,
};
const SUBNET = { before: PLAIN, after: `${PLAIN}; a: e0 10.1.0.1/24; b: e0 10.1.0.2/24` };
const TABLE = { before: PLAIN, after: `${PLAIN}; a: route 10.8.0.0/16 via 10.0.0.2 table 100` };
const ROUTERS =
  "b: e0 on=lan 10.0.0.2/24; far on=far 10.9.0.2/24; sysctl ip_forward=1; c: e0 on=lan 10.0.0.3/24; far on=far 10.9.0.3/24; sysctl ip_forward=1; d: e0 on=far 10.9.0.9/24; route default via 10.9.0.3";
const GATEWAY = {
  before: `a: e0 on=lan 10.0.0.1/24; route default via 10.0.0.2; ${ROUTERS}`,
  after: `a: e0 on=lan 10.0.0.1/24; route default via 10.0.0.3; ${ROUTERS}`,
  probes: ["10.9.0.9"],
};
const ROUTER = {
  before: `${PLAIN}; a: route default via 10.0.0.8`,
  after: `${PLAIN}; a: route default via 10.0.0.9`,
};
const TRUNK = "a: e0 on=lan master=br0 pvid=1 untagged=1; br0 bridge aware pvid=1 untagged=1";
const GUARDED_BRIDGE = [
  "removes\t1\tbr0\tup\t1500\t-\t-",
  "removes\t1\te1\tup\t1500\tbr0\t-",
  "removes\t2\tbr0\t10.5.0.1/24",
  "removes\t5\t10.6.0.0/16\tvia\t10.5.0.2\tdev\tbr0",
  "restores\t1\tbr0\t-",
  "restores\t1\te1\tup\t1500\t-\t-",
].join("\n");
const GUARDED = {
  before: BRIDGE.before,
  after: BRIDGE.before,
  guarded: GUARDED_BRIDGE,
  today: `${BRIDGE.after}; route 10.6.0.0/16 via 10.5.0.2`,
};

const JUMBO = { before: `${PLAIN}; a: e1 on=other`, after: `${PLAIN}; a: e1 on=other mtu=9000` };
const FILTER = { before: `${PLAIN}; a: sysctl rp_filter=0`, after: `${PLAIN}; a: sysctl rp_filter=2` };

describe("What someone has changed since a run", () => {
  it.each<[string, Case]>([
    ["later-value:a:mtu:e1:8000", { ...JUMBO, today: JUMBO.after.replace("9000", "8000") }],
    ["later-value:a:rp_filter:1", { ...FILTER, today: FILTER.after.replace("filter=2", "filter=1") }],
    [
      "later-file:a:/etc/netplan/90.yaml",
      { ...BRIDGE, laterFile: "network:\n  bridges:\n    br0:\n      mtu: 1500" },
    ],
    ["later-file:a:/etc/netplan/90.yaml", { ...GUARDED, laterFile: "network: { bridges: { br0: {} } }" }],
    ["later-file:a:/etc/netplan/90.yaml", { ...SUBNET, laterFile: "addresses: [10.1.0.1/24]" }],
  ])("stops its rollback as %s, unless that is accepted", async (name, given) => {
    expect(await review(given)).toMatchObject({ waivers: [name], isWaivable: true });
    expect(await review({ ...given, accepted: [name] })).toMatchObject({ objections: [] });
  });

  it("is named in a warning if the login may not read it", async () => {
    expect(await review({ ...BRIDGE, laterFile: "\u0002" })).toMatchObject({
      objections: [],
      warnings: [
        { detail: expect.stringContaining("only root can read the later file `/etc/netplan/90.yaml`") },
      ],
    });
  });

  it.each<[string, Case]>([
    ["the old value is back", { ...JUMBO, today: JUMBO.before }],
    ["the run's value is still there", FILTER],
    ["a file names only what stays", { ...BRIDGE, laterFile: "e1: { mtu: 1500 } # not br0\nbr01: {}" }],
  ])("stops nothing if %s", async (_, given) => {
    expect(await review(given)).toMatchObject({ objections: [] });
  });
});

describe("A late rollback", () => {
  it.each<[string, Case]>([
    ["nothing has changed", BRIDGE],
    ["it only ends what the run has made work", { ...SUBNET, probes: ["10.0.0.2"] }],
    ["the old gateway still works", GATEWAY],
    ["the old router outside the fleet still answers", { ...ROUTER, alive: ["10.0.0.8", "10.0.0.9"] }],
    ["an unrelated route has come", { ...SUBNET, since: "route 10.7.0.0/16 via 10.0.0.2" }],
    ["an unrelated address has come", { ...SUBNET, since: "e0 10.2.0.1/24" }],
    ["a guest has come to another bridge", { ...BRIDGE, since: "br1 bridge; tap0 master=br1" }],
    [
      "a daemon has given the run's route a metric",
      { ...GATEWAY, today: GATEWAY.after.replace("via 10.0.0.3", "via 10.0.0.3 metric 100") },
    ],
    [
      "a daemon has added a route to the run's gateway",
      {
        before: BRIDGE.before,
        after: `${BRIDGE.after}; route 10.6.0.0/16 via 10.5.0.2`,
        since: "route 10.5.0.2/32 dev br0",
      },
    ],
    ["a virtual address has moved to its bridge", { ...BRIDGE, since: "br0 10.5.0.100/32" }],
    ["a guarded step has made all that goes", GUARDED],
  ])("meets no objection if %s", async (_, given) => {
    expect(await review(given)).toMatchObject({ objections: [], leftOut: null });
  });

  it.each<[string, Case, string]>([
    [
      "flannel's tunnel on its bridge",
      { ...BRIDGE, since: "flannel.1 vxlan=1 local=10.5.0.1 lower=br0" },
      "On `a`, it would remove the interface `flannel.1` on `br0`. That cuts off the node's pods",
    ],
    ["the end of the old router", { ...ROUTER, alive: ["10.0.0.9"] }, "10.0.0.8"],
    ["a guest on its bridge", { ...BRIDGE, since: "tap0 master=br0" }, "the port `tap0` of `br0`"],
    ["a VLAN on its bridge", { ...BRIDGE, since: "v7 vlan=7 lower=br0" }, "the interface `v7` on `br0`"],
    [
      "an address on its bridge",
      { ...BRIDGE, since: "br0 10.6.0.1/24" },
      "the address `10.6.0.1/24 dev br0`",
    ],
    [
      "a route through its subnet",
      { ...SUBNET, since: "route 10.7.0.0/16 via 10.1.0.2" },
      "the gateway or the table of the route `10.7.0.0/16 via 10.1.0.2 dev e0`",
    ],
    [
      "a rule for its table",
      { ...TABLE, since: "rule 100 from=10.0.0.1/32 table=100" },
      "the table of the rule",
    ],
    [
      "a gateway that was changed again",
      { ...GATEWAY, today: GATEWAY.after.replace("via 10.0.0.3", "via 10.0.0.4") },
      "it would remove the route `default via 10.0.0.4 dev e0`",
    ],
    [
      "a second default route, which the host takes for the run's",
      { ...GATEWAY, since: "route default via 10.0.0.4 metric 500" },
      "it would overwrite the route `default via 10.0.0.4 dev e0 metric 500`",
    ],
    [
      "an old gateway that no longer forwards",
      {
        ...GATEWAY,
        since: "b: sysctl ip_forward=0",
        today: GATEWAY.after.replace("ip_forward=1", "ip_forward=0"),
      },
      "It would break traffic that works now: `a` to 10.9.0.9:",
    ],
    [
      "a later address that only the run's route leads to",
      { ...SUBNET, after: `${PLAIN}; a: route 10.8.0.0/16 via 10.0.0.2`, since: "; b: d0 dummy 10.8.0.5/24" },
      "It would break traffic that works now: `a` to 10.8.0.5:",
    ],
    [
      "an old address that another host has taken",
      { before: `${PLAIN}; a: e0 10.0.0.7/24`, after: PLAIN, since: "; b: e0 10.0.0.7/24" },
      "After it, `check` would report:",
    ],
    [
      "an old route whose gateway is out of reach",
      {
        before: `${SUBNET.after}; a: route 10.7.0.0/16 via 10.1.0.2`,
        after: `${SUBNET.after}; a: route 10.7.0.0/16 via 10.0.0.2`,
        today: `${PLAIN}; a: route 10.7.0.0/16 via 10.0.0.2`,
      },
      "it could not restore the route `10.7.0.0/16 via 10.1.0.2 dev e0`",
    ],
    [
      "a guest in its VLAN",
      {
        before: `${TRUNK}; ${B}`,
        after: `${TRUNK}; e0 tagged=20; ${B}`,
        since: "tap0 master=br0 pvid=20 untagged=20",
      },
      "the guest at `tap0` would lose VLAN 20",
    ],
    [
      "a guest on the bridge of a guarded step",
      { ...GUARDED, today: `${GUARDED.today}; tap0 master=br0` },
      "On `a`, it would remove the port `tap0` of `br0`.",
    ],
  ])("names %s", async (_, given, objection) => {
    expect((await review(given)).objections.join("\n")).toContain(objection);
  });

  it.each<[string, Case, readonly string[]]>([
    [
      "a later address",
      { ...SUBNET, after: `${PLAIN}; a: route 10.8.0.0/16 via 10.0.0.2`, since: "; b: d0 dummy 10.8.0.5/24" },
      ["a-to-10.8.0.5"],
    ],
    [
      "a host whose old address has no route now",
      {
        before: PLAIN,
        after: PLAIN.replace("10.0.0.2/", "10.0.0.7/"),
        since: "route blackhole 10.0.0.2/32",
        probes: ["10.0.0.2"],
      },
      ["a-to-10.0.0.7"],
    ],
    [
      "what is behind the old gateway",
      { ...GATEWAY, today: GATEWAY.after.replace("ip_forward=1", "ip_forward=0") },
      ["a-to-10.9.0.9"],
    ],
    [
      "a later address that a router outside the fleet would get",
      {
        before: ROUTER.before,
        after: `${ROUTER.before}; route 10.8.0.0/16 via 10.0.0.2`,
        since: "; b: d0 dummy 10.8.0.5/24",
      },
      ["a-to-10.8.0.5"],
    ],
    [
      "an address that another host has taken",
      { before: `${PLAIN}; a: e0 10.0.0.7/24`, after: PLAIN, since: "; b: e0 10.0.0.7/24" },
      ["duplicate-address:a"],
    ],
  ])("has the names of `plan` for the loss of %s, and needs each", async (_, given, names) => {
    expect(await review(given)).toMatchObject({ waivers: names, isWaivable: true });
    expect((await review({ ...given, accepted: names.slice(1) })).waivers).toEqual(names.slice(0, 1));
    const { objections, warnings = [] } = await review({ ...given, accepted: names });
    expect([objections, warnings.flatMap(({ waivers = [] }) => waivers)]).toEqual([[], names]);
  });

  it("takes the name of a flow from any host", async () => {
    const given = { ...GATEWAY, today: GATEWAY.after.replace("ip_forward=1", "ip_forward=0") };
    expect((await review({ ...given, accepted: ["any-to-10.9.0.9"] })).objections).toEqual([]);
    expect((await review({ ...given, accepted: ["any-to-10.9.0.8"] })).objections).toHaveLength(1);
  });

  it("has no name for what has come to depend on the run", async () => {
    expect(await review({ ...BRIDGE, since: "tap0 master=br0" })).toMatchObject({ isWaivable: false });
  });

  it("does not probe an address that has gone since for another reason", async () => {
    const today = SUBNET.after.replace("10.0.0.2/24", "10.0.0.9/24");
    const { objections, program, leftOut } = await review({
      ...SUBNET,
      today,
      probes: ["10.0.0.2", "10.0.0.1"],
    });
    expect(objections).toEqual([]);
    expect(program.baseline.map(({ to }) => to)).toEqual(["10.0.0.1"]);
    expect(leftOut).toContain("`a` to 10.0.0.2");
  });

  it("says that it is not tested if a changed host cannot be read", async () => {
    expect((await review(BRIDGE, "partial")).objections).toEqual([
      "It cannot be tested: the state of `a` could not be read.",
    ]);
  });
});

it("A probe that something else has broken since the run does not fail its rollback", async () => {
  const probes = ["10.0.0.2", "10.0.0.3"];
  const { objections, program, leftOut } = await review({ ...TABLE, probes, lost: ["10.0.0.2"] });
  expect(objections).toEqual([]);
  expect(program.baseline.map(({ to }) => to)).toEqual(["10.0.0.3"]);
  expect(leftOut).toContain("10.0.0.2");
});

it("Such a probe is saved for a second attempt, also if the rollback cannot be simulated", async () => {
  const { objections, saved } = await review(
    { ...TABLE, probes: ["10.0.0.2"], lost: ["10.0.0.2"] },
    "partly",
  );
  expect(objections).toHaveLength(1);
  expect(saved?.leftOut).toEqual(["a 10.0.0.2"]);
});

it("No objection says that traffic works now if it was measured as lost", async () => {
  const today = GATEWAY.after.replace("ip_forward=1", "ip_forward=0");
  const { objections } = await review({ ...GATEWAY, today, lost: GATEWAY.probes });
  expect(objections.join()).not.toContain("works now");
});

describe("A late rollback under real Calico", () => {
  const TUNNEL_OF_W2 = "10.244.80.193";

  /** The run has given the second NIC of `w2` an address, and Calico has moved there. */
  function secondNic(settings: Partial<PodNetworkSetup> | null = {}): Case {
    const before = recordedCalico("healthy", settings);
    const after = onW2(before, "link set eth1 up", "addr add 192.168.77.22/24 dev eth1");
    return { before, after, today: recordedCalico("wrong-address", null), probes: [TUNNEL_OF_W2] };
  }

  function onW2(snapshot: Snapshot, ...commands: readonly string[]): Snapshot {
    return withW2(snapshot, (host) => runIpLines(host, commands).stages.at(-1) ?? host);
  }

  it("declares a gap for a tunnel that has followed the run's bridge", async () => {
    // No bridge is proved under a firewall that was not read.
    const before = mapHosts(recordedCalico("healthy"), ({ filter: _, ...host }) => host);
    const after = onW2(
      before,
      "link add name br0 address 52:54:00:00:00:16 type bridge",
      "link set eth0 master br0",
      "link set br0 up",
      "addr del 10.10.0.22/24 dev eth0",
      "addr add 10.10.0.22/24 dev br0",
      "route replace default via 10.10.0.1 dev br0 proto static",
    );
    const today = withW2(after, (host) => ({
      ...host,
      links: host.links.map(({ type, ...link }) => ({
        ...link,
        type: type.kind === "vxlan" ? { ...type, lower: linkName("br0") } : type,
      })),
    }));
    expect(await review({ before, after, today, probes: [TUNNEL_OF_W2] })).toMatchObject({
      objections: [],
      leftOut: null,
      warnings: [
        { detail: "Pods on `w2` are cut off from other nodes for up to 15 s while Calico moves to `eth0`." },
      ],
    });
  });

  it("names Calico and declares a longer gap if it removes the address in use", async () => {
    const detail =
      /removes `192.168.77.22`, which Calico uses\. .* up to 75 s while Calico moves to 10.10.0.22/;
    expect(await review(secondNic())).toMatchObject({
      objections: [],
      leftOut: null,
      warnings: [{ detail: expect.stringMatching(detail) }],
    });
  });

  it.each([
    ["finds no other", { detection: "interface=eth1" }],
    ["has settings that were not read", null],
  ])("stops if it removes that address, and Calico %s", async (_, settings) => {
    expect((await review(secondNic(settings))).objections).toEqual([
      expect.stringContaining("which Calico uses. It is not known to find another address"),
    ]);
  });

  it("says nothing of Calico if that has stayed where it was", async () => {
    const given = secondNic({ detection: "interface=eth0" });
    expect(await review({ ...given, today: given.after })).toMatchObject({ objections: [], warnings: [] });
  });
});
