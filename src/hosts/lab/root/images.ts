import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { copyInto, librariesIn } from "./busybox-root.js";
import { IMAGES, type ImageRecipe, KUBERNETES } from "./kubernetes-recipe.js";
import { readOutput, runLogged } from "./run-logged.js";

/** Makes the images from the programs of a root, and unpacks them into its containerd store, so that no node has to. */
export async function makeImages(root: string, log: string): Promise<void> {
  const folder = join(root, "images");
  const manifest = [];
  for (const [index, image] of IMAGES.entries()) {
    const layer = join(folder, String(index));
    await fillLayer(layer, image, root);
    await runLogged(["tar", "-C", layer, "-cf", `${layer}.tar`, "."], log);
    rmSync(layer, { recursive: true });
    const digest = (await readOutput(["sha256sum", `${layer}.tar`])).slice(0, 64);
    writeFileSync(`${layer}.json`, JSON.stringify(describeImage(image, digest)));
    const name = `${KUBERNETES.repository}/${image.tag}`;
    manifest.push({ Config: `${index}.json`, RepoTags: [name], Layers: [`${index}.tar`] });
  }
  // The format of `docker save`.
  writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
  const apart = ["--mount", "--net", "--pid", "--kill-child"];
  await runLogged(["unshare", ...apart, "chroot", root, "sh", "-ec", IMPORT], log);
  rmSync(folder, { recursive: true });
}

async function fillLayer(layer: string, image: ImageRecipe, root: string): Promise<void> {
  const { own, copied = [], aliases = [] } = image;
  for (const name of ["usr/local/bin", "etc", "tmp"]) mkdirSync(join(layer, name), { recursive: true });
  for (const name of ["bin", "sbin", "lib", "lib64"]) {
    mkdirSync(join(layer, "usr", name));
    symlinkSync(`usr/${name}`, join(layer, name));
  }
  const inRoot = (script: string): Promise<string> => readOutput(["chroot", root, "sh", "-c", script]);
  const files = (await inRoot(`ls ${[...copied, ...GO_LIBRARIES].join(" ")}`)).trim().split("\n");
  // ldd fails for a file that is not a dynamic program.
  const libraries = librariesIn(await inRoot(`ldd ${files.join(" ")} 2>/dev/null || true`));
  for (const path of new Set([...files, ...libraries])) copyInto(root, layer, path);
  for (const path of own) renameSync(join(root, "usr/bin", basename(path)), join(layer, path));
  for (const name of aliases) symlinkSync(`/${copied[0]}`, join(layer, "usr/bin", name));
}

/** conda-forge's Go programs need the loader, although ldd calls them static. */
const GO_LIBRARIES = ["usr/lib/*/libpthread.so.0", "usr/lib/*/libresolv.so.2"];

function describeImage({ entrypoint = [] }: ImageRecipe, digest: string): object {
  return {
    architecture: process.arch === "x64" ? "amd64" : process.arch,
    os: "linux",
    rootfs: { type: "layers", diff_ids: [`sha256:${digest}`] },
    config: { Entrypoint: entrypoint, Env: ["PATH=/usr/local/bin:/usr/sbin:/usr/bin"] },
  };
}

const IMPORT = `mount -t proc proc /proc
mount -t tmpfs tmpfs /run
printf 'version = 2\\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\\n' >/run/import.toml
containerd --config /run/import.toml --log-level warn &
timeout 120 sh -c 'until [ -S /run/containerd/containerd.sock ]; do sleep 0.1; done'
tar -C /images -c . | ctr --namespace k8s.io images import -
kill $!
wait`;
