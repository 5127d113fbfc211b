import { POD_NETWORK_OBJECTS } from "#formats/pins/index.js";
import { GO_HEAD, manifests, parsePrefixed } from "./pools-script.js";

const { configMaps, keys, daemonSet, variables, fields } = POD_NETWORK_OBJECTS;

const RESOURCES = [
  "installations.operator.tigera.io",
  ...["ippools", "felixconfigurations", "bgpconfigurations", "bgppeers"].map(
    (name) => `${name}.crd.projectcalico.org`,
  ),
];

function anyOf(words: readonly string[]): string {
  return `"${words.join('" "')}"`;
}

const SPECS = manifests("*", "spec:", ...fields.map((key) => `  ${key}: {.spec.${key}}`));
const KEYS = `{{range $key, $text := .data}}{{if eq $key ${anyOf(keys)}}}{{printf "%s: %q," $key $text}}{{end}}{{end}}`;
const CONFIG_MAPS = `{{range .items}}{{if eq .metadata.name ${anyOf(configMaps)}}}${GO_HEAD}data: { ${KEYS} }{{"\\n"}}{{end}}{{end}}`;
const VALUE = `{{with or .value (and .valueFrom .valueFrom.fieldRef .valueFrom.fieldRef.fieldPath)}}{{printf "%q" .}}{{else}}""{{end}}`;
const VARIABLES = `{{range .env}}{{if eq .name ${anyOf(variables)}}}{name: {{.name}}, value: ${VALUE} },{{end}}{{end}}`;
const DAEMON_SETS = `{{range .items}}${GO_HEAD}spec: {template: {spec: {containers: [{env: [{{range .spec.template.spec.containers}}${VARIABLES}{{end}}]}]} } }{{"\\n"}}{{end}}`;
const IMAGES = `{{range .items}}${GO_HEAD}spec: {template: {spec: {containers: [{{range .spec.template.spec.containers}}{image: {{printf "%q" .image}} },{{end}}]} } }{{"\\n"}}{{end}}`;

const UNREAD = "unread failed pod network settings";

/**
 * The part of the cluster's script that prints the settings of Calico, Canal and Cilium as manifests, each line after the word `cni`.
 * It needs `list` and `among`, and makes no call in a cluster without their resources.
 */
export const PRINT_POD_NETWORK = `
of_calico=$(among ${RESOURCES.join(" ")})
of_cilium=$(among ciliumnodes.cilium.io)
[ -z "$of_calico$of_cilium" ] || {
  list "$of_calico" -o ${SPECS} | grep -vE ': ("")?$'
  list configmaps -A -o 'go-template=${CONFIG_MAPS}'
  list "\${of_calico:+daemonsets}" -A --field-selector metadata.name=${daemonSet} -o 'go-template=${DAEMON_SETS}'
  list "\${of_cilium:+daemonsets}" -A --field-selector metadata.name=cilium -o 'go-template=${IMAGES}'
  echo
} | sed -e 's/^/cni /' -e 's/^cni failed$/${UNREAD}/'
`;

/** The manifests in the output of that script; null unless there are some and all were read. */
export function parsePodNetwork(stdout: string): string | null {
  return parsePrefixed(stdout, "cni ", UNREAD);
}
