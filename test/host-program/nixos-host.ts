import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DASH, openHost, type TestHost, until } from "./test-host.js";

/** A host with a store of its own, and three stand-ins for a system of NixOS. */
export interface NixosHost {
  readonly host: TestHost;
  /** Runs a local script with the host's store and /boot in place. */
  readonly inside: (script: string) => string;
  readonly current: () => string;
  /** Store paths: the profile's system, the desired one, and an unused one. */
  readonly systems: readonly [string, string, string];
}

/**
 * Boot entries go to `/nix/boots`, unless `/nix/stuck` exists. If the pipe `/nix/gate` exists, the writer signals in `/nix/begun` and
 * waits for a write to the pipe. `read-only` in the host's directory makes /boot read-only. Each subcommand has its own process group.
 */
export async function openNixos(open: typeof openHost = openHost): Promise<NixosHost> {
  const script =
    'cd "$POINTSMAN_STATE/.." && mount --bind nix /nix && mount --bind boot /boot && { [ ! -e read-only ] || mount -o remount,ro,bind /boot; } && exec dash "$@"';
  const words = ["unshare", "-m", "sh", "-c", script, "-"] as const;
  const host = await open({ ...DASH, words }, { NIX_REMOTE: "" });
  const nix = join(host.dir, "nix");
  for (const folder of [nix, join(host.dir, "boot")]) mkdirSync(folder);
  const inside = (script: string): string =>
    execFileSync("unshare", ["-m", "sh", "-ec", `mount --bind ${nix} /nix; ${script}`], {
      encoding: "utf8",
      env: { ...process.env, NIX_REMOTE: "" },
    }).trim();
  const add = (name: string): string => {
    const folder = join(host.dir, `nixos-${name}`, "bin");
    mkdirSync(folder, { recursive: true });
    const text = `#!/bin/sh
[ ! -e /nix/stuck ] || exit 1
[ ! -p /nix/gate ] || { echo >/nix/begun; cat /nix/gate; }
echo "$0 $1" >/nix/boots
`;
    writeFileSync(join(folder, "switch-to-configuration"), text, { mode: 0o755 });
    return inside(`nix-store --add ${join(host.dir, `nixos-${name}`)} 2>/dev/null`);
  };
  const systems = [add("old"), add("wanted"), add("third")] as const;
  inside(`nix-env -p /nix/var/nix/profiles/system --set ${systems[0]} 2>&1`);
  return { host, inside, systems, current: () => inside("readlink -f /nix/var/nix/profiles/system") };
}

/** Starts a confirm and kills its process group, as a timeout does. Returns a function that lets the boot loader continue. */
export async function confirmSlowly(host: TestHost): Promise<() => void> {
  const gate = join(host.dir, "nix", "gate");
  execFileSync("mkfifo", [gate]);
  const { pid, answer } = host.start(["confirm", "run-p1"]);
  await until(() => existsSync(join(host.dir, "nix", "begun")));
  process.kill(-pid, "SIGKILL");
  await answer;
  return () => execFileSync("sh", ["-c", 'exec 9>"$1"; rm "$1"', "-", gate]);
}
