import { type Family, formatIp, IPV4, IPV6, isOnEveryLink } from "#model/ip/index.js";
import { type BootStep, type DynamicLink, type HostConfiguration, statesIpv6 } from "../configuration.js";
import { bareOperation } from "../family-view.js";
import { DEFAULT_RULES, type Host, type Route } from "../host.js";
import { type HostId, type LinkName, linkName } from "../identifiers.js";
import type { Issue, Severity } from "../issue.js";
import { isOfIpv4 } from "../lease.js";
import { DEFAULT_MTU, type Link } from "../link.js";
import { installedRoute, type Operation } from "../operation.js";
import { hasNetwork, networkOf } from "./address-network.js";
import { applyOperation, carryOut, startIpv6 } from "./apply.js";
import {
  describeLeases,
  findIpv6Clients,
  findUplinks,
  hangsOnLease,
  keepWorkingClients,
  leavesByLease,
  precedesLease,
} from "./boot-leases.js";
import { sayOfBoot } from "./boot-messages.js";
import { isOfCutover } from "./cutover.js";
import { appendLink, changeLink, type Draft, draftOf, findLink, hostOf, setSysctl } from "./draft.js";
import { isOfEtcd } from "./etcd-member.js";
import { linksNamed } from "./operation-links.js";
import type { Refusal } from "./refusal.js";

/** The result of a cold boot: the host as the kernel holds it, and what the kernel refused during it. */
export interface BootResult {
  readonly host: Host;
  readonly issues: readonly Issue[];
}

interface BootInput {
  readonly id: HostId;
  readonly configuration: HostConfiguration;
  /** Physical links before any configuration: down, with their MAC addresses. */
  readonly hardware: readonly Link[];
  readonly sysctls: ReadonlyMap<string, number>;
  readonly ipv6Sysctls?: ReadonlyMap<string, number> | undefined;
  /** Whether the host gets an IPv6 stack; without one, IPv6 steps are left out. Missing: if its own files use IPv6. */
  readonly hasIpv6?: boolean;
}

/** A boot in progress. `stopped` maps each unit that ended early to the step that ended it. */
interface Boot {
  readonly id: HostId;
  draft: Draft;
  readonly issues: Issue[];
  readonly stopped: Map<string, BootStep>;
  /** Links that only the configuration names: no cable leads to them. Each with the issue that says so. */
  readonly unwired: Map<LinkName, Issue>;
  /** Links that some step creates. */
  readonly created: ReadonlySet<LinkName>;
  /** Links that the kernel has refused to bring up. They get no lease. */
  readonly down: Set<LinkName>;
  readonly ipv4: Leases;
  readonly ipv6: Leases;
  /** Some IPv6 was not understood, so the real kernel may accept what this one refuses. */
  readonly isIpv6Open: boolean;
}

interface Leases {
  readonly dynamic: readonly DynamicLink[];
  /** Routes that only the address of a lease makes possible. */
  readonly hanging: Route[];
}

/**
 * Boots a host from nothing: hardware links down, loopback up, sysctls, then the configuration's steps in order. A step that the kernel
 * refuses becomes an issue with its source and the kernel's message, never part of the host. Anything the files cannot determine
 * (addresses assigned at run time, input that was not understood) goes into the host's `unmodelled`. The configuration's own issues are
 * the caller's and are not returned.
 */
export function bootHost(given: BootInput): BootResult {
  const { dynamicLinks, ipv6Daemons = [] } = given.configuration;
  const notUnderstood = given.configuration.issues.filter(({ severity }) => severity === "unmodelled");
  const booted: Boot = {
    id: given.id,
    draft: bareHost(given),
    issues: [],
    stopped: new Map(),
    unwired: new Map(),
    created: new Set(
      given.configuration.steps.flatMap(({ operation }) =>
        operation.kind === "link-add" ? operation.link.name : [],
      ),
    ),
    down: new Set(),
    ipv4: { dynamic: dynamicLinks.filter(isOfIpv4), hanging: [] },
    ipv6: { dynamic: findIpv6Clients(given.configuration), hanging: [] },
    isIpv6Open: notUnderstood.some(({ isOfIpv6, concerns }) => isOfIpv6 && concerns === undefined),
  };
  for (const step of given.configuration.steps)
    runStep(booted, step.becomes === undefined ? step : { ...step, operation: step.becomes });
  for (const name of given.configuration.noArpLinks ?? [])
    if (findLink(booted.draft, name) !== null) changeLink(booted.draft, name, { isNoArp: true });
  const { draft, ipv4, ipv6, unwired } = booted;
  const dynamic = describeLeases(ipv4.dynamic, ipv4.hanging, draft, IPV4);
  const clients = draft.ipv6 === null ? [] : keepWorkingClients(ipv6.dynamic, ipv6Daemons, draft.ipv6);
  const dynamic6 = describeLeases(clients, ipv6.hanging, draft, IPV6);
  const filter = notUnderstood.find(({ concerns, isOfIpv6 }) => concerns === "packet-filter" && !isOfIpv6);
  const doubts = notUnderstood.filter(
    ({ concerns }) => concerns === undefined || concerns === "route" || concerns === "forwarding",
  );
  const made = withoutCarrier(hostOf(draft), unwired);
  const host = {
    ...made,
    ...(filter === undefined ? {} : { filter: { issue: filter, seesBridged: true } }),
    unmodelled: [...doubts.filter(({ isOfIpv6 }) => !isOfIpv6), ...dynamic],
    ...(made.ipv6 && {
      ipv6: { ...made.ipv6, unmodelled: [...doubts.filter(({ isOfIpv6 }) => isOfIpv6), ...dynamic6] },
    }),
  };
  const uplinks = new Set(findUplinks(host, { ...ipv4, unwired }).map((name) => unwired.get(name)));
  return { host, issues: [...booted.issues.filter((issue) => !uplinks.has(issue)), ...dynamic, ...dynamic6] };
}

