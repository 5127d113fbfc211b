import { copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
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
    apt: () => download(work, mirror, log),
    unpack: () => runLogged(["sh", "-ec", UNPACK, "sh", work, root], log),
    micromamba: () => addKubernetes(join(work, "conda"), root, log),
    images: () => makeImages(root, log),
    "clean up": () => rmSync(work, { recursive: true }),
  };
}

/** apt gets its own sources and lists, so that those of this machine stay as they are. */
async function download(work: string, mirror: string, log: string): Promise<void> {
  mkdirSync(join(work, "lists/partial"), { recursive: true });
  const sources = [...new Set([SUITE, NEWER_SUITE])].map(
    (suite) => `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror} ${suite} main\n`,
  );
  writeFileSync(join(work, "sources.list"), sources.join(""));
  const options = [
    `Dir::Etc::SourceList=${work}/sources.list`,
    "Dir::Etc::SourceParts=-",
    `Dir::State::Lists=${work}/lists`,
    "Dir::State::status=/dev/null",
    `Dir::Cache=${work}`,
    "Acquire::Languages=none",
  ].flatMap((option) => ["-o", option]);
  await runLogged(["apt-get", ...options, "update"], log);
  await runLogged(["env", "-C", work, "apt-get", ...options, "download", ...NODE_PACKAGES], log);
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
