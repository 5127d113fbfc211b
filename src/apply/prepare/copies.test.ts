import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  type HostSubcommand,
  type JournalEntry,
  type NewJournalEntry,
  type RunProgram,
  sealEntry,
} from "#apply/engine/index.js";
import { type HostId, hostId, sha256Of } from "#model/index.js";
import { unpackCopies } from "../../../test/builders/host-copies.js";
import { buildProgram } from "../../../test/rollout/fake-fleet.js";
import { scratchRun } from "../../../test/run/scratch-run.js";
import { cacheRun, readCachedRun } from "./cache-run.js";
import { chooseCopy } from "./copies/choose-copy.js";
import { joinHistory } from "./copies/history.js";
import { parseLines, renderLine } from "./copies/lines.js";
import { buildCourier } from "./courier.js";
import { readRun } from "./select-run.js";
import { keptText, type RunFolder } from "./store/run-folder.js";

const START = { fleetPath: null, reach: null, destinations: {}, thisMachine: null };
const ABOUT = { change: "mtu.yaml", summary: "MTU 1500 -> 9000", commit: "5d4c6299" };
const SLOW = `scrypt:${sha256Of("slow")}`;
const BARE = buildProgram({ hosts: 6, phases: 1 });
const { hosts: ALL, runId, fleet } = BARE;
const [h1, h2, h3, h4, h5, h6] = [1, 2, 3, 4, 5, 6].map((n) => hostId(`h${n}`)) as [
  HostId,
  HostId,
  HostId,
  HostId,
  HostId,
  HostId,
];
const textOn = (host: string): string => `token: secret-of-${host}\n`;
const digestsOn = (host: string) => ({
  before: sha256Of(`old ${host}`),
  text: `sha256:${sha256Of(textOn(host))}`,
  written: sha256Of(`written ${host}`),
});
const PROGRAM: RunProgram = {
  ...BARE,
  planDigest: `sha256:${sha256Of("plan")}`,
  phases: BARE.phases.map((phase) => ({
    ...phase,
    steps: ALL.map((host) => ({
      host,
      forward: [],
      revert: [],
      persist: [{ kind: "file", path: "/etc/own", ...digestsOn(host) }],
    })),
  })),
};

type Copies = Map<HostId, string>;

/** A controller whose hosts store each parcel. */
class Writer {
  readonly entries: JournalEntry[];
  readonly #courier;
  readonly #copies: Copies;

  constructor(copies: Copies, folder: RunFolder, entries: readonly JournalEntry[] = []) {
    this.#copies = copies;
    this.entries = [...entries];
    this.#courier = buildCourier(folder, { entries: () => this.entries }, PROGRAM);
  }

  write(entry: NewJournalEntry): this {
    this.entries.push(sealEntry(this.entries.at(-1) ?? null, entry, "2026-01-01T00:00:00.000Z"));
    return this;
  }

