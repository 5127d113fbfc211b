import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { runHere } from "../cli/in-process.js";

/** Writes files into a directory that lasts for one test, and runs commands there. */
export function writeSite(files: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), "site-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const run = (line: string) => runHere(folder, line.split(" "));
  /** `severity rule host: message` of each finding. */
  const check = async (): Promise<readonly string[]> =>
    JSON.parse((await run("check --fleet pointsman.yaml --json")).stdout).findings.map(
      ({ severity, rule, host, message }: Record<string, string>) =>
        `${severity} ${rule} ${host}: ${message}`,
    );
  return { folder, run, check };
}
