import type { SessionOf } from "#hosts/probe/index.js";
import { ok } from "#model/index.js";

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
