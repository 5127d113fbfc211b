import type { HostConfiguration, Operation } from "#model/index.js";

/** What a reading gives to the model, as texts that can be compared. */
export interface ModelledFacts {
  /** All that plans carry out, prove or check. */
  readonly facts: string;
  /** The platform would refuse this reading, or a part of it. */
  readonly errors: number;
  /** The code of each issue. */
  readonly codes: readonly string[];
}

/** The keys below `net.ipv4.` that the simulator follows. */
const FOLLOWED_SYSCTLS =
  /^(?:ip_forward|icmp_echo_ignore_all|(?:tcp|udp)_l3mdev_accept|conf\.[^.]+\.(?:forwarding|rp_filter|accept_local|src_valid_mark|route_localnet|arp_(?:announce|filter|ignore)|proxy_arp(?:_pvlan)?|medium_id|(?:accept|secure|send)_redirects|shared_media|promote_secondaries))$/;

/** These tune sockets, caches and logs: a plan sets them, and they send no packet another way. */
const TUNING_SYSCTLS =
  /^(?:tcp_|udp_|ping_group_range|ip_(?:local|unprivileged|nonlocal)_|neigh\.default\.gc_thresh|conf\.[^.]+\.log_martians)/;

/** The IPv6 clients of a link: no plan starts or stops one. */
const IPV6_CLIENTS: readonly string[] = ["dhcpv6", "slaac", "ra"];

/** Leaves out places, and what is read but neither proved nor carried out. */
export function modelledFacts(configuration: HostConfiguration): ModelledFacts {
  const { steps, dynamicLinks, ipv6, issues, k3s: _k3s, loadedFiles: _files, ...rest } = configuration;
  const held = {
    ...rest,
    // No step switches ARP on or off.
    noArpLinks: undefined,
    steps: steps.filter(({ operation }) => isHeld(operation)).map(({ unit: _, ...step }) => step),
    dynamicLinks: dynamicLinks.filter(({ protocol }) => !IPV6_CLIENTS.includes(protocol)),
    ipv6: ipv6.flatMap(({ link, settings }) => (settings === undefined ? [] : [{ link, settings }])),
  };
  return {
    facts: withoutPlaces(held),
    errors: issues.filter(({ severity }) => severity === "error").length,
    codes: issues.map(({ code }) => code),
  };
}

/** A value as JSON, without its places in files. */
function withoutPlaces(value: unknown): string {
  return JSON.stringify(value, (key, each: unknown) => {
    if (key === "source") return undefined;
    return each instanceof Map || each instanceof Set ? [...each] : each;
  });
}

function isHeld(operation: Operation): boolean {
  return (
    operation.kind !== "sysctl" || FOLLOWED_SYSCTLS.test(operation.key) || TUNING_SYSCTLS.test(operation.key)
  );
}
