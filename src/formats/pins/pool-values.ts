import { grouped, type Source, sha256Of } from "#model/index.js";
import { parseIpCidr } from "#model/ip/index.js";
import type { BalancerObject, BalancerProgram } from "#model/pools/index.js";

/** A line of YAML, of a template or of a script, without its comment. */
export interface KeyedLine {
  readonly text: string;
  readonly source: Source;
  /** The keys that it is indented under, and its own, joined by dots. */
  readonly path: string;
  /** What follows its own key, without quotes. */
  readonly value: string;
  /** The line that starts the list or value which it belongs to. */
  readonly start: number;
}

const MAX_LINE_LENGTH = 1000;
const MAX_DEPTH = 20;
const KEY = /(?<![\w./-])([a-z][\w./-]*)["']? *(?::(?=[\s"[]|$)|=)/gi;

/** Goes by indentation alone, so it also sees into templates and into YAML within strings. */
export function readKeyedLines(whole: string, file: string, above = 0): readonly KeyedLine[] {
  let open: readonly { readonly key: string; readonly indent: number; readonly line: number }[] = [];
  let named = "";
  return whole.split("\n").flatMap((raw, index) => {
    const text = raw
      .slice(0, MAX_LINE_LENGTH)
      .replace(/(?:^|\s)#.*/s, "")
      .trimEnd();
    if (text === "") return [];
    const [indent, line] = [text.search(/[^\s-]/), above + index + 1];
    const own = [...text.replace(/\d+\.\d+\.\d.*/, "").matchAll(KEY)];
    // A JSON patch and a Helm parameter have their key on the line before.
    const keys = own.map(([, key = ""]) => ({ key: key === "value" ? named : key, indent, line }));
    open = [...open.filter((each) => each.indent < indent), ...keys].slice(-MAX_DEPTH);
    const last = own.at(-1);
    const value = text
      .slice(last === undefined ? indent : last.index + last[0].length)
      .replace(/["']/g, "")
      .trim();
    named = value.replaceAll(".", "/");
    const start = (open.findLast(({ key }) => key === "blocks") ?? open.at(-1))?.line ?? line;
    return {
      text,
      value,
      start,
      path: open.map(({ key }) => key).join("."),
      source: { file, line, column: 1 },
    };
  });
}

const PROGRAMS: readonly (readonly [BalancerProgram, RegExp])[] = [
  ["MetalLB", /metal.?lb|IPAddressPool|address-pools/i],
  ["kube-vip", /kube.?vip|(?:cidr|range)-global/i],
  ["Cilium", /cilium/i],
];

/** The first load balancer that one of these texts names. */
export function findProgram(...texts: readonly string[]): BalancerProgram | undefined {
  return texts.flatMap((text) => PROGRAMS.filter(([, name]) => name.test(text)))[0]?.[0];
}

const IP = String.raw`(?:\d{1,3}(?:\.\d{1,3}){3}|[\da-fA-F]{4}(?::[\da-fA-F]{0,4}){2,7})`;
const RANGE = new RegExp(String.raw`(?<![\w.])${IP}(?: *- *${IP}|/\d{1,3})`, "g");
const BLOCK = new RegExp(String.raw`start\W{1,9}(${IP})(?:\W+stop\W{1,9}(${IP}))?`, "g");

/**
 * The pools in a document that is no pool's manifest: Helm values, a kustomize patch, variables. Charts name their keys freely, so a
 * range counts if its key is about addresses and its place is about a load balancer. `usedBy` knows the variables of pools' templates.
 */
export function readValues(
  lines: readonly KeyedLine[],
  usedBy: (line: KeyedLine) => BalancerProgram | undefined,
): readonly { readonly object: BalancerObject; readonly lines: readonly KeyedLine[] }[] {
  const [whole, file = ""] = [lines.map(({ text }) => text).join("\n"), lines[0]?.source.file];
  const ofDocument = findProgram(whole, file);
  const scope = {
    isOwn: /metal.?lb|kube.?vip/i.test(file) || /(?:name|chart): \S{0,60}(?:metallb|kube-vip)/.test(whole),
    hasKind: /IPAddressPool|CiliumLoadBalancerIPPool/.test(whole),
  };
  // From a whole subnet, a template is more likely to compute its pool.
  const isVariable = (line: KeyedLine): boolean =>
    usedBy(line) !== undefined &&
    (parseIpCidr(line.value)?.length ?? 128) > (line.value.includes(":") ? 64 : 24);
  const own = new Set(lines.filter((line) => isVariable(line) || isOfPool(line.path, scope)));
  const options = lines
    .filter((line) => own.has(line) || /address.?pool|advertisement|autoAssign/i.test(line.path))
    .flatMap(({ text }) => (new RegExp(IP).test(text) ? [] : text.trim()));
  const digest = sha256Of(options.join());
  return grouped([...own], ({ start }) => `${start}`).flatMap((same) => {
    const [{ path, source }] = same;
    const text = same.map((line) => line.text).join("\n");
    const addresses = text.replace(BLOCK, (_, first, last = first) => `${first}-${last}`).match(RANGE);
    const program = usedBy(same[0]) ?? findProgram(path) ?? ofDocument;
    if (addresses === null || program === undefined) return [];
    const identity = { apiVersion: "", kind: "values", namespace: "", name: file, server: null, source };
    return {
      lines: same,
      object: { ...identity, role: "values", program, content: { addresses: [...addresses], digest } },
    };
  });
}

function isOfPool(path: string, { isOwn, hasKind }: Readonly<Record<"isOwn" | "hasKind", boolean>>): boolean {
  const key = path.slice(path.lastIndexOf(".") + 1);
  if (/subnet|network|source|pod|node|dhcp|peer|allow|trust|cluster.?(?:ip|pool)/i.test(key)) return false;
  if (/^(?:cidr|range)-global$/.test(key) || (hasKind && /spec[./](?:addresses|blocks|cidrs)/.test(path)))
    return true;
  const hasAddresses =
    /range|pool|addresses|^cidr-/i.test(key) || /pool.*\.(?:cidrs?|start|stop)$/i.test(path);
  const isOfBalancer = /metal.?lb|kube.?vip|address.?pool|load.?balancer|(?<![a-z])lb/i.test(path);
  return hasAddresses && (isOfBalancer || (isOwn && !/network|interfaces/i.test(path)));
}
