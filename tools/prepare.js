// npm runs this before it packs, links or installs a checkout, which may be a fresh clone. Standard output belongs to `npm pack --json`.
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import { build } from "./build.js";
import { installNodePackages } from "./install.js";
import { ROOT } from "./spawn.js";

unlinkTemporaryClone();
installNodePackages();
build();

/**
 * To install a git URL, npm runs `npm install` in a temporary clone, and marks that process with `_PACOTE_NO_PREPARE_` (pacote's
 * lib/git.js). It inherits `--global`, so it replaces the destination with a link to the clone, which is deleted later. This restores the
 * empty directory. Nothing else is being unpacked there meanwhile, because the package depends on no other.
 */
function unlinkTemporaryClone() {
  const { _PACOTE_NO_PREPARE_: url, npm_config_global_prefix: prefix } = process.env;
  if (url === undefined || prefix === undefined) return;
  const destination = join(prefix, "lib", "node_modules", "pointsman");
  const isLink = existsSync(destination) && lstatSync(destination).isSymbolicLink();
  if (!isLink || realpathSync(destination) !== ROOT) return;
  unlinkSync(destination);
  mkdirSync(destination);
}
