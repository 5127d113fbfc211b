import {
  type Address,
  type BootStep,
  configurationIn,
  type DhcpRange,
  groupBy,
  type HostConfiguration,
  type Issue,
  type K3sConfiguration,
  type LinkName,
  type Route,
  routeText,
  type Source,
} from "#model/index.js";
import { broadcastOf, formatIp, ipDistance, LIMITED_BROADCAST } from "#model/ip/index.js";
import { companionSteps } from "./address-companions.js";
import { familiesIn, familyOfRoute } from "./family.js";
import { isAddressFlag, isFixedArgument } from "./flags.js";

/** The editable values of a configuration, independent of its format. */
export interface ConfigurationFacts {
  readonly addresses: readonly (Address & { readonly source: Source })[];
  readonly routes: readonly (Route & { readonly source: Source })[];
  /** Only links whose MTU the configuration sets; the last value wins. */
  readonly mtus: ReadonlyMap<LinkName, number>;
}

/** One setting of a configuration, in comparable form. */
export interface Fact {
  readonly text: string;
  /** What is compared, if that is not the text. */
  readonly key?: string;
  readonly about: BootStep | Issue | "edit" | "order" | "leases" | "dhcp-ranges" | "k3s";
}

/** A difference between an edited configuration and the request. */
export interface FactDifference extends Fact {
  /** `missing`: requested or previously present, but now absent; `unasked`: now present but not requested. */
  readonly kind: "missing" | "unasked";
}

/** Reads the facts of a configuration, those of IPv4 first. */
export function configurationFacts(configuration: HostConfiguration): ConfigurationFacts {
  const steps = familiesIn(configuration).flatMap((family) => {
    const view = configurationIn(configuration, family);
    const companions = companionSteps(view.steps, view.steps);
    return writtenSteps(view).filter((step) => !companions.has(step));
  });
  const placed = <T>(of: (step: BootStep) => readonly T[]): readonly (T & { readonly source: Source })[] =>
    steps.flatMap((step) => of(step).map((fact) => ({ ...fact, source: step.source })));
  return {
    // A file included by two others yields its facts twice, but the kernel accepts each once.
    addresses: onceEach(placed(addressOfStep), addressText),
    routes: onceEach(placed(routeOfStep), (route) => `${familyOfRoute(route).name} ${routeText(route)}`),
    mtus: mtusOf(steps),
  };
}

/** The steps that a line explicitly requests; a tool's implicit steps follow from them. */
export function writtenSteps({ steps }: HostConfiguration): readonly BootStep[] {
  return steps.filter(({ habitOf }) => habitOf === undefined);
}

/** All facts that no edit changes, in boot order. */
export function otherFacts(
  { steps, dynamicLinks, ipv6Daemons = [], dhcpRanges, k3s, issues }: HostConfiguration,
  { hasFlagEdits }: { readonly hasFlagEdits: boolean },
): readonly Fact[] {
  const fact = (about: Fact["about"], text: string, value: unknown = text): Fact => ({
    about,
    text,
    key: fingerprint(value),
  });
  const { dualStack = [], opaque = [] } = k3s ?? {};
  // The others follow an edited flag, or a variable that they share with it.
  const fixed = hasFlagEdits ? opaque.filter(isFixedArgument) : [...dualStack, ...opaque];
  return [
    ...steps.flatMap((about) => otherStep(about).map((text) => ({ about, text }))),
    ...dynamicLinks.map((one) => fact("leases", `${one.protocol} on ${one.link} ${one.metric ?? ""}`, one)),
    ...ipv6Daemons.flatMap(({ role, link }) =>
      role === "advertises" ? fact("leases", `router advertisements on ${link}`) : [],
    ),
    ...dhcpRanges.map((range) => fact("dhcp-ranges", rangeText(range))),
    ...k3sTexts(k3s).map((text) => fact("k3s", text)),
    ...fixed.map((one) =>
      fact(
        "k3s",
        `k3s ${"key" in one ? `${one.key} ${one.value}` : [one.name, ...one.addresses].join(" ")}`,
        one,
      ),
    ),
    ...issues.filter(({ severity }) => severity !== "warning").map(issueFact),
  ];
}

/** An anonymous UCI section is named by its line number, which shifts with the lines above it. */
function issueFact(about: Issue): Fact {
  const text = `${about.code}: ${about.message}`;
  return { about, text, key: about.code.startsWith("uci/") ? text.replace(BARE_NUMBERS, "") : text };
}

const BARE_NUMBERS = /(?<![\d./`])\d+(?![\d./])/g;

function onceEach<T>(facts: readonly T[], textOf: (fact: T) => string): readonly T[] {
  return [...groupBy(facts, textOf).values()].flatMap((same) => same.slice(0, 1));
}

/** Formats an address with every attribute that differs from the default for its prefix. */
export function addressText(address: Address): string {
  const { ip, length, link, peer, broadcast, scope, hasNoPrefixRoute } = address;
  return [
    `${formatIp(ip)}/${length} dev ${link}`,
    peer !== null && `peer ${formatIp(peer)}`,
    !isUsualBroadcast(address) && `brd ${formatIp(broadcast ?? ip)}`,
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
export function addressOfStep({ operation }: BootStep): readonly Address[] {
  return operation.kind === "address-add" ? [operation.address] : [];
}

/** The route that a step installs, if any. */
export function routeOfStep({ operation }: BootStep): readonly Route[] {
  const isRoute =
    operation.kind === "route-add" || operation.kind === "route-append" || operation.kind === "route-replace";
  return isRoute ? [operation.route] : [];
}

/** The final MTU of each link for which a step sets one. */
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

/** A fact as written, without its source location. */
export function fingerprint(fact: unknown): string {
  return JSON.stringify(fact, (key, value: unknown) => (key === "source" ? undefined : value));
}

/** A range moves with its network; the file specifies its offset in that network. */
function rangeText({ link, network, first, last }: DhcpRange): string {
  const start = network === null ? formatIp(first) : `+${ipDistance(network.address, first)}`;
  return `DHCP range of ${ipDistance(first, last) + 1} from ${start} on ${link ?? "no link"}`;
}

/** Fields that are compared separately, hold source locations, or follow an edited flag. */
const K3S_APART: ReadonlySet<string> = new Set<keyof K3sConfiguration>([
  // A file without a role is treated as a server's once it has a server-only key.
  "role",
  "nodeIp",
  "flannelBackend",
  "flannelLink",
  "server",
  "tlsSans",
  "otherSettings",
  "dualStack",
  "opaque",
  "unread",
  "start",
  "source",
  "serverSource",
  "flagSources",
  "lateSans",
  "unknownSan",
]);

function k3sTexts(k3s: K3sConfiguration | null): readonly string[] {
  if (k3s === null) return [];
  const fields = Object.entries(k3s).filter(([key]) => !K3S_APART.has(key));
  return [
    ...fields.map(([key, value]) => `k3s ${key} ${JSON.stringify(value)}`),
    ...(k3s.otherSettings ?? [])
      .filter(({ key }) => !isAddressFlag(key))
      .map(({ key, value }) => `k3s ${key} ${value}`),
  ];
}
