import { err, ok, type Result } from "#model/index.js";

/** The path of a NixOS system in the store, as a build prints it. */
export const STORE_PATH = /^\/nix\/store\/[0-9a-z]{32}-[A-Za-z0-9+._?=-]+$/;

/** `nix build --print-out-paths` is younger than flakes are. */
const OF_JSON = /^\[.*"outputs":\{"out":"([^"]+)"/;

/** The store path in the last line of a build's output. The error is that line. */
export function readStorePath(output: string): Result<string, string> {
  const line = output.trimEnd().split("\n").at(-1)?.trim() ?? "";
  const path = OF_JSON.exec(line)?.[1] ?? line.replace(/^"(.*)"$/, "$1");
  return STORE_PATH.test(path) ? ok(path) : err(line);
}
