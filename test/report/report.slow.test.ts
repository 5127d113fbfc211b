import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { openNetwork } from "#commands/index.js";
import { hostId } from "#model/index.js";
import { ipv4, parseIPv4 } from "#model/ip/index.js";
import { writeCluster } from "../../bench/fleets/cluster.js";
import type { ReportRequest } from "../../src/commands/report/report.js";
import { buildSnapshot } from "../builders/fleet-builder.js";
import { runHere } from "../cli/in-process.js";
import {
  INCIDENT,
  INCIDENT_FLEET,
  makeScratch,
  planIncident,
  planTrees,
  writePlan,
} from "../run/incident-plan.js";
import {
  diagnosisOf,
  event,
  ROLLED_BACK,
  reportOn,
  save,
  valueOrThrow,
  writeIncident,
  writeMarkup,
} from "./subjects.js";

const { path: folder, remove } = makeScratch();
afterAll(remove);

const request = await writeIncident(folder);
const BEFORE = { kind: "fleet", file: INCIDENT_FLEET, tree: join(INCIDENT, "before"), nix: "never" } as const;
const textOf = (asked: ReportRequest): string => reportOn(asked).markdown;
const sectionsOf = (text: string): readonly string[] => text.match(/(?<=^## ).*/gm) ?? [];
const runOf = (name: string): ReportRequest => ({ run: { name, stateFolder: folder } });

describe("The report on the incident", () => {
  const text = textOf(request);

  it("says in its summary what happened, where, and what the plan does and does not do", () => {
    const [summary] = text.split("## Packet path");
    for (const words of [
      "9 of 126 flows fail, all to `nl-k8s-01`.",
      "A ping from `r5c` to `10.10.0.2` (`nl-k8s-01`) loops between `nl-k8s-04` and `nl-k8s-02`",
      "The likely cause is on `nl-k8s-04`.",
      "On 4 hosts, the plan changes the prefix length: `/8` → `/16`. This alone does not fix the failing flows.",
      "default gateway",
      "own address is `10.10.0.3`.",
      "`10.10.0.2` (`nl-k8s-01`), `10.10.0.4` (`nl-k8s-02`)",
      "**✕ Outage: likely cause found**",
    ])
      expect(summary).toContain(words);
  });

  it("has the shape of the incident's own report, and leaves unwritten parts to the operator", () => {
    expect(sectionsOf(text).join(", ")).toBe(
      "Summary, Packet path, Impact, Timeline, Root cause, Evidence, Remediation, Lessons learnt, Traces, Sources",
    );
    expect(text.match(/To fill in.*/g)).toEqual(["To fill in:** Who does what, and by when?"]);
    const { notes: _, ...bare } = request;
    expect(textOf(bare).match(/To fill in/g)).toHaveLength(5);
  });

  it("puts a note on the lanes of the hosts that it names, in UTC", () => {
    expect(text).toContain("| 19:10 |  | ● |  | ● |  |  |  | A ping gets");
  });

  it("does not credit a plan that starts from a network without the failure", () => {
    const plan = writePlan(folder, planIncident("wide", "fixed"), "healthy.json");
    expect(textOf({ ...request, plan })).toContain("not proved to fix");
  });

  it("shows each setting before and after", () => {
    expect(text).toContain("- default gateway: 10.0.0.1\n+ default gateway: 10.10.0.1");
  });

  it("links every failure to a trace from the sender of its row", () => {
    const rows = [...text.matchAll(/^\| (`\S+`) \|.*\*\*(?:\]\(#trace-(\d+)\))?/gm)];
    expect(rows.length).toBeGreaterThanOrEqual(5);
    for (const [, host, number] of rows)
      expect(text).toContain(`### Trace ${number}\n\nA ping from ${host} to`);
  });

  it("is the same to the byte a second time", () => {
    expect(textOf(request)).toBe(text);
  });
});

describe("The report on a fix", () => {
  it("credits the plan with the failing flows that it tests", async () => {
    const [plan, diagnosis] = [join(folder, "fix.json"), join(folder, "fixed.json")];
    const words = "diagnose --snapshot snapshots/stale-lost --fleet pointsman.yaml --tree wide --json";
    await runHere(INCIDENT, [...words.split(" "), "--fix-out", plan, "-o", diagnosis]);
    const [summary] = textOf({ plan, diagnosis }).split("## Packet path");
    // No host can probe the two flows between pods.
    expect(summary).toContain("unless it restores 2 of 4 failing flows. It promises nothing for the others.");
    expect(summary).toContain("Simulated: 4 flows fail");
    expect(summary).not.toContain("**Plan**");
  });

  it("sums up each cause that explains a failing flow", () => {
    const causes = [2, 1, 0].flatMap(
      (symptoms) =>
        diagnosisOf("a", [], {}, { summary: `Fault ${symptoms}.`, explains: { symptoms, of: 3 } }).causes,
    );
    const diagnosis = save(folder, "causes.json", [diagnosisOf("a", [], { causes })]);
    expect(
      textOf({ diagnosis })
        .split("## Impact")[0]
        ?.match(/Fault \d/g),
    ).toEqual(["Fault 2", "Fault 1"]);
  });
});

describe("The report on a network", () => {
  it("is not an outage report if everything works", () => {
    const text = textOf({ network: BEFORE });
    expect(sectionsOf(text)).toEqual(["Summary", "Network", "Connectivity", "Findings", "Sources"]);
    expect(text).toContain("126 of 126 flows are delivered.");
    expect(text).toContain("Nothing was measured.");
  });

  it("shows observed next to expected results, and does not count silence as loss", () => {
    const pair = (to: string, observed: "delivered" | "lost" | "not-measured") =>
      ({
        from: hostId("r5c"),
        to: parseIPv4(to) ?? ipv4(0),
        probe: { kind: "echo" },
        observed,
        why: "",
      }) as const;
    const pairs = [
      pair("10.10.0.2", "lost"),
      pair("10.10.0.4", "not-measured"),
      pair("10.10.0.5", "delivered"),
    ];
    const network = {
      ...valueOrThrow(openNetwork(BEFORE)),
      measurement: { at: "2026-03-02T09:00:00Z", pairs },
    };
    const text = textOf({ network: { kind: "open", network } });
    expect(text).toContain("| `r5c` | [**\\[✓ ✕\\]**](#trace-1) | ✓ – | ✓ ✓ |  |");
    expect(text).toContain(
      "Measured: 1 of 3 flows fails, from `r5c` to `nl-k8s-01`. The result is unknown for 1 flow",
    );
    expect(text).toContain("the fault is outside the model");
  });
});

describe("The report on a run", () => {
  it("keeps its summary, changes and failed gate when it is brief", () => {
    const [whole, brief] = [textOf(runOf(ROLLED_BACK)), textOf({ ...runOf(ROLLED_BACK), isBrief: true })];
    expect(brief.split("## Details")[0]).toBe(whole.split("## Details")[0]);
    expect([whole, brief].map((text) => text.includes("**Timeline**"))).toEqual([true, false]);
  });

  it("says why it was rolled back, with each gate's matrix and the time for which hosts were armed", () => {
    const text = textOf(runOf(ROLLED_BACK));
    expect(text).toContain("**✕ Rolled back**");
    expect(text).toContain("Before the change, connectivity test passed: 126 of 126 flows are delivered.");
    expect(text).toContain(
      "Phase 1, connectivity test failed: 2 of 126 flows fail, all between `nl-k8s-02` and `nl-pve-01`.",
    );
    expect(text).toContain("| ┃ | ✕ | ┃ | ┃ | ✕ |  |  | Phase 1: connectivity test failed");
    expect(text).toMatch(/^## Planned changes\n\n```diff\n@@ nl-k8s-01.*\n\+ route/m);
  });

  it("claims no measurement of a failed gate whose events are gone, and no end of a journal without one", () => {
    const copy = join(folder, "cut");
    cpSync(ROLLED_BACK, copy, { recursive: true });
    for (const name of ["events.ndjson", "plan.json"]) rmSync(join(copy, name));
    const lines = readFileSync(join(copy, "journal.ndjson"), "utf8").split(/(?<=\n)/);
    save(
      copy,
      "journal.ndjson",
      lines.slice(0, lines.findIndex((line) => line.includes('"verb":"revert"')) + 1).join(""),
    );
    const text = textOf(runOf(join(copy, "journal.ndjson")));
    expect(text).toContain("The run has not ended");
    expect(text).toContain("Phase 1, connectivity test failed: the result is unknown for 126 flows.");
    expect(text).toContain("The journal has no reply.");
  });
});

describe("The report on a watch", () => {
  const flows = [{ from: "s1", to: "s2", address: "10.0.0.2", probe: "TCP 2380", expected: "delivered" }];
  const alert = { key: "k", hosts: ["s2"], summary: "`s2` is silent", flows };
  const events = [
    event(0, "start"),
    event(10, "alarm", alert),
    event(20, "start"),
    event(21, "alarm", alert),
    event(75, "clear", alert),
  ];

  it("keeps an alert open on its lane across a restart, until it clears", () => {
    const text = textOf({ watch: save(folder, "events", events) });
    expect(text).toContain("1 alert fired. The last one cleared 1 min 5 s");
    expect(text).toContain("| 09:00:20 | ┇ |  | start |");
    expect(text).toContain("| `s1` | `10.0.0.2` on `s2` | TCP 2380 | delivered | lost |");
  });

  it("keeps the alerts from before `since` that were still open", () => {
    const text = textOf({
      watch: save(folder, "events", events),
      since: "2026-03-02T10:00:30+01:00",
      until: "2026-03-02 09:01 UTC",
    });
    expect(text).toContain("1 had not cleared");
    expect(text).not.toContain("| start |");
  });

  it("is not an outage report for a silenced alert, unless it outlasts its silence", () => {
    const silenced = [event(0, "alarm", { ...alert, silenced: true })];
    expect(textOf({ watch: save(folder, "events", silenced) })).toContain("Alerts silenced");
    expect(textOf({ watch: save(folder, "events", [...silenced, event(9, "alarm", alert)]) })).toContain(
      "Outage report",
    );
  });
});

describe("The report on a diagnosis", () => {
  it("shows the fix of each cause that explains a symptom", () => {
    const all = [2, 1, 0].map((symptoms) => {
      const wayOut = { summary: "run", change: null, commands: [{ host: "a2", command: `fix-${symptoms}` }] };
      const cause = { sure: "certain", explains: { symptoms, of: 3 }, wayOut };
      return JSON.parse(JSON.stringify(diagnosisOf("a2", ["line"], {}, cause)));
    });
    const stored = { ...all[0], causes: all.flatMap(({ causes }) => causes) };
    const text = textOf({ diagnosis: save(folder, "three.json", [stored]) });
    expect(text).toContain("One cause is on");
    expect(text).toMatch(/Suggested fix.*fix-2.*fix-1/s);
    expect(text).not.toContain("fix-0");
  });

  it("shows the symptoms and the fix from a fleet's diagnosis", () => {
    const symptoms = [
      { from: "a1", to: "a2", address: "10.0.0.2", probe: "ping", expected: "delivered", observed: "lost" },
    ];
    const wayOut = {
      summary: "take the address away",
      change: "version: 1\nchanges: []\n",
      commands: [{ host: "a2", command: "ip addr del" }],
    };
    const stored = diagnosisOf(
      "a2",
      ["line"],
      { at: "2026-03-02T09:00:00Z", symptoms },
      { explains: { symptoms: 1, of: 1 }, wayOut },
    );
    const text = textOf({ diagnosis: save(folder, "fleet.json", [stored]) });
    for (const words of [
      "Measured: 1 flow fails, from `a1` to `a2`.",
      "It explains 1 of 1 symptom.",
      "Fix: Take the address away.",
      'See "Suggested fix" for the change file.',
      "```\nversion: 1\nchanges: []\n```",
      "| `a2` | `ip addr del` |",
    ])
      expect(text).toContain(words);
  });

  it("names the host of the confirming command, and redacts it", () => {
    const decide = { command: "arping", hosts: ["bystander"], shows: "two replies" };
    const diagnosis = save(folder, "host.json", [diagnosisOf("a2", [], {}, { decide })]);
    expect(textOf({ diagnosis })).toContain("`bystander`:\n\n```\narping");
    expect(textOf({ diagnosis, redacts: true })).not.toContain("bystander");
  });

  const ofPaste = { schemaVersion: 1, causes: [], missing: ["the routes"], read: { lines: 9 } };

  it("is an outage report if a paste shows no cause", () => {
    const text = textOf({ diagnosis: save(folder, "paste.json", [ofPaste]) });
    expect(text).toContain("Outage report");
    expect(sectionsOf(text)).toContain("Impact");
  });

  it("puts the operator's cause first, and reports an unknown heading", () => {
    const diagnosis = save(folder, "guess.json", [diagnosisOf("a2", ["line"])]);
    const notes = join(folder, "cause.md");
    writeFileSync(notes, "## Root cause\n\nA route of the VPN.\n");
    const text = textOf({ diagnosis, notes });
    expect(text).toContain("### Where\n\nA route of the VPN.");
    expect(text).toContain("## Root cause\n\nA route of the VPN.\n\n### Diagnosis");
    writeFileSync(notes, "## Blame\n\nNobody.\n");
    expect(() => textOf({ diagnosis, notes })).toThrow("`Blame`");
  });

  it("says what is missing if there is no cause", () => {
    const text = textOf({
      diagnosis: save(folder, "none.json", [{ schemaVersion: 1, causes: [], missing: ["the routes"] }]),
    });
    expect(text).toContain("The diagnosis found no cause.");
    expect(text).toContain("- The routes.");
  });
});

describe("A report", () => {
  it("escapes user text in Markdown", () => {
    const text = textOf(writeMarkup(folder));
    const prose = text.replace(/\\.|(`+)(?!`).*?(?<!`)\1(?!`)/g, "");
    expect(prose).not.toMatch(/<|\]\((?!#trace-\d+\))|\*b|^# next/m);
    const tables = text.match(/(?:^\|.*\n)+/gm) ?? [];
    expect(tables.length).toBeGreaterThan(3);
    for (const table of tables) {
      const widths = table
        .trim()
        .split("\n")
        .map((row) => row.replace(/\\./g, "").split("|").length);
      expect(new Set(widths).size).toBe(1);
    }
  });

  it("folds 200 alike nodes, and frames no loss that a renumbering expects", () => {
    const cluster = join(folder, "cluster");
    writeCluster(cluster, { nodes: 200, backend: "vxlan", kinds: [] });
    const network = {
      kind: "fleet",
      file: join(cluster, "pointsman.yaml"),
      tree: join(cluster, "before"),
    } as const;
    const { markdown, html } = reportOn({ network });
    expect(markdown).toContain("120,803 of 120,803 flows that should work are delivered.");
    expect(markdown).toContain("| `200 nodes` | ✓ | ✓ |");
    expect(html.length).toBeLessThan(30_000);
    writeCluster(cluster, { nodes: 4, backend: "vxlan", kinds: ["subnet"] });
    const text = textOf({ plan: writePlan(folder, planTrees(cluster, "before", "subnet"), "subnet.json") });
    expect(text).toMatch(/^- address.*: 10\.10\.(\S+)\n\+ address.*: 10\.20\.\1$/m);
    expect(text).toContain("### Caveats");
    expect(text).not.toContain("#trace-");
  });

  it("says that it shows a sample if many hosts are all different", () => {
    const hosts = Array.from({ length: 210 }, (_, at) => [
      `h${at}`,
      { links: { e0: { on: "main", mtu: 1300 + at, addresses: [`10.0.0.${at + 1}/24`] } } },
    ]);
    const network = {
      ...valueOrThrow(openNetwork(BEFORE)),
      fleet: null,
      configurations: new Map(),
      snapshot: buildSnapshot(Object.fromEntries(hosts)),
    };
    const text = textOf({ network: { kind: "open", network } });
    expect(text).toContain("Simulated (a sample): 39,900 of 39,900 flows are delivered.");
    expect(text).toContain("each address is tested from 190 hosts.");
  });

  it("stays small for 1,000 hosts with an alert each, and keeps the host that none of them reaches", () => {
    const events = Array.from({ length: 1000 }, (_, at) => {
      const flows = [{ from: `n${at}`, to: "nas", address: "10.0.0.9", probe: "ping" }];
      return event(at, "alarm", { key: `k${at}`, hosts: [`n${at}`, "nas"], flows });
    });
    const { markdown, html } = reportOn({ watch: save(folder, "many", events) });
    expect(markdown).toContain("1,000 flows fail, all to `nas`.");
    expect(markdown).toContain("| from ↓ to → | `nas` | `1,000 other hosts` |");
    expect(markdown).toContain("Not shown: 920 more events.");
    expect(html.length).toBeLessThan(80_000);
  });
});
