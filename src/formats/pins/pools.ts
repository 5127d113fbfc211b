import { isSameValue, sha256Of } from "#model/index.js";
import { compareIps, familyOf, type Ip, isZeroIp, offsetIp, parseIp, parseIpCidr } from "#model/ip/index.js";
import {
  type AddressPool,
  type AddressRange,
  type BalancedService,
  type BalancerObject,
  type BalancerProgram,
  type Balancers,
  isInRange,
  rangeOfNetwork,
  type UnreadPool,
} from "#model/pools/index.js";
import { POOL_ANNOTATIONS } from "./balancer-kinds.js";
import { fieldsAt, hasFields, listAt, textAt, valueAt } from "./json-values.js";
import type { BalancerManifest } from "./manifests.js";

/** A pool as its object writes it. */
interface WrittenPool {
  readonly name: string;
  readonly words: readonly string[];
  /** Before advertisements were objects, a MetalLB pool said `layer2` or `bgp`. */
  readonly protocol?: string;
}

/** The pools and Services of some objects, and who announces each pool. */
export function findBalancers({ objects, unread }: BalancerManifest): Balancers {
  const written = objects.flatMap((object) => listPools(object).map((pool) => ({ ...pool, object })));
  const parsed = written.map(({ words, ...pool }) => ({
    ...pool,
    // kube-vip takes 0.0.0.0 as a request for a DHCP lease.
    ranges: words
      .flatMap((word) => parseUsable(word, pool.object) ?? [])
      .filter(({ last }) => !isZeroIp(last)),
  }));
  const pools = parsed.map(({ name, object, ranges, protocol = "" }): AddressPool => {
    const near = objects.filter(({ server }) => object.server === null || server === object.server);
    const ofProgram = parsed.flatMap((each) => (each.object.program === object.program ? each.ranges : []));
    const classes = listClasses(near, ofProgram);
    return {
      name,
      object,
      ranges,
      ...findAnnouncers(object, { protocol, classes }, near),
      ...(!classes.includes("") && { isOfClass: true }),
    };
  });
  const invalid = written.flatMap(({ object: { source }, words }): readonly UnreadPool[] =>
    words
      .filter((word) => parseRange(word) === null)
      .map((word) => ({
        why: `\`${word.slice(0, 60)}\` is not a CIDR or an ascending range`,
        digest: sha256Of(word),
        source,
      })),
  );
  const services = objects
    .filter(({ role }) => role === "service")
    .map((object) => readService(object, pools, objects));
  return { objects, pools, services, unread: [...unread, ...invalid] };
}

/** An object's content, with the ranges of one pool of values replaced by those of another. */
export function replaceRanges(
  content: BalancerObject["content"],
  old: AddressPool,
  next: AddressPool,
): BalancerObject["content"] {
  const words = listPools(next.object).flatMap((pool) => pool.words);
  const isOld = (item: unknown): boolean =>
    old.ranges.some((range) =>
      isSameValue(range, parseRange(hasFields(item) ? wordOfBlock(item) : textAt(item))),
    );
  const replace = (items: readonly unknown[]): readonly unknown[] => {
    const first = items.findIndex(isOld);
    if (first < 0) return items;
    return items
      .filter((item) => !isOld(item))
      .toSpliced(first, 0, ...(hasFields(items[first]) ? words.map(blockOfWord) : words));
  };
  return JSON.parse(JSON.stringify(content), (key, value) => {
    if (Array.isArray(value)) return replace(value);
    return /^(?:cidr|range)-/.test(key) ? replace(textAt(value).split(",")).join() : value;
  });
}

function blockOfWord(word: string): object {
  const [start, stop] = word.split(/ *- */);
  return stop === undefined ? { cidr: word } : { start, stop };
}