function bareHost(given: BootInput): Draft {
  const hasLoopback = given.hardware.some((link) => link.type.kind === "loopback");
  const bare: Host = {
    id: given.id,
    links: hasLoopback ? given.hardware : [LOOPBACK, ...given.hardware],
    addresses: [],
    routes: [],
    rules: DEFAULT_RULES,
    neighbours: [],
    fdb: [],
    sysctls: new Map(),
    unmodelled: [],
  };
  const draft = draftOf((given.hasIpv6 ?? statesIpv6(given.configuration)) ? startIpv6(bare) : bare);
  carryOut(draft, { kind: "link-up", link: LOOPBACK.name });
  // A sysctl of a link that is yet to be made waits in the table: the kernel has no such file, the platform writes it later.
  const write = (stack: Draft, family: Family, sysctls: BootInput["ipv6Sysctls"]): void => {
    for (const [key, value] of sysctls ?? []) {
      const operation = { kind: "sysctl", key, value } as const;
      if (carryOut(draft, family === IPV6 ? { kind: "ipv6", operation } : operation) !== null)
        setSysctl(stack, key, value);
    }
  };
  write(draft, IPV4, given.sysctls);
  if (draft.ipv6 !== null) write(draft.ipv6, IPV6, given.ipv6Sysctls);
  return draft;
}

const LOOPBACK: Link = {
  name: linkName("lo"),
  type: { kind: "loopback" },
  mac: null,
  mtu: 65536,
  isUp: false,
  hasCarrier: false,
  master: null,
  isNoArp: false,
  source: null,
};

function runStep(boot: Boot, step: BootStep): void {
  const isIpv6 = step.operation.kind === "ipv6";
  const stack = isIpv6 ? boot.draft.ipv6 : boot.draft;
  if (stack === null) return;
  const bare = bareOperation(step.operation);
  if (isIpv6 && bare.kind === "sysctl" && bare.key.endsWith(".mtu"))
    boot.issues.push(sayOfBoot.ipv6Mtu(bare.value, step.source));
  const stoppedBy = boot.stopped.get(step.unit);
  if (stoppedBy === undefined) runInStack(boot, step, stack, isIpv6 ? boot.ipv6 : boot.ipv4);
  else if (step.habitOf === undefined) boot.issues.push(sayOfBoot.skipped(step, stoppedBy));
}

function runInStack(boot: Boot, step: BootStep, stack: Draft, leases: Leases): void {
  const { dynamic } = leases;
  const route = installedRoute(bareOperation(step.operation));
  if (route !== null && leavesByLease(dynamic, route, stack)) {
    leaveToLease(boot, step, route, leases);
    return;
  }
  makeMissingLinks(boot, step);
  const refusal = runOperation(boot, step.operation);
  if (step.operation.kind === "link-up") boot.down[refusal === null ? "delete" : "add"](step.operation.link);
  if (refusal === null) return;
  const working = dynamic.filter(({ link }) => !boot.down.has(link));
  if (route !== null && hangsOnLease(working, route, refusal)) leaveToLease(boot, step, route, leases);
  else noteRefusal(boot, step, stack, refusal);
}

/** A route that comes too early is kept too: a host has it if its configuration was activated after the lease. */
function leaveToLease(boot: Boot, step: BootStep, route: Route, { dynamic, hanging }: Leases): void {
  if (step.operation.kind === "route-add" && precedesLease(dynamic, route, hanging))
    boot.issues.push(sayOfBoot.beforeLease(boot.id, step));
  hanging.push(route);
}

