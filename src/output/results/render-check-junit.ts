import type { CheckRule, Finding } from "#checks/index.js";
import { formatSource } from "#model/index.js";
import type { CheckResult, Unchecked } from "./check-result.js";
import { escapeXml } from "./escape-xml.js";

/**
 * A check as JUnit XML, for CI. Each finding is a test, which fails if it is an error. A rule without findings is a passing test. What
 * could not be checked is a test with an error.
 */
export function renderCheckJUnit(result: CheckResult, rules: readonly CheckRule[]): string {
  const found = new Set(result.findings.map((finding) => finding.rule));
  const passed = rules.filter((rule) => !found.has(rule.name));
  const failures = result.findings.filter((finding) => finding.severity === "error").length;
  const tests = result.findings.length + result.unchecked.length + passed.length;
  const counts = `tests="${tests}" failures="${failures}" errors="${result.unchecked.length}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="pointsman" ${counts}>`,
    `  <testsuite name="check" ${counts} skipped="0">`,
    ...result.findings.map(renderCase),
    ...result.unchecked.map(renderUnchecked),
    ...passed.map((rule) => `    <testcase classname="check" name="${escapeXml(rule.name)}"/>`),
    "  </testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}

function renderUnchecked({ name, why }: Unchecked): string {
  return `    <testcase classname="check" name="${escapeXml(name)}"><error type="unchecked" message="${escapeXml(why)}"/></testcase>`;
}

function renderCase(finding: Finding): string {
  const place =
    finding.source === null ? "" : ` file="${escapeXml(finding.source.file)}" line="${finding.source.line}"`;
  const subject = finding.host ?? "fleet";
  const name = escapeXml(`${finding.rule}: ${subject}: ${finding.message}`);
  const details = escapeXml(
    [
      ...(finding.source === null ? [] : [formatSource(finding.source)]),
      ...finding.evidence,
      `Fix: ${finding.wayOut}`,
    ].join("\n"),
  );
  const body =
    finding.severity === "error"
      ? `<failure type="${escapeXml(finding.rule)}" message="${escapeXml(finding.message)}">${details}</failure>`
      : `<system-out>${finding.severity}\n${details}</system-out>`;
  return `    <testcase classname="check" name="${name}"${place}>${body}</testcase>`;
}
