import { habitStep, ipv6Sysctl } from "#formats/reading/index.js";
import type { BootStep, HostConfiguration, Ipv6Daemon, Ipv6Switch } from "#model/index.js";
import type { Ranked } from "./convert-ip.js";
import { metricOfLease, type Routed } from "./metrics.js";
import type { ActiveProfile } from "./select.js";

/**
 * The sysctls that come with `ipv6.method`. With `auto` NetworkManager also turns `accept_ra` off, and listens itself. Here the kernel keeps
 * listening, because the daemon does not yet manage a link that a plan creates.
 */
export function ipv6Habits({ link, profile: { ipv6 } }: ActiveProfile): readonly BootStep[] {
  const { value: method, source } = ipv6.method;
  const operations = [
    method === "disabled" && ipv6Sysctl(link, "disable_ipv6", 1),
    /^(?:manual|link-local|shared|dhcp)$/.test(method) && ipv6Sysctl(link, "accept_ra", 0),
    ipv6.addresses.length > 0 && ipv6Sysctl(link, "disable_ipv6", 0),
    method === "shared" && ipv6Sysctl("all", "forwarding", 1),
  ];
  return operations.flatMap((each) =>
    each ? habitStep("NetworkManager", each, { unit: "NetworkManager", source }) : [],
  );
}

/** Where a profile turns IPv6 off. */
export function switchesOf({ link, profile }: ActiveProfile): readonly Ipv6Switch[] {
  const { value, source } = profile.ipv6.method;
  return value === "disabled" ? [{ link, feature: "link-local", isOn: false, source }] : [];
}

/** Without `stable-id`, the UUID is hashed into the addresses, and without that the file's name; nm-settings(5), `ipv6.addr-gen-mode`. */
export function identitiesOf({ link, profile }: ActiveProfile): NonNullable<HostConfiguration["identities"]> {
  const { ipv6, stableId, uuid, addressMode, source } = profile;
  if (ipv6.method.value !== "auto") return [];
  const modes = { eui64: "mac", 0: "mac", "stable-privacy": "seed", 1: "seed" } as const;
  const mode = Object.entries(modes).find(([word]) => word === addressMode)?.[1] ?? null;
  const own = uuid?.value.toLowerCase() ?? source.file.replace(/.*\//, "");
  // NetworkManager puts the UUID in the place of this word.
  const usesUuid = stableId === null || /\$\{CONNECTION\}/.test(stableId);
  return [{ link, mode, seed: `${stableId} ${usesUuid && own}`, key: usesUuid ? "uuid" : "stable-id" }];
}

/** What `ipv6.method` starts on a link. */
export function daemonsOf(ranked: Ranked, links: readonly Routed[]): readonly Ipv6Daemon[] {
  const { method, table, takesLeasedDefault } = ranked.setting;
  const base = { link: ranked.link, protocol: "ra", source: method.source, ...(table && { table }) };
  const assigns = { ...base, role: "assigns", hasNoDefault: true } as const;
  if (method.value === "dhcp") return [{ ...assigns, protocol: "dhcpv6" }];
  if (method.value === "shared")
    return [
      { ...base, role: "advertises" },
      { ...assigns, protocol: "prefix-delegation" },
    ];
  if (method.value !== "auto") return [];
  return [
    {
      ...base,
      role: "listens",
      metric: metricOfLease(ranked, links),
      ...(!takesLeasedDefault && { hasNoDefault: true }),
    },
  ];
}
