import {
  ATTRIBUTE_RULES,
  asCreated,
  attributeOf,
  attributesWhere,
  canSet,
  differingAttributes,
  type Host,
  isOfPort,
  isSameValue,
  isTransientLink,
  type Link,
  type LinkName,
  linkOf,
  type Operation,
  portsOfLink,
  withAttributes,
} from "#model/index.js";

/** Creates links, moves ports and sets links up; then their attributes, since a port has its own only once it has joined. */
export function changeLinks(state: Host, after: Host): readonly Operation[] {
  if (state.links === after.links) return [];
  const plans = after.links.map((link) => {
    const old = linkOf(state, link.name);
    if (old === null) return addLink(state, after, link);
    const isSame = old === link && link.type.kind !== "bond";
    return isSame || isOtherType(old, link) ? NOTHING : changeLink(state, after, { old, link });
  });
  const making = plans.flatMap(({ first }) => first);
  const leaving = releaseReplacedPorts(state, after);
  return [
    ...stopStp(state, after),
    ...leaving,
    ...making.filter((each) => !leaving.some((done) => isSameValue(done, each))),
    ...plans.flatMap(({ later }) => later),
  ];
}

/** With both an old uplink and its successor, a bridge may have a loop. A port that joins a bond goes down before the bond is up. */
function releaseReplacedPorts(state: Host, after: Host): readonly Operation[] {
  const onlyIn = (one: Host, other: Host): readonly Link[] =>
    one.links.filter(
      ({ name, master }) =>
        master !== null && linkOf(other, name)?.master !== master && !isTransientLink(name),
    );
  const gaining = new Set(onlyIn(after, state).map(({ master }) => master));
  return onlyIn(state, after)
    .filter(({ master }) => master && gaining.has(master) && linkOf(state, master)?.type.kind === "bridge")
    .filter(({ name }) => bondOf(after, name) === null)
    .map(({ name }) => ({ kind: "link-master", link: name, master: null }));
}

/** Deletes links, or sets them down. */
export function removeLinks(state: Host, after: Host): readonly Operation[] {
  return state.links.flatMap((link): readonly Operation[] => {
    const desired = linkOf(after, link.name);
    if (desired === null || isOtherType(link, desired)) return [{ kind: "link-delete", link: link.name }];
    const goesDown = link.isUp && !desired.isUp && !changesBond(state, after, link.name);
    return goesDown ? [{ kind: "link-down", link: link.name }] : [];
  });
}

/** A VLAN's tag and a tunnel's ends are fixed at creation, so the link is deleted and recreated in the next round. */
export function isOtherType({ type: old }: Link, { type }: Link): boolean {
  const isInPlace = old.kind === type.kind && (type.kind === "bridge" || type.kind === "bond");
  return !isInPlace && !isSameValue(old, type);
}

/** Whether a link joins or leaves a bond, which sets its MTU, its MAC address and whether it is up. */
export function changesBond(state: Host, after: Host, name: LinkName): boolean {
  return bondOf(state, name) !== bondOf(after, name);
}

function bondOf(host: Host, name: LinkName): LinkName | null {
  const master = linkOf(host, name)?.master ?? null;
  return master !== null && linkOf(host, master)?.type.kind === "bond" ? master : null;
}

interface LinkPlan {
  readonly first: readonly Operation[];
  readonly later: readonly Operation[];
}

const NOTHING: LinkPlan = { first: [], later: [] };

interface Pair {
  readonly old: Link;
  readonly link: Link;
}

/** The kernel creates a link down; anything that uses it is added in the same round only if it is up by then. */
function addLink(state: Host, after: Host, link: Link): LinkPlan {
  const isLate = (name: string): boolean => name === STP && isStpLate(after, link);
  const created = withAttributes(
    link,
    attributesWhere(link, (name) => !isLate(name)),
  );
  return {
    first: [{ kind: "link-add", link: created }, ...joinPorts(state, after, link), ...setUp(link)],
    later: setAttributes(asCreated(created), link),
  };
}

const STP = "bridge.stp_state";

/** A port that joins under STP waits for twice the forward delay; one that forwards already goes on. A single port makes no loop meanwhile. */
function isStpLate(after: Host, bridge: Link): boolean {
  return canSet(STP, attributeOf(bridge, STP)) && portsOfLink(after, bridge.name).length <= 1;
}

/** For the same reason a bridge that is to go stops STP before its port leaves: a rollback then starts it last. */
function stopStp(state: Host, after: Host): readonly Operation[] {
  return state.links
    .filter(
      (link) => link.attributes?.[STP] === "1" && linkOf(after, link.name) === null && isStpLate(state, link),
    )
    .map(({ name }) => ({ kind: "link-set", link: name, attribute: STP, value: "0" }));
}

