import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { applyAll, type Operation } from "#model/index.js";
import { clustersOf } from "#plan/file/index.js";
import { type ClaimedBatches, checkBatches, statesOf } from "#plan/search/index.js";
import { evaluateMatrix } from "#simulate/dataplane/index.js";
import { interfacesOf } from "./builders/link-changes.js";
import { type Files, planFiles, runbookOf } from "./builders/plan-files.js";
import { lanStanzas, smallSite } from "./builders/small-site.js";

const OWN = "address 10.0.1.@/24";
const BOND = "bond0: bond-slaves e0 e1; bond-miimon 100; bond-mode";
const NIC = [`e0: ${OWN}`];
const OTHER_NIC = [`e1: ${OWN}`];
const OWN_IPV6 = "address fd00:1::@/64";
const ROUTES = "gateway 10.0.1.200; up ip route add 10.88.0.0/16 via 10.0.1.200";
const BRIDGE = [`br0: ${OWN}; bridge-ports e0; bridge-stp off`];
const BONDED = [`${BOND} active-backup; ${OWN}`];
const STACKED = [`${BOND} active-backup`, `br0: ${OWN}; bridge-ports bond0; bridge-stp off`];
const AWARE = "br0: bridge-ports e0; bridge-stp off; bridge-vlan-aware yes; bridge-vids 2-9";

type Stanzas = readonly string[];

/** `desk` and the hosts `h1`, `h2` and so on, each with two NICs on one segment. `@` is a host's number. */
function site(before: Stanzas, after: Stanzas, { count = 2, more = "" } = {}): Files {
  const names = Array.from({ length: count }, (_, index) => `h${index + 1}`);
  const nics = [...before, ...after].join().includes("e1") ? ["e0", "e1"] : ["e0"];
  const ports = names.flatMap((host) => nics.map((link) => ({ host, link })));
  const files = Object.entries({ before, after }).flatMap(([tree, stanzas]) => [
    [`${tree}/desk`, interfacesOf(["e0: address 10.0.1.200/24"])],
    ...names.map((name, at) => [`${tree}/${name}`, interfacesOf(stanzas).replaceAll("@", `${at + 11}`)]),
  ]);
  return {
    ...Object.fromEntries(files),
    "pointsman.yaml": `version: 1
name: site
operator: desk
hosts:
${["desk", ...names].map((name) => `  ${name}: { os: debian, configuration: [{ ifupdown: ${name} }] }`).join("\n")}
segments: { lan: { ports: ${JSON.stringify([{ host: "desk", link: "e0" }, ...ports])} } }
${more}
`,
  };
}

function turnsOf({ file, outcome }: PlanResult): readonly (readonly string[])[] {
  expect(outcome.kind).toBe("proved");
  return file?.gaps?.flatMap(({ cause, hosts }) => (cause === "cutover" ? [hosts] : [])) ?? [];
}

