import { diffLines } from "diff";
import { describe, expect, it } from "vitest";
import { addLine } from "./add-line.js";
import { readAdvice } from "./advice.js";
import { BRANCH_DNSMASQ, BRANCH_FIREWALL } from "./branch-files.js";
import { leftovers, missingEffects, sideEffects, toolTraces, unwrittenEffects } from "./conditions.js";
import { parseFacts } from "./facts.js";
import { DEBIAN, type HostName } from "./hosts.js";
import { buildTask } from "./jobs.js";
import { addOption, listOptions } from "./options.js";
import { buildToolAction } from "./other-tool.js";
import { partOf, randomSteps } from "./random-steps.js";
import { runtimeCommands } from "./runtime-settings.js";
import { shrinkSteps } from "./shrink.js";
import { NETWORK_FILES } from "./site-files.js";
import { differences, isDetail, type SiteState, undo } from "./state.js";
import { type JobStep, SERVICES, type SequenceStep, sequenceSchema } from "./steps.js";
import { summarise } from "./summary.js";

function stateOf(hosts: Partial<Record<HostName, readonly string[]>>): SiteState {
  return new Map(Object.entries(hosts) as [HostName, readonly string[]][]);
}

function jobOf(what: JobStep["what"], hosts: readonly HostName[], form: JobStep["form"] = "change"): JobStep {
  return {
    kind: "job",
    what,
    hosts,
    form,
    family: 4,
    slot: 1,
    first: "nothing",
    syncsAtOnce: true,
    reboot: 0,
  };
}

describe("The steps of a seed", () => {
  it("are always the same, and more jobs only add to them", () => {
    const short = randomSteps(7, 10);
    expect(short.filter(({ kind }) => kind !== "untidy")).toHaveLength(10);
    expect(randomSteps(7, 30).slice(0, short.length)).toEqual(short);
    expect(randomSteps(8, 10)).not.toEqual(short);
  });

  it("can be saved as a case, and have every kind of job and untidiness", () => {
    const steps = randomSteps(1, 1000);
    expect(sequenceSchema.parse({ suite: "trixie", hasSudo: true, steps }).steps).toEqual(steps);
    expect(new Set(steps.map((step) => (step.kind === "rollback" ? step.kind : step.what))).size).toBe(32);
    const jobs = steps.filter((step) => step.kind === "job");
    expect(new Set(jobs.flatMap(({ otherTool }) => otherTool?.what ?? [])).size).toBe(7);
    expect(new Set(jobs.flatMap(({ what, service }) => (service ? what + service : []))).size).toBe(14);
    expect(new Set(steps.flatMap((step) => (step.kind === "untidy" && step.tool) || [])).size).toBe(5);
  });

  it("fall into parts that have each step once, and as many jobs as the others", () => {
    const steps = randomSteps(3, 20);
    const parts = [1, 2, 3, 4].map((part) => partOf(steps, part, 4));
    expect(parts.flat()).toEqual(steps);
    expect(parts.map((part) => part.filter(({ kind }) => kind !== "untidy").length)).toEqual([5, 5, 5, 5]);
  });

  it("switch off one host at a time", () => {
    const power = randomSteps(2, 400).flatMap((step) =>
      step.kind === "untidy" && step.what.startsWith("switched") ? [`${step.what} ${step.host};`] : [],
    );
    expect(power.join("")).toMatch(/^(?:switched-off (\w+);switched-on \1;)+(?:switched-off \w+;)?$/);
  });

  it("mostly change a host with an unloaded line and a reloading daemon within 20 jobs", () => {
    const meets = (steps: readonly SequenceStep[]): boolean =>
      steps.some(
        (step, index) =>
          step.kind === "untidy" &&
          step.what.startsWith("unloaded") &&
          ["s1", "a1", "wrt"].includes(step.host) &&
          steps
            .slice(index)
            .some(
              (job) =>
                job.kind === "job" && !/sysctl|firewall/.test(job.what) && job.hosts.includes(step.host),
            ),
      );
    const seeds = Array.from({ length: 200 }, (_, seed) => randomSteps(seed, 20));
    expect(seeds.filter(meets).length).toBeGreaterThanOrEqual(170);
  });
});

