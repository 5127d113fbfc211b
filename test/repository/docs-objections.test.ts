import { expect, it } from "vitest";
import { readPage } from "./markdown.js";
import { shippedFiles } from "./sources.js";

/** The ways in which the code spells the kind of a name that `--accept` takes. */
const SPELLINGS: readonly (readonly [folder: string, kind: RegExp])[] = [
  ["src/verdict/", /name: "([a-z][\w-]*)",\s+leadsTo: "\w+",\s+isCheck: true/g],
  ["src/apply/", /\bnameOf\(\s*"([a-z-]+)"/g],
  ["src/apply/prepare/", /(?:waiver: |return )`([a-z-]+):\$\{/g],
  ["src/plan/", /\bname: `([a-z-]+):\$\{/g],
  ["src/commands/check/", /\(`([a-z-]+):\$\{/g],
];

/** These rows name each objection after its check, or after its flow. */
const NAMED_OTHERWISE = ["new-errors", "unloaded-settings", "silenced-vrrp", "rules-cut-traffic"];

it.each(SPELLINGS)("The page of objections has each waivable kind in %s (%#)", (folder, pattern) => {
  const page = readPage("docs/reference/exit-codes.md");
  const kinds = shippedFiles()
    .filter((path) => path.startsWith(folder))
    .flatMap((path) => [...readPage(path).matchAll(pattern)].map(([, kind = ""]) => kind));
  expect(kinds).not.toEqual([]);
  expect(kinds.filter((kind) => !NAMED_OTHERWISE.includes(kind) && !page.includes(`\`${kind}:`))).toEqual([]);
});
