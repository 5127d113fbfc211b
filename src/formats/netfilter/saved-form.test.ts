import { expect, it } from "vitest";
import { IPV4 } from "#model/ip/index.js";
import { readNftTables } from "./read-nft-script.js";
import { readRestore } from "./read-restore.js";
import type { RuleDraft } from "./write-rules.js";

const RULES = "*filter\n:INPUT DROP [0:0]\nCOMMIT\n";

function said({ issues }: RuleDraft): string {
  return issues.map(({ source, message }) => `${source?.line} ${message}`).join();
}

it.each([
  [`\ufeff${RULES}`, /^1 .*byte-order mark/],
  [`# mine\n${RULES}`.replaceAll("\n", "\r\n"), /^2 .*CRLF/],
  [`# mine\r\n${RULES}`, /^$/],
])("reports how a file was saved if iptables-restore rejects that form (%#)", (text, words) => {
  expect(said(readRestore({ file: "rules.v4", text }, "flush"))).toMatch(words);
});

it("reports CR LF in nft tables", () => {
  const draft: RuleDraft = { rules: [], issues: [] };
  readNftTables(draft, {
    family: IPV4,
    text: "table inet t {\r\n}\r\n",
    sourceOf: (line) => ({ file: "f", line: line + 1, column: 1 }),
  });
  expect(said(draft)).toMatch(/^1 `nft`.*CRLF/);
});

const DROPS = "table inet t {\n chain in {\n  type filter hook input priority 0; policy drop;\n }\n}\n";

function readTables(text: string): RuleDraft {
  const draft: RuleDraft = { rules: [], issues: [] };
  readNftTables(draft, { family: IPV4, text, sourceOf: () => ({ file: "f", line: 1, column: 1 }) });
  return draft;
}

it.each([
  "table inet t\ndelete table inet t",
  "add table inet t\nflush table inet t",
  "destroy table inet t",
])("reads a table after %j as it does after nothing", (opening) =>
  expect(readTables(`${opening}\n${DROPS}`)).toEqual(readTables(DROPS)),
);

it("forgets a table that a later line deletes, but no other, and cannot flush one that has chains", () => {
  expect(readTables(`${DROPS}delete table inet t\n`)).toEqual({ rules: [], issues: [] });
  expect(readTables(`${DROPS}destroy table ip t\n`)).toEqual(readTables(DROPS));
  expect(readTables(`${DROPS}flush table inet t\n`).issues).toHaveLength(1);
});
