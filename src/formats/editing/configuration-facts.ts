import {
  type Address,
  type BootStep,
  type DhcpRange,
  type FlannelBackend,
  type HostConfiguration,
  type K3sConfiguration,
  type LinkName,
  type Route,
  routeText,
  type Source,
} from "#model/index.js";
import { broadcastOf, formatIPv4, type IPv4, ipDistance, LIMITED_BROADCAST } from "#model/ip/index.js";
import { companionSteps } from "./address-companions.js";
import { FLAGS } from "./flags.js";

/**
 * What a configuration says, without places and without how a dialect says it: what edits change, and all the rest as text
 * that can be compared. What a tool does by itself is said by no file, and left out.
 */
export interface ConfigurationFacts {
  readonly addresses: readonly (Address & { readonly source: Source })[];
  readonly routes: readonly (Route & { readonly source: Source })[];
  /** Of the links whose MTU the configuration sets; the last one counts. */
  readonly mtus: ReadonlyMap<LinkName, number>;
  readonly nodeIp: IPv4 | null;
  readonly backend: FlannelBackend | null;
  /** The URL by which k3s joins its cluster. */
  readonly server: string | null;
  /** Each once, in the order of the boot. */
  readonly others: readonly string[];
}

/** Reads the facts of a configuration. */
export function configurationFacts(configuration: HostConfiguration): ConfigurationFacts {
  const { k3s, issues } = configuration;
  const companions = companionSteps(configuration.steps, configuration.steps);
  const steps = configuration.steps.filter((step) => step.habitOf === undefined && !companions.has(step));
  const others = [
    ...steps.flatMap(otherStep),
    ...configuration.dynamicLinks.map(
      ({ link, protocol, metric }) => `${protocol} on ${link} ${metric ?? ""}`,
    ),
    ...configuration.ipv6.map(({ link, kind, text }) => `IPv6 ${kind} ${text} on ${link ?? "no link"}`),
    ...configuration.dhcpRanges.map(rangeText),
    ...k3sTexts(k3s),
    ...issues.flatMap(({ severity, code, message }) =>
      severity === "warning" ? [] : [`${code}: ${withoutLines(message)}`],
    ),
  ];
  return {
    // A file that two others include says its facts twice, and the kernel takes each once.
    addresses: onceEach(steps.flatMap(addressOfStep), addressText),
    routes: onceEach(steps.flatMap(routeOfStep), routeText),
    mtus: mtusOf(steps),
    nodeIp: k3s?.nodeIp ?? null,
    backend: k3s?.flannelBackend ?? null,
    server: k3s?.server ?? null,
    others: [...new Set(others)],
  };
}

/** Messages call a section without a name by its line, which moves with every line above it. */
function withoutLines(message: string): string {
  return message.replace(/ at line \d+/g, "");
}

function onceEach<T>(facts: readonly T[], textOf: (fact: T) => string): readonly T[] {
  const seen = new Set<string>();
  return facts.filter((fact) => {
    const text = textOf(fact);
    const isNew = !seen.has(text);
    seen.add(text);
    return isNew;
  });
}

/** Writes an address with all that is not the default of its prefix. */
export function addressText(address: Address): string {
  const { ip, length, link, peer, broadcast, scope, hasNoPrefixRoute } = address;
  return [
    `${formatIPv4(ip)}/${length} dev ${link}`,
    peer !== null && `peer ${formatIPv4(peer)}`,
    !isUsualBroadcast(address) && `brd ${formatIPv4(broadcast ?? ip)}`,
    scope !== "global" && `scope ${scope}`,
    hasNoPrefixRoute && "noprefixroute",
  ]
    .filter(Boolean)
    .join(" ");
}

/** None, that of the network, or what netifd gives an address of a network without one (/31 and /32). */
export function isUsualBroadcast({ broadcast, ip, length }: Address): boolean {
  return (
    broadcast === null ||
    broadcast === broadcastOf(ip, length) ||
    (length >= 31 && broadcast === LIMITED_BROADCAST)
  );
}

/** The address that a step gives, if any. */
export function addressOfStep({ operation, source }: BootStep): ConfigurationFacts["addresses"] {
  return operation.kind === "address-add" ? [{ ...operation.address, source }] : [];
}

/** The route that a step installs, if any. */
export function routeOfStep({ operation, source }: BootStep): ConfigurationFacts["routes"] {
  const isRoute =
    operation.kind === "route-add" || operation.kind === "route-append" || operation.kind === "route-replace";
  return isRoute ? [{ ...operation.route, source }] : [];
}

/** The MTUs that links end up with, where steps say anything of them. */
export function mtusOf(steps: readonly BootStep[]): ReadonlyMap<LinkName, number> {
  return new Map(steps.flatMap(mtuOf));
}

function mtuOf({ operation }: BootStep): readonly (readonly [LinkName, number])[] {
  if (operation.kind === "link-mtu") return [[operation.link, operation.mtu]];
  return operation.kind === "link-add" ? [[operation.link.name, operation.link.mtu]] : [];
}

function otherStep(step: BootStep): readonly string[] {
  const { operation } = step;
  if (operation.kind === "link-add")
    return [`link-add ${fingerprint({ ...operation.link, mtu: undefined })}`];
  const isEdited = [addressOfStep, routeOfStep, mtuOf].some((factOf) => factOf(step).length > 0);
  const { kind, ...rest } = operation;
  return isEdited ? [] : [`${kind} ${fingerprint(rest)}`];
}

/** A fact as it is written, without its place. */
export function fingerprint(fact: unknown): string {
  return JSON.stringify(fact, (key, value: unknown) => {
    if (key === "source" || key === "becomes") return undefined;
    return key === "unit" && typeof value === "string" ? withoutLines(value) : value;
  });
}

/** A range moves with its network; what the file says is where in it the range lies. */
function rangeText({ link, network, first, last }: DhcpRange): string {
  const start = network === null ? formatIPv4(first) : `+${ipDistance(network.address, first)}`;
  return `DHCP range of ${ipDistance(first, last) + 1} from ${start} on ${link ?? "no link"}`;
}

function k3sTexts(k3s: K3sConfiguration | null): readonly string[] {
  if (k3s === null) return [];
  const {
    // A file that names no role is taken for a server's once it has a key that only servers have.
    role: _role,
    nodeIp: _ip,
    flannelBackend: _backend,
    server: _server,
    tlsSans: _tlsSans,
    source: _source,
    otherSettings,
    serverSource: _serverSource,
    flagSources: _flagSources,
    // These follow an edited flag, or a variable that they share with it.
    dualStack: _dualStack,
    opaque: _opaque,
    unread: _unread,
    start: _start,
    lateSans: _lateSans,
    ...rest
  } = k3s;
  return [
    ...Object.entries(rest).map(([key, value]) => `k3s ${key} ${JSON.stringify(value)}`),
    ...(otherSettings ?? [])
      .filter(({ key }) => !FLAGS.some((flag) => flag === key))
      .map(({ key, value }) => `k3s ${key} ${value}`),
  ];
}
