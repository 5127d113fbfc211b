import type { FileStatement } from "#formats/reading/index.js";
import {
  cached,
  type DhcpRange,
  emptyConfiguration,
  type Group,
  grouped,
  type HostId,
  isWrittenFormat,
  networkOf,
  type Source,
  statesIpv6,
} from "#model/index.js";
import { contains, formatPrefix } from "#model/ip/index.js";
import { truncate } from "#model/text/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import type { HostChange } from "#plan/search/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangedLine } from "./changed-line.js";
import {
  type ChangedReading,
  findChangedReadings,
  groupReadings,
  listStatements,
  readWith,
  type TriedStatement,
} from "./changed-readings.js";
import { type ChangedStatement, compareStatements } from "./compare-statements.js";
import { findFlippedSwitches } from "./flipped-switches.js";
import { findMovedLines, followsAddresses } from "./follows-addresses.js";
import { isModelled } from "./is-modelled.js";
import { findProfileLines } from "./profile-lines.js";
import { findInstalledRoutes, findRouteMetrics, findStartedStanzas, mayHaveMetrics } from "./redone-lines.js";
import { findOwnReports, type ReportedSide, statementAt } from "./reported-lines.js";
import { buildOverrideTest } from "./stated-sysctls.js";

/** The changed lines in the hosts' files that the model does not cover. All others are modelled, or have no effect on the network. */
export interface AccountedLines {
  /** Their effect is not known: they stop a plan. */
  readonly unmodelled: readonly ChangedLine[];
  /** They concern name resolution alone. */
  readonly dns: readonly ChangedLine[];
}

type Side = "before" | "after";

/** One comparison, with what it has learnt. */
interface Accounting extends Readonly<Record<Side, Network>> {
  /** Whether statements of one shape are modelled: a thousand hosts or routes that are alike are tried once. */
  readonly verdicts: Map<string, boolean>;
  readonly hasIpv6: boolean;
  readonly shapes: Map<readonly FileStatement[], number>;
  readonly shapeNumbers: Map<string, number>;
}

/** Compares the files of the hosts that both sides have, statement by statement. A plan may also undo lines that stay. */
export function accountForLines(before: Network, after: Network, outcome?: PlanOutcome): AccountedLines {
  const changed = findChangedReadings(before, after);
  const hasIpv6 = [before, after].some(({ configurations }) => [...configurations.values()].some(statesIpv6));
  const accounting = {
    before,
    after,
    hasIpv6,
    verdicts: new Map(),
    shapes: new Map(),
    shapeNumbers: new Map(),
  };
  const found = groupReadings(changed).map((readers) => accountForFiles(readers, accounting, outcome));
  const changes = outcome?.kind === "proved" ? outcome.change.changes : [];
  const byHost = new Map(changes.map((change) => [change.host, change]));
  const own = found.flatMap(({ unmodelled }) => unmodelled);
  const named = new Set(own.map(({ file, key }) => `${file} ${key}`));
  const undone = changed
    .flatMap((reader) => findUndoneLines(reader, byHost.get(reader.host.id), accounting))
    .filter(({ file, key }) => !named.has(`${file} ${key}`));
  return {
    unmodelled: joinHosts([...own, ...undone]),
    dns: joinHosts(found.flatMap(({ dns }) => dns)),
  };
}

