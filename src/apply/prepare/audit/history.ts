import { z } from "zod";
import type { Actor } from "#apply/engine/index.js";
import { FACT_KINDS, factOfKey, keyOfFact, type NetworkReading } from "./fact.js";

/** `unknown`: the step or someone else. What the plan states is then the step's doing, and the rest is not. */
const actor = z.enum(["others", "unknown", "proved", "guarded", "boot"]);

/** A fact that differs between two readings in a row. null: the host does not have it. */
const change = z.object({
  key: z.string(),
  from: z.string().nullable(),
  to: z.string().nullable(),
  by: actor,
  /** The number of the later reading. */
  reading: z.int(),
});

/** What a run keeps of a host's readings until it ends. */
export const historySchema = z.object({
  /** The first reading was taken before the run, and not before a later rollback. */
  isFromStart: z.boolean(),
  readings: z.int(),
  boot: z.string(),
  /** Of the last reading. */
  facts: z.array(z.tuple([z.string(), z.string()])),
  /** The parts that the host has never printed, and those that it did not print the last time. */
  unread: z.array(z.enum(FACT_KINDS)),
  stale: z.array(z.enum(FACT_KINDS)),
  /** Who has been at work since the last reading. */
  by: actor,
  changes: z.array(change),
});

export type HostHistory = Readonly<z.infer<typeof historySchema>>;
export type FactChange = Readonly<z.infer<typeof change>>;

/**
 * Who is blamed if a reading fails. The next good reading then shows the changes of two actors, and nothing tells them
 * apart. They all go to the actor that comes later in this list. For example, if the reading after a proved step fails,
 * that step is blamed for all that changes until its host is read again.
 */
const BLAME: readonly HostHistory["by"][] = ["others", "proved", "unknown", "boot", "guarded"];

/** The history after a host's first reading. */
export function startHistory(
  { boot, facts, unread }: NetworkReading,
  next: Actor,
  isFromStart: boolean,
): HostHistory {
  return {
    isFromStart,
    readings: 1,
    boot,
    facts: [...facts],
    unread: [...unread],
    stale: [],
    by: next,
    changes: [],
  };
}

/**
 * Adds a reading, or null for one that has failed. `next` is at work from now on.
 *
 * A run reads a host right before and right after each step. So what differs across a step is taken to be the step's doing, and
 * what differs at any other time to be someone else's.
 */
export function extendHistory(
  history: HostHistory,
  reading: NetworkReading | null,
  next: Actor,
): HostHistory {
  if (reading === null)
    return BLAME.indexOf(next) > BLAME.indexOf(history.by) ? { ...history, by: next } : history;
  const old = new Map(history.facts);
  const isUnread = (key: string): boolean =>
    reading.unread.length > 0 && reading.unread.includes(factOfKey(key).kind);
  const now = new Map(
    [...reading.facts]
      .filter(([key]) => !isUnread(key))
      .concat(history.facts.filter(([key]) => isUnread(key))),
  );
  const hasRebooted = reading.boot !== history.boot;
  const by = hasRebooted && history.by !== "boot" ? "others" : history.by;
  const number = history.readings + 1;
  const changes = [...new Set([...old.keys(), ...now.keys()])]
    .filter((key) => old.get(key) !== now.get(key) && !history.unread.includes(factOfKey(key).kind))
    .filter((key) => counts(key, old, now, hasRebooted))
    .map(
      (key): FactChange => ({
        key,
        from: old.get(key) ?? null,
        to: now.get(key) ?? null,
        // busybox does not show who has added a route, so one of DHCP or BGP would look like the step's.
        by: by === "proved" && !reading.hasProtocols && factOfKey(key).kind === "route" ? "unknown" : by,
        reading: number,
      }),
    );
  return {
    ...history,
    readings: number,
    boot: reading.boot,
    facts: [...now],
    unread: history.unread.filter((kind) => reading.unread.includes(kind)),
    stale: [...reading.unread],
    by: next,
    changes: [...history.changes, ...changes],
  };
}

/** The history for a new controller. If the last one died during a proved step, much may have happened since. */
export function takeOverHistory(history: HostHistory): HostHistory {
  return history.by === "proved" ? { ...history, by: "unknown" } : history;
}

type Facts = ReadonlyMap<string, string>;

/** The kernel works these out from its free memory at each boot. */
const SIZED_AT_BOOT = /^net\.(?:ipv4\.(?:tcp|udp)_mem|sctp\.sctp_mem)$/;

/** A sysctl appears and goes with its module or its interface. A virtual interface gets a random MAC address at each boot. */
function counts(key: string, old: Facts, now: Facts, hasRebooted: boolean): boolean {
  const fact = factOfKey(key);
  if (fact.kind === "sysctl" && fact.link === "" && !(old.has(key) && now.has(key))) return false;
  if (!hasRebooted) return true;
  return !SIZED_AT_BOOT.test(fact.name) && key !== keyOfFact({ ...fact, kind: "link", name: "address" });
}