it.each<readonly [string, Stanzas, Stanzas]>([
  ["the NIC joins a bridge", NIC, BRIDGE],
  ["the NIC leaves a bridge", BRIDGE, NIC],
  ["the NIC joins a bridge with another MAC address", NIC, [`${BRIDGE}; hwaddress 02:00:00:00:07:@`]],
  [
    "the NIC joins a bridge with its VLAN",
    [...NIC, "e0.30: address 10.0.30.@/24"],
    [...BRIDGE, "br0.30: address 10.0.30.@/24"],
  ],
  ["the NIC joins a bond", NIC, BONDED],
  ["the NIC joins a bond with another MAC address", NIC, [`${BONDED}; hwaddress 02:00:00:00:07:@`]],
  ["the NIC leaves a bond", BONDED, NIC],
  ["a bond goes below a bridge", BRIDGE, STACKED],
  ["a bridge gets another uplink", BRIDGE, [`br0: ${OWN}; bridge-ports e1; bridge-stp off`]],
  ["the address moves to another NIC", NIC, OTHER_NIC],
  ["the address moves to another NIC with its routes", [`${NIC}; ${ROUTES}`], [`${OTHER_NIC}; ${ROUTES}`]],
  ["both families move to another NIC", [`${NIC}; ${OWN_IPV6}`], [`${OTHER_NIC}; ${OWN_IPV6}`]],
  ["the address moves to a bridge on another NIC", NIC, [`br0: ${OWN}; bridge-ports e1; bridge-stp off`]],
  ["another NIC takes over with another address", NIC, ["e1: address 10.0.1.1@/24"]],
  ["a second NIC in the subnet goes down", [...NIC, "e1: address 10.0.1.1@/24"], NIC],
  ["the NIC joins a bond with another address", NIC, [`${BOND} active-backup; address 10.0.1.1@/24`]],
  ["the address moves to the native VLAN", [`${AWARE}; ${OWN}`], [AWARE, `br0.1: ${OWN}`]],
  ["the address leaves the native VLAN", [AWARE, `br0.1: ${OWN}`], [`${AWARE}; ${OWN}`]],
  [
    "the NIC gets a new MAC address",
    [`${NIC}; hwaddress 02:00:00:00:06:@`],
    [`${NIC}; hwaddress 02:00:00:00:07:@`],
  ],
  ["a bond joins a bridge", BONDED, STACKED],
  ["a bond changes its mode", BONDED, [`${BOND} balance-tlb; ${OWN}`]],
  [
    "a VLAN is recreated on another NIC",
    [...NIC, "e1: mtu 1500", "san: address 10.0.30.@/24; vlan-raw-device e0; vlan-id 30"],
    [...NIC, "e1: mtu 1500", "san: address 10.0.30.@/24; vlan-raw-device e1; vlan-id 30"],
  ],
])("Hosts take turns, each with one batch in both directions, if %s.", (_, before, after) => {
  const planned = planFiles(site(before, after));
  expect(turnsOf(planned)).toEqual([["h1"], ["h2"]]);
  const flaws = planned.file?.caveats?.filter(({ kind }) => /way-back|by-hand|runbook-only/.test(kind));
  expect([planned.file?.strategy, flaws]).toEqual(["live", []]);
  const step = planned.file?.phases.at(-1)?.steps[0];
  const begin = step?.operations.find(({ operation }) => operation.kind === "cutover-begin");
  expect(step?.revert).toContain(begin?.command);
  expectAsReplayed(planned);
});

const bondOf = (ports: string): string =>
  lanStanzas(5, `bond-slaves ${ports}`, "bond-mode active-backup").replace(/(auto|iface) e0/g, "$1 bond0");

it.each([
  ["a bond loses the port whose MAC address it has", bondOf("e0 e1"), bondOf("e2 e1"), [["h"]]],
  ["a bond swaps its other port", bondOf("e0 e1"), bondOf("e0 e2"), []],
  ["a NIC is given a MAC address", lanStanzas(5), lanStanzas(5, "hwaddress 02:00:00:00:07:01"), [["h"]]],
])("A host with both families has a cutover only for a new MAC address: %s.", (_, before, after, turns) => {
  expect(turnsOf(planFiles(smallSite("ifupdown", before, after)))).toEqual(turns);
});

it("A new MAC address that cannot be announced is unknown, and can be guarded.", () => {
  const pinned = lanStanzas(5, "up ip neigh add 10.0.0.77 lladdr 02:00:00:00:00:77 dev e0 nud permanent");
  const planned = planFiles(smallSite("ifupdown", pinned, `${pinned}hwaddress 02:00:00:00:07:01\n`));
  expect(planned).toMatchObject({ outcome: { kind: "unknown" }, isGuardable: true });
});

