import { DEFAULT_MTU, destinationText, MAIN_TABLE, type Route } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { inBothFamilies } from "./both-families.js";
import { cablesBelow, cablesOf } from "./cables.js";
import type { FoundHost } from "./found.js";

/**
 * The addresses, routes and unusual MTUs of a host's own network, one per line as `ip` shows them: the things an operator checks after
 * a change. Entries added by pods, tunnels, IPv6 routers and the kernel are omitted because they are transient.
 */
export function describeState({ state, survey }: Pick<FoundHost, "state" | "survey">): readonly string[] {
  const cables = new Set(cablesOf(state, survey).map(({ name }) => name));
  const isWired = (link: FoundHost["state"]["links"][number]["name"] | null): boolean =>
    link !== null && cablesBelow(state, link, cables).length > 0;
  const addresses = inBothFamilies(state)
    .addresses.filter(
      ({ link, scope, origin, length }) => !origin && length < 128 && scope === "global" && isWired(link),
    )
    .map(({ ip, length, link }) => `${formatIp(ip)}/${length} on ${link}`);
  // ifupdown2 marks a host's gateway route as a kernel route.
  const isKernels = ({ protocol, gateway }: Route): boolean =>
    protocol === "ra" || (protocol === "kernel" && gateway === null);
  const routes = inBothFamilies(state)
    .routes.filter((route) => route.table === MAIN_TABLE && !isKernels(route) && isWired(route.link))
    .map(({ destination, gateway, link }) => {
      const to = destinationText(destination);
      return `${to} ${gateway === null ? "" : `via ${formatIp(gateway)} `}on ${link}`;
    });
  const mtus = state.links
    .filter(({ name, mtu }) => mtu !== DEFAULT_MTU && isWired(name))
    .map(({ name, mtu }) => `mtu ${mtu} on ${name}`);
  return [...new Set([...addresses, ...routes, ...mtus])].sort();
}

/** Additions and removals since the last run, for each host found in both runs. */
export function compareStates(
  last: Readonly<Record<string, readonly string[]>>,
  now: Readonly<Record<string, readonly string[]>>,
): readonly string[] {
  return Object.entries(now).flatMap(([host, facts]) => {
    const before = last[host];
    if (before === undefined) return [];
    return [
      ...before.filter((fact) => !facts.includes(fact)).map((fact) => `- ${host}: ${fact}`),
      ...facts.filter((fact) => !before.includes(fact)).map((fact) => `+ ${host}: ${fact}`),
    ];
  });
}