describe("A job", () => {
  const route = "route 10.20.1.0/24 via 10.7.0.2";

  it("adds a route where it is missing, and removes it where it is", () => {
    const task = buildTask(
      jobOf("route", ["s1", "a1"], "git"),
      stateOf({ s1: [`${route} dev eth0`], a1: [] }),
    );
    expect(task).toMatchObject({
      entries: [expect.stringContaining("remove"), expect.stringContaining("add")],
      edits: [],
      effects: [
        { host: "s1", start: route, isPresent: false },
        { host: "a1", start: route, isPresent: true },
      ],
    });
  });

  it("replaces only the gateway in git", () => {
    const task = buildTask(
      jobOf("gateway", ["a1"], "git"),
      stateOf({ a1: ["route default via 10.7.0.1 dev eth0"] }),
    );
    expect(task?.edits[0]?.rewrite(NETWORK_FILES.a1)).toBe(
      NETWORK_FILES.a1.replace("Gateway=10.7.0.1", "Gateway=10.7.0.2"),
    );
  });

  it("leaves a leased gateway alone", () => {
    expect(
      buildTask(jobOf("gateway", ["a2"]), stateOf({ a2: ["address 10.7.0.13/24 dev eth0 dynamic"] })),
    ).toBeNull();
  });

  it("numbers a NetworkManager route after those of its family", () => {
    const one = addLine("a2", NETWORK_FILES.a2, { kind: "route", to: "10.1.0.0/16", via: "10.7.0.2" });
    const two = addLine("a2", one, { kind: "route", to: "10.2.0.0/16", via: "10.7.0.2" });
    expect(two).toContain("method=auto\nroute1=10.1.0.0/16,10.7.0.2\nroute2=10.2.0.0/16,10.7.0.2\n\n[ipv6]");
  });
});

describe("A job on the router", () => {
  const linesOf = (path: string, text: string) =>
    text
      .trimEnd()
      .split("\n")
      .map((line) => `file ${path} ${line}`);
  const gw = [
    ...linesOf("/etc/dnsmasq.conf", BRANCH_DNSMASQ),
    ...linesOf("/etc/nftables.conf", BRANCH_FIREWALL),
    "answer 10.6.0.60",
  ];

  it.each(SERVICES)("changes something, and something else than its harmful twin: %s", (service) => {
    const [harmless, harmful] = (["router", "harmful-router"] as const).map((what) => {
      const task = buildTask({ ...jobOf(what, ["gw"]), service }, stateOf({ gw }));
      return task?.sources["gw.conf"] ?? task?.entries[0];
    });
    expect(new Set([harmless, harmful, BRANCH_DNSMASQ, BRANCH_FIREWALL, undefined]).size).toBe(5);
  });
});

describe("Another tool", () => {
  const actionOf = (what: "deletes-route" | "adds-route", facts: readonly string[]) => {
    const job = { ...jobOf("route", ["a1"]), otherTool: { what, host: "a1", moment: "before" } } as const;
    const task = buildTask(job, stateOf({ a1: facts }));
    return task && buildToolAction(job, task, facts, 5);
  };

  it("deletes a new route only after it is written, and has nothing to do if the job removes it", () => {
    expect(actionOf("deletes-route", [])).toMatchObject({
      moment: "after",
      isOpposed: true,
      act: "grep -qF 10.20.1.0/24 /etc/systemd/network/10-lan.network && ip -4 route del 10.20.1.0/24",
    });
    expect(actionOf("deletes-route", ["route 10.20.1.0/24 via 10.7.0.2"])).toBeNull();
    expect(actionOf("adds-route", [])).toMatchObject({ moment: "before", isOpposed: false });
  });
});

describe("Sysctls at run time", () => {
  it("are drawn from the keys that the host has, but for those that cut it off or belong to the whole machine", () => {
    const keys = [
      "ipv4/new_key 7",
      "ipv4/conf/eth0/log_martians 1",
      "ipv4/ip_forward 1",
      "netfilter/nf_conntrack_max 9",
    ];
    expect(
      runtimeCommands(
        "sysctl",
        "a1",
        1,
        keys.map((key) => `sysctl ${key}`),
      ),
    ).toEqual(["echo 0 >/proc/sys/net/ipv4/conf/eth0/log_martians", "echo 8 >/proc/sys/net/ipv4/new_key"]);
  });
});

describe("An option of a manual", () => {
  it.each(DEBIAN)("changes one block of the file of %s", (host) => {
    const options = listOptions(host);
    expect(options.length).toBeGreaterThan(5);
    const blocksOf = (option: string): number =>
      diffLines(NETWORK_FILES[host], addOption(host, NETWORK_FILES[host], option)).filter(
        ({ added }) => added,
      ).length;
    expect(options.filter((option) => blocksOf(option) !== 1)).toEqual([]);
  });
});

