import { withoutMark } from "#formats/reading/index.js";
import { parseYaml } from "#formats/yaml/index.js";
import { withOwnMark } from "#model/index.js";
import { fieldsAt, hasFields, listAt, textAt, toJson, valueAt } from "./json-values.js";
import { isDamaged, splitDocuments } from "./manifests.js";

/** The name of the file in a server's snapshot directory that has the objects of its cluster's pod network. */
export const POD_NETWORK_FILE = "pod-network.yaml";

/** The value of a setting that is a template, or that files disagree on. */
export const UNREAD = "?";

type Program = "Calico" | "Canal" | "Cilium";

/** Settings by their names in the program's ConfigMap, DaemonSet or objects. An empty one is not set. */
type Values = Readonly<Record<string, string>>;

/** What one object or one chart's values say about a pod network. */
export interface PodNetworkSettings {
  readonly program: Program;
  readonly file: string;
  readonly values: Values;
  /** The line of the document, or of its mistake. */
  readonly line: number;
}

/** The key that stands for all settings of a document that cannot be parsed. */
export const ALL_SETTINGS = "*";

/** The keys of `cilium-config`, each with its place in the chart's values; install/kubernetes/cilium/templates/cilium-configmap.yaml. */
const CILIUM_KEYS: Values = {
  "routing-mode": "routingMode",
  "tunnel-protocol": "tunnelProtocol",
  tunnel: "tunnel",
  "tunnel-port": "tunnelPort",
  "auto-direct-node-routes": "autoDirectNodeRoutes",
  "direct-routing-skip-unreachable": "directRoutingSkipUnreachable",
  "enable-health-checking": "healthChecking",
  "cni-chaining-mode": "cni.chainingMode",
  "enable-host-firewall": "hostFirewall.enabled",
  devices: "devices",
  mtu: "MTU",
};

/** All that is read of a cluster. Nothing else leaves the server. */
export const POD_NETWORK_OBJECTS = {
  configMaps: ["cilium-config", "calico-config", "canal-config", "rke2-canal-config"],
  keys: [
    ...Object.keys(CILIUM_KEYS),
    ...["enable-wireguard", "enable-ipsec", "calico_backend", "typha_service_name", "veth_mtu"],
  ],
  daemonSet: "calico-node",
  variables: [
    ...["IP", "IP_AUTODETECTION_METHOD", "CALICO_NETWORKING_BACKEND", "FELIX_EXTERNALNODESCIDRLIST"],
    ...["CALICO_IPV4POOL_IPIP", "CALICO_IPV4POOL_VXLAN", "FELIX_VXLANPORT", "FELIX_WIREGUARDENABLED"],
  ],
  fields: [
    ...["cidr", "ipipMode", "vxlanMode", "calicoNetwork", "nodeToNodeMeshEnabled", "listenPort"],
    ...[
      "vxlanPort",
      "wireguardEnabled",
      "wireguardListeningPort",
      "externalNodesList",
      "ipipMTU",
      "vxlanMTU",
    ],
  ],
} as const;

const MAY_MATTER = /cilium|calico|canal|tigera/i;

/** Reads a manifest, a Helm release or a file of Helm values. Never throws. */
export function readPodNetworkSettings(text: string, file: string): readonly PodNetworkSettings[] {
  if (!MAY_MATTER.test(file) && !MAY_MATTER.test(text)) return [];
  return splitDocuments(withoutMark(withOwnMark(text))).flatMap(({ text: document, above }) => {
    if (/^kind: (?:CustomResourceDefinition|ClusterRole|Secret)/m.test(document)) return [];
    if (!MAY_MATTER.test(file) && !MAY_MATTER.test(document)) return [];
    const { tree, problems } = parseYaml(document, file);
    const object = toJson(tree);
    const items = valueAt(object, "items") === null ? [object] : listAt(object, "items");
    const found = isDamaged({ tree, problems })
      ? guessDamaged(document, file)
      : items.flatMap((item) => readObject(item, file));
    const line = above + (problems[0]?.source.line ?? 1);
    return found.map(([program, values]) => ({ program, file, values, line }));
  });
}

