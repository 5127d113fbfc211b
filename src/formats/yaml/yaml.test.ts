import { describe, expect, it } from "vitest";
import { entryOf, parseYaml, type YamlTree } from "./index.js";
import { MAX_YAML_LENGTH } from "./parse-yaml.js";

/** The tree without its locations, as plain values. */
function plain(tree: YamlTree | null): unknown {
  if (tree === null) return null;
  if (tree.kind === "scalar") return tree.text;
  if (tree.kind === "list") return tree.items.map(plain);
  return Object.fromEntries(tree.entries.map((entry) => [entry.key, plain(entry.value)]));
}

function problemsOf(text: string): readonly string[] {
  return parseYaml(text, "f.yaml").problems.map(
    (problem) => `${problem.source.line}:${problem.source.column} ${problem.kind}: ${problem.message}`,
  );
}

describe("parseYaml", () => {
  it("keeps scalars as text, whatever YAML's schema would make of them", () => {
    const { tree } = parseYaml("a: yes\nb: 0x10\nc: 1e3\nd: ~\ne:\nf: 10.0.0.1/24\n", "f.yaml");
    expect(plain(tree)).toEqual({ a: "yes", b: "0x10", c: "1e3", d: "~", e: "", f: "10.0.0.1/24" });
  });

  it("gives file, line and column of keys and values, counted from 1", () => {
    const { tree } = parseYaml("# comment\nnetwork:\n  mtu: 9000\n", "dir/f.yaml");
    const network = tree?.kind === "map" ? entryOf(tree, "network") : null;
    const mtu = network?.value.kind === "map" ? entryOf(network.value, "mtu") : null;
    expect(network?.source).toEqual({ file: "dir/f.yaml", line: 2, column: 1 });
    expect(mtu?.source).toEqual({ file: "dir/f.yaml", line: 3, column: 3 });
    expect(mtu?.value.source).toEqual({ file: "dir/f.yaml", line: 3, column: 8 });
  });

  it("tells a quoted scalar from a bare one", () => {
    const { tree } = parseYaml('["", 10, "10"]', "f.yaml");
    const quoted =
      tree?.kind === "list" ? tree.items.map((item) => item.kind === "scalar" && item.isQuoted) : [];
    expect(quoted).toEqual([true, false, true]);
  });

  it("expands aliases", () => {
    expect(plain(parseYaml("a: &x [1, 2]\nb: *x\n", "f.yaml").tree)).toEqual({
      a: ["1", "2"],
      b: ["1", "2"],
    });
  });

  it("reports a syntax error with its place and gives no tree", () => {
    expect(parseYaml("a: [1, 2\nb: 3\n", "f.yaml").tree).toBeNull();
    expect(problemsOf("a: [1, 2\nb: 3\n")[0]).toMatch(/^2:1 syntax: YAML syntax error: /);
  });

  it.each([
    ["a list", "a:\n  b: [\n  1,\n  2\n  ]\n  c: 3\n", ["1", "2"]],
    ["a list at the margin", "a:\n  b: [\n1, # one\n2\n]\n  c: 3\n", ["1", "2"]],
    ["a mapping", "a:\n  b: {\n  d: [1\n  ]\n}\n  c: 3\n", { d: ["1"] }],
    ["quotes", 'a:\n  b: "1\n2"\n  c: 3\n', "1 2"],
  ])("allows any indentation inside %s, as libyaml does", (_, text, b) => {
    expect(plain(parseYaml(text, "f.yaml").tree)).toEqual({ a: { b, c: "3" } });
  });

  it("keeps the later of two equal keys and reports it", () => {
    expect(plain(parseYaml("a: 1\na: 2\n", "f.yaml").tree)).toEqual({ a: "2" });
    expect(problemsOf("a: 1\na: 2\n")).toEqual(["2:1 duplicate: Duplicate key `a`"]);
  });

  it("reports an alias without an anchor, and one inside its own anchor", () => {
    expect(problemsOf("a: *x\n")[0]).toMatch(/^1:4 syntax/);
    expect(problemsOf("a: &x [*x]\n")).toEqual([
      "1:8 syntax: The alias `*x` refers to an anchor that is undefined or contains it",
    ]);
  });

  it("reports an alias bomb as one problem", () => {
    const levels = Array.from(
      { length: 20 },
      (_, n) =>
        `k${n}: &a${n} [${Array(10)
          .fill(n === 0 ? "x" : `*a${n - 1}`)
          .join(", ")}]`,
    );
    const bomb = parseYaml(levels.join("\n"), "f.yaml");
    expect(bomb.tree).toBeNull();
    expect(bomb.problems.map((problem) => problem.kind)).toEqual(["size"]);
  });

  it.each([
    ["brackets", "[".repeat(100_000)],
    ["maps", "{a: ".repeat(50_000)],
    ["sequences", "- ".repeat(100_000)],
    ["one key a level", Array.from({ length: 600 }, (_, n) => `${" ".repeat(n)}a:`).join("\n")],
  ])("refuses unbounded nesting: %s", (_, text) => {
    expect(parseYaml(text, "f.yaml")).toMatchObject({ tree: null, problems: [{ kind: "size" }] });
  });

  it("refuses a text longer than any configuration", () => {
    expect(parseYaml("#".repeat(MAX_YAML_LENGTH + 1), "f.yaml").problems[0]?.message).toBe(
      "The YAML is too long: 2097153 characters (the limit is 2097152)",
    );
  });

  it.each(["", "\n\n", "# only a comment\n", "---\n"])("gives no tree and no problem for %j", (text) => {
    expect(parseYaml(text, "f.yaml")).toEqual({ tree: null, problems: [] });
  });

  it("reads the first document of several", () => {
    expect(plain(parseYaml("a: 1\n---\na: 2\n", "f.yaml").tree)).toEqual({ a: "1" });
  });
});

describe("a duplicate key", () => {
  it("stays in the mapping as it is written", () => {
    const { tree } = parseYaml("a: [1]#x\na: [2]\n", "f.yaml");
    expect(tree?.kind === "map" && tree.written?.map(({ value }) => plain(value))).toEqual([["1"], ["2"]]);
  });
});
