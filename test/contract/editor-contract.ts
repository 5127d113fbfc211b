import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type ConfigurationEditor,
  compareEdited,
  configurationFacts,
  type Edit,
} from "#formats/editing/index.js";
import { type ConfigurationTree, type HostConfiguration, linkName } from "#model/index.js";
import { runs } from "../builders/property-runs.js";
import { ask } from "./edits.js";
import { damage, type Files, treeOf, withCarriageReturns, withEdits } from "./files.js";
import { editOf, editSeed } from "./random-edit.js";

/** An editor with its reader and files that it must be able to edit. */
export interface EditorCase {
  readonly name: string;
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  readonly edit: ConfigurationEditor;
  readonly samples: readonly Sample[];
  /** How many of 100 random edits of these samples must be accepted, so that an editor cannot pass by refusing. */
  readonly leastMade: number;
}

export interface Sample {
  readonly name: string;
  readonly path: string;
  readonly files: Files;
}

const MANY = Array.from({ length: 10 }, (_, n) => n);

/** The contract for the editor of every config format. */
export function describeEditor({ name, read, edit, samples, leastMade }: EditorCase): void {
  const sample = fc.constantFrom(...samples);
  const readFiles = (files: Files, path: string): HostConfiguration => read(treeOf(files), path);

  describe(`${name}, as any editor`, () => {
    it("produces files that read back exactly as requested, and preserves untouched lines", async () => {
      let made = 0;
      let asked = 0;
      await fc.assert(
        fc.property(sample, editSeed, ({ files, path }, seed) => {
          const before = readFiles(files, path);
          const wanted = editOf(before, seed);
          const result = edit(treeOf(files), path, [wanted]);
          asked += 1;
          if (!result.ok) return;
          made += 1;
          const after = withEdits(files, result.value);
          expect(compareEdited(before, [wanted], readFiles(after, path))).toEqual([]);
          for (const { path: file, text } of result.value) expectFewLines(files[file] ?? "", text ?? "");
        }),
        { numRuns: runs(400) },
      );
      expect((made / asked) * 100).toBeGreaterThanOrEqual(leastMade);
    });

    it("makes several edits as it would make each in sequence, or refuses them all", async () => {
      await fc.assert(
        fc.property(sample, fc.array(editSeed, { minLength: 2, maxLength: 4 }), ({ files, path }, seeds) => {
          const before = readFiles(files, path);
          const edits = distinct(seeds.map((seed) => editOf(before, seed)));
          const result = edit(treeOf(files), path, edits);
          if (!result.ok) {
            expectRefusal(result.error, files);
            return;
          }
          const after = readFiles(withEdits(files, result.value), path);
          expect(compareEdited(before, edits, after)).toEqual([]);
        }),
        { numRuns: runs(300) },
      );
    });

    it.each(samples.slice(-1))(
      "writes the same for many edits of $name in batches as one by one",
      ({ files, path }) => {
        const links = configurationFacts(readFiles(files, path)).addresses.flatMap(({ link }) =>
          link === "lo" ? [] : [link],
        );
        const linkAt = (n: number): string => links[(n >> 2) % links.length] ?? "";
        const routes = MANY.map((n) => `198.18.${n}.0/24 dev ${linkAt(n)}${n % 3 === 0 ? " metric 5" : ""}`);
        const rounds = [
          routes.map(ask.routeAdd),
          MANY.map((n) => ask.add(linkAt(n), `198.19.${n}.1/24`)),
          MANY.map((n) => ask.length(linkAt(n), `198.19.${n}.1/24`, 25)),
          routes.map(ask.routeRemove),
          MANY.toReversed().map((n) => ask.remove(linkAt(n), `198.19.${n}.1/25`)),
        ];
        const edited = (from: Files | null, edits: readonly Edit[]): Files | null => {
          const result = from === null ? null : edit(treeOf(from), path, edits);
          return from === null || result?.ok !== true ? null : withEdits(from, result.value);
        };
        let now = files;
        for (const edits of rounds) {
          const oneByOne = edits.reduce<Files | null>((from, one) => edited(from, [one]), now);
          expect(edited(now, edits)).toEqual(oneByOne);
          now = oneByOne ?? now;
        }
      },
    );

    it("changes nothing if the edit is already present", async () => {
      await fc.assert(
        fc.property(sample, editSeed, ({ files, path }, seed) => {
          const wanted = editOf(readFiles(files, path), seed);
          const first = edit(treeOf(files), path, [wanted]);
          if (!first.ok || (wanted.subject === "address" && wanted.from && wanted.to)) return;
          const after = withEdits(files, first.value);
          expect(edit(treeOf(after), path, [wanted])).toEqual({ ok: true, value: [] });
        }),
        { numRuns: runs(300) },
      );
    });

    it("puts a length back as it was, byte for byte", async () => {
      await fc.assert(
        fc.property(sample, editSeed, ({ files, path }, seed) => {
          const there = editOf(readFiles(files, path), { ...seed, kind: 0, length: (seed.length % 22) + 8 });
          if (there.subject !== "address" || there.from === null || there.from.length >= 31) return;
          const back = { ...there, from: there.to, to: there.from };
          const first = edit(treeOf(files), path, [there]);
          if (!first.ok) return;
          const second = edit(treeOf(withEdits(files, first.value)), path, [back]);
          if (second.ok) expect(withEdits(withEdits(files, first.value), second.value)).toEqual(files);
        }),
        { numRuns: runs(300) },
      );
    });

    it("keeps DOS line breaks and behaves the same as without them", async () => {
      await fc.assert(
        fc.property(sample, editSeed, ({ files, path }, seed) => {
          const dos = withCarriageReturns(files);
          const wanted = editOf(readFiles(files, path), seed);
          const plain = edit(treeOf(files), path, [wanted]);
          const result = edit(treeOf(dos), path, [wanted]);
          expect(result.ok).toBe(plain.ok);
          if (result.ok && plain.ok)
            expect(withEdits(dos, result.value)).toEqual(withCarriageReturns(withEdits(files, plain.value)));
        }),
        { numRuns: runs(300) },
      );
    });

    it("never throws on damaged files, and never makes another edit than the one asked for", async () => {
      const cut = fc.tuple(fc.nat(5000), fc.nat(12), fc.oneof(fc.string({ maxLength: 5 }), word(samples)));
      await fc.assert(
        fc.property(sample, fc.array(cut, { maxLength: 6 }), editSeed, ({ files, path }, cuts, seed) => {
          const damaged = damage(files, cuts);
          const before = readFiles(damaged, path);
          const wanted = editOf(before, seed);
          const result = edit(treeOf(damaged), path, [wanted]);
          if (result.ok) {
            const after = readFiles(withEdits(damaged, result.value), path);
            expect(compareEdited(before, [wanted], after)).toEqual([]);
          } else expectRefusal(result.error, damaged);
        }),
        { numRuns: runs(1500) },
      );
    });

    it.each(samples.slice(-1))(
      "refuses links that $name does not name, with what to do",
      ({ files, path }) => {
        const link = linkName("nowhere0");
        for (const wanted of [
          { subject: "mtu", link, from: null, to: 1400 },
          { subject: "gateway", link, from: null, to: null },
        ] as const) {
          const result = edit(treeOf(files), path, [wanted]);
          expect(result.ok).toBe(false);
          if (!result.ok) expectRefusal(result.error, files);
        }
      },
    );

    it("refuses edits of files that are not there", () => {
      const wanted = { subject: "mtu", link: linkName("eth0"), from: null, to: 1400 } as const;
      const result = edit(treeOf({}), "nowhere/file", [wanted]);
      expect(result.ok).toBe(false);
      if (!result.ok) expectRefusal(result.error, {});
    });
  });
}

