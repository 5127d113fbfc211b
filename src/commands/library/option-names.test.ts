import { describe, expect, it } from "vitest";
import { runHere } from "../../../test/cli/in-process.js";
import { ROOT } from "../../../test/repository/root.js";
import { OPTIONS } from "./option-names.js";

describe("The library", () => {
  it.each(Object.entries(OPTIONS))(
    "knows each option of `%s`, so that none is ignored",
    async (command, known) => {
      const { stdout } = await runHere(ROOT, [command, "--help"]);
      const keys = [...stdout.matchAll(/(?<=^ {2}(?:-\w, )?--)(?!help)[a-z0-9-]+/gm)].map(([option]) =>
        option.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()),
      );
      expect(keys).toContain("json");
      expect(known).toEqual(expect.arrayContaining(keys));
    },
  );
});