function noteRefusal(boot: Boot, step: BootStep, stack: Draft, refusal: Refusal): void {
  // A refused implicit default is not a mistake in the configuration.
  if (step.habitOf !== undefined || (step.operation.kind === "ipv6" && boot.isIpv6Open)) return;
  const bare = { ...step, operation: bareOperation(step.operation) };
  // A device's facts list the link-local address that its kernel has made by itself.
  const isLocal = bare.operation.kind === "address-add" && isOnEveryLink(bare.operation.address.ip);
  if (isLocal && refusal.kind === "address-exists" && step.onRefusal === "continue") return;
  const way = { severity: severityOf(refusal, bare), hint: hintFor(stack, bare, refusal) };
  const port = findUnwiredParent(boot, bare.operation);
  boot.issues.push(
    sayOfBoot.refused(boot.id, bare, refusal, port === null ? way : sayOfBoot.outsideWiring(port)),
  );
  if (step.onRefusal === "stop-unit") boot.stopped.set(step.unit, step);
}

/** A VLAN on a port outside the wiring carries none of the fleet's flows. */
function findUnwiredParent({ draft, unwired }: Boot, operation: Operation): LinkName | null {
  const type = operation.kind === "link-up" ? findLink(draft, operation.link)?.type : undefined;
  return type?.kind === "vlan" && unwired.has(type.lower) ? type.lower : null;
}

/** All steps work on one draft, except those that need a whole host, or may be refused halfway. */
function runOperation(boot: Boot, operation: Operation): Refusal | null {
  if (
    !isOfEtcd(operation) &&
    !isOfCutover(operation) &&
    operation.kind !== "owner-acts" &&
    operation.kind !== "address-last"
  )
    return carryOut(boot.draft, operation);
  const applied = applyOperation(hostOf(boot.draft), operation);
  if (!applied.ok) return applied.error;
  boot.draft = draftOf(applied.value);
  return null;
}

function makeMissingLinks({ draft, issues, unwired, created }: Boot, step: BootStep): void {
  // A script may take down what is left of an earlier run before it creates the link.
  if (step.operation.kind === "link-down" && created.has(step.operation.link)) return;
  for (const name of linksNamed(step.operation)) {
    if (findLink(draft, name) !== null) continue;
    appendLink(draft, { ...LOOPBACK, name, type: { kind: "ethernet" }, mtu: DEFAULT_MTU });
    const issue = sayOfBoot.unknownLink(name, step.source);
    issues.push(issue);
    unwired.set(name, issue);
  }
}

/** Duplicates, and a sysctl of a missing link, are harmless in themselves. */
const HARMLESS: ReadonlySet<Refusal["kind"]> = new Set([
  "address-exists",
  "route-exists",
  "rule-exists",
  "link-exists",
]);

function severityOf({ kind }: Refusal, { operation }: BootStep): Severity {
  return HARMLESS.has(kind) || operation.kind === "sysctl" ? "warning" : "error";
}

function hintFor(draft: Draft, { operation }: BootStep, refusal: Refusal): string {
  if (refusal.kind === "invalid-gateway" && "route" in operation && operation.route.gateway !== null) {
    const { gateway } = operation.route;
    if (draft.addresses.list.some(({ ip }) => ip === gateway)) return sayOfBoot.ownGatewayHint;
    const connected = draft.addresses.list.filter(
      (address) => hasNetwork(address) && address.link !== LOOPBACK.name && address.origin !== "kernel",
    );
    return sayOfBoot.gatewayHint(connected.map(networkOf), formatIp(gateway));
  }
  return HINTS[refusal.kind] ?? "Correct or remove the line. The host boots without it.";
}

const HINTS: Partial<Record<Refusal["kind"], string>> = {
  "link-is-down": "Bring the interface up before this line.",
  "address-exists": "Remove one of the two lines.",
  "route-exists": "Remove one of the two routes, or change its metric.",
  "rule-exists": "Remove one of the two rules.",
  "link-exists": "Remove one of the two definitions.",
  "source-not-own": "Assign the address before this line, or remove `src`.",
  "no-link": "Give the route an interface or a gateway.",
};

/** Bringing a link up takes its cable for granted; these have none. */
function withoutCarrier(host: Host, unwired: Boot["unwired"]): Host {
  if (unwired.size === 0) return host;
  const links = host.links.map((link) => (unwired.has(link.name) ? { ...link, hasCarrier: false } : link));
  return { ...host, links };
}
