import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import { askHost, type SessionOf } from "#hosts/probe/index.js";
import { err, type HostId, ok, type Result } from "#model/index.js";
import { NIX_PATH } from "./copy-system.js";
import { runTool } from "./run-tool.js";

/** The parts of a NixOS system by name, each with what tells it from another of that name. */
export interface SystemParts {
  readonly path: string;
  /** Whether the machine that has it would boot it. */
  readonly isDefault: boolean;
  /** `k3s` or `rke2`, `kernel` and `systemd`. */
  readonly core: ReadonlyMap<string, string>;
  readonly units: ReadonlyMap<string, string>;
  /** Below /etc. */
  readonly files: ReadonlyMap<string, string>;
  /** By name with version, as in the store. */
  readonly packages: ReadonlyMap<string, string>;
}

const READING_MS = 60_000;

/** Reads a system in a host's store, or else in this machine's: a new one is copied only after consent. Null if neither has it. */
export async function readSystem(
  sessionOf: SessionOf,
  host: HostId,
  system: string,
): Promise<Result<SystemParts | null, string>> {
  const script = `${NIX_PATH}\n${readFileSync(packagePath("host/read/nixos-system.sh"), "utf8")}`;
  const answer = await askHost(sessionOf, host, { script, words: [system], timeoutMs: READING_MS });
  if (!answer.ok) return err(answer.error.why);
  const there = parseSystem(answer.value.stdout);
  if (there !== null || !system.startsWith("/nix/store/")) return ok(there);
  const here = await runTool(["sh", "-c", script, "sh", system], { folder: "/" });
  return ok(here.kind === "done" ? parseSystem(here.output) : null);
}

/** Parses what `host/read/nixos-system.sh` printed. Null unless it is complete. */
function parseSystem(output: string): SystemParts | null {
  const rows = output.split("\n").map((line) => line.split("\t"));
  const partsOf = (wanted: string): ReadonlyMap<string, string> =>
    new Map(rows.flatMap(([kind, name = "", value = ""]) => (kind === wanted ? [[name, value]] : [])));
  const path = partsOf("end").get("");
  if (path === undefined) return null;
  return {
    path,
    isDefault: partsOf("profile").get("") === path,
    core: partsOf("core"),
    units: partsOf("unit"),
    files: partsOf("file"),
    packages: partsOf("package"),
  };
}
