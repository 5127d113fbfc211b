import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { FormatCode } from "#formats/editing/index.js";
import { CONFIG_FORMATS } from "#formats/index.js";
import { matchesGlob } from "#formats/reading/index.js";
import { type ConfigFormat, FORMAT_FACTS, placeOnHost } from "#model/index.js";
import { findActivations } from "#plan/activation/index.js";
import { runs } from "../builders/property-runs.js";
import { describeEditor, type EditorCase } from "./editor-contract.js";
import { ask } from "./edits.js";
import { treeOf } from "./files.js";
import { damaged, describeReader, type ReaderCase } from "./reader-contract.js";

/** Texts in one config format. */
export interface FormatSamples {
  /** The first sample at the first path is a usual file of a host. */
  readonly reader: Omit<ReaderCase, "name" | "read" | "isOptional">;
  /** Required if `apply` writes a host's interfaces in this format. */
  readonly editor?: Pick<EditorCase, "samples" | "leastMade">;
}

/** The contract for every config format: its code, and that its facts agree with the code that depends on them. */
export function describeFormat(name: ConfigFormat, samples: FormatSamples): void {
  const code = CONFIG_FORMATS[name];
  const { read, edit } = code;
  describeReader({ ...samples.reader, name, read, isOptional: !FORMAT_FACTS[name].isListed });
  if (samples.editor !== undefined) describeEditor({ ...samples.editor, name, read, edit });
  describe(`${name}, as any config format`, () => {
    if ("statements" in code) testStatements(code, samples);
    testFacts(name, samples);
  });
}

function testStatements({ read, statements: parse }: FormatCode, { reader }: FormatSamples): void {
  const [path = ""] = reader.paths;

  it("splits damaged files into statements without throwing, each on a line of the file", async () => {
    await fc.assert(
      fc.property(damaged(reader), (text) => {
        const lines = text.split("\n");
        expect(parse(text, path).filter(({ source }) => lines[source.line - 1] === undefined)).toEqual([]);
      }),
      { numRuns: runs(200) },
    );
  });

  it("shows each changed number in a statement or a boot step", () => {
    const stated = (text: string): string =>
      inspect(
        [
          parse(text, path).map(({ scope, key, value }) => [scope, key, value]),
          read(treeOf({ [path]: text }), path).steps.map(({ operation }) => operation),
        ],
        { depth: null, maxArrayLength: null },
      );
    const [text = ""] = reader.samples;
    const before = stated(text);
    // Comments and the counters of iptables state nothing.
    const numbers = [...text.matchAll(/(?<!#.*)\d+\b(?![\d:]*\]$)/gm)];
    expect(numbers).not.toEqual([]);
    const unseen = numbers.filter(
      ({ index }) => stated(`${text.slice(0, index)}1${text.slice(index)}`) === before,
    );
    expect(
      unseen.map(({ index }) =>
        text
          .slice(0, index + 1)
          .split("\n")
          .at(-1),
      ),
    ).toEqual([]);
  });
}

function testFacts(name: ConfigFormat, { reader, editor }: FormatSamples): void {
  const { read, edit } = CONFIG_FORMATS[name];
  const { isListed, isWritten, setsInterfaces, directory, tool, reloadedFiles, signs } = FORMAT_FACTS[name];
  const [path = ""] = reader.paths;
  const [text = ""] = reader.samples;
  const treeWith = (own: string) => reader.treeOf?.(path, own) ?? treeOf({ [path]: own });

  if (setsInterfaces)
    it("sets addresses, and has a tool and an editor if `apply` writes it", () => {
      const usual = editor?.samples[0] ?? { path, files: { [path]: text } };
      expect(read(treeOf(usual.files), usual.path).steps.map(({ operation }) => operation.kind)).toContain(
        "address-add",
      );
      if (isWritten)
        expect({ tool, editor }).toEqual({ tool: expect.any(String), editor: expect.any(Object) });
    });
  else
    it("sets nothing in the kernel but sysctls, and refuses to add an address", async () => {
      await fc.assert(
        fc.property(damaged(reader), (own) => {
          expect(read(treeWith(own), path).steps.filter(({ unit }) => unit !== "sysctl")).toEqual([]);
        }),
        { numRuns: runs(300) },
      );
      expect(edit(treeWith(text), path, [ask.add("eth0", "10.0.0.2/24")]).ok).toBe(false);
    });

  if (tool !== null && directory !== null)
    it("puts a file where its tool activates and reloads it", () => {
      const os = signs?.os ?? "other";
      const entry = { dialect: name, path, source: { file: "pointsman.yaml", line: 1, column: 1 } };
      const at = placeOnHost({ os }, entry, { path, isFolder: false }) ?? "";
      expect(findActivations({ os, files: [{ at, before: null, after: text }] }).activations).toMatchObject([
        { tool },
      ]);
      if (reloadedFiles.length > 0)
        expect(reloadedFiles.filter((glob) => matchesGlob(glob, at))).toHaveLength(1);
    });

  if (signs !== null)
    it("has signs that no other format takes for its own", () => {
      const fitting = Object.entries(FORMAT_FACTS).filter(
        ([, facts]) => facts.signs?.path.test(path) && facts.signs.text.test(text),
      );
      expect(fitting.map(([format]) => format)).toEqual([name]);
    });

  if (isListed)
    it("is in the manual of the fleet file", () => {
      expect(readFileSync("docs/fleet.md", "utf8")).toContain(`\`configuration[].${name}\``);
    });
}
