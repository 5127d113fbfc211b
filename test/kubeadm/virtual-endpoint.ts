import type { KubeadmSite } from "./cluster.js";

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

/** Leaves the cluster as if it had been created with a virtual address of keepalived as its `controlPlaneEndpoint`. */
export async function useVip(site: KubeadmSite, vip: string): Promise<void> {
  const onEach = (hosts: readonly string[], script: string) =>
    Promise.all(hosts.map((host) => site.on(host, script)));
  const point = `s,//[^/]*:6443,//${endpointOf(vip)},`;
  const value = vip.includes(":") ? `"${endpointOf(vip)}"` : endpointOf(vip);
  const edit = `sed -E '${point}; /controlPlaneEndpoint/d; s/^( *)clusterName.*/&\\n\\1controlPlaneEndpoint: ${value}/'`;
  for (const map of ["system kubeadm-config", "system kube-proxy", "public cluster-info"])
    await site.kubectl(`get configmap -n kube-${map} -o yaml | ${edit} | ${KUBECTL} replace -f -`);
  await onEach(
    site.nodes.slice(0, -1),
    `set -e; echo '${keepalivedConfig(vip)}' >/etc/keepalived/keepalived.conf; systemctl start keepalived
    ${KUBECTL} get configmap -n kube-system kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' >/root/cluster.yaml
    own=$(sed -n 's/.*--advertise-address=//p' /etc/kubernetes/manifests/kube-apiserver.yaml)
    printf '\\n---\\napiVersion: kubeadm.k8s.io/v1beta4\\nkind: InitConfiguration\\nlocalAPIEndpoint: { advertiseAddress: "%s" }\\n' $own >>/root/cluster.yaml
    rm /etc/kubernetes/pki/apiserver.*; kubeadm init phase certs apiserver --config /root/cluster.yaml`,
  );
  await awaitVip(site, vip);
  await onEach(
    site.nodes,
    `sed -i -E '${point}' $(ls /etc/kubernetes/*admin.conf /etc/kubernetes/kubelet.conf) && systemctl restart kubelet`,
  );
  await site.kubectl("-n kube-system rollout restart daemonset/kube-proxy");
  await site.kubectl("-n kube-system rollout status daemonset/kube-proxy --timeout 120s");
}

/** Resolves when the API answers the worker at that address. */
export function awaitVip(site: KubeadmSite, vip: string): Promise<string> {
  const answers = `curl -sm 2 --cacert /etc/kubernetes/pki/ca.crt "https://${endpointOf(vip)}/livez"`;
  return site.on("w1", `timeout 70 sh -c 'until ${answers}; do sleep 1; done'`);
}

function endpointOf(vip: string): string {
  return vip.includes(":") ? `[${vip}]:6443` : `${vip}:6443`;
}

const keepalivedConfig = (vip: string): string => `global_defs {
  script_user root
  enable_script_security
}
vrrp_script api {
  script "/usr/bin/curl -skm 3 -o /dev/null https://localhost:6443/healthz"
  interval 2
  timeout 4
  weight -20
}
vrrp_instance endpoint {
  interface eth0
  virtual_router_id 51
  virtual_ipaddress {
    ${vip}
  }
  track_script {
    api
  }
}`;
