import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseCommandWords } from "./command-words.js";

describe("A command of the operator", () => {
  it.each([
    ["notify", ["notify"]],
    ["  notify   --text  'change begins' ", ["notify", "--text", "change begins"]],
    ['say "a \\"b\\" \\$c \\n" d\\ e', ["say", 'a "b" $c \\n', "d e"]],
    ["say '' \"\"", ["say", "", ""]],
    ["a'b'\"c\"d", ["abcd"]],
    ["say $(reboot) * ; | `x` ~", ["say", "$(reboot)", "*", ";", "|", "`x`", "~"]],
  ])("`%s` is split into words without expansion", (text, words) => {
    expect(parseCommandWords(text)).toEqual({ ok: true, value: words });
  });

  it.each(["say 'a", 'say "a', "say a\\"])("is refused if a quote in `%s` is not closed", (text) => {
    expect(parseCommandWords(text)).toEqual({
      ok: false,
      error: `Unterminated quote in the command \`${text}\`.`,
    });
  });

  it.each(["", "   ", "''"])("is refused if `%s` names no program", (text) => {
    expect(parseCommandWords(text)).toEqual({ ok: false, error: "The command is empty." });
  });

  it("round-trips any words quoted as for sh", async () => {
    const quote = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;
    await fc.assert(
      fc.property(fc.string({ minLength: 1 }), fc.array(fc.string()), (program, rest) => {
        const words = [program, ...rest];
        expect(parseCommandWords(words.map(quote).join(" "))).toEqual({ ok: true, value: words });
      }),
    );
  });
});
