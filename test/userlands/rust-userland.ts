import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { downloadPackages, ensureRoot, findMirror } from "#hosts/lab/index.js";
import { type CommandWords, sha256Of } from "#model/index.js";

/** The Debian release from which the programs come. Its testing release is the closest to Ubuntu 26.04. */
const SUITE = process.env["POINTSMAN_USERLAND_SUITE"] ?? "forky";
const PROGRAMS = ["rust-coreutils", "sudo-rs"];
const LIBRARIES = ["libc6", "libgcc-s1", "libpcre2-8-0", "libselinux1", "libssl3t64", "libsystemd0"];
const INSTALL = join(import.meta.dirname, "install.sh");

/** A view of this machine and of the lab's roots, in which the Rust coreutils and sudo-rs hide the originals. */
export interface RustUserland {
  /** The words that run a command there. No other process sees a difference. */
  readonly inside: (words: CommandWords) => CommandWords;
  readonly remove: () => void;
}

/** Downloads the programs, unless the lab's cache has them. The caller must remove the result. */
export async function openRustUserland(): Promise<RustUserland> {
  const debian = await ensureRoot("debian");
  const roots = [debian, await ensureRoot("ifupdown")];
  const cache = join(debian, "../..");
  const scratch = mkdtempSync(join(cache, "rust-scratch-"));
  const remove = (): void => rmSync(scratch, { recursive: true, force: true });
  try {
    const layer = await ensureLayer(cache, scratch);
    const copies = roots.flatMap((root) => [copyWithLayer(root, layer, scratch), root]);
    const enter = ["sh", join(import.meta.dirname, "enter.sh"), layer, ...copies, "--"];
    return { inside: (words) => ["unshare", "--mount", ...enter, ...words], remove };
  } catch (error) {
    remove();
    throw error;
  }
}

async function ensureLayer(cache: string, scratch: string): Promise<string> {
  const packages = [...PROGRAMS, ...LIBRARIES];
  const digest = sha256Of(`${packages.join()}${readFileSync(INSTALL, "utf8")}`).slice(0, 12);
  const layer = join(cache, `rust-${SUITE}-${digest}`);
  if (existsSync(layer)) return layer;
  const mirror = await findMirror(SUITE);
  if (mirror === null) throw new Error("apt has no source for Debian. Add one, and run `apt-get update`.");
  const [work, unfinished] = [join(scratch, "packages"), join(scratch, "layer")];
  mkdirSync(work);
  await downloadPackages(work, { mirror, suites: [SUITE], packages }, `${layer}.log`);
  execFileSync("sh", [INSTALL, work, unfinished]);
  renameSync(unfinished, layer);
  return layer;
}

/** A host's overlay does not see mounts inside its root. The copy shares its files, so none may be written in place. */
function copyWithLayer(root: string, layer: string, scratch: string): string {
  const copy = join(scratch, basename(root));
  execFileSync("cp", ["-al", root, copy]);
  execFileSync("cp", ["-al", "--remove-destination", join(layer, "usr"), copy]);
  return copy;
}