  send(hosts: readonly HostId[]): this {
    const parcels = hosts.map((host) => [host, this.#courier(host)] as const);
    for (const [host, parcel] of parcels) {
      this.#copies.set(host, (this.#copies.get(host) ?? "") + (parcel?.text.slice(runId.length) ?? ""));
      parcel?.onStored();
    }
    return this;
  }

  /** With `reached`, the result claims more than has happened. */
  round(verb: HostSubcommand, hosts: readonly HostId[], reached = hosts): this {
    const record = verb === "claim" ? runId : `${runId}-p1`;
    const results = hosts.map((host) => ({ host, result: "done", note: "" }) as const);
    return this.write({ kind: "intent", verb, record, hosts })
      .send(reached)
      .write({ kind: "result", verb, record, hosts: results });
  }
}

function begin(program = PROGRAM): { readonly copies: Copies; readonly first: Writer } {
  const folder = scratchRun({
    "start.json": JSON.stringify({ schemaVersion: 1, ...START, about: ABOUT }),
    "plan.json": JSON.stringify({ files: [{ before: SLOW }] }),
    ...Object.fromEntries(ALL.map((host) => [`texts/${sha256Of(textOn(host))}`, textOn(host)])),
  });
  const copies: Copies = new Map();
  const first = new Writer(copies, folder).write({ kind: "begin", program, by: "ann@desk", controller: "a" });
  return { copies, first: first.round("claim", ALL) };
}

function without(copies: Copies, ...down: readonly HostId[]): Copies {
  return new Map([...copies].filter(([host]) => !down.includes(host)));
}

function fetchFrom(copies: Copies) {
  const chosen = chooseCopy(copies, null);
  if (chosen === null) throw new Error("no copy is whole");
  const folder = scratchRun();
  cacheRun(folder, null, { chosen, copies, start: START, needsTexts: true });
  const run = readRun(folder);
  if (!run.ok) throw new Error(run.error.message);
  return { ...run.value, chosen };
}

function takeOver(copies: Copies, ...down: readonly HostId[]): Writer {
  const { folder, entries } = fetchFrom(without(copies, ...down));
  return new Writer(copies, folder, entries).write({ kind: "resume", by: "bob@office", controller: "b" });
}

describe("What hosts keep of a run", () => {
  it("has their own files, but no text or digest of another's, and no output of a hook", () => {
    const { copies, first } = begin();
    first.write({ kind: "note", what: "hook-before", detail: "output: said-by-the-hook" });
    first.write({ kind: "note", what: "other-changes", detail: `found ${digestsOn(h1).before}` }).send(ALL);
    for (const [host, text] of copies) {
      const kept = unpackCopies(text);
      const known = ALL.filter((owner) =>
        [`secret-of-${owner}`, ...Object.values(digestsOn(owner))].some((each) => kept.includes(each)),
      );
      expect(known).toEqual([host]);
      // A hash over a withheld value would let a host test its guesses.
      const hidden = ["said-by-the-hook", SLOW, PROGRAM.planDigest, ...first.entries.map(({ hash }) => hash)];
      expect(hidden.filter((each) => kept.includes(each))).toEqual([]);
    }
  });

  it("has the plan on three of them", () => {
    const { copies } = begin();
    expect([...copies.values()].filter((text) => parseLines("base", text).length > 0)).toHaveLength(3);
  });

  it("gives another machine the files and the same chain as the first has", () => {
    const { copies, first } = begin();
    first.round("arm", ALL).send([h4]);
    const run = fetchFrom(copies);
    expect(run.program.phases).toEqual(PROGRAM.phases);
    expect(keptText(run.folder, sha256Of(textOn(h5)))).toBe(textOn(h5));
    expect(run.entries).toHaveLength(first.entries.length);
    expect(readCachedRun(run)?.chain).toEqual(run.chosen.chain);
    expect(readFileSync(join(run.folder.path, "plan.json"), "utf8")).not.toContain(SLOW);
  });

  it("announces each request that a host got, while any two other hosts are down", () => {
    const { copies, first } = begin();
    for (const host of [h3, h4, h5, h3]) first.round("arm", [host]).round("switch", [host]);
    const others = ALL.filter((host) => host !== h3);
    for (const down of others.flatMap((a) => others.map((b) => [a, b]))) {
      const chosen = chooseCopy(without(copies, ...down), null);
      expect(chosen?.chain).toHaveLength(first.entries.length - 1);
      expect(chosen?.agreeing).toEqual(ALL.filter((host) => !down.includes(host)));
    }
  });
});

describe("A copy misleads nobody if it is", () => {
  it("damaged", () => {
    const { copies, first } = begin();
    first.round("arm", ALL).send(ALL);
    copies.set(
      h1,
      `${copies
        .get(h1)
        ?.replace(/^(base .{40})./m, "$1\0")
        .slice(0, -9)}`,
    );
    expect(chooseCopy(copies, null)).toMatchObject({
      agreeing: ALL,
      chain: { length: first.entries.length },
    });
  });

  it("altered, however well its hashes fit: then it commands only its own host", () => {
    const { copies } = begin();
    const forged = begin({ ...PROGRAM, movingAddresses: ["10.9.9.9"] });
    forged.first.round("arm", ALL).send(ALL);
    copies.set(h1, forged.copies.get(h1) ?? "");
    const { program, chosen } = fetchFrom(copies);
    expect(program.movingAddresses).toEqual(PROGRAM.movingAddresses);
    expect(chosen.agreeing).toEqual([h2, h3, h4, h5, h6]);
    expect(chooseCopy(without(copies, h2, h6), null)?.agreeing).toEqual([h1]);
  });

  it("that of another host", () => {
    const { copies } = begin();
    copies.set(h3, copies.get(h4) ?? "");
    expect(chooseCopy(copies, null)?.agreeing).not.toContain(h3);
  });

  it.each([
    ["that the run is done", (liar: Writer) => liar.write({ kind: "end", outcome: { kind: "done" } })],
    ["that another host is confirmed", (liar: Writer) => liar.round("confirm", [h2], [h1])],
  ])("extended on one host, to say %s", (_, lie) => {
    const { copies, first } = begin();
    lie(first.round("switch", ALL).send(ALL)).send([h1]);
    expect(chooseCopy(copies, null)?.chain).toHaveLength(first.entries.length - 1);
  });

  it("extended on one host, to undo a run that is done", () => {
    const { copies, first } = begin();
    first
      .round("unclaim", ALL)
      .write({ kind: "end", outcome: { kind: "done" } })
      .send(ALL);
    takeOver(copies).write({ kind: "note", what: "take-all-back", detail: "" }).send([h1]);
    expect(fetchFrom(copies).summary).toMatchObject({ ended: { kind: "done" }, canResume: false });
  });

  it("old, because the hosts with later entries are down: the host that is ahead gets no command", () => {
    const { copies, first } = begin();
    first.round("arm", [h3, h4, h6]).round("switch", [h5]);
    expect(chooseCopy(without(copies, h3, h4, h6), null)?.agreeing).toEqual([h1, h2]);
  });

  it("from before a takeover that its host has missed", () => {
    const { copies, first } = begin();
    first.round("arm", [h1]).round("switch", [h1]).round("confirm", [h1]);
    const second = takeOver(copies, h1).send([h2, h3]);
    expect(chooseCopy(copies, null)).toMatchObject({
      agreeing: ALL,
      chain: { length: second.entries.length },
    });
  });
});

describe("The fleet's history", () => {
  it("has the state that a host has heard of last, and what most hosts say of the run", () => {
    const { copies, first } = begin();
    first.write({ kind: "end", outcome: { kind: "done" } }).send([h2, h3]);
    const [brief] = parseLines("brief", copies.get(h1) ?? "");
    if (brief) copies.set(h1, renderLine("brief", { ...brief, by: "eve@desk", seq: 99 }));
    expect(joinHistory(copies, fleet)).toMatchObject([{ ...ABOUT, runId, by: "ann@desk", state: "done" }]);
    expect(joinHistory(copies, "another")).toEqual([]);
  });
});
