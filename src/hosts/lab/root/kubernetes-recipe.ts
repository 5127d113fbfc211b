import { SUITE } from "./recipe.js";

/** What the lab's Kubernetes is made of. kubeadm chooses etcd's flags by the tag of its image. */
export const KUBERNETES = {
  version: "1.34.3",
  coreDns: "1.8.4",
  etcdTag: "3.5.16-0",
  pauseTag: "3.10.1",
  /** Nothing is pulled from it: every node has all images. */
  repository: "localhost/lab",
} as const;

/** Debian has neither a kubelet nor a control plane. */
export const CONDA_PACKAGES: readonly string[] = [
  ...["node", "server", "client"].map((part) => `kubernetes-${part}=${KUBERNETES.version}`),
  `coredns=${KUBERNETES.coreDns}`,
];

/** Its etcd is the first with the `/livez` and `/readyz` that kubeadm probes. Its Go programs also run on bookworm. */
export const NEWER_SUITE = "trixie";

/** They are only unpacked: the Debian root has their libraries. */
export const NODE_PACKAGES: readonly string[] = [
  ...["runc", "conntrack", "catatonit"].map((name) => `${name}/${SUITE}`),
  ...["containerd", "containernetworking-plugins", "etcd-server", "etcd-client"].map(
    (name) => `${name}/${NEWER_SUITE}`,
  ),
];

/** A container image with a single layer. */
export interface ImageRecipe {
  readonly tag: string;
  /** Programs that move from the root to these paths, because a real node has them only in the image. */
  readonly own: readonly string[];
  /** What is copied from the root, with its libraries. */
  readonly copied?: readonly string[];
  /** Other names for the first of `copied`. */
  readonly aliases?: readonly string[];
  readonly entrypoint?: readonly string[];
}

function component(name: string): ImageRecipe {
  return { tag: `${name}:v${KUBERNETES.version}`, own: [`usr/local/bin/${name}`] };
}

/** As in a real cluster, only busybox has a shell. */
export const IMAGES: readonly ImageRecipe[] = [
  ...["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map(component),
  {
    ...component("kube-proxy"),
    copied: [
      ...["xtables-nft-multi", "nft", "conntrack"].map((name) => `usr/sbin/${name}`),
      ...["usr/lib/*/xtables/*.so", "etc/protocols", "etc/services"],
    ],
    aliases: ["iptables", "ip6tables"].flatMap((name) => [name, `${name}-save`, `${name}-restore`]),
  },
  { tag: `etcd:${KUBERNETES.etcdTag}`, own: ["usr/local/bin/etcd", "usr/local/bin/etcdctl"] },
  { tag: `coredns:v${KUBERNETES.coreDns}`, own: ["coredns"], entrypoint: ["/coredns"] },
  {
    tag: `pause:${KUBERNETES.pauseTag}`,
    own: [],
    copied: ["usr/bin/catatonit"],
    aliases: ["pause"],
    entrypoint: ["pause", "-P"],
  },
  {
    tag: "busybox:1",
    own: [],
    copied: ["usr/bin/busybox"],
    aliases: "cat date grep head hostname httpd ip ls nc nslookup ping sh sleep timeout true wget".split(" "),
  },
];

/** Increment this when the steps change but these lists do not. */
const STEPS_VERSION = 1;

/** All that a node's root adds to the Debian root. */
export const KUBERNETES_RECIPE = {
  STEPS_VERSION,
  KUBERNETES,
  CONDA_PACKAGES,
  NODE_PACKAGES,
  IMAGES,
} as const;
