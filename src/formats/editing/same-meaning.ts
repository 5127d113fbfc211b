import type { Address, BootStep, HostConfiguration, LinkName } from "#model/index.js";
import { companionSteps } from "./address-companions.js";
import { without } from "./compare-edited.js";
import { addressOfStep, fingerprint, isUsualBroadcast, routeOfStep } from "./configuration-facts.js";
import type { EditedRoute } from "./edit.js";
import { isAddress, linkOfOperation, mtuOfLink, mtuSteps, stepsOf, stepsOfLink } from "./facts.js";
import type { AddressChange, Change, RouteChange } from "./pairs.js";

/**
 * Compares the facts before and after an edit with the changes that were asked for.
 *
 * @returns null where exactly that has changed; else what else has, or what has not, as half a sentence.
 */
export function otherDifference(
  before: HostConfiguration,
  after: HostConfiguration,
  changes: readonly Change[],
): string | null {
  return (
    changes.reduce<string | null>(
      (found, change) => found ?? subjectDifference(before, after, change),
      null,
    ) ??
    stepDifference(restOf(before, changes), restOf(after, changes)) ??
    factDifference(before, after, changes)
  );
}

function subjectDifference(
  before: HostConfiguration,
  after: HostConfiguration,
  change: Change,
): string | null {
  switch (change.kind) {
    case "mtu":
      return mtuOfLink(after, change.link) === change.mtu ? null : "leaves the MTU as another line sets it";
    case "address":
      return addressDifference(before, after, change);
    case "route":
      return routeDifference(before, after, change);
  }
}

function addressDifference(
  before: HostConfiguration,
  after: HostConfiguration,
  change: AddressChange,
): string | null {
  if (stepsOf(after, change, "from").length > 0) return "leaves the address in another place";
  if (change.to === null) return null;
  const [next, more] = stepsOf(after, change, "to").flatMap(addressOfStep);
  if (next === undefined || more !== undefined) return "does not give the address";
  const [previous = null] = stepsOf(before, change, "from").flatMap(addressOfStep);
  if (!keepsAttributes(previous, next, after)) return "changes more of the address";
  const keepsRank = previous === null || rankOf(before, previous) === rankOf(after, next);
  return keepsRank ? null : "changes the order of the addresses";
}

/** Which of the link's addresses it is: the first of a network is the primary one. */
function rankOf(configuration: HostConfiguration, address: Address): number {
  const ofLink = stepsOfLink(configuration, address.link).flatMap(addressOfStep);
  return ofLink.findIndex((one) => isAddress(one, address));
}

function keepsAttributes(previous: Address | null, next: Address, after: HostConfiguration): boolean {
  const isPlain = previous === null && next.peer === null && hasNetwork(next, after);
  const isSame =
    previous !== null &&
    previous.peer === next.peer &&
    previous.scope === next.scope &&
    previous.hasNoPrefixRoute === next.hasNoPrefixRoute;
  // From /31 on the dialects have no broadcast address, or 255.255.255.255.
  const hadBroadcast = previous !== null && previous.broadcast !== null && previous.length < 31;
  const losesBroadcast = hadBroadcast && next.broadcast === null && next.length < 31;
  return (isPlain || isSame) && isUsualBroadcast(next) && !losesBroadcast;
}

/** The route to its network comes with an address, from the kernel or from the platform's tool. */
function hasNetwork({ link, ip, length, hasNoPrefixRoute }: Address, after: HostConfiguration): boolean {
  const habits = stepsOfLink(after, link).filter(({ habitOf }) => habitOf !== undefined);
  const isRouted = habits.flatMap(routeOfStep).some(({ preferredSource }) => preferredSource === ip);
  return !hasNoPrefixRoute || length === 32 || isRouted;
}

