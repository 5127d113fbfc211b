import {
  ADDRESS_ANNOTATIONS,
  KUBE_VIP_KEY,
  KUBE_VIP_VARIABLES,
  PEER_KEYS,
  POOL_ANNOTATIONS,
} from "#formats/pins/index.js";
import { CUSTOM_RESOURCES } from "#model/software/index.js";

const NEWLINE = '{"\\n"}';

/** A JSONPath template that prints a manifest for each item. kubectl prints maps and lists as JSON, which is YAML too. */
export function manifests(filter: string, ...lines: readonly string[]): string {
  const head = [
    "---",
    "apiVersion: {.apiVersion}",
    "kind: {.kind}",
    "metadata:",
    '  name: "{.metadata.name}"',
    '  namespace: "{.metadata.namespace}"',
  ];
  return `'jsonpath={range .items[${filter}]}${[...head, ...lines].join(NEWLINE)}${NEWLINE}{end}'`;
}

const SERVICES = manifests(
  '?(@.spec.type=="LoadBalancer")',
  "  annotations:",
  ...[...ADDRESS_ANNOTATIONS, ...POOL_ANNOTATIONS].map(
    (key) => `    ${key}: "{.metadata.annotations.${key.replaceAll(".", "\\.")}}"`,
  ),
  ...["spec:", "  type: LoadBalancer", '  loadBalancerIP: "{.spec.loadBalancerIP}"'],
  '  loadBalancerClass: "{.spec.loadBalancerClass}"',
  ...["status:", "  loadBalancer: {.status.loadBalancer}"],
);

const SLICES = `'jsonpath={range .items[*]}{"\\x01"} {.metadata.namespace}/{.metadata.labels.kubernetes\\.io/service-name} {.endpoints[*].conditions.ready}${NEWLINE}{end}'`;
/** A speaker that takes over can change only the label of the former one's ServiceL2Status (layer2_status_controller.go). */
const SPEAKERS = `'jsonpath={range .items[*]}{"\\x02"} {.status.serviceNamespace}/{.status.serviceName} {.metadata.labels.metallb\\.io/node} {.status.interfaces[*].name}${NEWLINE}{end}'`;
/** Adds what those two lists say to each Service that follows them. */
const WITH_REPORTS = `
/^\\001/ { hasSlices = 1; if (/ true/) ready[$2] = 1; next }
/^\\002/ { hasSpeakers = 1; key = $2; $1 = $2 = ""; speakers[key] = speakers[key] "\\"" $0 "\\","; next }
{ print }
/^  name(space)?: "/ { split($0, quoted, "\\""); key = /^  name:/ ? quoted[2] : quoted[2] "/" key }
/^  loadBalancer:/ && hasSlices {
  print "reported:\\n  ready: " (key in ready ? "true" : "false")
  if (hasSpeakers) print "  speakers: [" speakers[key] "]"
}`;

const LABELS = "  labels: {.metadata.labels}";

/** A password is never asked for. */
const SESSIONS = manifests(
  "*",
  LABELS,
  "spec:",
  ...PEER_KEYS.texts.map((key) => `  ${key}: "{.spec.${key}}"`),
  ...PEER_KEYS.others.map((key) => `  ${key}: {.spec.${key}}`),
);

/** The start of a manifest in a Go template. */
export const GO_HEAD =
  '{{printf "---\\nmetadata: {name: %q, namespace: %q}\\napiVersion: %s\\nkind: %s\\n" .metadata.name .metadata.namespace .apiVersion .kind}}';
const VARIABLES = `{{range .env}}{{if and .value (eq .name "${KUBE_VIP_VARIABLES.join('" "')}")}}{{printf "{name: %s, value: %q}," .name .value}}{{end}}{{end}}`;
const WORKLOADS = `{{range .items}}${GO_HEAD}spec: {containers: [{env: [{{range (or .spec.template .).spec.containers}}${VARIABLES}{{end}}]}]}{{"\\n"}}{{end}}`;
const OF_BALANCERS = `/^---$/ { next } /^metadata:/ { if (kept = /name: "(svclb-|[^"]*kube-?vip)/) print "---" } kept`;

const CONFIG_MAPS = `{{range .items}}{{printf "\\x01 %q %q\\n" .metadata.name .metadata.namespace}}{{range $key, $text := .data}}{{if eq $key "config"}}{{$text}}{{"\\n"}}{{else}}{{printf "\\x02%s: %.4000q\\n" $key $text}}{{end}}{{end}}{{end}}`;
/** MetalLB's `config` also has the passwords of its peers, which stay on the host. */
const OF_POOLS = `
function put(line) { printf "%s%s\\n", head, line; head = "" }
/^failed$/ { print }
/^\\001/ { name = $2; head = "---\\napiVersion: v1\\nkind: ConfigMap\\nmetadata: {name: " $2 ", namespace: " $3 "}\\ndata:\\n" }
/^\\002/ && name ~ /kube-?vip/ && substr($0, 2) ~ /${KUBE_VIP_KEY}/ { put("  " substr($0, 2)) }
/^[^-# \\r]/ { if (inside = /^address-pools:/) put("  config: |") }
inside && !/^ *#/ { put("    " $0) }`;

function resources(role: string): string {
  return CUSTOM_RESOURCES.flatMap(({ name, balancer }) => (balancer === role ? name : [])).join(" ");
}

/**
 * The part of the cluster's script that prints its load balancer objects as manifests, each line after the word `pools`. It needs `ask`
 * and `among`.
 */
export const PRINT_POOLS = `
list() { [ -z "$1" ] || ask --cache-dir=/dev/null get "$@" || printf '\\nfailed\\n'; }
report() { list "$1" -A -o "$2" | grep -v '^failed$' | grep .; }
{
  list "$(among ${resources("setting")})" -A -o ${manifests("*", LABELS, "spec: {.spec}")}
  list "$(among ${resources("peer")} ${resources("evidence")})" -A -o ${SESSIONS} | grep -vE ': ("")?$'
  {
    report endpointslices ${SLICES}
    report "$(among servicel2statuses.metallb.io)" ${SPEAKERS}
    list services -A -o ${SERVICES} | grep -v ': ""$'
  } | awk '${WITH_REPORTS}'
  for each in 'daemonsets -A' 'pods -n kube-system'; do list $each -o 'go-template=${WORKLOADS}'; done |
    awk '${OF_BALANCERS} || /^failed$/'
  list configmaps -A -o 'go-template=${CONFIG_MAPS}' | awk '${OF_POOLS}'
  echo
} | sed -e 's/^/pools /' -e 's/^pools failed$/unread failed address pools/'
`;

/** The manifests in the output of that script; null unless all were read. */
export function parsePools(stdout: string): string | null {
  return parsePrefixed(stdout, "pools ", "unread failed address pools");
}

/** The lines with a prefix, without it; null if there are none, or the output is cut off or has the line `failure`. */
export function parsePrefixed(stdout: string, prefix: string, failure: string): string | null {
  const lines = stdout.trimEnd().split("\n");
  const own = lines.flatMap((line) => (line.startsWith(prefix) ? line.slice(prefix.length) : []));
  const isWhole = own.length > 0 && lines.at(-1) === "end" && !lines.includes(failure);
  return isWhole ? own.join("\n") : null;
}
