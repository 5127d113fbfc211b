import type { Distribution, NodeProgram } from "./fleet.js";

/** All that differs between Kubernetes distributions. Other code decides by these fields, never by the name. */
export interface DistributionFacts {
  readonly title: string;
  /** The systemd service of each role; null if the distribution is not known. */
  readonly units: { readonly server: string; readonly agent: string; readonly onNixos?: string } | null;
  readonly program: NodeProgram | null;
  /** Its units for systemctl and journalctl. The installer of k3s can add any suffix to the name. */
  readonly unitGlob: string;
  /** The default directories of its settings and of its state. */
  readonly configDir: string;
  readonly dataDir: string;
  /** The programs that it brings, if they are not on the PATH. */
  readonly binDir: string | null;
  /** The administrator's, on a server. */
  readonly kubeconfig: string;
  /** The unit runs flannel, so the pod network follows from its settings. */
  readonly hasFlannel: boolean;
  /** ServiceLB runs unless it is disabled. */
  readonly hasServiceLb: boolean;
  /** The control plane runs inside the unit and stops with it. Static pods keep running. */
  readonly embedsControlPlane: boolean;
  /**
   * A node that has moved must start again once its Node shows the new address. Its policy controller reads that address once, and
   * filters only pods with that `hostIP` (k3s, pkg/agent/netpol). Pods also stay connected to the old address of its API server.
   */
  readonly restartsTwice: boolean;
  /** The unit is only the kubelet. The other components are pods, and only a host shows which it has, and on which ports. */
  readonly hasComponents: boolean;
  /** A single server uses SQLite, unless its settings ask for etcd. */
  readonly hasSqlite: boolean;
  /** Manifests, kubeconfigs and ConfigMaps hold the servers' addresses, and nothing rewrites them at a start. */
  readonly storesAddresses: boolean;
  /** A lab runs the real software. */
  readonly runsInLab?: true;
  /** The port of the URL by which members join. */
  readonly joinPort: number;
  /** The default network of Services. */
  readonly serviceCidr: string;
  /** How root calls kubectl on a server. */
  readonly kubectl: string;
  /** For scripts, if `kubectl` may be another client that is set to another cluster. */
  readonly ownKubectl: string | null;
  /** CoreDNS's name in `kube-system`. */
  readonly dnsDeployment: string;
  /** Where snapshots of etcd are looked for, and the command that saves one there. */
  readonly snapshots: { readonly folder: string; readonly command: string };
  /** The certificates for a client of etcd, without their endings. */
  readonly etcdTls: { readonly folder: string; readonly authority: string; readonly client: string };
}

const K3S: DistributionFacts = {
  title: "k3s",
  // nixos/modules/services/cluster/k3s has one unit for both roles.
  units: { server: "k3s", agent: "k3s-agent", onNixos: "k3s" },
  program: "k3s",
  unitGlob: "k3s*.service",
  configDir: "/etc/rancher/k3s",
  dataDir: "/var/lib/rancher/k3s",
  binDir: "/var/lib/rancher/k3s/data/current/bin",
  kubeconfig: "/etc/rancher/k3s/k3s.yaml",
  hasFlannel: true,
  hasServiceLb: true,
  embedsControlPlane: true,
  restartsTwice: true,
  hasComponents: false,
  hasSqlite: true,
  storesAddresses: false,
  joinPort: 6443,
  serviceCidr: "10.43.0.0/16",
  kubectl: "kubectl",
  ownKubectl: "k3s kubectl",
  dnsDeployment: "coredns",
  snapshots: { folder: "/var/lib/rancher/k3s/server/db/snapshots", command: "k3s etcd-snapshot save" },
  etcdTls: { folder: "/var/lib/rancher/k3s/server/tls/etcd", authority: "server-ca", client: "client" },
};

/** Nothing is assumed to run, and the fleet file's defaults apply. */
const OTHER: DistributionFacts = {
  ...K3S,
  title: "Kubernetes",
  units: null,
  program: null,
  hasFlannel: false,
  hasServiceLb: false,
  ownKubectl: null,
  embedsControlPlane: false,
  restartsTwice: false,
  hasSqlite: false,
};

