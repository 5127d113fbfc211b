import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { ConfigurationTree, HostConfiguration, Source } from "#model/index.js";
import { runs } from "../builders/property-runs.js";

/** A reader and texts in its config format. */
export interface ReaderCase {
  readonly name: string;
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  /** The paths at which each text is read: a config format may distinguish file types by name. */
  readonly paths: readonly string[];
  /** Valid texts, to be damaged. */
  readonly samples: readonly string[];
  /** Symbols and keywords of the language that the samples do not contain on their own. */
  readonly tokens?: readonly string[];
  /** Long texts that are expensive to read in this language. */
  readonly heavy?: readonly HeavyText[];
  /** A host need not have such a file. */
  readonly isOptional?: boolean;
  /** What it cannot read makes only the firewall unknown, and each such line is reported. */
  readonly isFirewall?: true;
  /** For formats that include other files, as with `source`. */
  readonly treeOf?: (path: string, text: string) => ConfigurationTree;
}

type HeavyText = readonly [name: string, build: () => string];

/** A reader's issues are truncated after this many. */
const MOST_ISSUES = 1100;

/** The contract for the reader of every config format, on any text. */
export function describeReader(given: ReaderCase): void {
  const { name, read, paths, treeOf = onlyFile } = given;
  const path = fc.constantFrom(...paths);
  const readText = (at: string, text: string): HostConfiguration => read(treeOf(at, text), at);
  const readInBounds = (at: string, text: string): HostConfiguration["issues"] => {
    const started = process.cpuUsage();
    const { issues } = readText(at, text);
    const { user, system } = process.cpuUsage(started);
    expect((user + system) / 1_000_000, "seconds of processor time").toBeLessThan(20);
    return issues;
  };

  describe(`${name}, as any reader`, () => {
    it.each([
      ["random characters", fc.string({ unit: "binary", maxLength: 2000 })],
      ["damaged files", damaged(given)],
      ["shuffled words", shuffled(given)],
    ])(
      "reads %s without throwing, deterministically, with every location inside the file",
      async (_, texts) => {
        await fc.assert(
          fc.property(path, texts, (at, text) => {
            const configuration = readText(at, text);
            const lines = text.split("\n");
            expect(placesOf(configuration).filter((place) => !isInside(place, lines))).toEqual([]);
            expect(readText(at, text)).toEqual(configuration);
          }),
          { numRuns: runs(500) },
        );
      },
    );

    it.each(paths.flatMap((at) => HEAVY.map(([text, build]) => [text, at, build] as const)))(
      "reads %s at %s in bounded time, with a bounded number of issues",
      (_, at, build) => {
        const text = build();
        const issues = readInBounds(at, text);
        expect(issues.length).toBeLessThanOrEqual(
          MOST_ISSUES + (given.isFirewall ? text.split("\n").length : 0),
        );
        for (const code of new Set(issues.map((issue) => issue.code)))
          expect(code).toMatch(/^[a-z0-9]+\/[a-z0-9-]+$/);
      },
    );

    it.each(given.heavy ?? [])("reads %s in bounded time, with few more issues than lines", (_, build) => {
      const text = build();
      const issues = readInBounds(paths[0] ?? "", text);
      expect(issues.length).toBeLessThanOrEqual(MOST_ISSUES + text.split("\n").length);
    });

    it.each(paths)("reports that there is no file at %s, unless it is optional", (at) => {
      const { issues, steps } = read({ read: () => null, list: () => [] }, at);
      expect(steps).toEqual([]);
      expect(issues.map(({ severity, source }) => [severity, source?.line])).toEqual(
        given.isOptional ? [] : [[given.isFirewall ? "unmodelled" : "error", 1]],
      );
    });
  });
}

function onlyFile(path: string, text: string): ConfigurationTree {
  return { read: (other) => (other === path ? text : null), list: () => [] };
}

function placesOf(configuration: HostConfiguration): readonly Source[] {
  const { issues, steps, dynamicLinks, ipv6Daemons = [], dns = [], dhcpRanges, k3s } = configuration;
  const facts = [
    ...issues,
    ...steps,
    ...dynamicLinks,
    ...ipv6Daemons,
    ...dns.flatMap((each) => [each, ...each.servers, ...each.unread]),
    ...dhcpRanges,
    ...(k3s === null ? [] : [k3s]),
  ];
  return facts.flatMap(({ source }) => (source === null ? [] : [source]));
}

function isInside({ line, column }: Source, lines: readonly string[]): boolean {
  const text = lines[line - 1];
  return text !== undefined && column >= 1 && column <= text.length + 1;
}

/** A sample with some pieces cut out and others put in. */
export function damaged(given: Pick<ReaderCase, "samples" | "tokens">): fc.Arbitrary<string> {
  const piece = fc.oneof(fc.constantFrom(...wordsOf(given)), fc.string({ unit: "binary", maxLength: 6 }));
  const cut = fc.tuple(fc.nat(10_000), fc.nat(12), piece);
  return fc.tuple(fc.constantFrom(...given.samples), fc.array(cut, { maxLength: 8 })).map(([sample, cuts]) =>
    cuts.reduce((text, [at, length, added]) => {
      const start = at % (text.length + 1);
      return text.slice(0, start) + added + text.slice(start + length);
    }, sample),
  );
}

function shuffled(given: ReaderCase): fc.Arbitrary<string> {
  const signs = ["\n", "\r\n", "  ", "\t", "\\\n", "#", "'", '"', "&a ", "*a", "<<: "];
  return fc
    .array(fc.constantFrom(...wordsOf(given), ...signs), { maxLength: 200 })
    .map((words) => words.join(""));
}

function wordsOf({ samples, tokens = [] }: Pick<ReaderCase, "samples" | "tokens">): readonly string[] {
  const words = samples.flatMap((sample) => sample.split(/(\s+|[=:,;[\]{}()'"])/));
  return [...new Set([...words, ...tokens])].filter((word) => word !== "");
}

/** Built when they are needed: together they would fill the memory. */
const HEAVY: readonly HeavyText[] = [
  ["5 MB of one letter", () => "a".repeat(5_000_000)],
  ["half a MB of lines", () => "a: b\n".repeat(100_000)],
  ["half a MB of assignments", () => "[Route]\nGateway=1.2.3.4\n".repeat(20_000)],
  ["a million NUL bytes", () => "\0".repeat(1_000_000)],
  ["5 MB of white space in a line", () => `a${" ".repeat(5_000_000)}x`],
  ["deep brackets", () => "[".repeat(200_000)],
  ["deep mappings", () => "{a: ".repeat(100_000)],
  ["deep sequences", () => "- ".repeat(100_000)],
  ["one line that goes on", () => "\\\n".repeat(300_000)],
  [
    "a bomb of aliases",
    () =>
      Array.from({ length: 30 }, (_, n) => {
        const inner = Array(9).fill(n === 0 ? "x" : `*a${n - 1}`);
        return `k${n}: &a${n} [${inner.join(", ")}]`;
      }).join("\n"),
  ],
];
