import { SECRET } from "../builders/pinning-files.js";
import { nodeObject } from "./objects.js";

function object(apiVersion: string, kind: string, path: string, rest: object): object {
  const [name, namespace] = path.split("/").reverse();
  return { apiVersion, kind, metadata: { name, namespace }, ...rest };
}

/** A custom resource without a schema. */
export function definition(kind: string, group: string, scope: string, version = "v1"): object {
  const plural = kind.toLowerCase().replace(/s?$/, (end) => (end ? "ses" : "s"));
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: version, served: true, storage: true, schema }];
  return object("apiextensions.k8s.io/v1", "CustomResourceDefinition", `${plural}.${group}`, {
    spec: { group, scope, names: { kind, plural }, versions },
  });
}

/** Resources by the names that MetalLB and Calico give them, without their schemas. */
export const DEFINITIONS = [
  definition("IPAddressPool", "metallb.io", "Namespaced"),
  definition("BGPPeer", "crd.projectcalico.org", "Cluster"),
];

const env = [
  { name: "address", value: "10.1.0.9" },
  { name: "bgp_peerpass", value: SECRET },
];

/** Objects that refer to addresses in `10.1.0.0/24`; `10.1.0.99` appears in places that must be ignored. */
export const PINNING_OBJECTS = [
  object("v1", "ConfigMap", "kube-system/coredns", {
    data: {
      Corefile: ".:53 {\n  # 10.1.0.99\n  hosts {\n    10.1.0.3 n3.lan\n  }\n  forward . 10.1.0.254\n}\n",
      NodeHosts: "10.1.0.99 n1\n",
    },
  }),
  object("v1", "ConfigMap", "default/rook-ceph-mon-endpoints", {
    data: { data: "a=10.1.0.1:6789,b=10.1.0.2:6789", key: SECRET },
  }),
  object("v1", "Secret", "default/database", { stringData: { url: `postgres://me:${SECRET}@10.1.0.99` } }),
  object("discovery.k8s.io/v1", "EndpointSlice", "default/nas", {
    addressType: "IPv4",
    endpoints: [
      { addresses: ["10.1.0.5"] },
      { addresses: ["10.1.0.99"], targetRef: { kind: "Pod", name: "p" } },
    ],
  }),
  object("v1", "PersistentVolume", "media", {
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteMany"],
      nfs: { server: "10.1.0.5", path: "/m" },
    },
  }),
  object("v1", "Service", "default/shop", { spec: { ports: [{ port: 80 }], externalIPs: ["10.1.0.20"] } }),
  object("networking.k8s.io/v1", "NetworkPolicy", "default/lan", {
    spec: { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr: "10.1.0.0/24" } }] }] },
  }),
  object("apps/v1", "DaemonSet", "kube-system/kube-vip", {
    spec: {
      selector: { matchLabels: { app: "vip" } },
      template: {
        metadata: { labels: { app: "vip" } },
        spec: { containers: [{ name: "c", image: "c", env }] },
      },
    },
  }),
  object("metallb.io/v1", "IPAddressPool", "default/lan", { spec: { addresses: ["10.1.0.240-10.1.0.250"] } }),
  object("crd.projectcalico.org/v1", "BGPPeer", "router", { spec: { peerIP: "10.1.0.254" } }),
  nodeObject("c", { metadata: { annotations: { "projectcalico.org/IPv4Address": "10.1.0.4/24" } } }),
];
