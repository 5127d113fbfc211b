import { CUSTOM_RESOURCES, SOFTWARE } from "#model/software/index.js";
import type { PinKind } from "./look.js";
import type { Syntax } from "./scan.js";

/** The resources whose `spec` is scanned, as named by `kubectl api-resources -o name`, each with the `kind` of its objects. */
const RESOURCES: readonly (readonly [resource: string, objectKind: string, kind: PinKind])[] = [
  ["persistentvolumes", "PersistentVolume", "storage"],
  ["storageclasses.storage.k8s.io", "StorageClass", "storage"],
  ["services", "Service", "service"],
  ["networkpolicies.networking.k8s.io", "NetworkPolicy", "network-policy"],
  ["daemonsets.apps", "DaemonSet", "other"],
  ["deployments.apps", "Deployment", "other"],
  ["statefulsets.apps", "StatefulSet", "other"],
  ["helmchartconfigs.helm.cattle.io", "HelmChartConfig", "manifest"],
  ...CUSTOM_RESOURCES.flatMap(({ name, kind, scannedAs }) =>
    scannedAs === undefined ? [] : [[name, kind, scannedAs] as const],
  ),
];

/** Their names for kubectl. */
export const OBJECT_RESOURCES: readonly string[] = RESOURCES.map(([resource]) => resource);

/** Also includes kinds of which other parts are scanned; for a node, only Calico's annotation. */
const KINDS: ReadonlyMap<string, PinKind> = new Map([
  ...RESOURCES.map(([, objectKind, kind]) => [objectKind, kind] as const),
  ["ConfigMap", "other"],
  ["Pod", "other"],
  ["Endpoints", "service"],
  ["EndpointSlice", "service"],
  ["Node", "calico"],
]);

/** The owner of a ConfigMap or workload, by its namespace and name. */
const BY_NAME: readonly (readonly [RegExp, PinKind])[] = [
  [/coredns|node-local-dns/, "dns"],
  ...SOFTWARE.flatMap(({ workloads }) =>
    workloads === undefined ? [] : [[workloads.names, workloads.scannedAs] as const],
  ),
];

/** The syntax of objects as YAML, and of the texts in ConfigMaps. */
export const OBJECT_SYNTAX: Syntax = {
  comment: "(^| )#",
  keys: [
    "server|source|monitors|targetPortal|data|mapping|Address|hosts|forward|address|vip_address|addresses",
    "peerAddress|sourceAddress|peerIP|cidr|cidrs|except|nets|fromCIDR|toCIDR|start|stop|ip|expectedIPs",
    "externalIPs|loadBalancerIP|loadBalancerSourceRanges|k8s-api-server|KUBERNETES_SERVICE_HOST",
    "IP|IP_AUTODETECTION_METHOD|canReach|projectcalico.org/IPv4Address",
    "interfaces?|vip_interface|vip_servicesinterface|devices",
  ].join("|"),
  through: "",
};

/** The purpose of a setting of the object `NAMESPACE/NAME`; null for objects that are not scanned, such as Secrets. */
export function kindOfObject(objectKind: string, name: string, key: string): PinKind | null {
  const kind = KINDS.get(objectKind) ?? null;
  if (kind === "storage") return key === "monitors" ? "ceph" : kind;
  return kind === "other" ? (BY_NAME.find(([pattern]) => pattern.test(name))?.[1] ?? kind) : kind;
}