/** The objects and charts that `readObject` reads. */
const HAS_SETTINGS =
  /\b(?:name|chart): *["']?(?:\S*\/)?(?:rke2-)?(?:(?:cilium|calico|canal)(?:-config|-node)?|tigera-operator)["']?\s*$|\bkind: *(?:IPPool|Installation|(?:Felix|BGP)Configuration)\b/m;

/** Of a document that cannot be parsed, only whether it would have settings, and whose. */
function guessDamaged(document: string, file: string): Found {
  const keys: readonly string[] = document.match(/(?<=^[ \t]*)\w+(?=:)/gm) ?? [];
  const isValues =
    !keys.includes("kind") && (/values[^/]*$/.test(file) || keys.some((key) => CHART_KEYS.test(key)));
  const name = HAS_SETTINGS.test(document) ? document : isValues ? file : "";
  return readDamaged(name, /routingMode|tunnel/.test(document));
}

function readDamaged(name: string, mayStateTunnel: boolean): Found {
  const all = { [ALL_SETTINGS]: UNREAD };
  if (/cilium/.test(name)) return [["Cilium", mayStateTunnel ? { ...all, "routing-mode": UNREAD } : all]];
  if (/canal/.test(name)) return [["Canal", all]];
  return /calico|tigera/.test(name) ? [["Calico", all]] : [];
}

type Found = readonly (readonly [Program, Values])[];

/** The YAML in a string; `UNREAD` if it has a mistake. */
function parse(text: string): unknown {
  const { tree, problems } = parseYaml(text, "");
  return tree === null && problems.length > 0 ? UNREAD : toJson(tree);
}

function readObject(object: unknown, file: string): Found {
  const [kind, name] = [textAt(object, "kind"), textAt(object, "metadata", "name")];
  if (kind === "ConfigMap") return readConfigMap(name, fieldsAt(object, "data"));
  if (kind === "DaemonSet" && name === "cilium")
    return resizesPods(object) ? [["Cilium", { "resizes-pods": "true" }]] : [];
  if (kind === "DaemonSet")
    return name === POD_NETWORK_OBJECTS.daemonSet ? [["Calico", readVariables(object)]] : [];
  if (/projectcalico\.org|tigera\.io/.test(textAt(object, "apiVersion")))
    return [["Calico", readCalicoObject(kind, name, fieldsAt(object, "spec"))]];
  return listReleases(object, file).flatMap(([chart, values]) => readRelease(chart, values));
}

/** A value as text, and a list as its items with spaces between them. */
function settingAt(object: unknown, ...keys: readonly string[]): string {
  const text = listAt(object, ...keys)
    .map((item) => textAt(item))
    .join(" ");
  return /\$\{|\{\{|<%|ENC\[/.test(text) ? UNREAD : text;
}

function pick(object: unknown, keys: readonly string[]): Values {
  return Object.fromEntries(keys.map((key) => [key, settingAt(object, key)]));
}

function readConfigMap(name: string, content: unknown): Found {
  if (!POD_NETWORK_OBJECTS.configMaps.some((each) => each === name)) return [];
  const values = pick(content, POD_NETWORK_OBJECTS.keys);
  if (name === "cilium-config") return [["Cilium", values]];
  if (name === "calico-config") return [["Calico", values]];
  const backend = valueAt(parse(textAt(content, "net-conf.json")), "Backend");
  const port = settingAt(backend, "Port") || settingAt(backend, "ListenPort");
  return [["Canal", { ...values, backend: settingAt(backend, "Type"), port }]];
}

/** Whether the tag of the agent's image is that of release 1.17 or later. */
function resizesPods(daemonSet: unknown): boolean {
  return listAt(daemonSet, "spec", "template", "spec", "containers").some((container) =>
    /cilium[\w-]*:v?1\.(?:1[7-9]|[2-9]\d)\./.test(textAt(container, "image")),
  );
}

function readVariables(daemonSet: unknown): Values {
  const variables = listAt(daemonSet, "spec", "template", "spec", "containers")
    .flatMap((container) => listAt(container, "env"))
    .map((each) => [
      textAt(each, "name"),
      valueAt(each, "value") ?? valueAt(each, "valueFrom", "fieldRef", "fieldPath"),
    ]);
  return pick(Object.fromEntries(variables), POD_NETWORK_OBJECTS.variables);
}

/** Objects with another name than `default` are for single nodes. */
function readCalicoObject(kind: string, name: string, spec: unknown): Values {
  if (kind === "IPPool")
    return textAt(spec, "cidr").includes(":") ? {} : { [`pool ${name}`]: encapsulationOf(spec) };
  if (kind === "BGPPeer") return { hasPeers: "true" };
  if (kind === "Installation") return readInstallation(spec, true);
  const isGlobal = name === "default" && (kind === "FelixConfiguration" || kind === "BGPConfiguration");
  return isGlobal ? pick(spec, POD_NETWORK_OBJECTS.fields) : {};
}

/** In the operator's words, such as `VXLANCrossSubnet`. */
export function encapsulationOf(pool: unknown): string {
  const [ipip, vxlan] = [settingAt(pool, "ipipMode"), settingAt(pool, "vxlanMode")];
  if (ipip === UNREAD || vxlan === UNREAD) return UNREAD;
  const isOff = (mode: string): boolean => /^(?:never|off|false|)$/i.test(mode);
  const [tunnel, mode] = isOff(vxlan) ? ["IPIP", ipip] : ["VXLAN", vxlan];
  return isOff(mode) ? "None" : tunnel + (/cross/i.test(mode) ? "CrossSubnet" : "");
}

const DETECTIONS = {
  interface: "interface",
  skipInterface: "skip-interface",
  canReach: "can-reach",
  cidrs: "cidr",
};

/** The operator's defaults are IPIP and the first address found; tigera/operator, fillDefaults. RKE2's chart has others. */
function readInstallation(spec: unknown, hasDefaults: boolean): Values {
  const network = fieldsAt(spec, "calicoNetwork");
  const pools = listAt(network, "ipPools").filter((pool) => !textAt(pool, "cidr").includes(":"));
  const auto = fieldsAt(network, "nodeAddressAutodetectionV4");
  const stated = Object.entries(DETECTIONS).flatMap(([key, method]) => {
    const value = settingAt(auto, key).replaceAll(" ", ",");
    return value === "" ? [] : [value === UNREAD ? UNREAD : `${method}=${value}`];
  });
  return {
    operator: hasDefaults ? "usual" : "rke2",
    initial: pools.map((pool) => settingAt(pool, "encapsulation") || "IPIP").join(" "),
    detection: valueAt(auto, "kubernetes") === null ? (stated[0] ?? "") : "kubernetes-internal-ip",
    bgp: settingAt(network, "bgp"),
    veth_mtu: settingAt(network, "mtu"),
  };
}

type Release = readonly [chart: string, values: unknown];

/** The charts of Flux, of k3s and RKE2, of Argo CD and of kustomize, and a file of values in a directory that is named after one. */
function listReleases(object: unknown, file: string): readonly Release[] {
  const [kind, spec] = [textAt(object, "kind"), fieldsAt(object, "spec")];
  const name = textAt(object, "metadata", "name");
  if (kind === "HelmRelease")
    return [[textAt(spec, "chart", "spec", "chart") || name, valueAt(spec, "values")]];
  if (kind === "HelmChart" || kind === "HelmChartConfig")
    return [[textAt(spec, "chart") || name, parse(textAt(spec, "valuesContent"))]];
  if (kind === "Application")
    return [...listAt(spec, "source"), ...listAt(spec, "sources")].map((source) => [
      textAt(source, "chart"),
      valueAt(source, "helm", "valuesObject") ?? parse(textAt(source, "helm", "values")),
    ]);
  const charts = listAt(object, "helmCharts");
  if (charts.length > 0)
    return charts.map((chart) => [textAt(chart, "name"), valueAt(chart, "valuesInline")]);
  const [chart] = /(?:rke2-)?(?:cilium|calico|canal)|tigera-operator/.exec(file) ?? [];
  const values = valueAt(object, chart ?? "") ?? object;
  const isOfChart = Object.keys(fieldsAt(values)).some((key) => CHART_KEYS.test(key));
  return chart !== undefined && kind === "" && isOfChart ? [[chart, values]] : [];
}

const CHART_KEYS =
  /^(?:routingMode|tunnel\w*|autoDirectNodeRoutes|devices|MTU|encryption|ipam|kubeProxyReplacement|k8sServiceHost|hubble|installation|flannel|calico)$/;

/** A release without values says nothing, since they may be anywhere. */
function readRelease(chart: string, values: unknown): Found {
  if (values === UNREAD)
    return readDamaged(/(?:cilium|calico|canal|tigera-operator)$/.exec(chart)?.[0] ?? "", false);
  if (!hasFields(values)) return [];
  if (/(?:^|[/-])cilium$/.test(chart)) return [["Cilium", readCiliumValues(values)]];
  // RKE2 has its own key for Felix; rancher/rke2-charts, packages/rke2-calico, values.yaml.patch.
  const isRke2 = chart === "rke2-calico";
  if (isRke2 || (/(?:tigera-operator|calico)$/.test(chart) && hasFields(valueAt(values, "installation")))) {
    const felix = valueAt(values, "felixConfiguration") ?? valueAt(values, "defaultFelixConfiguration");
    const installation = readInstallation(valueAt(values, "installation"), !isRke2);
    return [["Calico", { ...pick(felix, POD_NETWORK_OBJECTS.fields), ...installation }]];
  }
  if (!chart.endsWith("canal")) return [];
  const backend = settingAt(values, "flannel", "backend") || "vxlan";
  const port = settingAt(values, "flannel", "backendPort");
  return [["Canal", { backend, port, veth_mtu: settingAt(values, "calico", "vethuMTU") }]];
}

function readCiliumValues(values: unknown): Values {
  const own = Object.entries(CILIUM_KEYS).map(([key, path]) => [key, settingAt(values, ...path.split("."))]);
  const cipher = settingAt(values, "encryption", "type") || "ipsec";
  return { ...Object.fromEntries(own), [`enable-${cipher}`]: settingAt(values, "encryption", "enabled") };
}
