import { withoutMark } from "#formats/reading/index.js";
import { groupBy, sha256Of, withOwnMark } from "#model/index.js";
import type { BalancerProgram, Balancers, UnreadPool } from "#model/pools/index.js";
import { HAS_POOL, readManifest, splitDocuments } from "./manifests.js";
import { findProgram, type KeyedLine, readKeyedLines, readValues } from "./pool-values.js";

/** What the files of a config directory say about load balancers. */
type ManifestTree = Required<Omit<Balancers, "pools" | "services" | "isCollected">>;

type Texts = readonly (readonly [file: string, text: string])[];

/** The lines that set each variable. */
type Definitions = ReadonlyMap<string, readonly KeyedLine[]>;

/** The name of a manifest, or of its template for Ansible, Salt, Puppet, Helm, helmfile, gomplate, Terraform or envsubst. */
export const MANIFEST_NAME =
  /\.(?:ya?ml(?:\.in)?|json|j2|jinja2?|erb|epp|(?:go)?tm?pl|tftpl|template|envsubst)$/;

/** `${NAME}` and `${NAME:=DEFAULT}` of Flux, `{{ name }}` of Ansible, and `{{ .Values.name }}` of Helm. */
const VARIABLE = /\$\{(\w+)(?::?[=-]([^}\n]{0,99}))?\}|\{\{ *(?:\.Values\.)?([\w.]+) *(?:\| *quote *)?\}\}/g;
const ADDRESSES = /^(?=.*[.:])[\da-f.:,/ -]+$/i;
const USES_BGP = /^kind: *\w*BGP|^ *(?:bgp_enable: *["']?true|bgpControlPlane:\s+enabled: *true)/m;

/** Reads the files together, because a variable is set in one and used in another. It is filled in if it has exactly one value. */
export function readManifestTree(files: ReadonlyMap<string, string>): ManifestTree {
  const texts: Texts = [...files].map(([file, text]) => [file, withoutMark(withOwnMark(text))]);
  const variables = findVariables(texts);
  const definitions = findDefinitions(texts, [...variables.keys()]);
  const read = texts.flatMap(([file, text]) =>
    splitDocuments(text).map((document) => {
      const manifest = MANIFEST_NAME.test(file) ? fillIn(document.text, definitions) : "";
      return { file, ...document, ...readManifest(manifest, file, null, document.above) };
    }),
  );
  const objects = read.flatMap((each) => each.objects);
  const known = JSON.stringify(objects.map(({ role, content }) => role !== "evidence" && content));
  const used = [...definitions.values()].flatMap((own) => {
    const value = onlyValue(own);
    return value !== null && known.includes(value) ? own : [];
  });
  const users = new Map(
    [...definitions].flatMap(([name, lines]) =>
      lines.map((line) => [placeOf(line), variables.get(name)] as const),
    ),
  );
  const defining = new Set([...definitions.values()].flat().map(({ source }) => source.file));
  const byDocument = read.map(({ file, text, above, objects: own }) =>
    own.length === 0 && (defining.has(file) || findProgram(text, file))
      ? readValues(without(readKeyedLines(text, file, above), used), (line) => users.get(placeOf(line)))
      : [],
  );
  const values = byDocument.flat();
  const lines = [...used, ...values.flatMap((each) => each.lines)];
  return {
    objects: [...objects, ...values.map(({ object }) => object)],
    unread: read.flatMap(({ text, unread }, index) =>
      byDocument[index]?.length && !/^kind:.*Pool/m.test(text) ? [] : unread,
    ),
    unreadVariables: [...definitions].flatMap(([name, own]) =>
      variables.get(name) ? without(own, lines).map((line) => describeUnread(name, line)) : [],
    ),
    valueLines: lines.map(({ source }) => source),
    hasBgp: read.some(({ text, objects: own }) => own.length === 0 && USES_BGP.test(text)),
  };
}

/** The variables of pools, each with its program, and those of the addresses that Services request. */
function findVariables(texts: Texts): ReadonlyMap<string, BalancerProgram | undefined> {
  const namesIn = (text: string): readonly string[] =>
    text.match(/(?<=\$\{|\.Values\.|\{\{ ?|\{% for \w{1,20} in )(?!(?:if|else|end|range|with)\b)\w[\w.]*/g) ??
    [];
  const documents = texts.flatMap(([, text]) => splitDocuments(text).map((document) => document.text));
  const requests = documents.flatMap((text) => text.match(/(?:loadBalancerIPs?|[/-]ips)"?:.*/gi) ?? []);
  return new Map([
    ...requests.flatMap(namesIn).map((name) => [name, undefined] as const),
    ...documents
      .filter((text) => HAS_POOL.test(text))
      .flatMap((text) =>
        namesIn(text.replace(/^ *(?:name|namespace|#|[\w-]*(?:peer|password|asn)).*/gm, "")).map(
          (name) => [name, findProgram(text)] as const,
        ),
      ),
  ]);
}

/** A variable is set at the top of a file, in a ConfigMap or Secret, or under a key that Flux, Helm or Ansible has for that. */
function findDefinitions(texts: Texts, names: readonly string[]): Definitions {
  const keys = names.map((name) => name.replace(/.*\./, ""));
  const found = texts
    .filter(([, text]) => keys.some((key) => text.includes(key)))
    .flatMap(([file, text]) => readKeyedLines(text, file))
    .flatMap((line) => {
      const path = `${line.path}.`.replace(
        /^.*\b(?:data|stringData|substitute|literals|vars|values\w*)\./,
        "",
      );
      return names.filter((name) => path.startsWith(`${name}.`)).map((name) => ({ name, line }));
    });
  return new Map(
    [...groupBy(found, ({ name }) => name)].map(([name, own]) => [name, own.map(({ line }) => line)]),
  );
}

function fillIn(text: string, definitions: Definitions): string {
  return text.replace(
    VARIABLE,
    (written, flux, fallback, other) => onlyValue(definitions.get(flux ?? other) ?? [], fallback) ?? written,
  );
}

/** null unless it consists of addresses, so that no secret is ever filled in. */
function onlyValue(lines: readonly KeyedLine[], fallback = ""): string | null {
  const [value = fallback, second] = new Set(lines.map((line) => line.value));
  return second === undefined && ADDRESSES.test(value) ? value : null;
}

function placeOf({ source }: KeyedLine): string {
  return `${source.file}:${source.line}`;
}

function without(lines: readonly KeyedLine[], others: readonly KeyedLine[]): readonly KeyedLine[] {
  const places = new Set(others.map(placeOf));
  return lines.filter((line) => !places.has(placeOf(line)));
}

function describeUnread(name: string, { path, value, source }: KeyedLine): UnreadPool {
  const why = `its variable \`${name}\` is encrypted, has several values, or is not an address`;
  return { why, digest: sha256Of(`${source.file} ${path} ${value}`), source };
}