function listPools({ kind, name, role, content }: BalancerObject): readonly WrittenPool[] {
  const ofMetalLb = (pool: unknown): WrittenPool => ({
    name: textAt(pool, "name") || name,
    words: listAt(pool, "addresses").map((word) => textAt(word)),
    protocol: textAt(pool, "protocol"),
  });
  if (role === "legacy-config") return listAt(content, "address-pools").map(ofMetalLb);
  if (role === "values") return [ofMetalLb(content)];
  if (kind.endsWith("AddressPool")) return [ofMetalLb(content["spec"])];
  if (kind === "CiliumLoadBalancerIPPool")
    return [
      { name, words: ["blocks", "cidrs"].flatMap((key) => listAt(content, "spec", key)).map(wordOfBlock) },
    ];
  return Object.entries(fieldsAt(content, "data")).flatMap(([key, value]) =>
    /^(?:cidr|range)-/.test(key)
      ? {
          name: key,
          words: textAt(value)
            .split(",")
            .flatMap((word) => word.trim() || []),
        }
      : [],
  );
}

function wordOfBlock(block: unknown): string {
  const start = textAt(block, "start");
  return textAt(block, "cidr") || `${start}-${textAt(block, "stop") || start}`;
}

/** Cilium and kube-vip can leave out the first and last address of a CIDR. */
function parseUsable(word: string, { content }: BalancerObject): AddressRange | null {
  const range = parseRange(word);
  const skipsEnds =
    textAt(content, "spec", "allowFirstLastIPs") === "No" || isOn(content["data"], "skip-end-ips-in-cidr");
  const cidr = parseIpCidr(word);
  if (range === null || !skipsEnds || !cidr || cidr.length > familyOf(cidr.address).bits - 2) return range;
  return { first: offsetIp(range.first, 1), last: offsetIp(range.last, -1) };
}

function parseRange(word: string): AddressRange | null {
  const cidr = parseIpCidr(word);
  if (cidr !== null) return rangeOfNetwork(cidr.address, cidr.length);
  const [first = null, last = null, ...more] = word.split("-").map((end) => parseIp(end.trim()));
  if (first === null || last === null || more.length > 0) return null;
  return familyOf(first) === familyOf(last) && compareIps(first, last) <= 0 ? { first, last } : null;
}

/** The `loadBalancerClass` of each Service in some ranges, empty for none. Without any, the first Service is taken to have none. */
function listClasses(objects: readonly BalancerObject[], ranges: readonly AddressRange[]): readonly string[] {
  const served = objects.filter((object) => {
    if (object.role !== "service") return false;
    const { assigned, requested } = readAddresses(object);
    return [...assigned, ...requested].some((ip) => ranges.some((range) => isInRange(range, ip)));
  });
  return served.length === 0 ? [""] : served.map(classOf);
}

function classOf({ content }: BalancerObject): string {
  return textAt(content, "spec", "loadBalancerClass");
}

const ROUTED_MODES = ["bgp_enable", "vip_routingtable"];
const KUBE_VIP_CLASS = "kube-vip.io/kube-vip-class";
const CILIUM_CLASS = "io.cilium/l2-announcer";

/** kube-vip and Cilium announce any Service that they are not told to leave alone, whoever gave it its address. */
function findAnnouncers(
  pool: BalancerObject,
  { protocol, classes }: { readonly protocol: string; readonly classes: readonly string[] },
  objects: readonly BalancerObject[],
): Pick<AddressPool, "announcers" | "isRouted"> {
  const ofKind = (wanted: string): readonly BalancerObject[] => objects.filter(({ kind }) => kind === wanted);
  const isAdvertised = (kind: string): boolean => ofKind(kind).some((each) => selects(each, pool));
  const hasKubeVip = (mode: string): boolean =>
    objects.some(
      ({ content }) => isOn(content, mode) && classes.some((each) => isServedByKubeVip(content, pool, each)),
    );
  const hasCilium = ofKind("CiliumL2AnnouncementPolicy").some(
    ({ content: { spec } }) =>
      isOn(spec, "loadBalancerIPs") &&
      (pool.program === "Cilium" ||
        (valueAt(spec, "serviceSelector") === null &&
          classes.some((each) => ["", CILIUM_CLASS].includes(each)))),
  );
  const hasMetalLb = protocol === "layer2" || isAdvertised("L2Advertisement");
  const answers: readonly (readonly [BalancerProgram, boolean])[] = [
    ["MetalLB", hasMetalLb],
    ["kube-vip", hasKubeVip("vip_arp")],
    ["Cilium", hasCilium],
  ];
  const hasSession = objects.some(({ kind }) => kind.includes("BGP") && kind !== "BGPAdvertisement");
  return {
    announcers: answers.flatMap(([program, does]) => (does ? program : [])),
    isRouted:
      protocol === "bgp" ||
      isAdvertised("BGPAdvertisement") ||
      ROUTED_MODES.some(hasKubeVip) ||
      (hasSession && !hasMetalLb),
  };
}