/** A statement in a shared file counts as modelled if it is modelled for any of its hosts. */
function accountForFiles(
  readers: Group<ChangedReading>,
  accounting: Accounting,
  outcome?: PlanOutcome,
): AccountedLines {
  const [first] = readers;
  const statements = { before: listStatements(first, "before"), after: listStatements(first, "after") };
  const changed = compareStatements(statements.before, statements.after);
  // A value that the kernel has already needs no phase, so only a guarded step can make it permanent.
  const isUnwritten = first.dialect === "sysctl" && outcome?.kind === "nothing-to-do";
  const isOverridden = buildOverrideTest(readers, accounting.after);
  const moved = first.dialect === "dnsmasq" ? findMovedLines(changed, first.host.id, accounting) : [];
  const ofProfiles = new Set(
    first.dialect === "netplan" ? findProfileLines(changed, statements, readers, accounting) : [],
  );
  const open = changed
    .filter((each) => !moved.includes(each) && !ofProfiles.has(each))
    .filter(
      (each) =>
        isUnwritten ||
        (each.side === "after" && isOverridden(each.statement)) ||
        each.statement.effect === "stops" ||
        (each.statement.effect === "open" && !isHeld(each, readers, accounting)),
    );
  const ofDns = changed.filter((each) => each.statement.effect === "dns" || moved.includes(each));
  const lines = linesOf(open, readers);
  const named = new Set(open.map(({ statement }) => statement.key));
  const reported = readers.flatMap((reader) => findReportedLines(reader, statements, accounting));
  return {
    unmodelled: [...lines, ...reported.filter(({ key }) => !named.has(key))],
    dns: followsAddresses(ofDns, first.host.id, accounting) ? [] : linesOf(ofDns, readers),
  };
}

/** Lines of the target that are not modelled, and whose route or interface the plan sets up without them. */
function findUndoneLines(
  reader: ChangedReading,
  change: HostChange | undefined,
  accounting: Accounting,
): readonly ChangedLine[] {
  if (change === undefined) return [];
  const configuration = accounting.after.configurations.get(reader.host.id) ?? emptyConfiguration();
  const { texts } = reader.after;
  const routes = findInstalledRoutes(configuration, change.operations);
  const stanzas = reader.dialect === "ifupdown" ? findStartedStanzas(change) : new Set();
  const hasMetrics = routes.length > 0 && [...texts.values()].some(mayHaveMetrics);
  if (!hasMetrics && stanzas.size === 0) return [];
  const statements = listStatements({ ...reader, paths: [...texts.keys()] }, "after");
  const lost = grouped(
    statements.filter(({ scope }) => stanzas.has(scope)),
    ({ scope }) => scope,
  ).flatMap((block) =>
    block.filter(
      (statement) =>
        statement.effect === "open" &&
        !isHeld({ side: "after", statement, block, others: [] }, [reader], accounting),
    ),
  );
  return [...findRouteMetrics(statements, routes), ...lost].map((each) => lineOf(reader, each, "affected"));
}

function isHeld(
  changed: ChangedStatement<TriedStatement>,
  readers: Group<ChangedReading>,
  accounting: Accounting,
): boolean {
  const { side, statement, others, block } = changed;
  const [{ dialect, host }] = readers;
  const { key, value } = statement;
  const own = [key, value, others.length === 1 ? others : []].join("\0");
  const shape = [dialect, host.os, readers.length, shapeOf(block, accounting), withoutNumbers(own)].join(
    "\0",
  );
  return cached(accounting.verdicts, shape, () =>
    readers.some((reader) => {
      const planned = accounting[side].configurations.get(reader.host.id) ?? emptyConfiguration();
      return isModelled({
        key,
        value,
        others,
        read: (other) => readWith(reader[side], statement, other),
        hasIpv6: accounting.hasIpv6,
        planned,
      });
    }),
  );
}

/** Blocks get the same number if they differ only in numbers. */
function shapeOf(block: readonly FileStatement[], { shapes, shapeNumbers }: Accounting): number {
  return cached(shapes, block, () => {
    const lines = new Set(block.map(({ key, value }) => withoutNumbers(`${key}=${value}`)));
    return cached(shapeNumbers, [...lines].join("\n"), () => shapeNumbers.size);
  });
}

/** A number before a comma stays: it is the name of a DHCP option. */
function withoutNumbers(text: string): string {
  return text
    .replace(/\b(?:[\da-f]{1,4}:){1,7}:[\da-f:]*/gi, "::")
    .replace(/(?:[\da-f]{2}:){5}[\da-f]{2}|\d+(?:[./]\d+)+|\d+(?![\d,])/gi, "0");
}