/** The planner reuses stages and verdicts. Here each command is run again, and each flow is walked at the end of each phase. */
function expectAsReplayed({ outcome }: PlanResult): void {
  const { change, phases } = outcome.kind === "proved" ? outcome : expect.unreachable();
  for (const { operations, stages } of change.changes)
    expect(stages.slice(1)).toEqual(stages[0] && applyAll(stages[0], operations));
  const [, ...ends] = statesOf(
    change.before,
    phases,
    new Map(change.changes.map((each) => [each.host, each])),
  );
  for (const [at, end] of ends.entries()) {
    const walked = new Map(evaluateMatrix(end).map(({ from, to, verdicts }) => [`${from} ${to}`, verdicts]));
    for (const { from, to, after } of phases[at]?.expected ?? [])
      expect(after).toEqual(walked.get(`${from} ${to}`) ?? ["lost"]);
  }
}

it.each<readonly [string, Stanzas, Stanzas]>([
  ["a bridge becomes VLAN-aware", BRIDGE, [`${BRIDGE}; bridge-vlan-aware yes; bridge-vids 20`]],
  [
    "a bond gains a port",
    [`bond0: bond-slaves e0; bond-miimon 100; bond-mode active-backup; ${OWN}`],
    BONDED,
  ],
  ["an unused NIC joins a bridge", NIC, [...NIC, "br1: bridge-ports e1; bridge-stp off"]],
  ["the address moves to another NIC, and the old one stays up", NIC, [...OTHER_NIC, "e0: mtu 1500"]],
])("There is no gap if %s.", (_, before, after) => {
  expect(turnsOf(planFiles(site(before, after)))).toEqual([]);
});

describe("An address that moves to another NIC", () => {
  const announced = (commands: readonly string[] = []): readonly string[] => [
    ...new Set(commands.flatMap((command) => /ip link set dev (\S+) broadcast/.exec(command)?.[1] ?? [])),
  ];

  it("is announced on the new NIC, and on the old one in the rollback of the trial and of the cutover.", () => {
    const steps = planFiles(site(NIC, OTHER_NIC, { count: 1 })).file?.phases.map(({ steps }) => steps[0]);
    const forward = steps?.map((step) => announced(step?.operations.map(({ command }) => command)));
    expect(forward).toEqual([[], ["e1"]]);
    expect(steps?.map((step) => announced(step?.revert))).toEqual([["e0"], ["e0"]]);
  });

  it("needs a cutover if the old NIC stays up, but `rp_filter` drops what arrives there.", () => {
    const strict = "up sysctl -w net.ipv4.conf.all.rp_filter=1";
    const files = site([`${NIC}; ${strict}`], [`${OTHER_NIC}; ${strict}`, "e0: mtu 1500"]);
    expect(turnsOf(planFiles(files))).toEqual([["h1"], ["h2"]]);
  });

  it("needs none if its whole subnet moves to another segment.", () => {
    const files = site([...NIC, "e2: address 10.0.9.@/24"], [...NIC, "e3: address 10.0.9.@/24"]);
    const wire = (link: string): string =>
      `${link}: { ports: [{ host: h1, link: ${link} }, { host: h2, link: ${link} }] }`;
    const fleet = files["pointsman.yaml"]?.replace(
      "segments: {",
      `segments: { ${wire("e2")}, ${wire("e3")},`,
    );
    expect(turnsOf(planFiles({ ...files, "pointsman.yaml": fleet ?? "" }))).toEqual([]);
  });

  it("takes the servers of a cluster one at a time.", () => {
    const more = "clusters: { c: { servers: [h1, h2, h3], agents: [] } }";
    const planned = planFiles(site([`${NIC}; ${ROUTES}`], [`${OTHER_NIC}; ${ROUTES}`], { count: 3, more }));
    expect([planned.file?.strategy, turnsOf(planned)]).toEqual(["live", [["h1"], ["h2"], ["h3"]]]);
  });

  it("is refused by name if an invariant forbids the gap.", () => {
    const more = "invariants: [{ flow: { from: desk, to: h2 }, expect: delivered, why: monitoring }]";
    expect(planFiles(site(NIC, OTHER_NIC, { more })).outcome).toMatchObject({ name: "forbidden-gap" });
  });
});

