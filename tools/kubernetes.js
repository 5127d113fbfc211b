import { mkdirSync, readdirSync, renameSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { ROOT } from "./spawn.js";

/** Links to the lab's Kubernetes, for the tests that run an API server without a cluster. */
const FOLDER = join(ROOT, "node_modules", ".cache", "pointsman", "kubernetes", "bin");

/** Where a node has each program. Some are only in their images. */
const PROGRAMS_IN = {
  "usr/bin": ["kubectl"],
  "usr/lib/cni": ["bridge", "host-local", "portmap"],
  "var/lib/containerd": [
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
    "kube-proxy",
    "coredns",
  ],
};

/** Links to the Kubernetes in the lab's roots. */
export async function installKubernetes() {
  const root = await buildRoots();
  mkdirSync(FOLDER, { recursive: true });
  for (const [folder, programs] of Object.entries(PROGRAMS_IN)) {
    const files = readdirSync(join(root, folder), { recursive: true, withFileTypes: true });
    // A CNI plug-in must not hide iproute2's `bridge` on the PATH.
    const prefix = folder === "usr/lib/cni" ? "cni-" : "";
    for (const program of programs) {
      const file = files.find(({ name }) => name === program);
      if (file === undefined) throw new Error(`\`${join(root, folder)}\` has no \`${program}\`.`);
      // Another campaign may be using the link, or making it.
      const link = join(FOLDER, `${program}.${process.pid}`);
      symlinkSync(join(file.parentPath, program), link);
      renameSync(link, join(FOLDER, prefix + program));
    }
  }
}

/**
 * Builds the lab's roots unless they are cached. Without `micromamba`, says so and exits 1.
 *
 * @returns {Promise<string>} The root with Kubernetes.
 */
async function buildRoots() {
  // Not at the top, since it needs node_modules.
  const { importTypeScript } = await import("./typescript.js");
  const { canHaveKubernetes, ensureRoot } = await importTypeScript("src/hosts/lab/root/index.ts");
  if (!canHaveKubernetes()) {
    process.stderr.write("The tests need Kubernetes from conda-forge. Install micromamba, then try again.\n");
    process.exit(1);
  }
  process.stdout.write("Preparing the lab's roots. The first time takes about three minutes.\n");
  return ensureRoot("kubernetes");
}

/** @returns {string} The PATH on which these programs come first. */
export function pathWithKubernetes() {
  return [FOLDER, process.env["PATH"] ?? ""].join(delimiter);
}

if (process.argv[1] === import.meta.filename) await buildRoots();
