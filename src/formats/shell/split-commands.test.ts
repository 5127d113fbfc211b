import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { splitCommands } from "./split-commands.js";

describe("A shell script", () => {
  it.each([
    String.raw`a'b c'"d e" '' f\ g`,
    String.raw`"say \"a b\"" "\$a \\ \n" '\' a#b # c`,
    'a \\\n b "c\\\nd" "it\'s;|&"',
  ])("has the words that sh finds in %s", (line) => {
    const [command] = splitCommands(line).commands;
    const words = command?.words.map(({ parts }) => `<${parts.map(({ value }) => value).join("")}>`);
    expect(words?.join("")).toBe(execFileSync("sh", ["-c", `printf '<%s>' ${line}`], { encoding: "utf8" }));
  });

  it("has commands with their redirections and operators, but none in a here-document", () => {
    const text = "a 2>&1 >f b && c <<A <<B\nd\nA\ne\nB\ng";
    const { commands, hereDocuments } = splitCommands(text);
    expect(
      commands.map(({ words, redirections, after }) => [
        ...words.map((word) => word.text),
        ...redirections.map(({ operator, word }) => operator + (word?.text ?? "")),
        after,
      ]),
    ).toEqual([
      ["a", "b", "2>&1", ">f", "&&"],
      ["c", "<<A", "<<B", "\n"],
      ["g", ""],
    ]);
    expect(hereDocuments.map((span) => text.slice(...span))).toEqual(["d\nA\n", "e\nB\n"]);
  });

  it.each([
    ["a 'b' \"c", 6],
    ["a `b", 2],
    ["a\u00a0b", 1],
    ["a '\u00a0`' # it's", null],
  ])("%j has its first fault at %s", (text, offset) => {
    expect(splitCommands(text).faultAt).toBe(offset);
  });
});
