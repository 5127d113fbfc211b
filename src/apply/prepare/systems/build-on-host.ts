import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packagePath } from "#disk/index.js";
import { SECRET_MARK, withSecretsOf } from "#formats/secrets/index.js";
import { askHost } from "#hosts/probe/index.js";
import {
  attempt,
  type CommandWords,
  type ConfigurationTree,
  err,
  type Failure,
  type HostId,
  ok,
  type Result,
} from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { isOfHost } from "../program/persist-items.js";
import { exportFlake } from "./copy-source.js";
import { type CopyRequest, copySystem, NIX_PATH, pipe } from "./copy-system.js";
import { say } from "./messages.js";
import { readStorePath } from "./store-path.js";

/** The host that builds its own system, and the ways to it. */
export type BuildingHost = Omit<CopyRequest, "system">;

/** Unpacks the archive on standard input into a private directory, and runs the script in it. */
const UNPACK = `${NIX_PATH}; work=$(mktemp -d) || exit; trap "rm -rf $work" EXIT; trap exit HUP INT PIPE TERM; tar -x -o -f - -C "$work" && sh "$work/build.sh" "$@"`;

/** Builds what the host's /etc/nixos will build once it has the changed files. Those stay as they are until the change is confirmed. */
export async function buildFromEtc(
  on: BuildingHost,
  tree: ConfigurationTree,
  files: readonly ChangedFile[],
): Promise<Result<string, Failure>> {
  const own = files.filter(isOfHost);
  const texts: (string | null)[] = [];
  for (const { path, at } of own) {
    const text = await restoreSecrets(on, at, tree.read(path));
    if (!text.ok) return text;
    texts.push(text.value);
  }
  return runScript(on, (work) => {
    for (const [index, text] of texts.entries()) {
      if (text !== null) writeFileSync(join(work, `text-${index + 1}`), text);
    }
    return ["etc", ...own.map(({ at }) => at)];
  });
}

/** Sends a flake's files to the host, which evaluates and builds it. */
export function buildFromFlake(on: BuildingHost, flake: string): Promise<Result<string, Failure>> {
  const hasSubmodules = /\bsubmodules\s*=\s*true/.test(readFileSync(join(flake, "flake.nix"), "utf8"));
  return runScript(on, (work) => ["flake", on.host, exportFlake(flake, join(work, "source"), hasSubmodules)]);
}

/** Sends a derivation to the host, which builds it, as with `nixos-rebuild --build-host`. */
export async function buildDerivation(
  on: BuildingHost,
  derivation: string,
): Promise<Result<string, Failure>> {
  const copied = await copySystem({ ...on, system: derivation });
  return copied.ok ? runScript(on, () => ["derivation", derivation]) : copied;
}

/** The copy of a module has marks in place of its secrets. */
async function restoreSecrets(
  { host, sessionOf }: BuildingHost,
  at: string,
  text: string | null,
): Promise<Result<string | null, Failure>> {
  if (text === null || !text.includes(SECRET_MARK)) return ok(text);
  const own = await askHost(sessionOf, host, { script: 'cat "$1"', words: [at], timeoutMs: 20_000 });
  if (!own.ok) return err(say.notBuiltThere(host, own.error.why));
  const whole = withSecretsOf(at, own.value.stdout, text);
  return whole === null ? err(say.secretUnplaced(host, at)) : ok(whole);
}

/** Runs `host/build/nixos-system.sh`. `pack` adds the files that it needs to a directory, and returns its arguments. */
async function runScript(
  { host, pipeTo }: BuildingHost,
  pack: (work: string) => readonly string[],
): Promise<Result<string, Failure>> {
  const work = mkdtempSync(join(tmpdir(), "pointsman-systems-"));
  try {
    cpSync(packagePath("host/build/nixos-system.sh"), join(work, "build.sh"));
    const packed = attempt(() => ok(pack(work)));
    if (!packed.ok) return packed;
    const words = await pipeTo(host, ["sh", "-c", UNPACK, "sh", ...packed.value]);
    if (!words.ok) return err(say.notBuiltThere(host, words.error));
    return readResult(host, await pipe(archiveOf(work), words.value));
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** The tar of macOS adds a file for the attributes of each file, unless it is told not to. */
function archiveOf(folder: string): CommandWords {
  return ["env", "COPYFILE_DISABLE=1", "tar", "-c", "-f", "-", "-C", folder, "."];
}

function readResult(host: HostId, printed: Result<string, string>): Result<string, Failure> {
  if (!printed.ok) return err(say.notBuiltThere(host, printed.error));
  const path = readStorePath(printed.value);
  return path.ok ? path : err(say.notBuiltThere(host, `Expected a store path, found \`${path.error}\`.`));
}
