import { z } from "zod";
import {
  areTablesAlike,
  cached,
  err,
  type Host,
  hostId,
  linkName,
  type Operation,
  type Overlay,
  type OverlayNode,
  type OverlayTable,
  type OwnerResult,
  ok,
  type Result,
  type Snapshot,
  snapshotIn,
  viewOf,
  withView,
} from "#model/index.js";
import { formatPrefix, IPV4, IPV6, parseIpPrefix, parseMac } from "#model/ip/index.js";

const table = z.strictObject({
  backend: z.enum(["vxlan", "host-gw"]),
  /** Their addresses are those of `owners.json`. */
  nodes: z.array(z.strictObject({ host: z.string().min(1), subnet: z.string(), mac: z.string().nullable() })),
});

/** A host's part of a table. The table is identified by its index in `tables`. */
export const storedPartSchema = z.strictObject({
  table: z.number().int().min(0),
  link: z.string().min(1),
  /** Nodes for which the host has different entries or none; missing if there are no such nodes. */
  apart: z.array(z.string()).exactOptional(),
});

const parts = z.record(z.string(), storedPartSchema);

/**
 * flannel's tables, each stored once, and the hosts that have them before and after the change. Their routes, neighbours and forwarding
 * entries are omitted from `network`.
 */
export const storedOverlaysSchema = z.strictObject({ tables: z.array(table), before: parts, after: parts });

type StoredOverlays = z.infer<typeof storedOverlaysSchema>;
type StoredPart = z.infer<typeof storedPartSchema>;

/** The keys of a plan file; each is absent if no host has a table in that family. */
type StoredFamilies = Readonly<Partial<Record<"overlays" | "ipv6Overlays", StoredOverlays>>>;

/** An operation whose tables are stored apart from it. */
interface SplitOperation {
  readonly operation: Operation;
  readonly overlay?: StoredPart;
  readonly ipv6Overlay?: StoredPart;
}

/** Writes the overlays of one plan. */
export interface OverlayWriter {
  readonly encode: (operation: Operation) => SplitOperation;
  readonly stored: StoredFamilies;
}

/** Numbers the tables of both networks; tables that differ only in addresses share a number. */
export function buildOverlayWriter(before: Snapshot, after: Snapshot): OverlayWriter {
  const [first, second] = [
    numberTables(before, after),
    numberTables(snapshotIn(before, IPV6), snapshotIn(after, IPV6)),
  ];
  const strip = <T extends OwnerResult>(result: T): T => {
    const { overlay: _, ...expected } = result.expected;
    return { ...result, expected };
  };
  const encode = (operation: Operation): SplitOperation => {
    if (operation.kind !== "owner-acts") return { operation };
    const { expected, ipv6 } = operation;
    return {
      operation: { ...strip(operation), ...(ipv6 && { ipv6: strip(ipv6) }) },
      ...(expected.overlay && { overlay: first.part(expected.overlay) }),
      ...(ipv6?.expected.overlay && { ipv6Overlay: second.part(ipv6.expected.overlay) }),
    };
  };
  return {
    encode,
    stored: {
      ...(first.stored && { overlays: first.stored }),
      ...(second.stored && { ipv6Overlays: second.stored }),
    },
  };
}

function numberTables(
  before: Snapshot,
  after: Snapshot,
): { readonly part: (overlay: Overlay) => StoredPart; readonly stored: StoredOverlays | null } {
  const tables: OverlayTable[] = [];
  const part = ({ table: own, link, apart }: Overlay): StoredPart => {
    const known = tables.findIndex((other) => areTablesAlike(own, other));
    const place = known < 0 ? tables.push(own) - 1 : known;
    return { table: place, link, ...(apart.length === 0 ? {} : { apart: [...apart] }) };
  };
  const partsOf = ({ hosts }: Snapshot): StoredOverlays["before"] =>
    Object.fromEntries(
      [...hosts.values()].flatMap(({ id, overlay }) => (overlay === undefined ? [] : [[id, part(overlay)]])),
    );
  const ends = { before: partsOf(before), after: partsOf(after) };
  return {
    part,
    stored: tables.length === 0 ? null : { tables: tables.map(storeTable), ...ends },
  };
}