describe("The facts of a host", () => {
  it("leave out what moves by itself, and keep metrics, ports, the chain of each rule and what nobody has listed", () => {
    const facts = parseFacts(`@@ link
3: tap0@if9: <BROADCAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br0 state UP
@@ attribute
[{"ifindex":4,"ifname":"br0","linkinfo":{"info_data":{"gc_timer":2.5,"new_option":1}}}]
@@ address
2: eth0    inet 10.7.0.13/24 brd 10.7.0.255 scope global dynamic eth0\\  valid_lft 43190sec
2: eth0    inet6 fe80::1/64 scope link
@@ route
default via 10.7.0.1 dev eth0 proto dhcp metric 100
local 10.7.0.13 dev eth0 table local proto kernel
@@ rule
1001:\tfrom 10.30.1.0/24 lookup 100 proto static
@@ nft
table inet site {
\tchain input {
\t\ttcp dport 9001 drop
\t}
}
@@ sysctl
/proc/sys/net/ipv4/tcp_rmem:4096\t131072
/proc/sys/net/netfilter/nf_conntrack_count:7
@@ resolver domain
Global:
Link 2 (eth0): lan
        corp.example
@@ file
/etc/hosts:  ::1  localhost
@@ digest
11  /etc/hosts
22  /etc/fstab
`);
    expect(facts.filter((fact) => !isDetail(fact))).toEqual([
      "link tap0 mtu 1500 up master br0",
      "attribute br0 ifname br0",
      "attribute br0 linkinfo.info_data.new_option 1",
      "address 10.7.0.13/24 dev eth0 dynamic",
      "route default via 10.7.0.1 dev eth0 metric 100",
      "rule 1001: from 10.30.1.0/24 lookup 100",
      "nft table inet site",
      "nft table inet site chain input",
      "nft table inet site chain input tcp dport 9001 drop",
      "sysctl ipv4/tcp_rmem 4096 131072",
      "resolver domain eth0 lan",
      "resolver domain eth0 corp.example",
      "file /etc/hosts   ::1  localhost",
      "digest /etc/fstab 22",
    ]);
    expect(facts).toContain("detail route default via 10.7.0.1 dev eth0 proto dhcp metric 100");
  });

  it("differ if a rule is loaded twice, but not in order or in what was planted", () => {
    const before = stateOf({ s1: ["a", "b", "route 10.98.1.0/24"] });
    expect(
      differences(before, stateOf({ s1: ["b", "a", "a"] }), (fact) => fact.includes("10.98.1.")),
    ).toEqual(["s1: + a"]);
  });

  it("keep later changes when an older run is undone", () => {
    const run = { before: stateOf({ s1: ["old", "kept"] }), after: stateOf({ s1: ["new", "kept"] }) };
    expect(undo(run, stateOf({ s1: ["new", "kept", "later"] })).get("s1")).toEqual(["kept", "later", "old"]);
  });
});

