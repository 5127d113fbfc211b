import { fixedIpv6, type Host, type HostId, hostId, isCniLink, type Route } from "#model/index.js";
import type { Ways } from "./replay.js";
import type { PlanFile } from "./schema.js";

/** The hosts with static IPv6 whose IPv6 a plan changes. An older plan lists them, and may have no operations for them. */
export function listIpv6Hosts(plan: PlanFile, { before, after }: Ways["ends"]): readonly HostId[] {
  if (plan.ipv6 !== undefined)
    return plan.ipv6.flatMap(({ host, commands }) => (commands.length > 0 ? hostId(host) : []));
  const changed = plan.phases
    .flatMap(({ steps }) => steps)
    .filter(({ operations }) => operations.some(({ operation }) => operation.kind === "ipv6"))
    .map(({ host }) => hostId(host));
  return [...new Set(changed)].filter((id) =>
    [before, after].some(({ hosts }) => hasStaticIpv6(hosts.get(id))),
  );
}

/** Whether there is any such host. */
export function changesIpv6({ plan, ends }: { readonly plan: PlanFile } & Pick<Ways, "ends">): boolean {
  return listIpv6Hosts(plan, ends).length > 0;
}

function hasStaticIpv6(host: Host | undefined): boolean {
  const settings = [...fixedIpv6(host), ...(host?.ipv6?.routes.filter(isStatic) ?? [])];
  return settings.some(({ link }) => link !== null && !isCniLink(link));
}

function isStatic({ protocol, gateway }: Route): boolean {
  return protocol === "boot" || protocol === "static" || (protocol === "kernel" && gateway !== null);
}
