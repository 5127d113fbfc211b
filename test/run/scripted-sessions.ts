import type { MeasureCells } from "#apply/engine/index.js";
import type { OpenedHosts } from "#apply/prepare/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { err, ok, type Snapshot } from "#model/index.js";
import type { CellReading } from "#model/probes/index.js";

/** Sessions in which each named host prints its text for any command. On other hosts, commands fail. */
export function sessionsPrinting(texts: Readonly<Record<string, string>>): SessionOf {
  return async (host) =>
    ok({
      close: async () => {},
      run: async () => ({
        kind: "ended",
        code: host in texts ? 0 : 1,
        stdout: texts[host] ?? "",
        stderr: "",
      }),
    });
}

/** Sessions that print what `answer` returns for a script and its arguments. A number is an exit code, and null a lost session. */
export function sessionsAnswering(
  answer: (host: string, script: string, words: readonly string[]) => string | number | null,
): SessionOf {
  return async (host) =>
    ok({
      close: async () => {},
      run: async ({ words }) => {
        const [script = "", , ...rest] = words.slice(words.indexOf("-c") + 1);
        const said = answer(host, script, rest);
        if (said === null) return { kind: "lost", why: "cut" };
        return {
          kind: "ended",
          stderr: "",
          ...(typeof said === "number" ? { code: said, stdout: "" } : { code: 0, stdout: said }),
        };
      },
    });
}

/** Measures cells as given by `FROM TO`. All others are delivered. */
export function measuring(results: Readonly<Record<string, CellReading["observed"]>> = {}): MeasureCells {
  return async (cells) =>
    cells.map((cell) => ({ cell, observed: results[`${cell.from} ${cell.to}`] ?? "delivered", why: "" }));
}

/** Idle hosts in this state, which print nothing and allow no change. */
export function hostsIn(live: Snapshot, more: Partial<OpenedHosts> = {}): OpenedHosts {
  return {
    reach: { open: async () => err({ kind: "refused", why: "denied", hint: "" }) },
    sessionOf: sessionsAnswering(() => ""),
    measure: measuring(),
    hostProgram: { text: "", sha256: "" },
    statusOf: async () => ok({ bootId: "b", uptimeSeconds: 10, claim: null, records: [] }),
    collect: async (asked) => ({
      hosts: asked.map((host) => ({
        host,
        outcome: live.hosts.has(host) ? "whole" : "partly",
        missing: [],
        why: "",
      })),
      files: new Map(renderSnapshot(live)),
    }),
    close: async () => {},
    ...more,
  };
}
