import { diffLines } from "diff";
import { describe, expect, it } from "vitest";
import { addLine } from "./add-line.js";
import { readAdvice } from "./advice.js";
import { leftovers, missingEffects, sideEffects } from "./conditions.js";
import { DEBIAN, type HostName } from "./hosts.js";
import { buildTask } from "./jobs.js";
import { addOption, listOptions } from "./options.js";
import { randomSteps } from "./random-steps.js";
import { shrinkSteps } from "./shrink.js";
import { NETWORK_FILES } from "./site-files.js";
import { differences, parseFacts, type SiteState, undo } from "./state.js";
import { type JobStep, type SequenceStep, sequenceSchema } from "./steps.js";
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
    const steps = randomSteps(1, 400);
    expect(sequenceSchema.parse({ suite: "trixie", hasSudo: true, steps }).steps).toEqual(steps);
    expect(new Set(steps.map((step) => (step.kind === "rollback" ? step.kind : step.what))).size).toBe(29);
  });

  it("switch off one host at a time", () => {
    const power = randomSteps(2, 400).flatMap((step) =>
      step.kind === "untidy" && step.what.startsWith("switched") ? [`${step.what} ${step.host};`] : [],
    );
    expect(power.join("")).toMatch(/^(?:switched-off (\w+);switched-on \1;)+(?:switched-off \w+;)?$/);
  });

  it("nearly always change a host with an unloaded line and a reloading daemon within 20 jobs", () => {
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
    expect(seeds.filter(meets).length).toBeGreaterThanOrEqual(190);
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
  it("leave out what differs between boots, and keep metrics, ports and the chain of each rule", () => {
    const facts =
      parseFacts(`link 3: tap0@if9: <BROADCAST,UP,LOWER_UP> mtu 1500 qdisc noqueue master br0 state UP
link 7: veth1a2b@if2: <BROADCAST,UP> mtu 1450 master cni0
address 2: eth0    inet 10.7.0.13/24 brd 10.7.0.255 scope global dynamic eth0\\  valid_lft 43190sec
address 2: eth0    inet6 fe80::1/64 scope link
route default via 10.7.0.1 dev eth0 proto dhcp metric 100
route local 10.7.0.13 dev eth0 table local proto kernel
rule 1001:\tfrom 10.30.1.0/24 lookup 100 proto static
nft table inet site {
nft \tchain input {
nft \t\ttcp dport 9001 drop
nft \t}
nft }
file /etc/hosts   127.0.0.1  localhost
`);
    expect(facts).toEqual([
      "link tap0 mtu 1500 up master br0",
      "address 10.7.0.13/24 dev eth0 dynamic",
      "route default via 10.7.0.1 dev eth0 metric 100",
      "rule 1001: from 10.30.1.0/24 lookup 100",
      "nft table inet site",
      "nft table inet site chain input",
      "nft table inet site chain input tcp dport 9001 drop",
      "file /etc/hosts   127.0.0.1  localhost",
    ]);
  });

  it("differ if a rule is loaded twice, but not in order or in what was planted", () => {
    const before = stateOf({ s1: ["a", "b", "route 10.98.1.0/24"] });
    expect(differences(before, stateOf({ s1: ["b", "a", "a"] }), ["10.98.1."])).toEqual(["s1: + a"]);
  });

  it("keep later changes when an older run is undone", () => {
    const run = { before: stateOf({ s1: ["old", "kept"] }), after: stateOf({ s1: ["new", "kept"] }) };
    expect(undo(run, stateOf({ s1: ["new", "kept", "later"] })).get("s1")).toEqual(["kept", "later", "old"]);
  });
});

describe("The conditions", () => {
  it("find a lock that is left", () => {
    expect(leftovers(stateOf({ s1: parseFacts("left a lock of run 7") }))).toEqual([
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

  it("find a change of another host, and a loaded line unless the plan states it", () => {
    const before = stateOf({ s1: [], a1: [] });
    const after = stateOf({ s1: ["route 10.97.1.0/24", "route 10.20.1.0/24"], a1: ["route x"] });
    const scope = { before, hosts: ["s1"], planted: [{ host: "s1", marker: "10.97.1.0/24" }] } as const;
    expect(sideEffects({ ...scope, plan: "" }, after)).toEqual(["a1: + route x", "s1: + route 10.97.1.0/24"]);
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
