import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runProgram } from "../builders/run-program.js";
import type { KubeadmSite } from "./cluster.js";

/** The folder with the real programs' image archives and manifests, if the user has one. The README says what is in it. */
export const REAL_PROGRAMS = process.env["POINTSMAN_REAL_PROGRAMS"];

/** The text of `NAME.yaml` in that folder. */
export function readManifest(name: string): string {
  return readFileSync(pathOf(`${name}.yaml`), "utf8");
}

/** Imports `NAME.tar` on these nodes, since no image can be pulled. */
export async function importImages(site: KubeadmSite, name: string, nodes = site.nodes): Promise<void> {
  for (const node of nodes) await feedArchive(site, node, name, "ctr --namespace k8s.io images import -");
}

/** Unpacks the files of `NAME.tar` on a host. */
export function unpack(site: KubeadmSite, host: string, name: string): Promise<void> {
  return feedArchive(site, host, name, "tar -x --keep-directory-symlink -C /");
}

async function feedArchive(site: KubeadmSite, host: string, name: string, command: string): Promise<void> {
  const place = { cwd: site.desk, env: process.env };
  const archive = readFileSync(pathOf(`${name}.tar`));
  const run = await runProgram(site.wordsAt(host, ["sh", "-c", command]), place, archive);
  if (run.code !== 0) throw new Error(`${host} cannot read ${name}.tar: ${run.stderr}`);
}

/** Creates the objects of a manifest. */
export async function deploy(site: KubeadmSite, manifest: string): Promise<void> {
  await site.feed("cp1", "cat >/run/manifest.yaml", manifest);
  await site.kubectl("apply --server-side -f /run/manifest.yaml");
}

/** Replaces the lab's bridge, its routes and its masquerading with a real pod network, whose pods have this label. */
export async function usePodNetwork(site: KubeadmSite, manifest: string, label: string): Promise<void> {
  await site.kubectl("-n kube-system delete daemonset lab-pod");
  await site.kubectl("-n kube-system scale deployment coredns --replicas 0");
  await site.kubectl("-n kube-system wait --for=delete pods -l 'k8s-app=kube-dns' --timeout 120s");
  await Promise.all(site.nodes.map((node) => site.on(node, REMOVE_BRIDGE)));
  await deploy(site, manifest);
  await site.kubectl(`wait -A --for=create pods -l ${label} --timeout 120s`);
  await site.kubectl(`wait -A --for=condition=Ready pods -l ${label} --timeout 300s`);
  await site.kubectl("-n kube-system scale deployment coredns --replicas 2");
}

const REMOVE_BRIDGE = `set -e
systemctl stop pod-network
rm /etc/cni/net.d/10-pods.conflist $(find /etc/systemd /usr/lib/systemd -name pod-network.service)
ip route flush proto bird
ip link del cni0
rm -r /var/lib/cni/networks
mkdir -p /opt/cni/bin
for each in bridge host-local loopback portmap; do cp /usr/lib/cni/$each /opt/cni/bin; done
sed -i s,/usr/lib/cni,/opt/cni/bin, /etc/containerd/config.toml
systemctl daemon-reload
systemctl restart containerd`;

function pathOf(file: string): string {
  if (REAL_PROGRAMS === undefined)
    throw new Error(
      "This test needs the real programs. Set POINTSMAN_REAL_PROGRAMS: see test/kubeadm/README.md.",
    );
  return join(REAL_PROGRAMS, file);
}
