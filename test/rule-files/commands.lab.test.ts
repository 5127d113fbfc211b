import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { loadRules, type RuleDraft, readRuleScript } from "#formats/netfilter/index.js";
import { IPV4 } from "#model/ip/index.js";

const chain = fc.constantFrom("INPUT", "OUTPUT", "own");
const rule = fc.constantFrom(
  "-s 10.0.0.1 -j ACCEPT",
  "--jump ACCEPT --source 10.0.0.1/32",
  "-p tcp --dport ssh -j DROP",
  "-p tcp -m tcp --dport 22 -j DROP",
  "! -d '10.0.0.0/8' -m comment --comment 'a; -F # b' -j RETURN",
);
const place = fc.constantFrom("1", "2", "3");
const command = fc.oneof(
  { weight: 4, arbitrary: fc.tuple(fc.constantFrom("-A", "--append", "-I", "-D"), chain, rule) },
  fc.tuple(fc.constantFrom("-I", "-R"), chain, place, rule),
  fc.tuple(fc.constant("-D"), chain, place),
  fc.tuple(fc.constant("-P"), chain, fc.constantFrom("DROP", "ACCEPT")),
  fc.tuple(fc.constantFrom("-N own", "--new-chain own", "-X own", "-F own", "-F")),
);
const line = fc
  .tuple(fc.constantFrom("", "-w", "-w 5 -t mangle"), command)
  .map(([options, words]) => `iptables ${options} ${words.join(" ")} 2>/dev/null || true\n`);

function listAfter(script: string, input = ""): string {
  const list = `${script}\niptables -S; iptables -t mangle -S`;
  return execFileSync("unshare", ["-n", "sh", "-ec", list], { input, encoding: "utf8" });
}

it("A script leaves the rules that iptables itself makes of it", async () => {
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 40, size: "max" }), (lines) => {
      const draft: RuleDraft = { rules: [], issues: [] };
      const text = lines.join("");
      readRuleScript(draft, {
        family: IPV4,
        text,
        sourceOf: (at) => ({ file: "script", line: at + 1, column: 1 }),
      });
      expect(listAfter("iptables-restore", loadRules(draft.rules).files.get("iptables-nft.txt"))).toBe(
        listAfter(text),
      );
    }),
    { numRuns: 40 },
  );
});
