import type { FileStatement } from "#formats/reading/index.js";
import { groupBy, type HostConfiguration, type Issue, memoized, type Source } from "#model/index.js";

/** One side of a host: what its readers gave, and the statements of its changed files. */
export interface ReportedSide {
  readonly configuration: HostConfiguration | undefined;
  readonly files: ReadonlyMap<string, string>;
  readonly statements: readonly FileStatement[];
}

/** Something that a reader has found and the model does not follow. */
export interface LineReport {
  readonly source: Source;
  /** The key of the statement at its location, or else the issue code. */
  readonly key: string;
  /** Two reports are the same if they share one of these. */
  readonly identities: readonly string[];
}

/** Reader reports that occur on one side only. They need not be on a changed line: `auto eth1` runs the commands of an existing stanza. */
export function findOwnReports(own: ReportedSide, other: ReportedSide): readonly LineReport[] {
  const reports = listReports(own);
  if (reports.length === 0) return [];
  const known = new Set(listReports(other).flatMap(({ identities }) => identities));
  return reports.filter(({ identities }) => !identities.some((each) => known.has(each)));
}

/** Leases and rules are followed as far as they are known, and k3s has its own comparison. */
function isOfLines({ severity, concerns, code }: Issue): boolean {
  return severity === "unmodelled" && concerns !== "lease" && concerns !== "rule" && !code.startsWith("k3s/");
}

function listReports({ configuration, files, statements }: ReportedSide): readonly LineReport[] {
  const { issues = [] } = configuration ?? {};
  const ofIssues = issues.filter(isOfLines).flatMap(({ code, message, source }): readonly LineReport[] => {
    if (source === null) return [];
    const key = statementAt(statements, source)?.key;
    return [
      { source, key: key ?? code, identities: key === undefined ? [message] : [message, `${code} ${key}`] },
    ];
  });
  return ofIssues.filter(({ source }) => files.has(source.file));
}

/** The statement at a location, if that line has one. */
export function statementAt(statements: readonly FileStatement[], place: Source): FileStatement | undefined {
  const byLine = groupByLine(statements);
  const inLine = byLine.get(lineAt(place)) ?? [];
  return inLine.findLast(({ source }) => source.column <= place.column) ?? inLine[0];
}

const groupByLine = memoized((statements: readonly FileStatement[]) =>
  groupBy(statements, ({ source }) => lineAt(source)),
);

function lineAt({ file, line }: Source): string {
  return `${file}:${line}`;
}

/** A unique key for a block. */
export function blockOf({ source, scope, block }: FileStatement): string {
  return `${source.file} ${scope} ${block}`;
}