/** A word of the samples, to be put where it does not belong. */
function word(samples: readonly Sample[]): fc.Arbitrary<string> {
  const words = samples.flatMap(({ files }) =>
    Object.values(files).flatMap((text) => text.split(/(\s+|[=:,[\]{}'"])/)),
  );
  return fc.constantFrom(...new Set(words.filter((one) => one !== "")));
}

/** One edit per fact: editors need not handle conflicting edits. */
function distinct(edits: readonly Edit[]): readonly Edit[] {
  const subjects = new Set<string>();
  return edits.filter((edit) => {
    const subject = subjectOf(edit);
    const isNew = !subjects.has(subject);
    subjects.add(subject);
    return isNew;
  });
}

function subjectOf({ subject, link, from, to }: Edit): string {
  if (subject === "address") return `address ${(to ?? from)?.address}`;
  if (subject !== "route") return subject === "gateway" ? "default" : `${subject} ${link}`;
  const destination = (to ?? from)?.destination;
  return destination?.length === 0 ? "default" : JSON.stringify(destination);
}

function expectRefusal(
  refusal: Extract<ReturnType<ConfigurationEditor>, { ok: false }>["error"],
  files: Files,
): void {
  expect(refusal.message).toMatch(/^[A-Z`][^\n]*[^.]\.$/);
  expect(refusal.hint).toMatch(/^[A-Z][^\n]*\.$/);
  if (refusal.source === null) return;
  const lines = (files[refusal.source.file] ?? "").split("\n").length;
  expect(refusal.source.line).toBeLessThanOrEqual(lines);
}

/** An edit of one fact touches at most as many lines as the longest notation for a fact. */
const MOST_LINES = 12;

function expectFewLines(before: string, after: string): void {
  const left = countLines(before.split("\n"));
  for (const line of after.split("\n")) left.set(line, (left.get(line) ?? 0) - 1);
  const touched = [...left.values()].reduce((sum, count) => sum + Math.abs(count), 0);
  expect(touched).toBeLessThanOrEqual(MOST_LINES);
}

function countLines(lines: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const line of lines) counts.set(line, (counts.get(line) ?? 0) + 1);
  return counts;
}