/** Whether these settings make kube-vip serve the Services of a pool, or those that have none. It leaves another program's class alone. */
function isServedByKubeVip(settings: unknown, pool: BalancerObject | undefined, lbClass: string): boolean {
  if (!isOn(settings, "svc_enable")) return false;
  if (lbClass !== "") return lbClass === (textAt(settings, "lb_class_name") || KUBE_VIP_CLASS);
  return pool === undefined || pool.program === "kube-vip" || !isOn(settings, "lb_class_only");
}

function isOn(fields: unknown, key: string): boolean {
  return /^(?:true|t|1)$/i.test(textAt(fields, key));
}

/** An advertisement that names no pool and has no selector is for all; MetalLB, internal/config/config.go. */
function selects({ content: { spec } }: BalancerObject, { kind, name, content }: BalancerObject): boolean {
  const [names, selectors] = [listAt(spec, "ipAddressPools"), listAt(spec, "ipAddressPoolSelectors")];
  const labels = fieldsAt(content, "metadata", "labels");
  return (
    kind === "IPAddressPool" &&
    (names.length + selectors.length === 0 ||
      names.includes(name) ||
      selectors.some((each) => matches(each, labels)))
  );
}

function matches(selector: unknown, labels: unknown): boolean {
  const holds = (expression: unknown): boolean => {
    const [operator, value] = [textAt(expression, "operator"), valueAt(labels, textAt(expression, "key"))];
    const isFound = operator.endsWith("In") ? listAt(expression, "values").includes(value) : value !== null;
    return isFound !== operator.includes("Not");
  };
  return (
    Object.entries(fieldsAt(selector, "matchLabels")).every(
      ([key, value]) => valueAt(labels, key) === value,
    ) && listAt(selector, "matchExpressions").every(holds)
  );
}

function readService(
  object: BalancerObject,
  pools: readonly AddressPool[],
  objects: readonly BalancerObject[],
): BalancedService {
  const { assigned, requested } = readAddresses(object);
  const pool = pools.find(({ ranges }) =>
    ranges.some((range) => assigned.some((ip) => isInRange(range, ip))),
  );
  const near = objects.filter(({ server }) => server === object.server);
  const ofKubeVip = near.filter(({ content }) => isServedByKubeVip(content, pool?.object, classOf(object)));
  const hasMode = (mode: string): boolean => ofKubeVip.some(({ content }) => isOn(content, mode));
  return {
    object,
    assigned,
    announcer: ofKubeVip.length > 0 ? "kube-vip" : (pool?.announcers[0] ?? pool?.object.program ?? null),
    isInLayer2: pool === undefined ? hasMode("vip_arp") : pool.announcers.length > 0,
    isRouted: pool?.isRouted ?? ROUTED_MODES.some(hasMode),
    requested,
    pool:
      POOL_ANNOTATIONS.map((key) => textAt(object.content, "metadata", "annotations", key)).find(Boolean) ??
      "",
  };
}

function readAddresses(object: BalancerObject): Pick<BalancedService, "assigned" | "requested"> {
  const { spec, metadata, status } = object.content;
  const parse = (values: readonly unknown[]): readonly Ip[] => [
    ...new Set(
      values.flatMap((value) => textAt(value).split(",")).flatMap((word) => parseIp(word.trim()) ?? []),
    ),
  ];
  const assigned = parse(listAt(status, "loadBalancer", "ingress").map((each) => valueAt(each, "ip")));
  return {
    assigned,
    // For kube-vip, the annotation counts if there are both.
    requested: parse([...Object.values(fieldsAt(metadata, "annotations")), valueAt(spec, "loadBalancerIP")]),
  };
}
