import { type Host, type Ipv6Stack, isDevice, isUnstatedWay } from "#model/index.js";

/** Adapts a device to run as a namespace, where unstated routes lead nowhere. Any other host is returned unchanged. */
export function withoutUnstatedWay(host: Host): Host {
  if (!isDevice(host)) return host;
  const { routeros, ...plain } = host;
  const unreal = host.links.filter(
    (link) => isUnstatedWay(link) || (routeros !== undefined && link.type.kind === "other"),
  );
  const gone = new Set<string>(unreal.map(({ name }) => name));
  const isOfGone = (key: string): boolean => gone.has(/^conf\.(.+)\.[a-z0-9_]+$/.exec(key)?.[1] ?? "");
  const kept = ({ addresses, routes, sysctls }: Ipv6Stack) => ({
    addresses: addresses.filter(({ link }) => !gone.has(link)),
    routes: routes.filter(({ link }) => link === null || !gone.has(link)),
    sysctls: new Map([...sysctls].filter(([key]) => !isOfGone(key))),
  });
  return {
    ...plain,
    links: host.links.filter(({ name }) => !gone.has(name)),
    ...kept(host),
    ...(host.ipv6 && { ipv6: { ...host.ipv6, ...kept(host.ipv6) } }),
  };
}
