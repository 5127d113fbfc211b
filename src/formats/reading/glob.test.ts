import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { matchesGlob } from "./glob.js";

describe("A shell pattern", () => {
  it.each([
    ["eth[[:digit:]]", "eth1", "etha"],
    ["eth[!]0]", "eth1", "eth0"],
    ["eth[^0]", "eth1", "eth0"],
    ["eth[01]", "eth1", "eth[01]"],
    ["eth[0]+", "eth0+", "eth00"],
    ["eth{0,1}", "eth{0,1}", "eth0"],
    ["eth{0..2}", "eth{0..2}", "eth1"],
    ["@(a|b)", "@(a|b)", "a"],
    ["a|b", "a|b", "a"],
    ["!eth0", "!eth0", "eth1"],
    ['"e*"', '"eth0"', "e*"],
    ["eth\\d", "eth\\d", "eth0"],
    ["eth0.*", "eth0.10", "eth0x10"],
    ["./a", "./a", "a"],
    ["*", ".hidden", "a/b"],
    ["a/**/c", "a/b/c", "a/b/b/c"],
    ["a*", "a", "a/"],
    ["a[!b]c", "axc", "a/c"],
    ["a[]*", "a[]b", ""],
    ["", "", "a"],
  ])("%s matches %s, and not %s", (pattern, fitting, other) => {
    expect([matchesGlob(pattern, fitting), matchesGlob(pattern, other)]).toEqual([true, false]);
  });

  it("matches the names that it does in a `case` of sh", async () => {
    const sets = ["[ab]", "[!a]", "[a-b]", "[]a]", "[*.]", "[(-+]", "[a!]", "[[:alpha:]]"];
    const signs = [...'ab.+@!{},()|"$^]-'];
    const pair = fc
      .array(fc.tuple(fc.constantFrom("*", "*", "?", ...sets, ...signs), fc.constantFrom("", ...signs)), {
        maxLength: 4,
      })
      .map((parts) => [
        parts.map(([part]) => part).join(""),
        parts.map(([part, sign]) => (signs.includes(part) ? part : sign)).join(""),
      ]);
    const pairs = await fc.sample(pair, { numRuns: 3000, seed: 1 });
    const script = 'while [ $# -gt 0 ]; do case "$2" in $1) echo true;; *) echo false;; esac; shift 2; done';
    const said = execFileSync("sh", ["-c", script, "sh", ...pairs.flat()], {
      encoding: "utf8",
      env: { LC_ALL: "C" },
    }).split("\n");
    expect(
      pairs.filter(([pattern = "", name = ""], at) => `${matchesGlob(pattern, name)}` !== said[at]),
    ).toEqual([]);
  });

  it.each([
    ["many stars", `${"*a".repeat(100)}*b`],
    ["as many stars as fit into a path", `${"*a".repeat(2047)}b`],
    ["a backward range", "[z-a]*"],
    ["open brackets", "[".repeat(4000)],
    ["the length of a file", "?".repeat(100_000)],
  ])("with %s gets an answer", (_, pattern) => {
    expect(matchesGlob(pattern, "a".repeat(3000))).toBe(false);
  });
});
