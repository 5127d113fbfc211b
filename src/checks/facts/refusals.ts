import {
  type BootStep,
  cached,
  familyOfHost,
  formatSource,
  groupBy,
  type Host,
  type HostId,
  type Issue,
  installedRoute,
  memoized,
  type Route,
  viewOf,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import type { CheckInput } from "../findings/rule.js";
import { isGatewayOnlink } from "./next-hop.js";

/** A kernel operation that failed during a cold boot. */
export interface BootRefusal {
  /** The kind of the kernel's refusal, or else what follows `boot/` in the code. */
  readonly kind: string;
  readonly issue: Issue;
  /** null if the issue matches no step of a known configuration. Both are in the view of the step's family. */
  readonly at: { readonly host: Host; readonly step: BootStep } | null;
}

const PREFIX = "boot/";

/** The kernel's refusals at boot, each with the configuration step at the same location. */
export const refusalsOf = memoized(findRefusals);

function findRefusals(input: CheckInput): readonly BootRefusal[] {
  const byPlace = new Map<string, ReturnType<typeof findSteps>>();
  const refused = new Map<string, BootRefusal>();
  for (const issue of input.issues.filter((one) => one.code.startsWith(PREFIX))) {
    const kind = issue.about?.[0] ?? issue.code.slice(PREFIX.length);
    const places = cached(byPlace, `${placeKey(issue)} ${issue.about?.[1]}`, () => findSteps(input, issue));
    const key = `${issue.code} ${issue.message} ${placeKey(issue)}`;
    if (places.length === 0) refused.set(key, { kind, issue, at: null });
    for (const at of places) refused.set(`${key} ${at.host.id}`, { kind, issue, at });
  }
  return [...refused.values()].filter(({ at }) => at === null || !isBelowIpv6Mtu(at.host, at.step));
}

/** `mtu-too-small-for-ipv6` reports the cause of these. */
function isBelowIpv6Mtu(host: Host, { operation }: BootStep): boolean {
  const link = operation.kind === "address-add" ? operation.address.link : installedRoute(operation)?.link;
  return (
    familyOfHost(host) === IPV6 && host.links.some(({ name, mtu }) => name === link && mtu < IPV6.minMtu)
  );
}

/** The route that a refused step tried to add, or null for other operations. */
export function refusedRoute({ at }: BootRefusal): Route | null {
  return at === null ? null : installedRoute(at.step.operation);
}

/** Whether the refused step adds a second default route with the same table and metric. */
export function isSecondDefault(refusal: BootRefusal): boolean {
  const route = refusedRoute(refusal);
  return refusal.kind === "route-exists" && route?.type === "unicast" && route.destination.length === 0;
}

/**
 * Whether the refused step is a route whose gateway is not a neighbour. The kernel also reports `invalid gateway` for other faults (a
 * local address, a scope) and for routes added before their address; those do not count.
 */
export function isGatewayNotOnlink(refusal: BootRefusal): boolean {
  if (refusal.kind !== "invalid-gateway" && refusal.kind !== "gateway-unreachable") return false;
  const route = refusedRoute(refusal);
  if (refusal.at === null) return true;
  if (route === null || route.gateway === null || route.isOnlink || route.scope === "host") return false;
  return !isGatewayOnlink(refusal.at.host, route.link, route.gateway);
}

/** The host whose configuration contains this location, or null if there is none or several hosts share the file. */
export function hostOf(input: CheckInput, issue: Issue): HostId | null {
  const file = issue.source?.file;
  // A device is defined in the fleet file, and only its own lines there concern it.
  const devices = new Set(input.fleet?.hosts.flatMap(({ id, device }) => (device ? id : [])));
  const isOwn = (id: HostId, { source }: BootStep): boolean =>
    source.file === file && (!devices.has(id) || source.line === issue.source?.line);
  const hosts = [...input.configurations].filter(
    ([id, configuration]) =>
      configuration.issues.includes(issue) ||
      configuration.steps.some((step) => isOwn(id, step)) ||
      configuration.k3s?.source.file === file ||
      Object.values(configuration.k3s?.flagSources ?? {}).some((source) => source.file === file),
  );
  const [only, ...more] = hosts;
  return only === undefined || more.length > 0 ? null : only[0];
}

interface PlacedStep {
  readonly id: HostId;
  readonly step: BootStep;
}

/** A shared file gives several hosts the same location, and one line several steps. A route that the host has was not refused. */
function findSteps(input: CheckInput, issue: Issue): readonly { host: Host; step: BootStep }[] {
  const index = indexSteps(input);
  const found = issue.source === null ? [] : (index.get(placeKey(issue)) ?? []);
  const refused = found.flatMap(({ id, step }) => {
    const host = (input.booted ?? input.snapshot).hosts.get(id);
    if (host === undefined || id !== (issue.about?.[1] ?? id)) return [];
    const { operation } = step;
    const at =
      operation.kind === "ipv6"
        ? { host: viewOf(host, IPV6), step: { ...step, operation: operation.operation } }
        : { host, step };
    return holdsRoute(at.host, at.step) ? [] : [at];
  });
  // One line may produce thousands of steps; the last on each host represents them.
  return [...new Map(refused.map((at) => [at.host.id, at])).values()];
}

const indexSteps = memoized((input: CheckInput): ReadonlyMap<string, readonly PlacedStep[]> => {
  const all = [...input.configurations].flatMap(([id, { steps }]) => steps.map((step) => ({ id, step })));
  return groupBy(all, ({ step }) => placeKey(step));
});

const routesByAddress = memoized(({ routes }: Host) =>
  groupBy(routes, ({ destination }) => destination.address),
);

function holdsRoute(host: Host, { operation }: BootStep): boolean {
  const wanted = installedRoute(operation);
  if (wanted === null) return false;
  const byAddress = routesByAddress(host);
  return (byAddress.get(wanted.destination.address) ?? []).some(
    (route) =>
      route.table === wanted.table &&
      route.metric === wanted.metric &&
      route.gateway === wanted.gateway &&
      route.destination.length === wanted.destination.length,
  );
}

function placeKey({ source }: Pick<Issue, "source">): string {
  return source === null ? "" : formatSource(source);
}
