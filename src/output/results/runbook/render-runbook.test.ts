import { describe, expect, it } from "vitest";
import { linkName, type Operation } from "#model/index.js";
import { buildRunStep } from "#plan/file/index.js";
import { buildHost, buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { onE0, stepOf } from "../../../../test/builders/plan-view.js";
import type { PlanView } from "../plan-view.js";
import { renderGuideRunbook } from "../render-guide.js";
import { renderPlanText } from "../render-plan-text.js";
import { NO_FACTS } from "./facts.js";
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

describe("renderRunbook", () => {
  const book = renderRunbook(PLAN);

  it("sets a rollback timer that stops and starts a member under `rolling-stop`", () => {
    expect(book).toContain(`ssh root@n1.lan sh -e <<'EOF'
rm -f /var/run/way-back-*
cat > /var/run/way-back-1 <<'BACK'
systemctl stop k3s
ip route del 10.9.0.0/16
systemctl start k3s
BACK
(trap '' HUP; sleep 900; [ ! -e /var/run/way-back-1 ] || sh /var/run/way-back-1) </dev/null >/dev/null 2>&1 &
ip route add 10.9.0.0/16 via 10.0.0.2 dev e0
EOF`);
    expect(book).toContain("cat > /var/run/way-back-1 <<'BACK'\nreboot\nBACK");
  });

  it.each([
    ["live", "flush add ping add ping", "del flush ping del flush"],
    [
      "rolling-stop",
      "flush stop add ping start stop add ping start",
      "stop del flush start ping stop del flush start",
    ],
    ["full-stop", "stop flush add ping flush add ping start", "stop del flush ping stop del flush start"],
  ] as const)("stops, changes, checks and starts in order under `%s`", (strategy, forward, rollback) => {
    const halves = renderRunbook({ ...PLAN, strategy, phases: [...PLAN.phases, ...PLAN.phases] })
      .replace(/<<'BACK'.*?^BACK/gms, "")
      .split("## Rollback procedure");
    const onN1 =
      /(?<=n1.lan '(?:systemctl|ip neigh) )(?:stop|start|flush)|(?<=^ip route )\w+|(?<=0.2; do )ping/gm;
    expect(halves.map((half) => half.match(onN1)?.join(" "))).toEqual([forward, rollback]);
  });

  it("changes devices before hosts, and rolls them back last and in reverse", () => {
    const up = (link: string): Operation[] => [{ kind: "link-up", link: linkName(link) }];
    const devices = ["d1", "d2"].map((name) => ({
      ...stepOf(name, up(name), up(name)),
      place: "device" as const,
      isManual: true,
    }));
    const phases = PLAN.phases.map((phase) => ({ ...phase, steps: [...phase.steps, ...devices] }));
    const found = renderRunbook({ ...PLAN, phases }).match(/\bd[12]\b|n1(?=.lan sh)/g);
    expect(found).toEqual(["d1", "d2", "n1", "n1", "d2", "d1"]);
  });

  it("has a checklist item for a host's manual step, between the scripts for its other commands", () => {
    const [phase] = PLAN.phases;
    if (phase === undefined) throw new RangeError("expected a phase");
    const up = (link: string): Operation => ({ kind: "link-up", link: linkName(link) });
    const operations = [up("e0"), { kind: "etcd-peer", ip: ip("10.0.0.1") } as const, up("e1")];
    const steps = [stepOf("r", operations, operations)];
    const own = renderRunbook({ ...PLAN, phases: [{ ...phase, steps }] });
    const expected =
      "ip link set dev e0 up\nEOF\n```\n\n- [ ] For `r`: Set the peer URL of this host's etcd member to https://10.0.0.1:2380 (etcdctl member update), restart it, and wait until all members are healthy.\n\n```bash\nssh root@r sh -e <<'EOF'\nip link set dev e1 up\nEOF\n```";
    expect(own.split(expected)).toHaveLength(3);
  });

  it("deletes an address on OpenWrt in the form in which busybox heeds its prefix length", () => {
    const [phase] = PLAN.phases;
    if (phase === undefined) throw new RangeError("expected a phase");
    const change = (from: number, to: number): readonly Operation[] => [
      onE0.addAddress("10.0.0.1", to),
      onE0.deleteAddress("10.0.0.1", from),
    ];
    const deletions = (host: string): ReadonlySet<string> => {
      const own = renderRunbook({
        ...PLAN,
        phases: [{ ...phase, steps: [stepOf(host, change(24, 23), change(23, 24))] }],
      });
      return new Set(own.match(/(?<=^ip addr del ).*/gm));
    };
    expect(deletions("r")).toEqual(
      new Set(["10.0.0.1 peer 10.0.0.1/23 dev e0", "10.0.0.1 peer 10.0.0.1/24 dev e0"]),
    );
    expect(deletions("n2")).toEqual(new Set(["10.0.0.1/23 dev e0", "10.0.0.1/24 dev e0"]));
  });

  it("measures the cells that must fail as well", () => {
    expect(book).toContain("for to in 10.0.0.2; do");
    expect(book).toContain(
      'for to in 10.0.0.9; do ping -c 1 -W 2 $to >/dev/null && echo "UNEXPECTED n1 -> $to"',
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
    expect(renderRunbook({ ...PLAN, phases })).not.toContain("for to in 10.0.0.9");
  });

  it("lets ARP time out after pings that must fail", () => {
    expect(book).toMatch(/lost as expected.*\nsleep 2\n```/);
  });

  it("involves only the kernel if no service restarts", () => {
    expect(book).toContain("a reboot restores the old network");
    expect(book).toContain("nothing has been written");
  });

  const flush = { kind: "route-cache-flush" } as const;

  it.each([
    ["ip route flush cache", flush],
    ["timeout 2 ip -6 route flush cache", { kind: "ipv6", operation: flush }],
  ] as const)("does not reboot a host to roll back a step that only runs `%s`", (command, operation) => {
    const state = buildHost("r", { links: {} });
    const change = {
      host: state.id,
      stages: [state, state],
      operations: [operation],
    } as const;
    const steps = [buildRunStep({ host: state.id, fromStage: 0, toStage: 1 }, change)];
    const own = renderRunbook({ ...PLAN, phases: PLAN.phases.map((phase) => ({ ...phase, steps })) });
    expect(own).toContain(command);
    expect(own).not.toMatch(/^reboot$|no rollback commands/m);
  });

  it("sends packets of the target's MTU only once the last phase is done", () => {
    const host = (address: string, mtu: number) => ({ links: { e0: { addresses: [address], mtu } } });
    const at = (mtu: number) => buildSnapshot({ n1: host("10.0.0.1/24", mtu), n2: host("10.0.0.2/24", mtu) });
    const phases = PLAN.phases.flatMap((phase) => [phase, { ...phase }]);
    const own = renderRunbook({ ...PLAN, phases }, { ...NO_FACTS, before: at(1500), after: at(9000) });
    expect(own.split(/^## /m).filter((part) => part.includes("-M do -s 8972"))).toEqual([
      expect.stringMatching(/^Step 6/),
    ]);
  });

  it("says so if there are no rollback commands", () => {
    expect(book).toContain("`r` has no rollback commands");
  });

  it("reaches a host without a destination for ssh by its name", () => {
    expect(book).toContain("ssh -n n2 'ip neigh flush all'");
  });
});

describe("A runbook for a user who is not root", () => {
  const hosts = [{ name: "n1", role: "node", os: "debian", ssh: "ssh://ops@n1.lan:2222" }];
  const [phase] = PLAN.phases;
  if (phase === undefined) throw new RangeError("expected a phase");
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
  const steps = [
    stepOf(
      "n1",
      [onE0.deleteAddress("10.0.0.1", 24), onE0.addAddress("10.0.0.2", 24)],
      [onE0.addAddress("10.0.0.1", 24), onE0.deleteAddress("10.0.0.2", 24)],
    ),
  ];
  const network = buildSnapshot({ n1: { links: { e0: { addresses: ["10.0.0.1/24"] } } } });

  it("uses `sudo` and writes files in full: existing ones keep their mode, new ones get their platform's", () => {
    const text = "EOF\nnetwork: {}\n";
    const book = renderRunbook(plan, { before: null, after: null, textOf: () => ({ kind: "whole", text }) });
    expect(book).toContain("ssh -n ssh://ops@n1.lan:2222 'sudo ip neigh flush all'");
    expect(book).toContain(
      "ssh ssh://ops@n1.lan:2222 'sudo tee /etc/netplan/a.yaml >/dev/null' <<'EOFF'\nEOF\nnetwork: {}\nEOFF\n",
    );
    expect(book).toContain("'sudo install -m 0644 /dev/null /etc/systemd/network/b.network'");
  });

  it("tells the reader to keep a masked secret", () => {
    const textOf = () =>
      ({
        kind: "marked",
        mark: "no-secret",
        before: "k: no-secret\nip: 1\n",
        text: "k: no-secret\nip: 2\n",
      }) as const;
    expect(renderRunbook(plan, { before: null, after: null, textOf })).toContain(
      "/root/before-etc-netplan-a.yaml'\n```\n\n- [ ] Edit `/etc/netplan/a.yaml` on `n1` as follows. `no-secret` hides a secret: keep its current value.\n\n  ```diff\n  @@ line 1\n   k: no-secret\n  -ip: 1\n  +ip: 2\n  ```",
    );
  });

  it("detaches the commands if a host's session ends before another is possible, and continues at the new address", () => {
    const facts = { before: network, after: null, textOf: () => ({ kind: "missing" }) as const };
    const book = renderRunbook({ ...plan, phases: [{ ...phase, steps }] }, facts);
    expect(book).toContain("cat > /var/run/change <<'CHANGE'\nrm -f /var/run/way-back-*\n");
    expect(book).toContain(
      "ssh -n -o HostName=10.0.0.2 -o 'HostKeyAlias=[n1.lan]:2222' ssh://ops@n1.lan:2222 'sudo rm -f /var/run/way-back-*'",
    );
  });
});

describe("renderPlanText", () => {
  it("has each step with its rollback, the proof and the gate", () => {
    expect(renderPlanText(PLAN, undefined, { isVerbose: true }).split("\n")).toEqual([
      "Proved: 2 hosts change in 1 phase, with nodes stopped in turn (rolling-stop).",
      "Kubernetes is stopped on one node at a time. All other traffic that works now keeps working in every",
      "  intermediate state.",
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
    ["a plan", renderRunbook(plan, { ...NO_FACTS, warning: text })],
    ["a guide", renderGuideRunbook({ title: text, warning: text, steps: [step] })],
  ])("is not markup in the runbook of %s", (_, book) => {
    const prose = book.replace(/^```bash\n.*?^```$/gms, "").replace(/\\.|`[^`\n]+`/g, "");
    expect(prose).toContain("heading");
    expect(prose).not.toMatch(/<|\||\*a|^# heading|```|\]\(/m);
    expect(book).not.toContain("\u001b");
  });

  it("is one list item, however many lines it has", () => {
    expect(renderRunbook(plan)).toMatch(/^- \\<node\\>.*heading.*\(c\)\n- second$/m);
  });
});
