import { existsSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { writeFile } from "#disk/index.js";
import {
  nixInstantiateArguments,
  nixInstantiateEnvironment,
  type SystemFile,
  systemArguments,
} from "#formats/nixos/index.js";
import { runProcessSync } from "#hosts/process/index.js";
import { type ConfigurationTree, sha256Of } from "#model/index.js";
import { isFolderTree } from "./folder-tree.js";
import { pathOnDisk } from "./stored-path.js";

/** A module that takes longer is not a network configuration; the static reader supplies its facts. */
const TIMEOUT_MS = 20_000;
const MAX_OUTPUT = 64 * 1024 * 1024;
/** Bytes of heap; a value that doubles itself takes gigabytes within seconds. */
export const MAX_NIX_BYTES = 1024 * 1024 * 1024;

/** Node.js cannot set a limit for a child process. The data limit counts allocations, but not libraries (setrlimit(2), RLIMIT_DATA). */
const BOUNDED = `ulimit -d ${MAX_NIX_BYTES / 1024} 2>/dev/null; exec nix-instantiate "$@"`;
const NOT_FOUND = 127;
/** The out-of-memory messages of nix, the C++ library and the Boehm collector. */
const NO_MEMORY =
  /^(?:error: (?:out of memory|.*bad_alloc)|terminate called .*bad_alloc|GC Warning: Out of Memory)/m;

/** The user's own settings could let an evaluation fetch or run something. */
const NO_SETTINGS = { NIX_PATH: "", NIX_CONFIG: "", NIX_USER_CONF_FILES: "/dev/null" };
/** What git, direnv and builds leave in a repository. */
const NO_SOURCES = /(?:^|\/)(?:\.git|\.direnv|\.gcroots|node_modules|result(?:-[^/]*)?)\//;

/** The outcome of an evaluation. */
export type NixAnswer =
  | { readonly kind: "evaluated"; readonly json: string }
  | { readonly kind: "failed"; readonly complaint: string }
  | { readonly kind: "out-of-memory" }
  | { readonly kind: "not-installed" };

/**
 * Evaluates a NixOS module in a file tree, or a system of a flake or hive, with `nix-instantiate` in a private store that is removed
 * afterwards. A file tree that is not a directory is written to disk first. Nothing is built, and only a flake's inputs are read from
 * the system's store.
 */
export function evaluateNix(tree: ConfigurationTree, what: string | SystemFile): NixAnswer {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "pointsman-nix-")));
  try {
    const root = isFolderTree(tree) ? realpathSync(tree.root) : writeOut(tree, join(folder, "tree"));
    const done = runProcessSync(["/bin/sh", "-c", BOUNDED, "sh", ...argumentsFor(tree, root, what)], {
      timeoutMs: TIMEOUT_MS,
      killSignal: "SIGKILL",
      maxBuffer: MAX_OUTPUT,
      environment: { ...nixInstantiateEnvironment(folder), ...(typeof what === "string" ? {} : NO_SETTINGS) },
    });
    if (done.error?.code === "ENOENT" || done.status === NOT_FOUND) return { kind: "not-installed" };
    if (done.error !== undefined)
      return { kind: "failed", complaint: `no answer within ${TIMEOUT_MS / 1000} s` };
    if (done.status === 0)
      return { kind: "evaluated", json: withoutPrivateStore(done.stdout.toString(), folder) };
    const said = done.stderr.toString();
    return NO_MEMORY.test(said)
      ? { kind: "out-of-memory" }
      : { kind: "failed", complaint: complaintOf(said.replaceAll(`${root}/`, "")) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function argumentsFor(tree: ConfigurationTree, root: string, what: string | SystemFile): readonly string[] {
  if (typeof what === "string") return nixInstantiateArguments(pathOnDisk(join(root, what)));
  const isFlake = what.kind === "flake";
  const lock = isFlake ? tree.read(posix.join(posix.dirname(what.file), "flake.lock")) : null;
  const readable = [root, ...(isFlake ? [] : findChannels())];
  return systemArguments({
    ...what,
    file: pathOnDisk(join(root, what.file)),
    stored: findStoredInputs(lock ?? ""),
    readable,
  });
}

/** The paths of programs in scripts would differ from one evaluation to the next. */
function withoutPrivateStore(json: string, folder: string): string {
  const [first = "", ...rest] = json.split(`${folder}/store/`);
  return [first, ...rest.map((part) => part.replace(/^\w{32}-/, ""))].join("/nix/store/");
}

function writeOut(tree: ConfigurationTree, root: string): string {
  for (const path of tree.list(".").filter((each) => !NO_SOURCES.test(each)))
    writeFile(join(root, path), tree.read(path) ?? "", { tree: root, isScratch: true });
  return root;
}

/** The line that says what is wrong: nix puts the trace before it, or `error:` alone on a line. */
function complaintOf(output: string): string {
  const lines = output.split("\n").map((line) => line.trim());
  const said = lines.filter((line) => line.startsWith("error:") && line !== "error:").at(-1);
  return (said ?? lines.find((line) => line !== "") ?? "no message").replace(/^error: /, "");
}

/** The digits of Nix's base 32. */
const DIGITS = "0123456789abcdfghijklmnpqrsvwxyz";
const HASH_BYTES = 20;
/** Where `<nixpkgs>` is on NixOS without flakes. */
const ROOT_CHANNELS = "/nix/var/nix/profiles/per-user/root/channels";

/** The inputs of a `flake.lock` that are in this machine's Nix store, by `narHash`. Nix is not asked, as it would fetch the others. */
function findStoredInputs(lock: string): ReadonlyMap<string, string> {
  const store = process.env["NIX_STORE_DIR"] ?? "/nix/store";
  const hashes = [...lock.matchAll(/"narHash"\s*:\s*"sha256-([\w+/]{43}=)"/g)].map(([, hash = ""]) => hash);
  const places = hashes.map((hash) => [`sha256-${hash}`, storePathOf(store, hash)] as const);
  return new Map(places.filter(([, place]) => existsSync(place)));
}

/** The entries of `NIX_PATH` that are on this machine, and root's channels; URLs would be fetched. */
function findChannels(): readonly string[] {
  const entries = [
    ...(process.env["NIX_PATH"] ?? "").split(":"),
    `nixpkgs=${ROOT_CHANNELS}/nixos`,
    ROOT_CHANNELS,
  ];
  return entries.flatMap((entry) => {
    const [, name = "", path = ""] = /^([^=/]+=)?(\/(?!\/).*)$/.exec(entry) ?? [];
    return existsSync(path) ? `${name}${realpathSync(path)}` : [];
  });
}

/** The Nix manual, "Complete Store Path Calculation": a fetched tree is of the type and name `source`. */
function storePathOf(store: string, base64: string): string {
  const inner = Buffer.from(base64, "base64").toString("hex");
  const digest = Buffer.from(sha256Of(`source:sha256:${inner}:${store}:source`), "hex");
  const folded = digest.reduce((sum, byte, at) => sum ^ (BigInt(byte) << BigInt(8 * (at % HASH_BYTES))), 0n);
  const digits = [...folded.toString(32).padStart(32, "0")].map(
    (digit) => DIGITS[Number.parseInt(digit, 32)],
  );
  return join(store, `${digits.join("")}-source`);
}
