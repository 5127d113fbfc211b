import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { sha256Of } from "#model/index.js";

/** The digits of Nix's base 32. */
const DIGITS = "0123456789abcdfghijklmnpqrsvwxyz";
const HASH_BYTES = 20;
/** Where `<nixpkgs>` is on NixOS without flakes. */
const ROOT_CHANNELS = "/nix/var/nix/profiles/per-user/root/channels";

/** The inputs of a `flake.lock` that are in this machine's Nix store, by `narHash`. Nix is not asked, as it would fetch the others. */
export function findStoredInputs(lock: string): ReadonlyMap<string, string> {
  const store = process.env["NIX_STORE_DIR"] ?? "/nix/store";
  const hashes = [...lock.matchAll(/"narHash"\s*:\s*"sha256-([\w+/]{43}=)"/g)].map(([, hash = ""]) => hash);
  const places = hashes.map((hash) => [`sha256-${hash}`, storePathOf(store, hash)] as const);
  return new Map(places.filter(([, place]) => existsSync(place)));
}

/** The entries of `NIX_PATH` that are on this machine, and root's channels; URLs would be fetched. */
export function findChannels(): readonly string[] {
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
