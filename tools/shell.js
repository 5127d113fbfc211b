import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { isInstalled, ROOT, run } from "./spawn.js";

/** Scripts that are older than this check. Remove one from the list once it passes; add none. */
const OLDER = new Set([
  "host/0-start.sh",
  "host/1-locks.sh",
  "host/2-records.sh",
  "host/2-short-verbs.sh",
  "host/3-arguments.sh",
  "host/3-facts.sh",
  "host/4-commands.sh",
  "host/4-cutover.sh",
  "host/5-take-back.sh",
  "host/6-boot.sh",
  "host/6-daemons.sh",
  "host/6-files.sh",
  "host/6-firewall.sh",
  "host/6-guarded-state.sh",
  "host/6-guarded.sh",
  "host/6-leases.sh",
  "host/6-netifd.sh",
  "host/6-nixos.sh",
  "host/6-profiles.sh",
  "host/6-restore.sh",
  "host/7-arm.sh",
  "host/8-verbs.sh",
  "host/9-main.sh",
  "test/host-program/transcripts/machine.sh",
  "test/ipv6/only-site.sh",
  "tools/full-kernel.sh",
]);

/**
 * These name the files that they build on, and share variables with them. With `--external-sources --source-path=host`, ShellCheck
 * follows those and checks the variables too, but takes over a minute.
 */
const JOINED = /^host\/(?:lib|requests|steps|activation\/node)\b/;

const listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.sh"];
const scripts = execFileSync("git", listing, { cwd: ROOT, encoding: "utf8" })
  .split("\0")
  .filter((path) => path !== "" && !OLDER.has(path) && existsSync(join(ROOT, path)));

if (isInstalled("shellcheck")) {
  const joined = scripts.filter((path) => JOINED.test(path));
  const whole = scripts.filter((path) => !JOINED.test(path));
  process.exitCode =
    run("shellcheck", whole) || run("shellcheck", ["--exclude=SC1091,SC2034,SC2154", ...joined]);
  process.stdout.write(`ShellCheck read ${scripts.length} scripts.\n`);
} else {
  process.stderr.write("The shell scripts were not checked: install `shellcheck`.\n");
  if (process.env["CI"] === "true") process.exitCode = 1;
}
