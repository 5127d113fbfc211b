import {
  type BootStep,
  type HostConfiguration,
  type Ipv6Value,
  inFamily,
  type LinkName,
  linkSysctlKey,
  MAIN_TABLE,
  type Operation,
  operation,
  type Source,
} from "#model/index.js";
import { IPV6, parseIp, parseIpPrefix } from "#model/ip/index.js";

/** Adds the static IPv6 of the files to their boot steps, routes last. */
export function withIpv6Steps(configuration: HostConfiguration): HostConfiguration {
  const steps = ["sysctl", "address", "route"].flatMap((kind) =>
    configuration.ipv6.flatMap(({ link, settings = [], source }) =>
      settings.flatMap((value): readonly BootStep[] => {
        const bare = link !== null && value.kind === kind ? convert(value, link, source) : null;
        return bare === null
          ? []
          : [{ operation: inFamily(bare, IPV6), source, unit: "ipv6", onRefusal: "continue" }];
      }),
    ),
  );
  return steps.length === 0 ? configuration : { ...configuration, steps: [...configuration.steps, ...steps] };
}

function convert(value: Ipv6Value, link: LinkName, source: Source): Operation | null {
  if (value.kind === "sysctl") return { ...value, key: linkSysctlKey(link, value.key) };
  if (value.kind === "address") {
    const ip = parseIp(value.address);
    return ip === null
      ? null
      : { kind: "address-add", address: operation.address({ link, ip, length: value.length, source }) };
  }
  const { metric, isOnlink, protocol } = value;
  const destination = parseIpPrefix(value.destination, IPV6);
  const hop = { link, gateway: parseIp(value.gateway ?? ""), table: value.table ?? MAIN_TABLE };
  return (
    destination && {
      kind: "route-append",
      route: operation.route({ destination, ...hop, metric, isOnlink, protocol, source }),
    }
  );
}
