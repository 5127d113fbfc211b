import { SECRET } from "../builders/pinning-files.js";

/** One YAML document for the object `NAMESPACE/NAME`. */
export function manifest(type: `${string} ${string}`, path: string, rest: string): string {
  const [[apiVersion, kind], [name, namespace]] = [type.split(" "), path.split("/").reverse()];
  const where = namespace === undefined ? "" : `  namespace: ${namespace}\n`;
  return `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}\n${where}${rest}\n`;
}

/** An object of MetalLB. */
export function ofMetalLb(kind: string, spec = "", name = "lan"): string {
  return manifest(`metallb.io/v1beta1 ${kind}`, `default/${name}`, `spec: { ${spec} }`);
}

/** A BGP peer of MetalLB, with more keys of its `spec`. */
export function bgpPeer(more = "", name = "router"): string {
  const spec = `spec: { myASN: 64501, peerASN: 4200000000, peerAddress: 10.0.0.1, ${more} }`;
  return manifest("metallb.io/v1beta2 BGPPeer", `default/${name}`, spec);
}

/** A Service of type LoadBalancer, with more keys of its `spec`. */
export function balancedService(name: string, more = ""): string {
  return manifest(
    "v1 Service",
    `default/${name}`,
    `spec: { type: LoadBalancer, ports: [{ port: 80 }], ${more} }`,
  );
}

/** The same as the cluster reports it, once it has an address. */
export function assignedService(name: string, ip: string): string {
  return `${balancedService(name)}status: { loadBalancer: { ingress: [{ ip: ${ip} }] } }\n`;
}

/** The same with what `collect` adds. Each speaker is a node, followed by its interfaces. */
export function reportedService(
  name: string,
  ip: string,
  ready: boolean,
  speakers?: readonly string[],
): string {
  return `${assignedService(name, ip)}reported: ${JSON.stringify({ ready, speakers })}\n`;
}

/** A static pod of kube-vip that announces the API's address and those of Services by ARP. */
export function staticKubeVip(address: string, node = "s1"): string {
  const env = Object.entries({ address, vip_arp: "true", svc_enable: "true" }).map(([name, value]) => ({
    name,
    value,
  }));
  return manifest(
    "v1 Pod",
    `kube-system/kube-vip-${node}`,
    `spec: ${JSON.stringify({ containers: [{ env }] })}`,
  );
}

/** kube-vip's DaemonSet, with these variables switched on. */
export function kubeVip(...names: readonly string[]): string {
  const env = [
    ...names.map((each) => each.split("=")).map(([name, value = "true"]) => ({ name, value })),
    { name: "bgp_peerpass", value: SECRET },
  ];
  const template = {
    metadata: { labels: { app: "vip" } },
    spec: { containers: [{ name: "c", image: "c", env }] },
  };
  const spec = JSON.stringify({ selector: { matchLabels: { app: "vip" } }, template });
  return manifest("apps/v1 DaemonSet", "kube-system/kube-vip-ds", `spec: ${spec}`);
}

/** The pool `FIRST-LAST` as each program writes it. */
export const POOLS = {
  metallb: (range: string, name = "lan") => ofMetalLb("IPAddressPool", `addresses: ["${range}"]`, name),
  legacy: (range: string, protocol = "layer2") =>
    manifest(
      "v1 ConfigMap",
      "default/config",
      `data:\n  config: |\n    address-pools:\n    - name: old\n      protocol: ${protocol}\n      addresses:\n      - ${range}\n    peers:\n    - peer-address: 10.0.0.1\n      password: ${SECRET}`,
    ),
  kubeVip: (range: string) =>
    manifest("v1 ConfigMap", "kube-system/kubevip", `data:\n  range-global: ${range}`),
  cilium: (range: string) =>
    manifest(
      "cilium.io/v2 CiliumLoadBalancerIPPool",
      "blue",
      `spec:\n  blocks:\n    - start: ${range.replace("-", "\n      stop: ")}`,
    ),
};
