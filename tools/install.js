import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isInstalled, ROOT, run, runOrExit } from "./spawn.js";

/** Debian's package for each command that the tests on hosts call. */
const PACKAGE_OF_COMMAND = new Map([
  ["ip", "iproute2"],
  ["bridge", "iproute2"],
  ["ping", "iputils-ping"],
  ["nix-instantiate", "nix-bin"],
  ["python3", "python3"],
  ["sysctl", "procps"],
  ["git", "git"],
  ["ssh", "openssh-client"],
  ["sshd", "openssh-server"],
  ["sudo", "sudo"],
  ["busybox", "busybox"],
  ["debootstrap", "debootstrap"],
  ["systemd-nspawn", "systemd-container"],
  ["nft", "nftables"],
  ["iptables-legacy", "iptables"],
  ["ipset", "ipset"],
  ["patch", "patch"],
  ["patchelf", "patchelf"],
  ["dash", "dash"],
  ["zsh", "zsh"],
  ["fish", "fish"],
  ["fping", "fping"],
  ["arping", "iputils-arping"],
  ["etcd", "etcd-server"],
  ["prometheus-alertmanager", "prometheus-alertmanager"],
  ["mke2fs", "e2fsprogs"],
  ["curl", "curl"],
  ["jq", "jq"],
  ["chromium", "chromium"],
  ["promtool", "prometheus"],
  ["cpio", "cpio"],
  ["depmod", "kmod"],
  ["shellcheck", "shellcheck"],
]);

/**
 * Installs what package-lock.json names, unless node_modules has it. Install scripts of packages do not run: none of
 * the dependencies needs one, and the build is a step of its own.
 */
export function installNodePackages() {
  if (hasNodePackages()) return;
  process.stderr.write("Installing the packages of package-lock.json (npm ci).\n");
  // An npm that runs this script passes its own options on in the environment.
  const here = ["--no-global", "--location=project"];
  const whole = ["--include=dev", "--include=optional", "--no-dry-run", "--package-lock", "--no-json"];
  runOrExit("npm", ["ci", "--ignore-scripts", ...here, ...whole], { stdout: process.stderr });
}

/**
 * As root, installs the Debian packages whose commands are missing. Otherwise prints what to install and exits 1.
 *
 * @param {ReadonlyMap<string, string>} [packages] The package of each command. A campaign names those that CI does not need.
 */
export function installSystemPackages(packages = PACKAGE_OF_COMMAND) {
  // Tests with a NixOS host mount its store there, in a namespace. Debian's nix-bin does not create the directory.
  if (process.getuid?.() === 0) mkdirSync("/nix", { recursive: true });
  const missing = missingSystemPackages(packages);
  if (missing.length === 0) return;
  const install = `apt-get install -y --no-install-recommends ${missing.join(" ")}`;
  if (process.getuid?.() !== 0 || !isInstalled("apt-get")) {
    process.stderr.write(
      `The tests need commands that are not installed. Run this as root on Debian, then try again:\n  ${install}\n`,
    );
    process.exit(1);
  }
  process.stdout.write(`Installing Debian packages for the tests: ${missing.join(" ")}.\n`);
  const env = { DEBIAN_FRONTEND: "noninteractive" };
  run("apt-get", ["update", "-q"], { env });
  runOrExit("apt-get", ["install", "-y", "-q", "--no-install-recommends", ...missing], { env });
}

/**
 * @param {ReadonlyMap<string, string>} packages
 * @returns {string[]}
 */
function missingSystemPackages(packages) {
  const missing = [...packages].filter(([command]) => !isInstalled(command));
  return [...new Set(missing.map(([, name]) => name))];
}

/** Compares the lock with the one that npm leaves in node_modules; packages of other platforms are optional there. */
function hasNodePackages() {
  const wanted = readPackages("package-lock.json");
  const found = readPackages("node_modules/.package-lock.json");
  return Object.entries(wanted ?? {}).every(
    ([path, entry]) =>
      path === "" ||
      (found?.[path] === undefined ? entry.optional === true : found[path].version === entry.version),
  );
}

/**
 * @param {string} file
 * @returns {Record<string, { readonly version?: string, readonly optional?: boolean }> | null}
 */
function readPackages(file) {
  try {
    return JSON.parse(readFileSync(join(ROOT, file), "utf8")).packages;
  } catch {
    return null;
  }
}

if (process.argv[1] === import.meta.filename) {
  installNodePackages();
  if (process.argv.includes("--system")) installSystemPackages();
}