/** A value that replaces another is named once, in the target. */
function linesOf(
  changed: readonly ChangedStatement<FileStatement>[],
  readers: readonly ChangedReading[],
): readonly ChangedLine[] {
  const idOf = ({ scope, key }: FileStatement): string => `${scope} ${key}`;
  const replacing = new Set(
    changed.flatMap(({ side, statement }) => (side === "after" ? [idOf(statement)] : [])),
  );
  return changed.flatMap(({ side, statement, others }) => {
    if (side === "before" && others.length === 1 && replacing.has(idOf(statement))) return [];
    const change = side === "before" ? "removed" : others.length === 1 ? "changed" : "added";
    return readers.map((reader) => lineOf(reader, statement, change));
  });
}

function findReportedLines(
  reader: ChangedReading,
  statements: Readonly<Record<Side, readonly FileStatement[]>>,
  accounting: Accounting,
): readonly ChangedLine[] {
  const sideOf = (side: Side): ReportedSide => ({
    configuration: accounting[side].configurations.get(reader.host.id),
    files: reader[side].texts,
    statements: statements[side],
  });
  const [before, after] = [sideOf("before"), sideOf("after")];
  const added = findOwnReports(after, before);
  const keys = new Set(added.map(({ key }) => key));
  const gone = findOwnReports(before, after).filter(({ key }) => !keys.has(key));
  const flipped = findFlippedSwitches(reader.host.id, accounting.before, accounting.after).flatMap(
    ({ source, feature, side, change }) => {
      const key = statementAt(statements[side], source)?.key ?? feature;
      return reader[side].texts.has(source.file) ? [lineOf(reader, { source, key }, change)] : [];
    },
  );
  return [
    ...flipped,
    ...findRangeLines(reader, accounting),
    ...added.map((report) => lineOf(reader, report, "affected")),
    ...gone.map((report) => lineOf(reader, report, "removed")),
  ];
}

/** The files of dnsmasq and RouterOS are deployed by hand anyway. */
function findRangeLines(reader: ChangedReading, { before, after }: Accounting): readonly ChangedLine[] {
  if (!isWrittenFormat(reader.dialect)) return [];
  const [gone, added] = [
    findOwnRanges(reader.host.id, before, after),
    findOwnRanges(reader.host.id, after, before),
  ];
  const [side, ranges] = added.length > 0 ? (["after", added] as const) : (["before", gone] as const);
  const change = side === "before" ? "removed" : gone.length > 0 ? "changed" : "added";
  return ranges
    .filter(({ source }) => reader[side].texts.has(source.file))
    .map(({ source }) => lineOf(reader, { source, key: "DHCP range" }, change));
}

function lineOf(
  { host, dialect }: ChangedReading,
  { source: { file, line }, key }: { readonly source: Source; readonly key: string },
  change: ChangedLine["change"],
): ChangedLine {
  return { hosts: [host.id], dialect, file, line, key: truncate(key.replace(/\p{Cc}/gu, "\uFFFD")), change };
}

function joinHosts(lines: readonly ChangedLine[]): readonly ChangedLine[] {
  return grouped(lines, ({ file, line, key, change }) => `${file}:${line} ${key} ${change}`)
    .map((group) => ({ ...group[0], hosts: [...new Set(group.flatMap(({ hosts }) => hosts))] }))
    .sort((a, b) => Number(a.file > b.file) - Number(a.file < b.file) || a.line - b.line);
}

/**
 * A host's DHCP ranges that the other side lacks, although the host has the same network there. No plan reloads a DHCP server. A range
 * that moves with its network is part of that change, and is listed under the verdict.
 */
function findOwnRanges(id: HostId, own: Network, other: Network): readonly DhcpRange[] {
  const rangesOf = ({ configurations }: Network) => configurations.get(id)?.dhcpRanges ?? [];
  const textOf = ({ first, last }: DhcpRange): string => `${first} ${last}`;
  const known = new Set(rangesOf(other).map(textOf));
  return rangesOf(own).filter((range) => {
    if (known.has(textOf(range))) return false;
    const [here, there] = [own, other].map(({ snapshot }) => {
      const networks = (snapshot.hosts.get(id)?.addresses ?? []).map(networkOf);
      return networks.filter((network) => contains(network, range.first)).map(formatPrefix);
    });
    return here?.some((network) => there?.includes(network)) === true;
  });
}
