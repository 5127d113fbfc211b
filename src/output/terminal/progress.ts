import { writeSync } from "node:fs";
import type { CommandContext } from "./context.js";

/** Reports a search's progress. Each text replaces the previous one. */
export type Say = (what: string) => void;

/** Where the line goes, and how soon after the start of the process. */
export interface ProgressLine {
  readonly file: number;
  readonly afterMs: number;
  readonly everyMs: number;
  /** A longer line would wrap, and could not be erased. */
  readonly columns: number;
}

const STANDARD_ERROR = { file: 2, afterMs: 1000, everyMs: 1000 };

/**
 * Runs a potentially slow search. On a terminal, a progress line appears one second after the command started and is erased at the end.
 * Nothing is written if standard error is not a terminal.
 */
export function withProgress<T>({ terminal }: CommandContext, first: string, search: (say: Say) => T): T {
  if (!terminal.canRedraw) return search(() => undefined);
  const progress = startProgress(first, { ...STANDARD_ERROR, columns: terminal.size().columns });
  try {
    return search(progress.say);
  } finally {
    progress.end();
  }
}

/** The states of the line's lock: it is held while drawing, and nothing is drawn after the end. */
const FREE = 0;
const DRAWING = 1;
const OVER = 2;
/** The index of the flag that says whether there is a line to erase. */
const DRAWN = 1;

/** A search blocks the event loop, so a separate thread draws the line. */
export function startProgress(
  first: string,
  line: ProgressLine,
): { readonly say: Say; readonly end: () => void } {
  const state = new Int32Array(new SharedArrayBuffer(8));
  // Loaded here, because only a terminal needs it.
  const { Worker } = process.getBuiltinModule("node:worker_threads");
  const worker = new Worker(DRAWER, {
    eval: true,
    workerData: { ...line, state, first, started: performance.timeOrigin },
  });
  worker.unref();
  // A line that cannot be drawn is no reason to end a search.
  worker.on("error", () => undefined);
  return {
    say: (what) => worker.postMessage(what),
    end: () => {
      while (Atomics.compareExchange(state, 0, FREE, OVER) === DRAWING) Atomics.wait(state, 0, DRAWING, 100);
      if (state[DRAWN] === 1) writeSync(line.file, "\r\u001b[K");
      void worker.terminate();
    },
  };
}

/** Draws until the line is closed. Each draw is one write, and closing waits for it. */
const DRAWER = `
const { parentPort, workerData } = require("node:worker_threads");
const { writeSync } = require("node:fs");
const { file, afterMs, everyMs, columns, state, first, started } = workerData;
let what = first;
parentPort.on("message", (text) => { what = text; });
const draw = () => {
  if (Atomics.compareExchange(state, 0, ${FREE}, ${DRAWING}) !== ${FREE}) return;
  try {
    const time = " (" + Math.round((Date.now() - started) / 1000) + " s)";
    const room = Math.max(0, columns - 1 - time.length);
    const text = what.length <= room ? what : what.slice(0, room + 1).replace(/[,:][^,:]*$| ?[^ ]*$/, "");
    writeSync(file, "\\r\\u001b[K" + text + time + "\\r");
    Atomics.store(state, ${DRAWN}, 1);
  } catch {}
  Atomics.store(state, 0, ${FREE});
  Atomics.notify(state, 0);
};
setTimeout(() => { draw(); setInterval(draw, everyMs); }, Math.max(0, started + afterMs - Date.now()));
`;
