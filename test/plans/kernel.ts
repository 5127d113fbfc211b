import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import type { Packet, Surroundings } from "./case.js";
import type { Flow } from "./flows.js";
import { type HostState, hostStateSchema } from "./host-state.js";
import type { Machine } from "./machines.js";
import type { Action } from "./script.js";

const WORKER = fileURLToPath(new URL("worker/worker.py", import.meta.url));
const FULL_KERNEL = fileURLToPath(new URL("../../tools/full-kernel.sh", import.meta.url));

const states = z.record(z.string(), hostStateSchema);
const ran = z.object({ code: z.number(), stdout: z.string(), stderr: z.string() });
const played = z.object({
  /** One for each action, up to the first refusal. Flows are named by their place in the list. */
  outcomes: z.array(
    z.object({
      refusal: z.string().nullish(),
      lost: z.array(z.number()).default([]),
      answering: z.array(z.number()).default([]),
      states: states.default({}),
    }),
  ),
  /** The source address of each `open` flow. */
  sources: z.record(z.string(), z.string()),
});
/** For each packet the source address that arrived; null if it got no answer. */
const arrivals = z.array(z.string().nullable());
const restarted = z.object({ states, sources: arrivals, failures: z.array(z.string()) });
const answer = z.object({ value: z.unknown().optional(), error: z.string().optional() });

export type Played = z.infer<typeof played>;
type Arrivals = z.infer<typeof arrivals>;
export type States = Readonly<Record<string, HostState>>;

/** A worker under one kernel, with at most one site. It takes one request at a time. */
export interface Kernel {
  /** Starts a site in place of the one before; gives the states that the tools left. */
  readonly boot: (machines: readonly Machine[], trunk: readonly number[] | null) => Promise<States>;
  /** The same for short-lived machines, alongside the site. */
  readonly coldStart: (machines: readonly Machine[]) => Promise<States>;
  readonly run: (host: string, words: readonly string[]) => Promise<z.infer<typeof ran>>;
  readonly play: (flows: readonly Flow[], actions: readonly Action[]) => Promise<Played>;
  /** Opens connections and listeners, which last until the next survey. */
  readonly hold: (packets: readonly Packet[], listeners: Surroundings["listeners"]) => Promise<Arrivals>;
  readonly survey: (packets: readonly Packet[]) => Promise<Arrivals>;
  /** A survey while cold-started machines take the place of their namesakes. Their switch ports also pass `tags`. */
  readonly surveyRestarted: (
    machines: readonly Machine[],
    tags: readonly number[],
    packets: readonly Packet[],
  ) => Promise<z.infer<typeof restarted>>;
  readonly close: () => Promise<void>;
}

/** Starts a worker in a new directory: under the full kernel on that CPU, or under this machine's if null. Needs root. */
export function openKernel(folder: string, fullKernelCpu: number | null): Kernel {
  mkdirSync(join(folder, "scratch"), { recursive: true });
  const worker = [
    "unshare",
    "--net",
    "--uts",
    "--pid",
    "--mount-proc",
    "--kill-child",
    "/usr/bin/python3",
    "-B",
    WORKER,
    folder,
  ];
  const words = fullKernelCpu === null ? ["KILL", ...worker] : ["TERM", FULL_KERNEL, ...worker];
  const child = spawn("setpriv", ["--pdeathsig", ...words], {
    cwd: "/",
    stdio: ["ignore", "pipe", "inherit"],
    env: {
      ...process.env,
      FULL_KERNEL_SHARE: folder,
      FULL_KERNEL_CPU: `${Number(process.env["FULL_KERNEL_CPU"] ?? 0) + (fullKernelCpu ?? 0)}`,
      FULL_KERNEL_TIMEOUT: "86400",
    },
  });
  const ended = once(child, "close");
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  let count = 0;
  const send = (request: object): string => {
    const file = join(folder, `${count++}.json`);
    writeFileSync(`${file}.part`, JSON.stringify(request));
    renameSync(`${file}.part`, file);
    return file;
  };
  const ask = async (request: object): Promise<unknown> => {
    const file = send(request);
    const line = await lines.next();
    rmSync(file);
    if (line.done === true) throw new Error("The worker has ended; its errors stand above.");
    const { value, error } = answer.parse(JSON.parse(line.value));
    if (error !== undefined) throw new Error(error);
    return value;
  };
  return {
    ...requestsOf(ask),
    close: async () => {
      send({ do: "end" });
      await ended;
    },
  };
}

function requestsOf(ask: (request: object) => Promise<unknown>): Omit<Kernel, "close"> {
  return {
    boot: async (machines, trunk) => states.parse(await ask({ do: "boot", machines, trunk })),
    coldStart: async (machines) => states.parse(await ask({ do: "cold_start", machines })),
    run: async (host, words) => ran.parse(await ask({ do: "run", host, words })),
    play: async (flows, actions) => played.parse(await ask({ do: "play", flows, actions })),
    hold: async (packets, listeners) => arrivals.parse(await ask({ do: "hold", packets, listeners })),
    survey: async (packets) => arrivals.parse(await ask({ do: "survey", packets })),
    surveyRestarted: async (machines, tags, packets) =>
      restarted.parse(await ask({ do: "survey_restarted", machines, tags, packets })),
  };
}
