import { type Host, isSameList, linkOf } from "#model/index.js";

/** A host with the MTUs of its target, and otherwise as it is now. The host itself if no MTU changes. */
export function takeMtus(host: Host, target: Host): Host {
  const links = host.links.map((link) => {
    const mtu = linkOf(target, link.name)?.mtu ?? link.mtu;
    return mtu === link.mtu ? link : { ...link, mtu };
  });
  if (isSameList(links, host.links)) return host;
  const settings = target.owners?.settings;
  const owners = host.owners && settings?.kind === "pod-mtu" && { owners: { ...host.owners, settings } };
  return { ...host, links, ...owners };
}
