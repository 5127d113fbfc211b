import { readFileSync } from "node:fs";
import type { KubeadmSite } from "./cluster.js";
import { importImages, REAL_PROGRAMS, readManifest } from "./real-programs.js";
import { awaitVip } from "./virtual-endpoint.js";

const MANIFEST = "/etc/kubernetes/manifests/kube-vip.yaml";

/** The image has no Python, so the stand-in runs from the host's files. */
const manifestOf = (vip: string): string => `apiVersion: v1
kind: Pod
metadata: { name: kube-vip, namespace: kube-system }
spec:
  hostNetwork: true
  volumes: [{ name: host, hostPath: { path: / } }]
  containers:
    - name: kube-vip
      image: localhost/lab/busybox:1
      command: [busybox, chroot, /host, /root/kube-vip]
      volumeMounts: [{ name: host, mountPath: /host }]
      resources: { requests: { cpu: 200m } }
      securityContext: { capabilities: { add: [NET_ADMIN, NET_RAW] } }
      env:
        - { name: PATH, value: "/usr/sbin:/usr/bin:/sbin:/bin" }
        - { name: address, value: ${vip} }
        - { name: cp_enable, value: "true" }
        - { name: svc_enable, value: "true" }
        - { name: vip_arp, value: "true" }`;

function serversOf({ nodes }: KubeadmSite): readonly string[] {
  return nodes.filter((node) => node.startsWith("cp"));
}

/** Replaces the keepalived of `useVip` on each server with the real kube-vip if there is one, or else with `kube-vip.py`. */
export async function useKubeVip(site: KubeadmSite, vip: string): Promise<void> {
  const standIn = readFileSync(new URL("kube-vip.py", import.meta.url), "utf8");
  const manifest = REAL_PROGRAMS ? readManifest("kube-vip") : manifestOf(vip);
  for (const host of serversOf(site)) {
    if (REAL_PROGRAMS) await importImages(site, "kube-vip", [host]);
    else await site.feed(host, "cat >/root/kube-vip && chmod +x /root/kube-vip", standIn);
  }
  const replace = `systemctl stop keepalived; rm /etc/keepalived/keepalived.conf; cat >${MANIFEST}`;
  await Promise.all(serversOf(site).map((host) => site.feed(host, replace, manifest)));
  await awaitVip(site, vip);
  for (const host of serversOf(site))
    await site.kubectl(`-n kube-system wait --for=create pod/kube-vip-${host} --timeout 120s`);
}

/** The nodes that have an address now. */
async function findHolders(site: KubeadmSite, address: string): Promise<readonly string[]> {
  const shown = await Promise.all(site.nodes.map((host) => site.on(host, `ip -o addr show to ${address}`)));
  return site.nodes.filter((_, index) => shown[index]?.trim());
}

/** Resolves with the holders as soon as there are any. */
export async function awaitHolders(site: KubeadmSite, address: string): Promise<readonly string[]> {
  for (let tries = 0; tries < 120; tries += 1) {
    const holders = await findHolders(site, address);
    if (holders.length > 0) return holders;
    await site.on("cp1", "sleep 0.5");
  }
  return [];
}

/** A killed kube-vip would win again, so the holder's manifest stays away until another server has the address. */
export async function failOver(site: KubeadmSite, address: string): Promise<void> {
  const [holder = ""] = await awaitHolders(site, address);
  await site.on(
    holder,
    `mv ${MANIFEST} /root; timeout 90 sh -c 'while ip -o addr show to ${address} | grep -q .; do sleep 1; done'`,
  );
  await awaitHolders(site, address);
  await site.on(holder, `mv /root/kube-vip.yaml ${MANIFEST}`);
}

/** Stops kube-vip on all servers, and starts it again. A restarted kubelet has forgotten its back-off. */
export async function restartKubeVip(site: KubeadmSite): Promise<void> {
  const runs = "grep -qsx kube-vip /proc/[0-9]*/comm";
  const script = `mv ${MANIFEST} /root; timeout 90 sh -c 'while ${runs}; do sleep 0.5; done'
    systemctl restart kubelet
    mv /root/kube-vip.yaml ${MANIFEST}; timeout 90 sh -c 'until ${runs}; do sleep 0.5; done'`;
  await Promise.all(serversOf(site).map((host) => site.on(host, script)));
}
