import { withoutMark } from "#formats/reading/index.js";
import { entryOf, parseYaml, type YamlTree } from "#formats/yaml/index.js";
import { addTo, type HostId, type ServicePort, type Source, sha256Of, withOwnMark } from "#model/index.js";
import type { BalancerObject, UnreadPool } from "#model/pools/index.js";
import { reduceObject } from "./balancer-kinds.js";
import { listAt, textAt, toJson } from "./json-values.js";
import { isPort } from "./scan.js";

/** One document of a YAML file. */
interface Document {
  readonly text: string;
  /** The number of lines before it. */
  readonly above: number;
}

/** The documents of a YAML text. Joined, they are that text again. */
export function splitDocuments(text: string): readonly Document[] {
  let lines = 0;
  return text.split(/^(?=---)/m).map((document) => {
    const above = lines;
    lines += document.split("\n").length - 1;
    return { text: document, above };
  });
}

/** What one file says about load balancers. */
export interface BalancerManifest {
  readonly objects: readonly BalancerObject[];
  readonly unread: readonly UnreadPool[];
}

/** Most YAML in a repository is about something else, and is not parsed. */
const MAY_MATTER = /metallb|cilium\.io|BGPPeer|kube-?vip|svclb-|address-pools|AddressPool|LoadBalancer/;

/** Whether a document defines a pool, even as a template. */
export const HAS_POOL =
  /^"?kind"?: *["']?(?:(?:IP)?AddressPool|CiliumLoadBalancerIPPool)\b|^ +(?:address-pools|(?:cidr|range)-global):/m;

/** Reads a manifest, or the objects that `server` reported. `above` lines of the file precede the text. Never throws. */
export function readManifest(
  text: string,
  file: string,
  server: HostId | null = null,
  above = 0,
): BalancerManifest {
  const [objects, unread]: [BalancerObject[], UnreadPool[]] = [[], []];
  for (const document of splitDocuments(withoutMark(withOwnMark(text)))) {
    if (server === null && !MAY_MATTER.test(document.text)) continue;
    if (/^kind: CustomResourceDefinition/m.test(document.text)) continue;
    const { tree, problems } = parseYaml(document.text, file);
    const at = (line: number) => ({ file, line: above + document.above + line, column: 1 });
    const found = itemsOf(tree).flatMap((item) =>
      readObject(toJson(item), { server, source: at(item.source.line) }),
    );
    objects.push(...found);
    // All that a server reports is about load balancers.
    const mayHavePool = HAS_POOL.test(document.text) || (server !== null && isDamaged({ tree, problems }));
    if (found.length > 0 || !mayHavePool) continue;
    const why =
      tree === null
        ? "it is a template, or not valid YAML"
        : "it is not a Kubernetes object with a known `apiVersion` and a valid name";
    unread.push({ why, digest: sha256Of(document.text), source: at(problems[0]?.source.line ?? 1) });
  }
  return { objects, unread };
}

/** Whether a document has a mistake, or is only words, such as the message of a command. */
export function isDamaged({ tree, problems }: ReturnType<typeof parseYaml>): boolean {
  return tree === null ? problems.length > 0 : tree.kind !== "map" && textAt(toJson(tree)) !== "";
}

/** Where a text has such documents. */
export function findDamagedDocuments(text: string, file: string): readonly Source[] {
  return splitDocuments(withoutMark(text)).flatMap(({ text: document, above }) => {
    const parsed = parseYaml(document, file);
    return isDamaged(parsed) ? { file, line: above + (parsed.problems[0]?.source.line ?? 1), column: 1 } : [];
  });
}

/** The TCP and UDP ports that the Endpoints and EndpointSlices of a text give each address. Never throws. */
export function findEndpointPorts(text: string): ReadonlyMap<string, readonly ServicePort[]> {
  const found = new Map<string, ServicePort[]>();
  const objects = splitDocuments(withoutMark(text))
    .filter((document) => /^kind: *["']?Endpoint/m.test(document.text))
    .map((document) => toJson(parseYaml(document.text, "").tree));
  // An EndpointSlice is like one of the `subsets` of Endpoints.
  for (const subset of objects.flatMap((object) => [object, ...listAt(object, "subsets")])) {
    const addresses = [
      ...listAt(subset, "addresses").map((each) => textAt(each, "ip")),
      ...listAt(subset, "endpoints").flatMap((each) => listAt(each, "addresses").map((ip) => textAt(ip))),
    ];
    for (const port of listAt(subset, "ports")) {
      const [protocol, number] = [
        textAt(port, "protocol").toLowerCase() || "tcp",
        Number(textAt(port, "port")),
      ];
      if ((protocol !== "tcp" && protocol !== "udp") || !isPort(number)) continue;
      for (const address of addresses) addTo(found, address, { protocol, number });
    }
  }
  return found;
}

/** `kubectl get -o yaml` prints a list. */
function itemsOf(tree: YamlTree | null): readonly YamlTree[] {
  if (tree?.kind !== "map") return [];
  const items = entryOf(tree, "items")?.value;
  return items?.kind === "list" ? items.items : [tree];
}

const NAME = /^[a-z\d][a-z\d.-]*$/;

function readObject(
  object: unknown,
  origin: Pick<BalancerObject, "server" | "source">,
): readonly BalancerObject[] {
  const kept = reduceObject(object, (text) => toJson(parseYaml(text, origin.source.file).tree));
  const [name, namespace] = [textAt(object, "metadata", "name"), textAt(object, "metadata", "namespace")];
  if (kept === null || !NAME.test(name) || !NAME.test(namespace || name)) return [];
  return [
    {
      ...kept,
      ...origin,
      apiVersion: textAt(object, "apiVersion"),
      kind: textAt(object, "kind"),
      namespace,
      name,
    },
  ];
}
