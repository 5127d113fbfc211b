import {
  type Host,
  type HostId,
  isIpv6Read,
  isSameValue,
  type LinkName,
  leasesOf,
  linkOf,
  operationIn,
  viewOf,
} from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { compileHost } from "#simulate/dataplane/index.js";
import type { ChangeToRate } from "./change-to-rate.js";
import { isFullyStated, stageIn } from "./one-family.js";

/**
 * Whether a change has an IPv6 proof. It is `untouched` if no command concerns IPv6, or no host has a routable address. It is
 * `unknown` if the IPv6 of a host that changes was not read, or if routers would have to give that host its addresses or routes again.
 */
export function findIpv6Standing({
  before,
  after,
  changes,
}: Pick<ChangeToRate, "before" | "after" | "changes">): "provable" | "untouched" | "unknown" {
  if (![before, after].some(({ hosts }) => [...hosts.values()].some(usesIpv6))) return "untouched";
  const touched = changes.filter(({ operations }) =>
    operations.some((each) => operationIn(each, IPV6) !== null),
  );
  if (touched.length === 0) return "untouched";
  const isKnown = touched.every(({ host, stages }) => {
    const all = [...stages, after.hosts.get(host) ?? []].flat();
    return all.every((stage) => isFullyStated(stage) || isIpv6Read(stage)) && keepsLeases(all);
  });
  return isKnown ? "provable" : "unknown";
}

/** The hosts that change only their IPv6, all of which is in doubt. A proof without their unknown flows would say nothing about them. */
export function findBlindChanges({ changes }: Pick<ChangeToRate, "changes">): ReadonlySet<HostId> {
  const blind = changes.filter(
    ({ operations, stages: [now] }) =>
      now !== undefined &&
      operations.every((each) => operationIn(each, IPV4) === null) &&
      compileHost(stageIn(now, IPV6)).doubt !== null,
  );
  return new Set(blind.map(({ host }) => host));
}

function usesIpv6({ ipv6 }: Host): boolean {
  return ipv6?.addresses.some(({ scope }) => scope === "global" || scope === "site") === true;
}

function keepsLeases(stages: readonly Host[]): boolean {
  const leased = [...new Set([stages[0], stages.at(-1)].flatMap((end) => (end ? leasedLinks(end) : [])))];
  const [first, ...later] = stages.map((stage) =>
    leased.map((name) => linkOf(stage, name)).map((link) => link && [link.isUp, link.master]),
  );
  return later.every((links) => isSameValue(links, first));
}

function leasedLinks(host: Host): readonly LinkName[] {
  const view = viewOf(host, IPV6);
  return [
    ...leasesOf(view),
    ...view.addresses.filter(({ origin }) => origin === "dynamic"),
    ...view.routes.filter(({ protocol }) => protocol === "ra"),
  ].flatMap(({ link }) => link ?? []);
}
