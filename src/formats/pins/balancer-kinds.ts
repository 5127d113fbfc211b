import { sha256Of } from "#model/index.js";
import type { BalancerObject, BalancerProgram } from "#model/pools/index.js";
import { CUSTOM_RESOURCES } from "#model/software/index.js";
import { fieldsAt, hasFields, listAt, textAt, valueAt } from "./json-values.js";

/** The name of the file in a server's snapshot directory that has its cluster's load balancer objects. */
export const POOLS_FILE = "pools.yaml";

/** The annotations by which a Service asks for addresses, besides `spec.loadBalancerIP`. */
export const ADDRESS_ANNOTATIONS = [
  ...["metallb.io/loadBalancerIPs", "metallb.universe.tf/loadBalancerIPs", "kube-vip.io/loadbalancerIPs"],
  ...["lbipam.cilium.io/ips", "io.cilium/lb-ipam-ips"],
];

/** Those by which it asks for a pool. */
export const POOL_ANNOTATIONS = ["metallb.io/address-pool", "metallb.universe.tf/address-pool"];

/** The variables that say what kube-vip announces, and how. */
export const KUBE_VIP_VARIABLES = [
  ...["address", "vip_address", "svc_enable", "vip_arp", "bgp_enable", "vip_routingtable"],
  ...["lb_class_only", "lb_class_name"],
];

/** The keys of MetalLB's BGPPeer (api/v1beta2), other than `password`: those with a text, and the rest. */
export const PEER_KEYS = {
  texts: [
    ...["peerAddress", "sourceAddress", "interface", "routerID", "dynamicASN", "vrf", "bfdProfile"],
    ...["holdTime", "keepaliveTime", "connectTime"],
  ],
  others: [
    ...["myASN", "peerASN", "localASN", "peerPort", "nodeSelectors", "passwordSecret", "ebgpMultiHop"],
    ...["enableGracefulRestart", "disableMP", "dualStackAddressFamily"],
  ],
} as const;

/** What is kept of an object. */
type KeptPart = Pick<BalancerObject, "role" | "program" | "content" | "withheld" | "reported">;

/** The part of an object that concerns load balancers, or null. `parse` reads the YAML in a ConfigMap. */
export function reduceObject(object: unknown, parse: (text: string) => unknown): KeptPart | null {
  const kind = textAt(object, "kind");
  if (kind === "ConfigMap") return reduceConfigMap(object, parse);
  if (kind === "Service") return reduceService(object);
  if (kind === "DaemonSet" || kind === "Pod") return reduceWorkload(object);
  const [group = ""] = textAt(object, "apiVersion").split("/");
  const role = CUSTOM_RESOURCES.find(
    (each) => each.kind === kind && each.name.endsWith(`.${group}`),
  )?.balancer;
  if (role === undefined) return null;
  const metadata = { labels: fieldsAt(object, "metadata", "labels") };
  const [program, spec] = [PROGRAMS.get(group) ?? null, fieldsAt(object, "spec")];
  if (role === "setting") return { role, program, content: { metadata, spec } };
  if (role === "evidence") return { role, program, content: {}, ...withhold(spec, []) };
  const keys = [...PEER_KEYS.texts, ...PEER_KEYS.others];
  return { role: "setting", program, content: { metadata, spec: pick(spec, keys) }, ...withhold(spec, keys) };
}

/** The digest of all but the kept keys. It does not depend on their order. */
function withhold(value: unknown, kept: readonly string[]): Pick<KeptPart, "withheld"> {
  const rest = pick(
    value,
    Object.keys(fieldsAt(value)).filter((key) => !kept.includes(key)),
  );
  const text = JSON.stringify(rest, (_, each) =>
    hasFields(each)
      ? Object.fromEntries(
          Object.keys(each)
            .sort()
            .map((key) => [key, each[key]]),
        )
      : each,
  );
  return text === "{}" ? {} : { withheld: sha256Of(text) };
}

const PROGRAMS: ReadonlyMap<string, BalancerProgram> = new Map([
  ["metallb.io", "MetalLB"],
  ["cilium.io", "Cilium"],
]);

function reduceConfigMap(object: unknown, parse: (text: string) => unknown): KeptPart | null {
  const config = textAt(object, "data", "config");
  if (/^address-pools:/m.test(config)) {
    const [parsed, keys] = [parse(config), ["address-pools"]];
    return {
      role: "legacy-config",
      program: "MetalLB",
      content: pick(parsed, keys),
      ...withhold(parsed, keys),
    };
  }
  if (!/kube-?vip/.test(textAt(object, "metadata", "name"))) return null;
  const keys = Object.keys(fieldsAt(object, "data")).filter((key) => new RegExp(KUBE_VIP_KEY).test(key));
  return { role: "setting", program: "kube-vip", content: { data: pick(valueAt(object, "data"), keys) } };
}

/** The keys of the ConfigMap of kube-vip's cloud provider; pkg/provider/loadBalancer.go. */
export const KUBE_VIP_KEY = "^(cidr|range|allow-share|interface|search|skip)-";

function reduceService(object: unknown): KeptPart | null {
  if (textAt(object, "spec", "type") !== "LoadBalancer") return null;
  const content = {
    metadata: {
      annotations: pick(valueAt(object, "metadata", "annotations"), [
        ...ADDRESS_ANNOTATIONS,
        ...POOL_ANNOTATIONS,
      ]),
    },
    spec: pick(valueAt(object, "spec"), ["loadBalancerIP", "loadBalancerClass"]),
    status: pick(valueAt(object, "status"), ["loadBalancer"]),
  };
  return { role: "service", program: null, content, ...readReport(valueAt(object, "reported")) };
}

/** `collect` adds this key to a Service. */
function readReport(report: unknown): Pick<KeptPart, "reported"> {
  if (!hasFields(report)) return {};
  const speakers = listAt(report, "speakers").map((each) => {
    const [node = "", ...interfaces] = textAt(each).trim().split(/ +/);
    return { node, interfaces };
  });
  const isReady = textAt(report, "ready") === "true";
  return { reported: { isReady, ...("speakers" in report && { speakers }) } };
}

/** ServiceLB runs one DaemonSet for each Service. */
function reduceWorkload(object: unknown): KeptPart | null {
  const name = textAt(object, "metadata", "name");
  if (name.startsWith("svclb-")) return { role: "evidence", program: "ServiceLB", content: {} };
  if (!/kube-?vip/.test(name)) return null;
  const variables = listAt(valueAt(object, "spec", "template") ?? object, "spec", "containers")
    .flatMap((container) => listAt(container, "env"))
    .map((variable) => [textAt(variable, "name"), textAt(variable, "value")]);
  return {
    role: "evidence",
    program: "kube-vip",
    content: pick(Object.fromEntries(variables), KUBE_VIP_VARIABLES),
  };
}

function pick(value: unknown, keys: readonly string[]): BalancerObject["content"] {
  return Object.fromEntries(
    Object.entries(fieldsAt(value)).filter(([key, each]) => keys.includes(key) && each),
  );
}
