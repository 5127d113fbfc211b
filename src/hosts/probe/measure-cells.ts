import { groupBy, type HostId } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import {
  type Cell,
  type CellReading,
  type NamedTarget,
  readCellTarget,
  readNamedTarget,
} from "#model/probes/index.js";
import { askConnects } from "./ask-connects.js";
import { askDns } from "./ask-dns.js";
import { askGateways } from "./ask-gateways.js";
import { giveUpOnSilence } from "./ask-host.js";
import { askPings, type Pings, SMALL_PING } from "./ask-pings.js";
import { askSwitch } from "./ask-switch.js";
import { inParallel } from "./in-parallel.js";
import { say } from "./messages.js";
import type { PairReading } from "./pair-reading.js";
import type { SessionOf } from "./session.js";

/** How cells are measured. */
export interface MeasureOptions {
  /** The ping timeout. Hosts without fping round it up to seconds. */
  readonly replyTimeoutMs?: number;
  /** How many hosts send at the same time. */
  readonly parallel?: number;
  /**
   * Set if the cells must also agree in a later measurement. A ping that is expected to fail is then sent twice at once instead of retried,
   * which saves a timeout. A late ARP reply shows in the next measurement.
   */
  readonly isRepeated?: boolean;
}

type Readings = ReadonlyMap<string, PairReading>;

const DEFAULT_PARALLEL = 64;

/**
 * Measures cells from the hosts, with one command per sender for all its destinations. Lost probes are retried once, because one lost
 * ping is not a lost cell. A cell that fails twice is lost; one that could not be probed is not measured, with a reason. Readings are
 * in cell order. Never throws, and finishes within twice the timeouts of its commands.
 */
export async function measureCells(
  sessions: SessionOf,
  cells: readonly Cell[],
  options: MeasureOptions = {},
): Promise<readonly CellReading[]> {
  const manner = { ...SMALL_PING, replyTimeoutMs: options.replyTimeoutMs ?? SMALL_PING.replyTimeoutMs };
  const sessionOf = giveUpOnSilence(sessions);
  const senders = [...groupBy(cells, ({ from }) => from)];
  const measured = await inParallel(senders, options.parallel ?? DEFAULT_PARALLEL, async ([host, own]) => {
    const ask = async (targets: readonly string[]): Promise<Readings> =>
      new Map([
        ...(await askOnce(sessionOf, host, { addresses: targets.filter(hasAddress), manner })),
        ...(await askGateways(sessionOf, host, pick(targets, "gateway"))),
        ...(await askSwitch(sessionOf, host, pick(targets, "neighbour", "lacp"))),
        ...(await askDns(sessionOf, host, pick(targets, "dns-server", "own-dns", "names"))),
      ]);
    return [host, await askTwice(own, ask, options)] as const;
  });
  const readings = new Map(measured);
  return cells.map((cell) => readingOf(cell, readings.get(cell.from)?.get(cell.to)));
}

function hasAddress(to: string): boolean {
  return parseIp(readCellTarget(to).address) !== null;
}

async function askTwice(
  cells: readonly Cell[],
  ask: (some: readonly string[]) => Promise<Readings>,
  { isRepeated }: MeasureOptions,
): Promise<Readings> {
  const targets = [...new Set(cells.map(({ to }) => to))];
  const doubled = new Set(
    cells.flatMap(({ to, expected }) =>
      isRepeated && expected === "lost" && parseIp(to) !== null ? to : [],
    ),
  );
  const first = await ask([...targets, ...doubled]);
  const lost = targets.filter((to) => first.get(to)?.kind === "lost" && !doubled.has(to));
  return lost.length === 0 ? first : new Map([...first, ...(await ask(lost))]);
}

function pick(
  targets: readonly string[],
  ...kinds: readonly NamedTarget["kind"][]
): ReadonlyMap<string, NamedTarget> {
  return new Map(
    targets.flatMap((to) => {
      const named = readNamedTarget(to);
      return named !== null && kinds.includes(named.kind) ? [[to, named]] : [];
    }),
  );
}

async function askOnce(sessionOf: SessionOf, host: HostId, { addresses, manner }: Pings): Promise<Readings> {
  const pairs = new Map<string, string>();
  const pings: { readonly address: string; readonly to: string; readonly bytes: number | null }[] = [];
  for (const to of addresses) {
    const { address, probe } = readCellTarget(to);
    if (probe.kind === "tcp") pairs.set(`${address}:${probe.port}`, to);
    else pings.push({ address, to, bytes: probe.kind === "full-size" ? probe.bytes : null });
  }
  const pinged = [...groupBy(pings, (ping) => ping.bytes)].map(([bytes, some]) => {
    const asked = { addresses: some.map(({ address }) => address), manner: { ...manner, bytes } };
    return rename(askPings(sessionOf, host, asked), new Map(some.map(({ address, to }) => [address, to])));
  });
  const seconds = Math.ceil(manner.replyTimeoutMs / 1000);
  const connected = rename(askConnects(sessionOf, host, { pairs: [...pairs.keys()], seconds }), pairs);
  return new Map((await Promise.all([...pinged, connected])).flatMap((readings) => [...readings]));
}

async function rename(asked: Promise<Readings>, names: ReadonlyMap<string, string>): Promise<Readings> {
  return new Map([...(await asked)].map(([key, reading]) => [names.get(key) ?? key, reading]));
}

function readingOf(cell: Cell, reading: PairReading | undefined): CellReading {
  if (reading === undefined) return { cell, observed: "not-measured", why: say.noAddress(cell.to) };
  if (reading.kind === "not-measured") return { cell, observed: "not-measured", why: reading.why };
  const isExplained = reading.kind === "lost" && readNamedTarget(cell.to)?.kind === "own-dns";
  return { cell, observed: reading.kind, why: isExplained ? reading.why : "" };
}
