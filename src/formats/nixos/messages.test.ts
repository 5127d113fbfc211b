import { describe, expect, it } from "vitest";
import { say } from "./messages.js";

const source = { file: "a.nix", line: 2, column: 3 };

describe("messages", () => {
  it.each([
    [say.syntax(source, { kind: "syntax", expected: "`;`", found: "}", at: 0 }), "Expected `;`, found `}`."],
    [
      say.duplicate(source, { kind: "duplicate", expected: "", found: "a", at: 0 }),
      "Expected each attribute once, found `a` a second time.",
    ],
    [
      say.tooDeep(source, { kind: "too-deep", expected: "", found: "(", at: 0 }),
      "Expected an expression of at most 300 nested levels, found a deeper one at `(`.",
    ],
    [say.tooLarge("a.nix", 3, 2), "Expected a module of at most `2` characters, found `3`."],
    [say.missingFile("a.nix"), "Expected a NixOS module, found no file `a.nix`."],
    [
      say.missingImport(source, "`b.nix`: there is no such file in the configuration tree"),
      "Expected a module that can be read here, found the import `b.nix`: there is no such file in the configuration tree.",
    ],
    [
      say.notAModule(source, "a list"),
      "Expected a module (an attribute set, or a function that gives one), found a list.",
    ],
    [
      say.budget(source),
      "Expected a module that evaluates in a bounded number of steps, found one that does not end in time.",
    ],
    [
      say.wrongType(source, "networking.x", "a string", "a list"),
      "Expected a string for `networking.x`, found `a list`.",
    ],
    [
      say.conflict(source, "networking.x", ["a", "b"]),
      "Expected one value for `networking.x`, found `a` and `b` of the same priority.",
    ],
    [
      say.globalDhcp(source),
      "Expected each link that runs DHCP by name, found `networking.useDHCP = true`: every Ethernet link without addresses runs it.",
    ],
  ])("says what was expected and what was found (%#)", (issue, message) => {
    expect(issue.message).toBe(message);
    expect(issue.code).toMatch(/^nixos\/[a-z-]+$/);
    expect(issue.hint).toMatch(/^[A-Z].*\.$/);
    expect(issue.source?.file).toBe("a.nix");
  });
});
