import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { buildRunbookProgram, replayWhole } from "#apply/prepare/index.js";
import { applyOperation, type Host, linkName, need, type Operation } from "#model/index.js";
import { buildRunStep, parsePlanFile, type RunStep, renderPlanFile } from "#plan/file/index.js";
import { buildHost, buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { planFiles } from "../../../../test/builders/plan-files.js";
import { onE0, stepOf } from "../../../../test/builders/plan-view.js";
import { renumberedCluster } from "../../../../test/builders/renumbered-cluster.js";
import type { PlanView } from "../plan-view.js";
import { renderGuideRunbook } from "../render-guide.js";
import { renderPlanText } from "../render-plan-text.js";
import type { RunbookFacts } from "./facts.js";

import { renderRunbook } from "./render-runbook.js";

const PLAN: PlanView = {
  fleet: "home",
  from: "old",
  to: "new",
  result: "proved",
  strategy: "rolling-stop",
  assumptions: ["all ports are on one switch"],
  caveats: [],
  clusters: [{ name: "c", servers: ["n1"], agents: ["n2"] }],
  hosts: [
    { name: "n1", role: "node", os: "nixos", ssh: "root@n1.lan" },
    { name: "n2", role: "node", os: "debian", ssh: null },
    { name: "r", role: "router", os: "openwrt", ssh: "root@r" },
  ],
  helpers: [],
  files: [],
  operator: null,
  phases: [
    {
      steps: [
        stepOf("n1", [onE0.addRoute("10.9.0.0/16", "10.0.0.2")], [onE0.deleteRoute("10.9.0.0/16")]),
        stepOf("r", [onE0.addAddress("10.9.0.1", 16)], []),
      ],
      gate: { consecutive: 3, settleSeconds: 5, timeoutSeconds: 120 },
      proof: { states: "4", flows: 9, classes: 3, walks: 12 },
      expected: [
        { from: "n1", to: "10.0.0.2", during: ["delivered"], after: ["delivered"] },
        { from: "n1", to: "10.0.0.9", during: ["lost"], after: ["lost"] },
      ],
    },
  ],
  digest: "sha256:00",
};

const REAL =
  planFiles(renumberedCluster({ servers: 1, agents: 0, backend: "none" })).file ?? expect.unreachable();
const READY = replayWhole(need(parsePlanFile(renderPlanFile(REAL), "")), "");

/** The runbook of a view. A real plan fills in the rest of its plan file. */
function render(view: PlanView, facts: Partial<RunbookFacts> = {}): string {
  const plan = {
    ...REAL,
    ...view,
    hosts: [...view.hosts],
    phases: view.phases.map((phase) => ({ ...phase, steps: [] })),
  };
  const ready = { ...READY, plan, changes: new Map(), steps: view.phases.map(({ steps }) => steps) };
  return renderRunbook(view, {
    program: buildRunbookProgram(ready, {}),
    hostProgramSha256: "0",
    fileOf: () => undefined,
    warning: null,
    before: buildSnapshot({}),
    after: buildSnapshot({}),
    ...facts,
  });
}

const N1 = { links: { e0: { addresses: ["10.0.0.1/24"] } } };

/** A phase in which `n1` runs these operations. */
function phasesOf(...operations: readonly Operation[]): PlanView["phases"] {
  let host: Host = { ...buildHost("n1", N1), etcdPeer: ip("10.0.0.1") };
  const stages = [host];
  for (const operation of operations) {
    const applied = applyOperation(host, operation);
    host = applied.ok ? applied.value : expect.unreachable();
    stages.push(host);
  }
  const step = buildRunStep(
    { host: host.id, fromStage: 0, toStage: operations.length },
    { host: host.id, stages, operations },
  );
  return PLAN.phases.map((phase) => ({ ...phase, steps: [step] }));
}

describe("renderRunbook", () => {
  const book = render(PLAN);

  it("shows the plain commands of both directions", () => {
    expect(book).toContain(
      "[forward]\nip route add 10.9.0.0/16 via 10.0.0.2 dev e0\n[revert]\nip route del 10.9.0.0/16\n[end]",
    );
  });

  it("keeps the host program of OpenWrt on its flash", () => {
    expect(book).toContain("root@r 'sh /etc/pointsman/pointsman-host arm ");
    expect(book).not.toMatch(/root@r .*\/var\/lib/);
  });

  it.each([
    ["live", "flush switch ping confirm switch ping confirm", "revert flush ping revert flush"],
    [
      "rolling-stop",
      "flush stop switch ping confirm start stop switch ping confirm start",
      "stop revert flush start ping stop revert flush start",
    ],
    [
      "full-stop",
      "stop flush switch ping confirm flush switch ping confirm start",
      "stop revert flush ping stop revert flush start",
    ],
  ] as const)("stops, changes, checks and starts in order under `%s`", (strategy, forward, rollback) => {
    const halves = render({ ...PLAN, strategy, phases: [...PLAN.phases, ...PLAN.phases] }).split(
      "## Rollback procedure",
    );
    const onN1 =
      /(?<=n1.lan '(?:systemctl|sh \S+) )(?:stop|start|flush|switch|confirm|revert)|(?<=0.2; do )ping/gm;
    expect(halves.map((half) => half.match(onN1)?.join(" "))).toEqual([forward, rollback]);
  });

  it("changes devices before hosts, and rolls them back last and in reverse", () => {
    const devices = ["d1", "d2"].map((name): RunStep => {
      const operation = { kind: "link-up", link: linkName(name) } as const;
      const actions = [{ kind: "manual", operation, host: buildHost(name, N1) }] as const;
      return { ...stepOf(name, []), forward: actions, rollback: actions, place: "device", isManual: true };
    });
    const phases = PLAN.phases.map((phase) => ({ ...phase, steps: [...phase.steps, ...devices] }));
    const found = render({ ...PLAN, phases }).match(/\bd[12]\b|n1(?=.lan .* (?:switch|revert) )/g);
    expect(found).toEqual(["d1", "d2", "n1", "n1", "d2", "d1"]);
  });

  it("has a manual step between two records of its host, in both directions", () => {
    const phases = phasesOf(
      onE0.addAddress("10.1.0.1", 24),
      { kind: "etcd-peer", ip: ip("10.1.0.1") },
      onE0.deleteAddress("10.0.0.1", 24),
    );
    expect(render({ ...PLAN, phases }).match(/(?:confirm|revert) runbook[\w-]+|[\d.]+:2380/g)).toEqual([
      "confirm runbook-a25600-p1-r1",
      "10.1.0.1:2380",
      "confirm runbook-a25600-p1-r3",
      "revert runbook-a25600-p1-r3",
      "10.0.0.1:2380",
      "revert runbook-a25600-p1-r1",
    ]);
  });

  it("escapes what would end a word, or what a shell would act on", () => {
    const up: Operation[] = [{ kind: "link-up", link: linkName("#a'$b") }];
    const phases = PLAN.phases.map((phase) => ({ ...phase, steps: [stepOf("n1", up, up)] }));
    expect(render({ ...PLAN, phases })).toContain("\nip link set dev \\043a\\047\\044b up\n");
  });

  it.each([
    ["switched rebooted no", 0],
    ["switched rebooted yes", 2],
    ["armed rebooted no", 2],
    ["reverted rebooted no", 2],
  ])("asks every host before it confirms any: of two that say `%s`, %i fail", (state, count) => {
    const [before = "", id] = book.split(/ confirm ([^']+)/);
    const checks = before.match(/^ssh .* status.*/gm)?.join("\n");
    const script = `ssh() { echo record ${id} ${state}; }\n${checks}`;
    const said = execFileSync("sh", ["-ec", script], { encoding: "utf8" });
    expect(said.match(/^FAILED: (?:n1|r) /gm) ?? []).toHaveLength(count);
  });

  it("measures the cells that must fail as well", () => {
    expect(book).toContain("for to in 10.0.0.2; do");
    expect(book).toContain(
      'for to in 10.0.0.9; do ping -c 1 -W 2 $to >/dev/null 2>&1 && echo "UNEXPECTED n1 -> $to"',
    );
  });

  it("does not ping an address that may or may not answer", () => {
    const either = ["delivered", "lost"] as const;
    const phases = PLAN.phases.map((phase) => ({
      ...phase,
      expected: phase.expected.map((flow) =>
        flow.to === "10.0.0.9" ? { ...flow, after: [...either] } : flow,
      ),
    }));
    expect(render({ ...PLAN, phases })).not.toContain("for to in 10.0.0.9");
  });

  it("lets ARP time out after pings that must fail", () => {
    expect(book).toMatch(/lost as expected.*\nsleep 2\n```/);
  });

  const flush = { kind: "route-cache-flush" } as const;

  it.each([
    ["ip route flush cache", flush],
    ["ip -6 route flush cache", { kind: "ipv6", operation: flush }],
  ] as const)("does not reboot a host to roll back a step that only runs `%s`", (command, operation) => {
    const state = buildHost("r", { links: {} });
    const change = {
      host: state.id,
      stages: [state, state],
      operations: [operation],
    } as const;
    const steps = [buildRunStep({ host: state.id, fromStage: 0, toStage: 1 }, change)];
    const own = render({ ...PLAN, phases: PLAN.phases.map((phase) => ({ ...phase, steps })) });
    expect(own).toContain(command);
    expect(own).not.toMatch(/^reboot|no rollback commands/m);
  });

  it("sends packets of the target's MTU only once the last phase is done", () => {
    const host = (address: string, mtu: number) => ({ links: { e0: { addresses: [address], mtu } } });
    const at = (mtu: number) => buildSnapshot({ n1: host("10.0.0.1/24", mtu), n2: host("10.0.0.2/24", mtu) });
    const phases = PLAN.phases.flatMap((phase) => [phase, { ...phase }]);
    const own = render({ ...PLAN, phases }, { before: at(1500), after: at(9000) });
    expect(own.split(/^## /m).filter((part) => part.includes("-M do -s 8972"))).toEqual([
      expect.stringMatching(/^Step 6/),
    ]);
  });

  it("says so if there are no rollback commands", () => {
    expect(book).toContain("no rollback commands for r.");
    expect(book.match(/^reboot-if-stuck$/gm)).toHaveLength(1);
  });

  it("reaches a host without a destination for ssh by its name", () => {
    expect(book).toContain("ssh -n n2 'ip neigh flush all'");
  });
});

describe("A runbook for a user who is not root", () => {
  const hosts = [{ name: "n1", role: "node", os: "debian", ssh: "ssh://ops@n1.lan:2222" }];
  const files: PlanView["files"] = [
    { host: "n1", dialect: "netplan", path: "a.yaml", at: "/etc/netplan/a.yaml", before: "0", after: "1" },
    {
      host: "n1",
      dialect: "networkd",
      path: "b",
      at: "/etc/systemd/network/b.network",
      before: null,
      after: "1",
    },
  ];
  const plan: PlanView = { ...PLAN, strategy: "live", clusters: [], hosts, files };

  it("accepts only the planned text for a file that was not found", () => {
    const content = { kind: "missing", source: "a.yaml", sha256: "c".repeat(64) } as const;
    expect(render(plan, { fileOf: () => ({ content, mayBeMasked: false }) })).toMatch(
      /file-1 c{64}' <"\$\{FILE/,
    );
  });

  it("uses `sudo` and uploads files in full: existing ones keep their mode, new ones get their platform's", () => {
    const content = { kind: "whole", text: "EOF\nnetwork: {}\n" } as const;
    const book = render(plan, { fileOf: () => ({ content, mayBeMasked: false }) });
    expect(book).toMatch(
      /ssh ssh:\/\/ops@n1.lan:2222 'sudo sh .* file-1 \w{64}' <<'EOFF'\nEOF\nnetwork: {}\nEOFF\n/,
    );
    expect(book).toMatch(/a.yaml 0 file-1\n#.*chmod 0644 .*\nfile \S+b.network - file-2\ncheck netplan/);
  });

  it("tells the reader to keep a masked secret", () => {
    const content = {
      kind: "marked",
      before: "k: secret-not-copied\nip: 1\n",
      text: "k: secret-not-copied\nip: 2\n",
    } as const;
    const book = render(plan, { fileOf: () => ({ content, mayBeMasked: true }) });
    expect(book).toContain("a.yaml any file-1");
    expect(book).toContain(
      "keep its current value.\n\n```diff\n@@ line 1\n k: secret-not-copied\n-ip: 1\n+ip: 2\n```",
    );
  });

  it("expects to lose a session whose address goes, and asks again at the new one", () => {
    const phases = phasesOf(onE0.deleteAddress("10.0.0.1", 24), onE0.addAddress("10.0.0.2", 24));
    const book = render({ ...plan, phases }, { before: buildSnapshot({ n1: N1 }) });
    const impatient = " -o ControlPath=none -o ServerAliveInterval=2";
    const moved = ' -o HostName=10.0.0.2 -o "HostKeyAlias=$(known_as ssh://ops@n1.lan:2222)"';
    expect(book.match(/(?<=^ssh -n).*(?= ssh:.* (?:switch|revert) )/gm)).toEqual([
      impatient,
      moved,
      impatient + moved,
      "",
    ]);
  });
});

describe("renderPlanText", () => {
  it("has each step with its rollback, the proof and the gate", () => {
    expect(renderPlanText(PLAN, undefined, { isVerbose: true }).split("\n")).toEqual([
      "Proved: 2 hosts change in 1 phase, with nodes stopped in turn (rolling-stop).",
      "Interrupts: Kubernetes is stopped on one node at a time.",
      "All other traffic that works now keeps working in every intermediate state.",
      "",
      "The run takes about 1 min.",
      "Stage                  Phases  Hosts  Time  Restarts              Interrupts",
      "add the new addresses  1       n1, r  40 s  Kubernetes (stopped)  the API, pod traffic",
      "",
      "Phase 1 of 1 (hosts in any order, or in parallel)",
      "  n1",
      "    ip route add 10.9.0.0/16 via 10.0.0.2 dev e0",
      "    rollback: ip route del 10.9.0.0/16",
      "  r",
      "    ip addr add 10.9.0.1/16 dev e0",
      "  Proof: 9 flows checked in all 4 states (12 packet paths simulated)",
      "  Connectivity test: 1 of 2 host-to-address pings must succeed (1 expected to fail), 3 times in a",
      "    row",
      "",
      "Assumptions (1):",
      "  - all ports are on one switch",
      "",
      "Plan:   old -> new for home",
      "Digest: sha256:00",
      "",
    ]);
  });
});

describe("Text from users", () => {
  const text = "<node> | *a* \u001b[31m\n\n# heading\n```\n[b](c)";
  const step = { title: text, text, commands: [], standsStill: text, wayBack: text };
  const plan: PlanView = {
    ...PLAN,
    ...{ fleet: text, from: text, to: text, assumptions: [text, "second"] },
    caveats: [{ kind: "freed", message: text }],
  };

  it.each([
    ["a plan", render(plan, { warning: text })],
    ["a guide", renderGuideRunbook({ title: text, warning: text, steps: [step] })],
  ])("is not markup in the runbook of %s", (_, book) => {
    const prose = book.replace(/^```bash\n.*?^```$/gms, "").replace(/\\.|`[^`\n]+`/g, "");
    expect(prose).toContain("heading");
    expect(prose).not.toMatch(/<|\||\*a|^# heading|```|\]\(/m);
    expect(book).not.toContain("\u001b");
  });

  it("is text in each command, if it is a host's name", () => {
    const name = "tom's-$(nas)";
    const phases = PLAN.phases.map((phase) => ({
      ...phase,
      steps: [stepOf(name, [onE0.addAddress("10.9.0.1", 16)])],
      expected: phase.expected.map((flow) => ({ ...flow, from: name })),
    }));
    const book = render({
      ...PLAN,
      clusters: [],
      hosts: [{ name, role: "other", os: "debian", ssh: null }],
      phases,
    });
    const fakes = `sleep() { :; }; pointsman() { :; }; ssh() { [ "$1" != -n ] || shift; sh -nc "$2" && echo "$1"; }`;
    const script = [fakes, ...(book.match(/(?<=^```bash\n).*?(?=^```)/gms) ?? [])].join("\n");
    expect(new Set(execFileSync("sh", ["-ec", script], { encoding: "utf8" }).trim().split("\n"))).toEqual(
      new Set([name]),
    );
  });

  it("is one list item, however many lines it has", () => {
    expect(render(plan)).toMatch(/^- \\<node\\>.*heading.*\(c\)\n- second$/m);
  });
});
