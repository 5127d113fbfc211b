import { z } from "zod";

/** The kinds of alert. */
export const ALERT_KINDS = [
  ...["host", "probe", "flow", "address", "route", "rule", "link", "mtu", "setting", "neighbour"],
  ...["vtep", "vip", "duplicate", "etcd", "quorum", "conntrack", "arp", "component", "file"],
] as const;

/** One of `ALERT_KINDS`. */
export type AlarmKind = (typeof ALERT_KINDS)[number];

const flowSchema = z.object({
  from: z.string().describe("The host that sent the probe."),
  to: z.string().describe("The host that has the address. For a virtual address, the address itself."),
  address: z.string(),
  probe: z.string().describe("`ping`, `full-size ping`, or a port such as `TCP 2380`."),
  expected: z.enum(["delivered", "lost"]),
});

/** The shape of one line of `events.ndjson`, version 1. */
export const eventSchema = z
  .object({
    schemaVersion: z.literal(1),
    seq: z
      .int()
      .min(1)
      .describe("Increases with each event, also across restarts, so that a receiver can drop duplicates."),
    at: z.iso.datetime().describe("UTC."),
    event: z
      .enum(["start", "stop", "alarm", "update", "clear", "silence", "unsilence", "wanted", "reboot"])
      .describe(
        "`update`: a firing alert has new details. `wanted`: the baseline changed. A silenced `alarm` is sent again if it outlasts its silence.",
      ),
    key: z.string().exactOptional().describe("Shared by all events of one alert, or of one silence."),
    kind: z.enum(ALERT_KINDS).exactOptional(),
    fleet: z.string().exactOptional().describe("For `start`: the name of the fleet."),
    shard: z.string().exactOptional().describe("With `--shard`: its value. Each shard has its own `seq`."),
    hosts: z.array(z.string()).exactOptional(),
    summary: z.string(),
    details: z.array(z.string()).exactOptional().describe("What is wrong, one line each; at most 50."),
    flows: z.array(flowSchema).exactOptional().describe("For an alert of kind `flow`; at most 50."),
    ipv6Flows: z.array(flowSchema).exactOptional().describe("The same for pings over IPv6."),
    silenced: z.boolean().exactOptional().describe("If true, the event is not sent to the webhook."),
  })
  .meta({ title: "Pointsman watch event", description: "One line of the events of `pointsman watch`." });

/** One line of `events.ndjson`. */
export type WatchEvent = Readonly<z.infer<typeof eventSchema>>;

/** An event before it has its number and its time. */
export type News = Omit<WatchEvent, "schemaVersion" | "seq" | "at">;

/** A probe that did not end as expected. */
export type EventFlow = Readonly<z.infer<typeof flowSchema>>;

/** The JSON Schema of an event (draft 7), as published in schemas/watch-event.schema.json. */
export function watchEventJsonSchema(): Readonly<Record<string, unknown>> {
  return z.toJSONSchema(eventSchema, { io: "input", target: "draft-7" });
}
