import {
  type Address,
  addressText,
  type BootStep,
  EMPTY_PART,
  familyOfHost,
  groupBy,
  type Host,
  isOneWay,
  isSameWay,
  type LinkName,
  linkOf,
  type Operation,
  operationIn,
  type Route,
  routeSlot,
  routeText,
  ruleText,
  type StackOperation,
  withOwnedPart,
  withoutAutomatic,
} from "#model/index.js";
import { findLackingAddresses, findLackingRoutes, isSet } from "./lacking.js";
import type { FoundSetting } from "./unloaded-setting.js";

/** Compares the addresses, routes and rules of one family. */
export function compareStack(live: Host, booted: Host, lines: readonly BootStep[]): readonly FoundSetting[] {
  const files = withoutAutomatic(withOwnedPart(booted, EMPTY_PART));
  const places = new Set(lines.map(({ source }) => `${source.file}:${source.line}`));
  const isDue = ({ source, link }: Address | Route): boolean =>
    source !== null && places.has(`${source.file}:${source.line}`) && isReady(live, booted, link);
  // A snapshot may list the IPv6 addresses alone.
  const isWhole = live.routes.length > 0 || !live.isIpv6View;
  const routes = isWhole ? files.routes.filter((route) => isSet(route) && isDue(route)) : [];
  const found = [
    ...compareAddresses(live, files.addresses.filter(isDue), booted),
    ...compareRoutes(live, routes, booted),
    ...(isWhole ? compareRules(live, booted, lines) : []),
  ];
  return found.map(({ operations, ...rest }) => ({
    ...rest,
    operations: operations.map((operation) => inFamily(live, operation)),
  }));
}

interface FoundInStack extends Omit<FoundSetting, "operations"> {
  readonly operations: readonly StackOperation[];
}

/** An address that no file states makes room if it is the same one with another prefix length. */
function compareAddresses(live: Host, stated: readonly Address[], booted: Host): readonly FoundInStack[] {
  const kept = new Set(booted.addresses.map(addressText));
  return findLackingAddresses(live, stated).map((address) => ({
    setting: `the address \`${addressText(address)}\``,
    subject: ["address", addressText(address)],
    source: address.source,
    // The kernel removes an interface's routes with its last address, so the new one comes first.
    operations: [
      { kind: "address-add", address },
      ...live.addresses
        .filter((old) => old.link === address.link && old.ip === address.ip && !kept.has(addressText(old)))
        .map(({ link, ip, length, peer }) => ({ kind: "address-delete", link, ip, length, peer }) as const),
    ],
  }));
}

/** A route that no file states makes room if it has the same destination and metric, or differs only in its metric. */
function compareRoutes(live: Host, stated: readonly Route[], booted: Host): readonly FoundInStack[] {
  const held = groupBy(live.routes, ({ destination }) => destination.address);
  return findLackingRoutes(live, stated).map((route) => {
    const near = held.get(route.destination.address) ?? [];
    const unstated = near.filter((one) => !booted.routes.some((own) => isSameWay(own, one)));
    const isReplaced = unstated.some((one) => routeSlot(one) === routeSlot(route));
    const operations: readonly StackOperation[] = [
      { kind: isReplaced ? "route-replace" : "route-append", route },
      ...unstated
        .filter((one) => isOneWay(one, route))
        .map((one) => ({ kind: "route-delete", route: one }) as const),
    ];
    const text = routeText(route);
    return { setting: `the route \`${text}\``, subject: ["route", text], source: route.source, operations };
  });
}

function compareRules(live: Host, booted: Host, lines: readonly BootStep[]): readonly FoundInStack[] {
  const held = new Set(live.rules.map(ruleText));
  const missing = new Map(
    booted.rules.filter((rule) => !held.has(ruleText(rule))).map((rule) => [ruleText(rule), rule]),
  );
  return (missing.size === 0 ? [] : lines).flatMap(({ operation, source }) => {
    const own = operationIn(operation, familyOfHost(live));
    const rule = own?.kind === "rule-add" ? missing.get(ruleText(own.rule)) : undefined;
    // The text of a rule that is not modelled may differ between a file and `ip rule`.
    if (rule === undefined || rule.action.kind === "unmodelled") return [];
    const family = live.isIpv6View ? "IPv6 " : "";
    return [
      {
        setting: `the ${family}rule \`${ruleText(rule)}\``,
        subject: [live.isIpv6View ? "rule6" : "rule", ruleText(rule)],
        source,
        operations: [{ kind: "rule-add", rule }],
      },
    ];
  });
}

/** An operation on this view, as one on its host. */
export function inFamily({ isIpv6View }: Host, operation: StackOperation): Operation {
  return isIpv6View ? { kind: "ipv6", operation } : operation;
}

/** Whether a daemon would configure the interface now. It creates a missing one, unless that is a NIC. */
export function isReady(live: Host, booted: Host, name: LinkName | null): boolean {
  if (name === null) return true;
  const held = linkOf(live, name);
  if (held !== null) return held.hasCarrier || !held.isUp;
  const type = linkOf(booted, name)?.type;
  if (type?.kind === "vlan") return isReady(live, booted, type.lower);
  return type !== undefined && type.kind !== "ethernet" && type.kind !== "other";
}
