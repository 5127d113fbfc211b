import { z } from "zod";
import type { Host, Traffic } from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import { type FolderReading, readJson } from "./reading.js";
import { addressText } from "./schema.js";

/** The name of the file in a host's directory. */
export const TRAFFIC_FILE = "traffic.json";

const port = z.object({ protocol: z.enum(["tcp", "udp"]), number: z.int().min(1).max(65_535) });

const connection = z
  .object({
    direction: z.enum(["out", "in", "through"]),
    client: addressText,
    server: addressText,
    port,
    dialled: z.object({ ip: addressText, port: port.shape.number }).optional(),
    count: z.int().min(1).default(1),
    hasEnded: z.literal(true).optional(),
    wayIn: z.enum(["login", "session"]).optional(),
  })
  .refine(({ client, server }) => familyOf(client) === familyOf(server), "expected addresses of one family");

/** `traffic.json`. */
export const trafficSchema = z.object({
  connections: z.array(connection),
  listeners: z.array(z.object({ address: addressText.nullable(), port })).default([]),
  unlisted: z
    .object({ public: z.int().min(0), overLimit: z.int().min(0), unread: z.int().min(0).optional() })
    .default({ public: 0, overLimit: 0 }),
});

/** Reads a host's `traffic.json`. A missing file was not read, and an empty one is an error. */
export function readTraffic(reading: FolderReading, folder: string): Pick<Host, "traffic"> {
  const traffic = readJson(reading, `${folder}/${TRAFFIC_FILE}`, trafficSchema);
  return traffic === null ? {} : { traffic };
}

/** Writes `traffic.json`, one entry a line. */
export function renderTraffic(traffic: Traffic): string {
  const connections = traffic.connections.map((each) => ({
    ...each,
    client: formatIp(each.client),
    server: formatIp(each.server),
    dialled: each.dialled && { ...each.dialled, ip: formatIp(each.dialled.ip) },
  }));
  const listeners = traffic.listeners.map((each) => ({
    ...each,
    address: each.address === null ? null : formatIp(each.address),
  }));
  return `{
 "connections": ${renderRows(connections)},
 "listeners": ${renderRows(listeners)},
 "unlisted": ${JSON.stringify(traffic.unlisted)}
}
`;
}

function renderRows(rows: readonly object[]): string {
  return `[${rows.map((row) => `\n  ${JSON.stringify(row)}`).join(",")}\n ]`;
}