function changeLink(state: Host, after: Host, { old, link }: Pair): LinkPlan {
  const { name, mac, master } = link;
  if (changesBond(state, after, name)) return leaveBond(after, { old, link });
  const kept = attributesWhere(old, (attribute) => old.master === master || !isOfPort(attribute));
  const attributes = setAttributes(withAttributes(old, kept), link);
  const own: readonly Operation[] = [
    ...(old.mac !== mac && mac !== null ? [{ kind: "link-mac", link: name, mac } as const] : []),
    ...(old.master !== master ? [{ kind: "link-master", link: name, master } as const] : []),
  ];
  const without = attributes.map(({ attribute }) => ATTRIBUTE_RULES.get(attribute)?.without);
  if (without.every((each) => each === undefined))
    return {
      first: [...own, ...joinPorts(state, after, link), ...(old.isUp ? [] : setUp(link))],
      later: attributes,
    };
  const leaving = without.includes("ports") ? stayingPorts(state, after, name) : [];
  const first: readonly Operation[] = [
    ...own,
    ...(old.isUp ? [{ kind: "link-down", link: name } as const] : []),
    ...leaving.map((port) => ({ kind: "link-master", link: port, master: null }) as const),
    ...attributes,
    ...joinPorts(state, after, link, leaving),
    ...setUp(link),
  ];
  return { first, later: [] };
}

function stayingPorts(state: Host, after: Host, bond: LinkName): readonly LinkName[] {
  return portsOfLink(state, bond).flatMap(({ name }) => (bondOf(after, name) === bond ? name : []));
}

/** The kernel restores the MTU that the port joined with, which no state shows, so the desired MTU is always set. */
function leaveBond(after: Host, { old, link }: Pair): LinkPlan {
  const { name, master, mtu } = link;
  // Joining its new bond takes care of it.
  if (bondOf(after, name) !== null) return NOTHING;
  const first: readonly Operation[] = [
    { kind: "link-master", link: name, master: null },
    { kind: "link-mtu", link: name, mtu },
    ...(master === null ? [] : [{ kind: "link-master", link: name, master } as const]),
    ...setUp(link),
  ];
  const own = attributesWhere(old, (attribute) => !isOfPort(attribute));
  return { first, later: setAttributes(withAttributes(old, own), link) };
}

/** A port has to be down to join a bond, which sets it up. The first gives the bond its MAC address. `released`: ports that have just left it. */
function joinPorts(
  state: Host,
  after: Host,
  bond: Link,
  released: readonly LinkName[] = [],
): readonly Operation[] {
  if (bond.type.kind !== "bond") return [];
  const isFirst = ({ mac, permanentMac }: Link): number => Number((permanentMac ?? mac) === bond.mac);
  return portsOfLink(after, bond.name)
    .toSorted((a, b) => isFirst(b) - isFirst(a))
    .flatMap(({ name }): readonly Operation[] => {
      const old = linkOf(state, name);
      if (old === null || (bondOf(state, name) === bond.name && !released.includes(name))) return [];
      const join = { kind: "link-master", link: name, master: bond.name } as const;
      return old.isUp && bondOf(state, name) === null ? [{ kind: "link-down", link: name }, join] : [join];
    });
}

function setUp({ name, isUp }: Link): readonly Operation[] {
  return isUp ? [{ kind: "link-up", link: name }] : [];
}

type LinkSet = Extract<Operation, { readonly kind: "link-set" }>;

/** Attributes that return to their default come first, in reverse: they may belong to the old mode, or depend on an earlier attribute. */
function setAttributes(old: Link, link: Link): readonly LinkSet[] {
  const set = (attribute: string, value: string | null): readonly LinkSet[] =>
    canSet(attribute, value) && !ATTRIBUTE_RULES.get(attribute)?.isFixed
      ? [{ kind: "link-set", link: link.name, attribute, value }]
      : [];
  const differences = differingAttributes(old, link);
  const isReset = ({ attribute }: { readonly attribute: string }): boolean =>
    link.attributes?.[attribute] === undefined;
  const mode = attributeOf(link, "bond.mode");
  return [
    ...differences
      .filter(isReset)
      .reverse()
      .flatMap(({ attribute, to }) => set(attribute, to)),
    ...(mode === attributeOf(old, "bond.mode") ? [] : set("bond.mode", mode)),
    ...differences.filter((each) => !isReset(each)).flatMap(({ attribute, to }) => set(attribute, to)),
  ];
}
