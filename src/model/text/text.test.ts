import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { shellCommand, shellQuote, singleQuote } from "./shell.js";
import {
  capitalize,
  few,
  fewQuoted,
  list,
  plural,
  quoted,
  quotedAnd,
  quotedWith,
  sentence,
  truncate,
} from "./words.js";

describe("lists", () => {
  it("count the items beyond the limit", () => {
    expect(list([])).toBe("");
    expect(list([..."abc"], 3)).toBe("a, b, c");
    expect(quoted([..."abc"], 2)).toBe("`a`, `b` and 1 more");
    expect(few([..."abcdefgh"])).toBe("a, b, c, d, e, f and 2 more");
    expect(fewQuoted([..."abcdefg"])).toBe("`a`, `b`, `c`, `d`, `e`, `f` and 1 more");
  });

  it.each([
    ["", "nothing"],
    ["a", "`a`"],
    ["abc", "`a`, `b` and `c`"],
    ["abcd", "`a`, `b`, `c` and 1 more"],
  ])("of the letters %j have at most one `and`", (letters, expected) => {
    expect(quotedAnd([...letters], 3)).toBe(expected);
  });

  it("take another separator", () => {
    expect(quotedWith([..."abc"], " or ")).toBe("`a` or `b` or `c`");
  });
});

describe("words", () => {
  it("are singular for one only", () => {
    expect([0, 1, 2].map((count) => plural(count, "host"))).toEqual(["0 hosts", "1 host", "2 hosts"]);
    expect(plural(2, "address", "addresses")).toBe("2 addresses");
  });

  it("are cut only when they are too long", () => {
    expect([truncate("abc", 3), truncate("abcd", 3)]).toEqual(["abc", "abc..."]);
  });

  it("become a sentence without changing a name at its start", () => {
    expect([" it failed\n", "eth0 is down", "why not?"].map(sentence)).toEqual([
      "It failed.",
      "eth0 is down.",
      "Why not?",
    ]);
    expect(capitalize("")).toBe("");
  });
});

describe("shell quoting", () => {
  const ascii = Array.from({ length: 127 }, (_, code) => String.fromCharCode(code + 1));
  const words = [
    "",
    "é",
    "$(echo a)",
    "'\\''",
    "{a,b}",
    ...ascii.flatMap((one) => [one, `a${one}`, `${one}a${one}`]),
  ];

  it.each([
    ["where needed", shellCommand(words)],
    ["everywhere", words.map(singleQuote).join(" ")],
  ])("%s gives sh the same words", (_, line) => {
    const printed = execFileSync("sh", ["-c", `printf '%s\\0' ${line}`], { encoding: "utf8" });
    expect(printed.split("\0").slice(0, -1)).toEqual(words);
  });

  it("leaves addresses and numbers bare", () => {
    expect(shellQuote("10.0.0.1/24")).toBe("10.0.0.1/24");
    expect(shellCommand(["mtu", 1500])).toBe("mtu 1500");
  });
});
