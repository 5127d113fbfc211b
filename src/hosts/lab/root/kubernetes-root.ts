import { copyFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { downloadPackages } from "./download-packages.js";
import { makeImages } from "./images.js";
import { CONDA_PACKAGES, NEWER_SUITE, NODE_PACKAGES } from "./kubernetes-recipe.js";
import { SUITE } from "./recipe.js";
import { runLogged } from "./run-logged.js";

/** The ordered steps that build the root of a kubeadm node from a copy of the Debian root. */
export function kubernetesSteps(
  { debian, root }: Readonly<Record<"debian" | "root", string>>,
  mirror: string,
  log: string,
): Record<string, () => unknown> {
  const work = `${root}.work`;
  return {
    copy: () => runLogged(["cp", "--archive", "--reflink=auto", debian, root], log),
    apt: () => downloadPackages(work, { mirror, suites: [SUITE, NEWER_SUITE], packages: NODE_PACKAGES }, log),
    unpack: () => runLogged(["sh", "-ec", UNPACK, "sh", work, root], log),
    micromamba: () => addKubernetes(join(work, "conda"), root, log),
    images: () => makeImages(root, log),
    "clean up": () => rmSync(work, { recursive: true }),
  };
}

/** `dpkg-deb --extract` would replace the link `/lib` with a directory. */
const UNPACK = `for package in "$1"/*.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink --exclude=./usr/share -C "$2"
done`;

const UNUSED = ["kube-aggregator", "kube-log-runner", "kubectl-convert", "mounter"];

async function addKubernetes(prefix: string, root: string, log: string): Promise<void> {
  const options = ["--yes", "--no-deps", "--override-channels", "--channel", "conda-forge"];
  await runLogged(["micromamba", "create", ...options, "--prefix", prefix, ...CONDA_PACKAGES], log);
  for (const name of readdirSync(join(prefix, "bin")).filter((each) => !UNUSED.includes(each)))
    copyFileSync(join(prefix, "bin", name), join(root, "usr/bin", name));
}
