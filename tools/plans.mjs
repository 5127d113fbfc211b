#!/usr/bin/env node
// Executes proved plans on real kernels: node tools/plans.mjs --help. See test/plans/README.md.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { ROOT } from "./spawn.js";
import { importTypeScript } from "./typescript.js";

/** @param {string} checkout */
async function prepare(checkout) {
  /** @type {(top: string, folder: string) => Promise<any>} */
  const load = (top, folder) => import(pathToFileURL(join(top, "dist", folder, "index.js")).href);
  const debian = await (await load(ROOT, "hosts/lab")).ensureRoot();
  // Releases up to 67994ce have a different directory layout.
  const collect = existsSync(join(checkout, "dist", "collect")) ? "collect" : "hosts/collect";
  return {
    roots: { debian, ifupdown: ensureLayer("ifupdown", dirname(debian)) },
    collect: await load(checkout, collect),
  };
}

/**
 * Unpacks a Debian package as a layer above the lab's root, where /sbin and /lib are links.
 *
 * @param {string} name
 * @param {string} cache
 */
function ensureLayer(name, cache) {
  const layer = join(cache, `layer-${name}`);
  if (existsSync(layer)) return layer;
  const cwd = mkdtempSync(`${layer}-`);
  try {
    for (const folder of ["sbin", "lib"]) {
      mkdirSync(join(cwd, "layer", "usr", folder), { recursive: true });
      symlinkSync(`usr/${folder}`, join(cwd, "layer", folder));
    }
    const download = 'apt-get -qq -o APT::Sandbox::User=root download "$1"';
    const unpack = "dpkg-deb --fsys-tarfile ./*.deb | tar -x --keep-directory-symlink -C layer";
    const script = `{ ${download} || { apt-get -qq update && ${download}; }; } && ${unpack}`;
    execFileSync("sh", ["-c", script, "sh", name], { cwd, stdio: "inherit" });
    renameSync(join(cwd, "layer"), layer);
    return layer;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

// So that the handlers of `exit` run.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(130));

const { main } = await importTypeScript("test/plans/main.ts");
process.exitCode = await main(process.argv.slice(2), prepare);
