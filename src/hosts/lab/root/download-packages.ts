import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runLogged } from "./run-logged.js";

/** Debian packages, and where they come from. */
export interface PackageSource {
  readonly mirror: string;
  readonly suites: readonly string[];
  readonly packages: readonly string[];
}

/** Downloads packages into a new directory. apt gets its own sources and lists, so that those of this machine stay as they are. */
export async function downloadPackages(work: string, source: PackageSource, log: string): Promise<void> {
  mkdirSync(join(work, "lists/partial"), { recursive: true });
  const sources = [...new Set(source.suites)].map(
    (suite) =>
      `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${source.mirror} ${suite} main\n`,
  );
  writeFileSync(join(work, "sources.list"), sources.join(""));
  const options = [
    `Dir::Etc::SourceList=${work}/sources.list`,
    "Dir::Etc::SourceParts=-",
    `Dir::State::Lists=${work}/lists`,
    "Dir::State::status=/dev/null",
    `Dir::Cache=${work}`,
    "Acquire::Languages=none",
  ].flatMap((option) => ["-o", option]);
  await runLogged(["apt-get", ...options, "update"], log);
  await runLogged(["env", "-C", work, "apt-get", ...options, "download", ...source.packages], log);
}
