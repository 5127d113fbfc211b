import type { Cell } from "./cell.js";
import type { Probe } from "./measurement.js";

/** The cell of an address, for an IP packet of that length. Journals and JSON output have this form, so it does not change. */
export function sizedCell(cell: Cell, bytes: number): Cell {
  return { ...cell, to: `${cell.to} with ${bytes} bytes` };
}

/** The address in a cell's `to`, and how it is probed. */
export function readCellTarget(to: string): { readonly address: string; readonly probe: Probe } {
  const [, host = to, port] = /^([\d.]+|\[.+\]):(\d+)$/.exec(to) ?? [];
  const [, address = host.replace(/^\[|\]$/g, ""), bytes] = /^([\da-f.:]+) with (\d+) bytes$/.exec(to) ?? [];
  if (port !== undefined) return { address, probe: { kind: "tcp", port: Number(port) } };
  return {
    address,
    probe: bytes === undefined ? { kind: "echo" } : { kind: "full-size", bytes: Number(bytes) },
  };
}
