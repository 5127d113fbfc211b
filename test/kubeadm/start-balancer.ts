import { readFileSync } from "node:fs";
import { definition } from "../kubernetes/pinning-objects.js";
import type { KubeadmSite } from "./cluster.js";

/** Deploys pools and Services, and starts `balancer.py` on every node. */
export async function startBalancer(site: KubeadmSite, manifests: string): Promise<void> {
  const deploy = (text: string) => site.kubectl(`apply -f - <<'END'\n${text}\nEND`);
  const items = [
    definition("IPAddressPool", "metallb.io", "Namespaced", "v1beta1"),
    definition("L2Advertisement", "metallb.io", "Namespaced", "v1beta1"),
    definition("CiliumLoadBalancerIPPool", "cilium.io", "Cluster", "v2"),
  ];
  await deploy(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await site.kubectl("wait --for=condition=Established crd --all");
  await deploy(manifests);
  const program = readFileSync(new URL("balancer.py", import.meta.url), "utf8");
  const kinds = "ipaddresspools.metallb.io,l2advertisements.metallb.io,ciliumloadbalancerippools.cilium.io";
  await site.kubectl(`create clusterrole balancer --verb=list --resource=${kinds},services,nodes`);
  await site.kubectl("create clusterrolebinding balancer --clusterrole=balancer --group=system:nodes");
  for (const node of site.nodes)
    await site.on(
      node,
      `cat >/run/balancer.py <<'END'\n${program}END\nsystemd-run -u balancer -E HOME=/root python3 /run/balancer.py ${node} cp1`,
    );
}
