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