function storeTable({ backend, nodes }: OverlayTable): StoredOverlays["tables"][number] {
  return {
    backend,
    nodes: nodes.map(({ host, subnet, mac }) => ({ host, subnet: formatPrefix(subnet), mac })),
  };
}

/** Restores the tables of a stored operation, or returns an error. */
export type OperationReader = (stored: SplitOperation) => Result<Operation, string>;

/** The inverse of `OverlayWriter.encode`, with the addresses that the nodes announce in this network. */
export function buildOperationReader(stored: StoredFamilies, snapshot: Snapshot): OperationReader {
  const [readFirst, readSecond] = [
    buildPartReader(stored.overlays, snapshot),
    buildPartReader(stored.ipv6Overlays, snapshotIn(snapshot, IPV6)),
  ];
  const join = <T extends OwnerResult>(result: T, overlay: Overlay | undefined): T =>
    overlay === undefined ? result : { ...result, expected: { ...result.expected, overlay } };
  return ({ operation, overlay, ipv6Overlay }) => {
    if (operation.kind !== "owner-acts") return ok(operation);
    const [first, second] = [overlay && readFirst(overlay), ipv6Overlay && readSecond(ipv6Overlay)];
    if (first?.ok === false) return first;
    if (second?.ok === false) return second;
    return ok({
      ...join(operation, first?.value),
      ...(operation.ipv6 && { ipv6: join(operation.ipv6, second?.value) }),
    });
  };
}

function buildPartReader(
  stored: StoredOverlays | undefined,
  { hosts }: Snapshot,
): (part: StoredPart) => Result<Overlay, string> {
  const tables = new Map<number, Result<OverlayTable, string>>();
  return ({ table: place, link, apart = [] }) => {
    const read = cached(tables, place, () => readTable(stored?.tables[place], hosts));
    if (!read.ok) return read;
    return ok({ table: read.value, link: linkName(link), apart: apart.map(hostId), source: null });
  };
}

function readTable(
  stored: StoredOverlays["tables"][number] | undefined,
  hosts: Snapshot["hosts"],
): Result<OverlayTable, string> {
  if (stored === undefined) return err("an overlay table is missing");
  const nodes: OverlayNode[] = [];
  for (const row of stored.nodes) {
    const [host, subnet] = [hostId(row.host), parseIpPrefix(row.subnet)];
    // A missing host is reported when the steps are replayed.
    if (!hosts.has(host)) continue;
    const mac = row.mac === null ? null : parseMac(row.mac);
    const address = hosts.get(host)?.owners?.announced?.ip;
    if (subnet === null || address === undefined || (mac === null) !== (stored.backend === "host-gw"))
      return err(`the overlay lacks the pod network, MAC address or announced address of \`${host}\``);
    nodes.push({ host, subnet, mac, address });
  }
  return ok({ backend: stored.backend, nodes });
}

/** Restores the hosts' tables in one of a plan's two networks. */
export function restoreOverlays(
  { overlays, ipv6Overlays }: StoredFamilies,
  end: "before" | "after",
  snapshot: Snapshot,
): Result<Snapshot, string> {
  const hosts = new Map<Host["id"], Host>(snapshot.hosts);
  for (const [family, stored] of [
    [IPV4, overlays],
    [IPV6, ipv6Overlays],
  ] as const) {
    const read = buildPartReader(stored, snapshotIn(snapshot, family));
    for (const [name, part] of Object.entries(stored?.[end] ?? {})) {
      const [host, overlay] = [hosts.get(hostId(name)), read(part)];
      if (!overlay.ok) return overlay;
      if (host !== undefined)
        hosts.set(host.id, withView(host, { ...viewOf(host, family), overlay: overlay.value }));
    }
  }
  return ok({ ...snapshot, hosts });
}
