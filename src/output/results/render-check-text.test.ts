import { describe, expect, it } from "vitest";
import type { Finding } from "#checks/index.js";
import { hostId } from "#model/index.js";
import { renderCheckMarkdown } from "./render-check-markdown.js";
import { renderCheckText } from "./render-check-text.js";

function finding(host: string, more: Partial<Finding> = {}): Finding {
  const source = { file: `${host}.yaml`, line: 3, column: 5 };
  return {
    rule: "boot-refused",
    severity: "error",
    host: hostId(host),
    source,
    message: `Fault on ${host}.`,
    evidence: [],
    wayOut: "Fix it.",
    ...more,
  };
}

function render(findings: readonly Finding[]): string {
  return renderCheckText({
    hosts: findings.flatMap(({ host }) => host ?? []),
    findings,
    unchecked: [],
    assumptions: [],
  });
}

describe("The text of a check", () => {
  it("orders by harm, groups equal faults, and keeps each host's facts, place and fix", () => {
    expect(
      render([
        finding("a", { shared: { fault: "Too wide.", cells: ["eth0"] } }),
        finding("機器", { shared: { fault: "Too wide.", cells: ["ens18"] }, wayOut: "Narrow it." }),
        finding("c", { shared: { fault: "Too narrow.", cells: ["eth0"] } }),
        finding("d", { wayOut: "Remove it." }),
        finding("e", {
          rule: "loop",
          evidence: ["a to e"],
          source: { file: "route.json", line: 1, column: 1 },
        }),
        finding("f", { severity: "warning" }),
      ]),
    ).toMatchInlineSnapshot(`
      "6 hosts: 5 errors, 1 warning.

      ERROR loop (e)
        Fault on e.
          - a to e
        Fix: Fix it.

      ERROR boot-refused (a, 機器)
        Too wide.
          a     eth0   a.yaml:3:5
          機器  ens18  機器.yaml:3:5
        Fix (a): Fix it.
        Fix (機器): Narrow it.

      ERROR boot-refused (c, d)
        Fault on c.
          at c.yaml:3:5
          Fix: Fix it.
        Fault on d.
          at d.yaml:3:5
          Fix: Remove it.

      Warnings: boot-refused (1).
      Pass \`--verbose\` to also see 1 warning.
      "
    `);
  });

  it.each([{}, { message: "Same." }, { shared: { fault: "Same.", cells: [] } }])(
    "stays short for 200 hosts: %j",
    (more) => {
      const text = render(Array.from({ length: 200 }, (_, at) => finding(`n${at + 1}`, more)));
      expect(text.split("\n").length).toBeLessThan(25);
      expect(text).toMatch(/\(n1 to n200\).*and 1\d\d more.*--verbose/s);
    },
  );

  it("shows warnings if there are no errors", () => {
    expect(render([finding("a", { severity: "warning" })])).toContain("Fault on a.");
  });

  it.each([
    [{ rule: "unmodelled", code: "live/no-state" }, "no data for a"],
    [{ rule: "unmodelled", code: "live/no-files" }, "--tree"],
    [{ rule: "unmodelled" }, "not modelled"],
    [{ rule: "rule-not-understood" }, "not modelled"],
    [{ rule: "unreadable-input", severity: "error" }, "could not be read"],
  ] as const)("says in the summary what was not checked: %j", (more, gap) => {
    expect(render([finding("a", { severity: "note", ...more })]).split("\n")[1]).toContain(gap);
  });

  it.each([renderCheckText, renderCheckMarkdown])(
    "keeps a multi-line assumption in one list item (%#)",
    (renderer) => {
      expect(
        renderer({ hosts: [], findings: [], unchecked: [], assumptions: ["One\n# two\n\nthree\n", "Four"] }),
      ).toMatch(/- One \\?# two three\n *- Four\n/);
    },
  );
});