it("A large fleet starts with one host, and goes on in growing groups of at most a fifth.", () => {
  const turns = turnsOf(planFiles(site(NIC, BRIDGE, { count: 30 })));
  expect(turns.map(({ length }) => length)).toEqual([1, 4, 6, 6, 6, 6, 1]);
});

it("Only flows of the host whose turn it is may be lost.", () => {
  const [first] = planFiles(site(NIC, BRIDGE)).file?.phases ?? [];
  const lossy = first?.expected.filter(({ during }) => String(during) !== "delivered") ?? [];
  expect(lossy.length).toBeGreaterThan(0);
  expect(lossy.filter(({ from, to }) => from !== "h1" && to !== "10.0.1.11")).toEqual([]);
  expect(lossy.filter(({ after }) => String(after) !== "delivered")).toEqual([]);
});

it("The runbook runs a cutover as one batch, and asks again after the session is cut.", () => {
  const script = runbookOf(planFiles(site(NIC, BRIDGE)).file ?? expect.unreachable());
  expect(script).toMatch(
    /^cutover-begin\n(?:.+\n){3}ip link set dev e0 master br0\n(?:ip (?:link|addr) .*\n){3}#.*\ncutover-end/m,
  );
  expect(script).toMatch(/ServerAliveInterval.* switch .*\n```\n\n.*ask again/);
});

it("An invariant forbids the gap.", () => {
  const more = "invariants: [{ flow: { from: desk, to: h2 }, expect: delivered, why: monitoring }]";
  expect(planFiles(site(NIC, BONDED, { more })).outcome.kind).toBe("refused");
});

describe("The check of a plan's turns", () => {
  const more = "clusters: { c: { servers: [h1, h2, h3], agents: [h4, h5] } }";
  const claim = (): ClaimedBatches => {
    const { outcome, file } = planFiles(site(BRIDGE, STACKED, { count: 5, more }));
    if (outcome.kind !== "proved" || file === null) throw new Error(outcome.kind);
    return { ...outcome, ...outcome.change, clusters: clustersOf(file) };
  };
  const joined = ({ phases }: ClaimedBatches, from: number): ClaimedBatches["phases"] =>
    phases.toSpliced(from, 2, { steps: phases.slice(from, from + 2).flatMap(({ steps }) => steps) });

  it("rejects two servers, or too many other hosts, in one turn.", () => {
    const claimed = claim();
    expect(checkBatches(claimed)).toBeNull();
    expect(checkBatches({ ...claimed, phases: joined(claimed, -5) })).toContain("`h1` and `h2`");
    expect(checkBatches({ ...claimed, phases: joined(claimed, claimed.phases.length - 2) })).toContain(
      "2 hosts",
    );
  });

  it("rejects a gate inside a cutover.", () => {
    const claimed = claim();
    const phases = claimed.phases.map(({ steps }) => ({
      steps: steps.map((step) => ({ ...step, toStage: step.toStage - 1 })),
    }));
    expect(checkBatches({ ...claimed, phases })).toContain("while `h1` is cut off");
  });

  it("rejects a cutover around commands that need none.", () => {
    const claimed = claim();
    const start = claimed.changes[0]?.stages[0] ?? expect.unreachable();
    const operations: readonly Operation[] = [
      { kind: "cutover-begin" },
      { kind: "route-cache-flush" },
      { kind: "cutover-end", links: [], awaitsOwner: false },
    ];
    const changes = [{ host: start.id, operations, stages: [start, ...(applyAll(start, operations) ?? [])] }];
    expect(checkBatches({ ...claimed, changes })).toContain("cutover of `h1`");
  });
});
