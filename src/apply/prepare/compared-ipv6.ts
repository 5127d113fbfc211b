import { findDisturbedLinks } from "#model/difference/index.js";
import {
  fixedIpv6,
  type Host,
  isIpv6Read,
  mapHosts,
  type Route,
  routeSlot,
  type Snapshot,
} from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { provesIpv6 } from "#plan/file/index.js";
import { findBeyondBusybox } from "#plan/steps/index.js";
import type { ReadyPlan } from "./program/ready-plan.js";

/**
 * A state of a plan with as much IPv6 as the hosts must match. A proof rests on that of all hosts. Without one, only the hosts with IPv6
 * commands count.
 */
export function withComparedIpv6({ plan, steps }: ReadyPlan, state: Snapshot): Snapshot {
  if (provesIpv6(plan)) return state;
  const changed = new Set(
    steps
      .flat()
      .filter(({ forward }) =>
        forward.some(
          (action) => action.kind === "shell" && action.commands.some(([, family]) => family === "-6"),
        ),
      )
      .map(({ host }) => host),
  );
  return mapHosts(state, (host) => {
    const { ipv6: _, ...rest } = host;
    return changed.has(host.id) ? host : rest;
  });
}

const FORWARDING = "conf.all.forwarding";

/**
 * The part of a live host's IPv6 view that must match the plan's. If either was not read in full, these are the addresses that the plan
 * knows. Of the sysctls only a router's forwarding counts, because network daemons set the others as they need them.
 */
export function comparableIpv6(live: Host, wanted: Host, later: readonly Host[]): Host {
  const found = withoutAdvertised(live, wanted);
  const known = new Set([...wanted.addresses, ...later.flatMap(fixedIpv6)].map(({ ip }) => ip));
  if (!isIpv6Read(found) || !isIpv6Read(wanted))
    return { ...wanted, addresses: found.addresses.filter(({ ip }) => known.has(ip)) };
  const sysctls = new Map(wanted.sysctls);
  if (sysctls.get(FORWARDING) === 1) sysctls.set(FORWARDING, found.sysctls.get(FORWARDING) ?? 0);
  // A single address may be a virtual one, and a daemon may choose the link-local one.
  const addresses = found.addresses.filter(
    ({ ip, length, scope }) => known.has(ip) || (length < IPV6.bits && scope !== "link"),
  );
  return { ...found, addresses, sysctls };
}

/** What routers gave the plan's host is static on its replica. */
function withoutAdvertised(live: Host, wanted: Host): Host {
  const keyOf = (route: Route): string => `${routeSlot(route)} ${route.gateway} ${route.link}`;
  const ips = new Set(wanted.addresses.flatMap(({ ip, origin }) => (origin === "dynamic" ? ip : [])));
  const routes = new Set(wanted.routes.filter(({ protocol }) => protocol === "ra").map(keyOf));
  return {
    ...live,
    addresses: live.addresses.filter(({ ip }) => !ips.has(ip)),
    routes: live.routes.filter((route) => !routes.has(keyOf(route))),
  };
}

/** Says why the steps of a host cannot run on its live state: they would lose an IPv6 address that the plan does not know, or need iproute2. */
export function findIpv6Obstacles(live: Host, { changes, states }: ReadyPlan): readonly string[] {
  const { stages = [], operations = [] } = changes.get(live.id) ?? {};
  const disturbed = findDisturbedLinks(stages);
  const known = new Set(fixedIpv6(states[0].hosts.get(live.id)).map(({ ip }) => ip));
  const lost = fixedIpv6(live).filter(
    ({ ip, length, link }) => disturbed.has(link) && length < IPV6.bits && !known.has(ip),
  );
  const command = live.hasGuessedProtocols ? findBeyondBusybox(stages[0] ?? live, operations) : null;
  return [
    ...lost.map(
      ({ ip, length, link }) =>
        `# the change would remove \`${formatIp(ip)}/${length}\` from \`${link}\`, and no command restores it`,
    ),
    ...(command === null
      ? []
      : [
          `# busybox's \`ip\` cannot run \`${command}\`: install iproute2 (\`ip-full\`), or plan from a snapshot with \`--guarded\``,
        ]),
  ];
}