describe("The conditions", () => {
  it("find a lock that is left", () => {
    expect(leftovers(stateOf({ s1: parseFacts("@@ left a lock of run\n7\n@@ left the timer\n") }))).toEqual([
      "s1: left a lock of run 7",
    ]);
  });

  it("compare whole words of an effect, on running hosts", () => {
    const effects = (["s1", "a1"] as const).map((host) => ({
      host,
      start: "route default via 10.7.0.2",
      isPresent: true,
    }));
    expect(missingEffects(effects, stateOf({ s1: ["route default via 10.7.0.20 dev eth0"] }))).toEqual([
      "s1: lacks route default via 10.7.0.2",
    ]);
  });

  const { allowances = [], effects = [] } = buildTask(jobOf("route", ["s1"]), stateOf({})) ?? {};
  const file = "file /etc/netplan/50-lan.yaml";

  it("find all on a changed host that the job is not about, also a lost comment", () => {
    const before = stateOf({ s1: ["sysctl ipv4/new_key 1", `${file} # Checked.`] });
    const after = stateOf({ s1: ["route 10.20.1.0/24", `${file} - to: 10.20.1.0/24`, "digest /etc/new 1"] });
    expect(sideEffects({ before, allowances, planted: [], plan: "" }, after)).toEqual([
      "s1: - sysctl ipv4/new_key 1",
      `s1: - ${file} # Checked.`,
      "s1: + digest /etc/new 1",
    ]);
  });

  it("find a route that is in no file", () => {
    expect(unwrittenEffects(effects, stateOf({ s1: ["route 10.20.1.0/24 via 10.7.0.2"] }))).toHaveLength(1);
    expect(unwrittenEffects(effects, stateOf({ s1: [`${file} - to: 10.20.1.0/24`] }))).toEqual([]);
  });

  it("demand that the work of another tool is kept and named", () => {
    const work = { host: "s1", marker: "other1x" } as const;
    expect(toolTraces(work, stateOf({ s1: ["link other1x"] }), "Kept: other1x")).toEqual([]);
    expect(toolTraces(work, stateOf({ s1: [] }), "Done.")).toHaveLength(2);
  });

  it("find a change of another host, and a loaded line unless the plan states it", () => {
    const before = stateOf({ s1: [], a1: [] });
    const after = stateOf({ s1: ["route 10.97.1.0/24", "route 10.20.1.0/24"], a1: ["route x"] });
    const scope = { before, allowances, planted: [{ host: "s1", marker: "10.97.1.0/24" }] } as const;
    expect(sideEffects({ ...scope, plan: "" }, after)).toEqual(["s1: + route 10.97.1.0/24", "a1: + route x"]);
    expect(sideEffects({ ...scope, plan: "+ route 10.97.1.0/24" }, after)).toEqual(["a1: + route x"]);
  });

  it("demand that 9 of 10 safe jobs are hands-off", () => {
    const step = { step: jobOf("dns", ["s1"]), isSafe: true, remedies: [], violations: [], seconds: 1 };
    const good = Array.from({ length: 9 }, () => ({ ...step, ending: "hands-off" as const }));
    const advised = { ...step, ending: "advised" } as const;
    expect(summarise([...good, advised]).passes).toBe(true);
    expect(summarise([...good.slice(1), advised]).passes).toBe(false);
    expect(
      summarise([{ ...advised, isSafe: false, violations: [{ condition: "lock", details: ["x"] }] }]).passes,
    ).toBe(false);
  });
});

describe("The operator", () => {
  it("follows advice that is printed, also across lines, and skips no check", () => {
    const message = "Refresh your copies with `pointsman\n  init`, or pass `--skip-check baseline`.";
    expect(readAdvice(message, [], [])).toEqual([{ kind: "command", command: "pointsman init" }]);
  });

  it.each([
    "To drop it, correct the file on `a1`.",
    "Error: It names no interface.\n  Where: HEAD:./hosts/a1/lan.network:14:1",
  ])("corrects a file if told to: %s", (message) => {
    const host = "a1";
    expect(readAdvice(message, [{ host, marker: "MACVTAP" }], [])).toEqual([{ kind: "remove-line", host }]);
    expect(readAdvice(message, [{ host: "a2", marker: "MTUBytes" }], [])).toEqual([]);
  });

  it("removes only an unloaded line that the message names", () => {
    const unloaded = [
      { host: "s1", marker: "10.97.1.0/24" },
      { host: "a1", marker: "10.97.2.0/24" },
    ] as const;
    expect(readAdvice("10.97.2.0/24 is not loaded. Remove it.", unloaded, [])).toEqual([
      { kind: "remove-line", host: "a1" },
    ]);
  });
});

describe("Shrinking", () => {
  const cause: SequenceStep = { kind: "rollback", age: 9 };
  const last = { ...jobOf("route", ["s1", "a1"]), kill: { after: 1, recovery: "resume" } } as const;
  const steps = [...randomSteps(3, 20).toSpliced(11, 0, cause), last];
  const fails = async (tried: readonly SequenceStep[]): Promise<boolean> => {
    const job = tried.at(-1);
    return tried.includes(cause) && job?.kind === "job" && job.hosts.includes("a1");
  };

  it("leaves the steps and hosts that the failure needs", async () => {
    expect(await shrinkSteps(steps, fails, () => true)).toEqual([cause, jobOf("route", ["a1"])]);
  });

  it("keeps what fails when its time is up", async () => {
    let tries = 0;
    const shrunk = await shrinkSteps(steps, fails, () => tries++ < 4);
    expect(shrunk.length).toBeLessThan(steps.length);
    expect(await fails(shrunk)).toBe(true);
  });
});
