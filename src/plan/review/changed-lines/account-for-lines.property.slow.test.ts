import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { parseFleet } from "#formats/fleet/index.js";
import { cached } from "#model/index.js";
import { type Network, networkOf, readFormat, wholeNetwork } from "#simulate/boot/index.js";
import { MARKED_HOSTS, type MarkedHost } from "../../../../test/builders/changed-lines.js";
import { type Files, planFiles } from "../../../../test/builders/plan-files.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { need } from "../../../../test/builders/saved-fleet.js";
import { type AccountedLines, accountForLines } from "./account-for-lines.js";

/** One marked line of a host's files. */
interface Line {
  readonly file: string;
  /** From 1. */
  readonly line: number;
  readonly mark: string;
}

/** How one side differs from the marked files. */
interface Side {
  readonly at?: Line;
  readonly does?: "other" | "none";
  readonly invented?: readonly [key: string, value: string];
  readonly number?: number;
}

function write({ files }: MarkedHost, { at, does, invented, number = 2 }: Side): Files {
  const lineOf = (marked: string, isAt: boolean): string => {
    const [key = "", value = ""] = invented ?? [];
    if (marked.startsWith("?"))
      return isAt && invented ? marked.slice(2).replace("KEY", key).replace("VALUE", value) : "";
    if (isAt && does === "none") return "";
    const chosen = marked.slice(2).replace(/«(.*)\|(.*)»/, isAt && does === "other" ? "$2" : "$1");
    return chosen.replace("@", String(number));
  };
  return Object.fromEntries(
    Object.entries(files).map(([file, text]) => {
      const lines = text.split("\n").slice(1);
      const written = lines.map((each, index) => lineOf(each, at?.file === file && at.line === index + 1));
      return [file, `${written.join("\n")}\n`];
    }),
  );
}

const PEER =
  "auto eth0\niface eth0 inet static\n  address 10.0.0.1/24\n  up ip addr add 10.0.0.3/24 dev eth0\n";

function fleetOf({ os, configuration }: MarkedHost): string {
  return `version: 1
name: t
hosts:
  h: { role: node, os: ${os}, configuration: [${configuration}] }
  peer: { role: router, os: debian, configuration: [{ ifupdown: peer }] }
segments: { lan: { ports: [{ host: h, link: eth0 }, { host: peer, link: eth0 }] } }
`;
}

function planBetween(host: MarkedHost, before: Files, after: Files): PlanResult {
  const tree = (name: string, files: Files) =>
    Object.entries({ ...files, peer: PEER }).map(([path, text]) => [`${name}/${path}`, text]);
  const files = Object.fromEntries([...tree("before", before), ...tree("after", after)]);
  return planFiles({ "pointsman.yaml": fleetOf(host), ...files });
}

const FLEETS = new Map<MarkedHost, ReturnType<typeof parseFleet>>();

function accountBetween(host: MarkedHost, before: Files, after: Files): AccountedLines {
  const parsed = cached(FLEETS, host, () => parseFleet(fleetOf(host), "pointsman.yaml"));
  if (!parsed.ok) throw new Error(parsed.error[0]?.message);
  const open = (own: Files): Network => {
    const files: Files = { ...own, peer: PEER };
    const list = (folder: string) =>
      Object.keys(files)
        .filter((path) => path.startsWith(`${folder}/`))
        .sort();
    const tree = { read: (path: string) => files[path] ?? null, list };
    return need(wholeNetwork(networkOf(parsed.value, tree, { read: readFormat, placeOf: (same) => same })));
  };
  return accountForLines(open(before), open(after));
}

function linesOf({ files }: MarkedHost): readonly Line[] {
  return Object.entries(files).flatMap(([file, text]) =>
    text.split("\n").flatMap((each, line) => (/^\S/.test(each) ? [{ file, line, mark: each[0] ?? "" }] : [])),
  );
}

describe.each(Object.entries(MARKED_HOSTS))("A changed line of %s", (configFormat, host) => {
  const marked = linesOf(host);

  it("is harmless while it is the same on both sides, and the address changes", () => {
    const result = planBetween(host, write(host, {}), write(host, { number: 9 }));
    expect([result.outcome.kind, result.unmodelledLines]).toEqual(["proved", []]);
  });

  it.each([2, 9])("that is not modelled stops the plan, with the address 10.0.0.%i", (number) => {
    const at = marked.findLast(({ mark }) => mark === "U") ?? { file: "", line: 0, mark: "" };
    const result = planBetween(host, write(host, {}), write(host, { at, does: "other", number }));
    expect([result.outcome.kind, result.file]).toEqual(["unknown", null]);
    expect(result.unmodelledLines).toMatchObject([{ file: at.file, line: at.line, change: "changed" }]);
  });

  it("is no change if only comments, blank lines and line ends differ", () => {
    const before = write(host, {});
    // iptables-restore and libuci take no CRLF.
    const saved = (file: string, text: string): string =>
      configFormat === "uci" || file.endsWith(".v4") ? text : text.replaceAll("\n", "\r\n");
    const after = Object.entries(before).map(([file, text]) => [
      file,
      saved(file, `${text.replace("\n", "\n\n# a remark\n\n")}\n# the end\n`),
    ]);
    expect(accountBetween(host, before, Object.fromEntries(after))).toEqual({
      unmodelled: [],
      dns: [],
    });
  });

  it.each(marked)("is accounted for as $mark at $file:$line", async (at) => {
    const mutation = fc.record({
      does: fc.constantFrom<"other" | "none">("other", /[A-Z]/.test(at.mark) ? "none" : "other"),
      invented: fc.nat().map((number) => [`zq${number.toString(36)}`, `secret${number}`] as const),
      isReversed: fc.boolean(),
      number: fc.constantFrom(2, 9),
    });
    const property = fc.property(mutation, ({ isReversed, number, ...edit }) => {
      const [start, target]: readonly Side[] = isReversed ? [{ at, ...edit }, {}] : [{}, { at, ...edit }];
      const found = accountBetween(host, write(host, { ...start }), write(host, { ...target, number }));
      // For NixOS the location is that of the option, wherever its value is written.
      const placeOf = ({ file, line }: Omit<Line, "mark">) =>
        configFormat === "nixos" ? file : `${file}:${line}`;
      const placesIf = (marks: string) => (marks.includes(at.mark) ? [placeOf(at)] : []);
      expect([...new Set(found.unmodelled.map(placeOf))]).toEqual(placesIf("Uu?"));
      expect([...new Set(found.dns.map(placeOf))]).toEqual(placesIf("D"));
      expect(JSON.stringify(found)).not.toContain("secret");
    });
    await fc.assert(property, {
      numRuns: Math.ceil(runs(100) / 8),
      endOnFailure: true,
      seed: seedOf(at),
    });
  });
});

/** A different seed per line, so that the few runs per line together try every kind of mutation. */
function seedOf({ line }: Line): number {
  return (fc.readConfigureGlobal().seed ?? 0) + line;
}
