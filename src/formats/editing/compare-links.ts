import {
  attributeOf,
  attributeText,
  type BootStep,
  bareOperation,
  bootHost,
  consecutiveRuns,
  emptyConfiguration,
  type HostConfiguration,
  hostId,
  inFamily,
  type Link,
  type LinkName,
  linkSysctlKey,
  operation,
  routeText,
} from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import {
  addressOfStep,
  addressText,
  type Fact,
  type FactDifference,
  fingerprint,
  otherFacts,
  routeOfStep,
  writtenSteps,
} from "./configuration-facts.js";
import { linkOfOperation, stepsOfLink } from "./facts.js";
import type { LinkEdit, LinkEditOf } from "./link-edit.js";

/** The properties of each interface by name. A missing one has its default, and `ANY` is left to the platform. */
type Properties = Map<LinkName, Values>;

type Values = Record<string, string | undefined> &
  Partial<Record<"vids" | "pvid" | "parent" | "master", string | undefined>>;

const ANY = "*";

/**
 * Compares a configuration with the expected result of applying link edits to another. Interfaces are compared as the kernel has them
 * after a boot, and all other facts as written, in any order. Empty if the two are equivalent.
 */
export function compareLinks(
  before: HostConfiguration,
  edits: readonly LinkEdit[],
  after: HostConfiguration,
): readonly FactDifference[] {
  const wanted = propertiesOf(before);
  const found = propertiesOf(after);
  for (const edit of edits) expectEdit(wanted, edit, found);
  return [...compareFacts(before, edits, after), ...compareProperties(wanted, found)];
}

function isLinkStep({ operation: { kind } }: BootStep): boolean {
  return kind.startsWith("link-") || kind.startsWith("bridge-vlan-");
}

/** The interfaces that a configuration mentions, as the kernel has them after a boot. */
export function bootLinks(configuration: HostConfiguration): readonly Link[] {
  return bootHost({
    ...{ id: hostId("edited"), hardware: [], sysctls: new Map() },
    configuration: { ...emptyConfiguration(), steps: configuration.steps.filter(isLinkStep) },
  }).host.links;
}

function propertiesOf(configuration: HostConfiguration): Properties {
  const links = bootLinks(configuration);
  const properties: Properties = new Map(links.map((link) => [link.name, describeLink(link)]));
  for (const { operation: step } of writtenSteps(configuration)) {
    if (step.kind === "link-mac") set(properties, step.link, { address: step.mac });
    if (step.kind === "link-add") set(properties, step.link.name, { address: step.link.mac ?? undefined });
  }
  for (const { link } of configuration.dynamicLinks) set(properties, link, { state: "up" });
  return properties;
}

function describeLink(link: Link): Values {
  const { type, master, isUp, mtu, attributes, bridgeVlans } = link;
  return {
    ...attributes,
    type: type.kind === "ethernet" ? undefined : type.kind,
    ...(type.kind === "vlan" && { id: String(type.id), parent: type.lower }),
    ...(type.kind === "bond" && { "bond.mode": type.mode }),
    ...(type.kind === "bridge" && { "bridge.vlan_filtering": type.isVlanAware ? "1" : "0" }),
    ...{ master: master ?? undefined, state: isUp ? "up" : undefined, mtu: String(mtu) },
    ...(bridgeVlans && { vids: formatVlans(bridgeVlans.tagged), pvid: String(bridgeVlans.pvid) }),
  };
}

/** Writes sorted VLAN IDs with ranges: `10 20-29`. */
export function formatVlans(ids: readonly number[]): string {
  return consecutiveRuns(ids)
    .map(([first, last]) => (first === last ? first : `${first}-${last}`))
    .join(" ");
}

function set(properties: Properties, link: LinkName, values: Values): void {
  properties.set(link, { ...properties.get(link), ...values });
}

function expectEdit(wanted: Properties, edit: LinkEdit, found: Properties): void {
  const { link } = edit;
  const free = (pattern: RegExp): Record<string, string> =>
    Object.fromEntries(
      Object.keys({ ...wanted.get(link), ...found.get(link) }).flatMap((key) =>
        pattern.test(key) ? [[key, ANY]] : [],
      ),
    );
  switch (edit.subject) {
    case "add": {
      const { type, attributes, mac, mtu } = edit;
      const made = describeLink(operation.link({ name: link, type, attributes, isUp: true }));
      set(wanted, link, { ...free(/\./), ...made, address: mac ?? ANY, mtu: String(mtu ?? ANY) });
      break;
    }
    case "remove":
      // A parent may have been up, or a member of the VLAN, only for it.
      for (const name of wanted.keys())
        if (name === wanted.get(link)?.parent && wanted.get(name)?.master === undefined)
          set(wanted, name, { vids: ANY, state: ANY });
      wanted.delete(link);
      break;
    case "options":
      for (const [name, value] of Object.entries(edit.to)) set(wanted, link, { [name]: value ?? ANY });
      break;
    case "join":
      set(wanted, link, { ...free(/_slave\.|^mtu|^pvid/), master: edit.master, state: "up" });
      break;
    case "leave":
      set(wanted, link, { ...free(/_slave\.|^mtu|vid|^state/), master: undefined });
      break;
    case "parent":
      set(wanted, link, { parent: edit.to });
      break;
    case "vlans":
      expectVlans(wanted, edit, found);
      break;
    case "move":
      set(wanted, edit.to, { state: "up" });
  }
}

