import { readFileSync, statfsSync } from "node:fs";

const MEMORY = "/dev/shm";
const NEEDED_BYTES = 2 * 1024 ** 3;

/** Environment variables for tests that make many files and processes. */
export function fastEnvironment() {
  return {
    // Node.js would parse these certificates at every start. Only npm needs them.
    NODE_EXTRA_CA_CERTS: "",
    POINTSMAN_NPM_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] ?? "",
    // On a disk that is mounted with `discard`, removing a directory can wait for the device.
    ...(process.env["TMPDIR"] === undefined && canUseMemory() && { TMPDIR: MEMORY }),
  };
}

/** In containers it is often small, or may hold no programs. */
function canUseMemory() {
  try {
    const { bavail, bsize } = statfsSync(MEMORY);
    const mounts = readFileSync("/proc/mounts", "utf8").split("\n");
    const mount = mounts.findLast((line) => line.includes(` ${MEMORY} tmpfs rw`));
    return bavail * bsize >= NEEDED_BYTES && mount?.includes("noexec") === false;
  } catch {
    return false;
  }
}
