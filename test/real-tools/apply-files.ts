import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { ensureRoot } from "#hosts/lab/index.js";
import type { Host } from "#model/index.js";
import { readState, SHOW } from "../lab-operations/kernel-host.js";
import { ROOT } from "../repository/root.js";
import { portMac, type RealTool, type Trial } from "./trial.js";

const LIMIT_MS = 120_000;

/** NetworkManager sets the options of bonds and bridges through /sys. */
const WRITABLE_LINKS = `mount --mkdir -t sysfs -o ro sysfs memory/sys && mount -o remount,rw memory/sys
for part in class/net devices/virtual/net; do mount --bind "memory/sys/$part" "$root/sys/$part"; done`;

/**
 * Lets the tool apply the files, and reads the kernel's state and what the tool printed. It runs in an overlay of the lab's root, in
 * namespaces without names: links, mounts and processes end with the first process.
 */
export async function applyFiles(
  tool: RealTool,
  trial: Trial,
): Promise<{ readonly host: Host; readonly log: string }> {
  const root = await ensureRoot();
  const packages = (tool.packages ?? []).map((name) => packageArchive(name, dirname(dirname(root))));
  const folder = mkdtempSync(join(tmpdir(), "pointsman-real-"));
  try {
    const files = Object.entries(trial.files).map(([path, text]) => [`files/${path}`, text] as const);
    const scripts = { "files/start.sh": tool.start, "host.sh": hostScript(tool, trial, packages) };
    for (const [path, text] of [...files, ...Object.entries(scripts)]) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
    }
    const words = ["--net", "--mount", "--uts", "--ipc", "--pid", "--mount-proc", "--kill-child"];
    const kernel = trial.hasFullKernel ? join(ROOT, "tools/full-kernel.sh") : "env";
    const { status, stdout, stderr } = spawnSync(kernel, ["unshare", ...words, "sh", "host.sh", root], {
      cwd: folder,
      encoding: "utf8",
      timeout: LIMIT_MS,
      killSignal: trial.hasFullKernel ? "SIGTERM" : "SIGKILL",
    });
    if (status !== 0) throw new Error(`${trial.name}: the host ended with ${status}: ${stderr}`);
    return { host: readState(stdout), log: stderr };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function packageArchive(name: string, cache: string): string {
  const archive = join(cache, `package-${name}.tar`);
  if (existsSync(archive)) return archive;
  const cwd = mkdtempSync(join(cache, "package-"));
  try {
    execFileSync("apt-get", ["download", name], { cwd, stdio: "pipe" });
    execFileSync("sh", ["-c", 'dpkg-deb --fsys-tarfile "$1" >tar', "sh", ...readdirSync(cwd)], { cwd });
    renameSync(join(cwd, "tar"), archive);
    return archive;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function hostScript(tool: RealTool, trial: Trial, packages: readonly string[]): string {
  return `set -e
mkdir memory && mount -t tmpfs tmpfs memory && mkdir memory/upper memory/work memory/root
root=$PWD/memory/root
mount -t overlay overlay -o "lowerdir=$1,upperdir=memory/upper,workdir=memory/work" "$root"
${packages.map((archive) => `tar -x --keep-directory-symlink -C "$root" -f '${archive}'`).join("\n")}
tar -c -C files . | tar -x --keep-directory-symlink --no-overwrite-dir -C "$root"
mount -t proc proc "$root/proc"
# Of the kernel's settings only those of the network are this host's own.
mount --bind "$root/proc/sys" "$root/proc/sys" && mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
mount -o remount,bind,ro "$root/proc/sys"
mount -t sysfs -o ${tool.hasReadOnlySys === true ? "ro" : "rw"} sysfs "$root/sys"
${trial.hasFullKernel ? WRITABLE_LINKS : ""}
for node in null zero random urandom; do touch "$root/dev/$node"; mount --bind "/dev/$node" "$root/dev/$node"; done
${cables(trial.ports)}
env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin container=lab chroot "$root" sh /start.sh </dev/null >&2 || echo "start ended with $?" >&2
show() { ${SHOW}; for key in accept_ra autoconf proxy_ndp; do grep -H . /proc/sys/net/ipv6/conf/*/$key; done; }
${tool.quietMs === undefined ? "" : untilQuiet(tool.quietMs)}
show
`;
}

/** A new namespace takes its settings of IPv4 from this machine; a host starts with the kernel's. */
function cables(ports: readonly string[]): string {
  const made = ports.map(
    (port, index) =>
      `link add name ${port} address ${portMac(index)} type veth peer name p${index} netns far`,
  );
  return `mount -t tmpfs tmpfs /run && ip netns add far
cd /proc/sys/net/ipv4
for key in ip_forward conf/*/rp_filter conf/*/promote_secondaries; do echo 0 >$key; done
ip -batch - <<'END'
link set lo up
${made.join("\n")}
END
ip -n far -batch - <<'END'
${ports.map((_, index) => `link set p${index} up`).join("\n")}
END`;
}

/** Lifetimes and timers count by themselves, so only what is compared is watched. */
function untilQuiet(quietMs: number): string {
  return `before=
for round in $(seq 30); do
  now=$(ip -o link; ip -br addr; ip route show table all; ip rule; cat ip_forward)
  [ "$now" != "$before" ] || break
  before=$now
  sleep ${quietMs / 1000}
done`;
}
