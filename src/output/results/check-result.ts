import type { Finding, FindingSeverity } from "#checks/index.js";
import { formatSource, type HostId } from "#model/index.js";

/** A check result for display. Sources are paths that the reader of the report can open. */
export interface CheckResult {
  readonly hosts: readonly HostId[];
  /** The worst first. */
  readonly findings: readonly Finding[];
  /** With one of these, a check without errors does not pass. */
  readonly unchecked: readonly Unchecked[];
  readonly assumptions: readonly string[];
}

/** A host that has no result, or an input that was not read and may hide an error. */
export interface Unchecked {
  /** As `accept` in the fleet file takes it. */
  readonly name: string;
  readonly why: string;
}

/** The fields of a finding that JSON output has. */
export function publicFinding({ rule, severity, message, host, source, evidence, wayOut }: Finding): Finding {
  return { rule, severity, message, host, source, evidence, wayOut };
}

/** The place of a finding, if it helps: the start of a snapshot's JSON file does not, unless the file itself is at fault. */
export function placeOfFinding({ source, code }: Finding): readonly string[] {
  if (source === null) return [];
  if (source.line > 1 || source.column > 1 || !source.file.endsWith(".json")) return [formatSource(source)];
  return code === undefined ? [] : [source.file];
}

/** How many findings there are of each severity. */
export function countFindings(findings: readonly Finding[]): Readonly<Record<FindingSeverity, number>> {
  const count = (severity: FindingSeverity): number =>
    findings.filter((finding) => finding.severity === severity).length;
  return { error: count("error"), warning: count("warning"), note: count("note") };
}