function expectVlans(wanted: Properties, edit: LinkEditOf<"vlans">, found: Properties): void {
  const { link, isVlanAware, ports, tagged, own } = edit;
  const runs = (found.get(link)?.vids ?? "").split(" ").map((run) => run.split("-").map(Number));
  const hasOwn = own.every((id) => runs.some(([first = 0, last = first]) => first <= id && id <= last));
  set(wanted, link, {
    "bridge.vlan_filtering": isVlanAware ? "1" : "0",
    vids: hasOwn || !isVlanAware ? ANY : formatVlans(own),
    // netifd gives a bridge no untagged VLAN of its own.
    pvid: ANY,
  });
  for (const [port, { master }] of wanted)
    if (!isVlanAware && master === link) set(wanted, port, { vids: ANY, pvid: ANY });
  for (const port of isVlanAware ? ports : []) {
    const pvid = Number(found.get(port)?.pvid ?? 1);
    set(wanted, port, { vids: formatVlans(tagged.filter((id) => id !== pvid)) });
  }
}

const DEFAULTS: Readonly<Record<string, string>> = { state: "down", mtu: "1500", pvid: "1" };

function compareProperties(wanted: Properties, found: Properties): readonly FactDifference[] {
  return [...new Set([...wanted.keys(), ...found.keys()])].flatMap((link) => {
    const sides = [wanted.get(link), found.get(link)];
    return Object.keys({ ...sides[0], ...sides[1] }).flatMap((key): readonly FactDifference[] => {
      const usual = DEFAULTS[key] ?? attributeOf({ type: { kind: "ethernet" } }, key) ?? "";
      const [asked = usual, given = usual] = sides.map((side) => side?.[key]);
      if (asked === ANY || asked === given) return [];
      const [kind, value] = asked === usual ? (["unasked", given] as const) : (["missing", asked] as const);
      return [{ kind, about: "edit", text: `${link} ${attributeText(key, value)}` }];
    });
  });
}

/** What a removed interface's unit did may go with it. A sysctl may stay behind, since other files set those too. */
function compareFacts(
  before: HostConfiguration,
  edits: readonly LinkEdit[],
  after: HostConfiguration,
): readonly FactDifference[] {
  const moves = edits.filter((edit) => edit.subject === "move");
  const moved = moves.reduce(withMove, before);
  const removed = edits.flatMap(({ subject, link }) => (subject === "remove" ? link : []));
  const dropped = removed.filter((link) => !moves.some((move) => move.link === link));
  const units = new Set(dropped.flatMap((link) => stepsOfLink(before, link).map(({ unit }) => unit)));
  const stays = ({ link }: { readonly link: LinkName | null }): boolean =>
    !removed.some((one) => one === link);
  const wanted = factsOf({
    ...moved,
    steps: moved.steps.filter((step) => stays({ link: linkOfOperation(step.operation) })),
    dynamicLinks: moved.dynamicLinks.filter(stays),
    ipv6Daemons: moved.ipv6Daemons?.filter(stays) ?? [],
  });
  const found = factsOf({ ...after, steps: after.steps.map((step) => moves.reduce(withMovedSysctl, step)) });
  const mayGo = ({ about }: Fact): boolean =>
    typeof about !== "string" &&
    ("code" in about
      ? dropped.length > 0
      : units.has(about.unit) && linkOfOperation(about.operation) === null);
  return [
    ...[...found].flatMap(([key, fact]) => (wanted.has(key) ? [] : ({ ...fact, kind: "unasked" } as const))),
    ...[...wanted].flatMap(([key, fact]) =>
      found.has(key) || mayGo(fact) ? [] : ({ ...fact, kind: "missing" } as const),
    ),
  ];
}

/** By what is compared. An issue's message may name an interface, so only its code counts. */
function factsOf(configuration: HostConfiguration): ReadonlyMap<string, Fact> {
  const steps = writtenSteps(configuration)
    .filter((step) => !isLinkStep(step))
    .map((step) => {
      const bare = bareOperation(step.operation);
      return "address" in bare || "route" in bare ? { ...step, operation: bare } : step;
    });
  const items = steps.flatMap((about) =>
    [...addressOfStep(about), ...routeOfStep(about)].map(
      (item): Fact => ({
        about,
        text: "ip" in item ? addressText(item) : routeText(item),
        key: fingerprint(item),
      }),
    ),
  );
  return new Map(
    [...items, ...otherFacts({ ...configuration, steps }, { hasFlagEdits: false })].map((fact) => {
      const { about, text, key = text } = fact;
      return [typeof about !== "string" && "code" in about ? about.code : key, fact];
    }),
  );
}

function withMove(configuration: HostConfiguration, move: LinkEditOf<"move">): HostConfiguration {
  const rename = <T>(fact: T): T => {
    const text = JSON.stringify(fact);
    if (!text.includes(JSON.stringify(move.link))) return fact;
    return JSON.parse(text, (_, value: unknown) => (value === move.link ? move.to : value));
  };
  const { steps, dynamicLinks, ipv6Daemons = [], dhcpRanges } = configuration;
  return {
    ...configuration,
    ...rename({ dynamicLinks, ipv6Daemons, dhcpRanges }),
    steps: steps.map((step) =>
      step.operation.kind === "fdb-append"
        ? step
        : withMovedSysctl({ ...step, operation: rename(step.operation) }, move),
    ),
  };
}

function withMovedSysctl(step: BootStep, { link, to }: LinkEditOf<"move">): BootStep {
  const bare = bareOperation(step.operation);
  if (bare.kind !== "sysctl") return step;
  const key = bare.key.replace(linkSysctlKey(link, ""), linkSysctlKey(to, ""));
  return { ...step, operation: inFamily({ ...bare, key }, bare === step.operation ? IPV4 : IPV6) };
}