function routeDifference(
  before: HostConfiguration,
  after: HostConfiguration,
  change: RouteChange,
): string | null {
  const { from, to } = change;
  if (from !== null && !isSameRoute(from, to) && stepsOf(after, change, "from").length > 0)
    return "leaves the route in another place";
  if (to === null) return null;
  const [next, more] = stepsOf(after, change, "to").flatMap(routeOfStep);
  if (next === undefined || more !== undefined) return "does not give the route";
  const [previous] = stepsOf(before, change, "from").flatMap(routeOfStep);
  return (previous?.preferredSource ?? null) === next.preferredSource ? null : "changes more of the route";
}

/** Whether the new route is found where the old one is looked for: one without a metric stands for any. */
function isSameRoute(from: EditedRoute, to: EditedRoute | null): boolean {
  return to !== null && JSON.stringify({ ...from, metric: to.metric }) === JSON.stringify(to);
}

/** The steps that the changes say nothing of; what a tool does by itself follows from them. */
function restOf(configuration: HostConfiguration, changes: readonly Change[]): readonly BootStep[] {
  const named = changes.flatMap((change) =>
    change.kind === "mtu"
      ? mtuSteps(configuration, change.link)
      : [...stepsOf(configuration, change, "from"), ...stepsOf(configuration, change, "to")],
  );
  const subject = new Set([...named, ...companionSteps(configuration.steps, named)]);
  const rest = configuration.steps.filter((step) => step.habitOf === undefined && !subject.has(step));
  return withoutMtus(
    rest,
    changes.flatMap((change) => (change.kind === "mtu" ? [change.link] : [])),
  );
}

/** The links that are made with the MTUs, and those that stand on them and take them over. */
function withoutMtus(steps: readonly BootStep[], links: readonly LinkName[]): readonly BootStep[] {
  if (links.length === 0) return steps;
  const dependent = new Set(links);
  return steps.map((step) => {
    if (step.operation.kind !== "link-add") return step;
    const { link: made } = step.operation;
    const lower = made.type.kind === "vlan" || made.type.kind === "vxlan" ? made.type.lower : null;
    if (!dependent.has(made.name) && (lower === null || !dependent.has(lower))) return step;
    dependent.add(made.name);
    return { ...step, operation: { ...step.operation, link: { ...made, mtu: 0 } } };
  });
}

function stepDifference(before: readonly BootStep[], after: readonly BootStep[]): string | null {
  for (let index = 0; index < Math.max(before.length, after.length); index += 1) {
    const [old, now] = [before[index], after[index]];
    if (old !== undefined && now !== undefined && fingerprint(old) === fingerprint(now)) continue;
    const { operation } = old ?? now ?? { operation: null };
    if (operation === null) return null;
    const link = linkOfOperation(operation);
    return `also changes \`${operation.kind}\`${link === null ? "" : ` of \`${link}\``}`;
  }
  return null;
}

function factDifference(
  before: HostConfiguration,
  after: HostConfiguration,
  changes: readonly Change[],
): string | null {
  const readdressed = new Set<LinkName | null>(
    changes.flatMap((change) => (change.kind === "address" ? [change.link] : [])),
  );
  const pools = ({ dhcpRanges }: HostConfiguration): unknown =>
    dhcpRanges.filter(({ link }) => !readdressed.has(link));
  const facts = [
    ["links with addresses from elsewhere", before.dynamicLinks, after.dynamicLinks],
    ["IPv6", before.ipv6, after.ipv6],
    ["k3s", before.k3s, after.k3s],
    ["ranges of a DHCP server", pools(before), pools(after)],
  ] as const;
  const other = facts.find(([, old, now]) => fingerprint(old) !== fingerprint(now));
  if (other !== undefined) return `also changes ${other[0]}`;
  const code = newProblem(before, after);
  return code === null ? null : `gives a file that is reported as \`${code}\``;
}

/** The code of an issue that is there more often than before, warnings apart. */
function newProblem(before: HostConfiguration, after: HostConfiguration): string | null {
  const codesOf = ({ issues }: HostConfiguration): readonly string[] =>
    issues.filter(({ severity }) => severity !== "warning").map(({ code }) => code);
  return without(codesOf(after), codesOf(before))[0] ?? null;
}