/** One description for each distribution. */
export const DISTRIBUTIONS: Readonly<Record<Distribution, DistributionFacts>> = {
  k3s: K3S,
  rke2: {
    ...OTHER,
    title: "RKE2",
    units: { server: "rke2-server", agent: "rke2-agent" },
    program: "rke2",
    unitGlob: "rke2-*.service",
    configDir: "/etc/rancher/rke2",
    dataDir: "/var/lib/rancher/rke2",
    binDir: "/var/lib/rancher/rke2/bin",
    kubeconfig: "/etc/rancher/rke2/rke2.yaml",
    joinPort: 9345,
    kubectl: "/var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml",
    dnsDeployment: "rke2-coredns-rke2-coredns",
    snapshots: { folder: "/var/lib/rancher/rke2/server/db/snapshots", command: "rke2 etcd-snapshot save" },
    etcdTls: { ...K3S.etcdTls, folder: "/var/lib/rancher/rke2/server/tls/etcd" },
  },
  kubeadm: {
    ...OTHER,
    title: "kubeadm",
    runsInLab: true,
    units: { server: "kubelet", agent: "kubelet" },
    unitGlob: "kubelet.service",
    configDir: "/etc/kubernetes",
    dataDir: "/var/lib/kubelet",
    binDir: null,
    kubeconfig: "/etc/kubernetes/admin.conf",
    hasComponents: true,
    storesAddresses: true,
    snapshots: {
      folder: "/var/backups/etcd",
      // Only etcd's image has etcdctl, and it can write only to the data directory.
      command: [
        "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system exec etcd-$(uname -n) -- etcdctl",
        "--cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/peer.crt --key /etc/kubernetes/pki/etcd/peer.key",
        "snapshot save /var/lib/etcd/snapshot.db && mkdir -p /var/backups/etcd && mv /var/lib/etcd/snapshot.db /var/backups/etcd",
      ].join(" "),
    },
    serviceCidr: "10.96.0.0/12",
    kubectl: "kubectl --kubeconfig /etc/kubernetes/admin.conf",
    etcdTls: { folder: "/etc/kubernetes/pki/etcd", authority: "ca", client: "healthcheck-client" },
  },
  other: OTHER,
};

/** All but `other`. */
export const KNOWN_DISTRIBUTIONS = ["k3s", "rke2", "kubeadm"] as const;

/** The distributions that are one program with a `config.yaml`. Each is named after that program. */
export const NODE_PROGRAMS: readonly NodeProgram[] = KNOWN_DISTRIBUTIONS.flatMap(
  (name) => DISTRIBUTIONS[name].program ?? [],
);

/** Any of their names, as a part of a regular expression. */
export const NODE_PROGRAM_PATTERN = `(?:${NODE_PROGRAMS.join("|")})`;

/** The units of all distributions, for systemctl and journalctl. */
export const NODE_UNIT_GLOBS: readonly string[] = KNOWN_DISTRIBUTIONS.map(
  (name) => DISTRIBUTIONS[name].unitGlob,
);

/** A path below the same directory of each of those programs. */
export function programPaths(directory: "configDir" | "dataDir", below = ""): readonly string[] {
  return NODE_PROGRAMS.map((program) => DISTRIBUTIONS[program][directory] + below);
}

/** The systemd services of a distribution, that of servers first. */
export function servicesOf(distribution: Distribution): readonly string[] {
  const { units } = DISTRIBUTIONS[distribution];
  return units === null ? [] : [...new Set([units.server, units.agent])];
}

/** The systemd service that runs a member of a cluster, or null where the distribution is not known. */
export function serviceOfRole(
  distribution: Distribution,
  role: "server" | "agent",
  os?: string,
): string | null {
  const { units } = DISTRIBUTIONS[distribution];
  return (os === "nixos" ? units?.onNixos : null) ?? units?.[role] ?? null;
}

/** The unit of a k3s node. A plan knows its `service`, but may have only the usual one for a role. */
export function k3sUnitOf(role: "server" | "agent", os: string | undefined, service?: string | null): string {
  if (service && distributionOfService(service) === "k3s" && service !== serviceOfRole("k3s", role))
    return service;
  return serviceOfRole("k3s", role, os) ?? "k3s";
}

/** The distribution that a service belongs to. A plan file knows no more of it than the services of its hosts. */
export function distributionOfService(service: string | null | undefined): Distribution {
  if (service?.startsWith("k3s-")) return "k3s";
  const runs = (each: Distribution): boolean =>
    service === serviceOfRole(each, "server") || service === serviceOfRole(each, "agent");
  return KNOWN_DISTRIBUTIONS.find(runs) ?? "other";
}

/** The description of the distribution that a service belongs to. */
export function factsOfService(service: string | null | undefined): DistributionFacts {
  return DISTRIBUTIONS[distributionOfService(service)];
}
