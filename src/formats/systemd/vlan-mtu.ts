import { groupBy, type Issue, type LinkName, type Source } from "#model/index.js";
import { mtuOf } from "./boot-steps.js";
import type { DeclaredLink } from "./declared-link.js";

/** Where a config format has its MTUs. */
interface StatedMtus {
  /** The MTUs that links are created with, where a line gives one. */
  readonly createdWith: ReadonlyMap<string, number | undefined>;
  /** Whether the link's `.network` file has one. */
  readonly isPinned: (link: DeclaredLink) => boolean;
  readonly issue: (source: Source, vlan: LinkName, lower: LinkName, most: number) => Issue;
}

/**
 * Gives VLANs and their parents the MTUs that they have after a boot. networkd raises a parent that has none of its own
 * (networkd-setlink.c, link_configure_mtu). The kernel does not create a VLAN that still exceeds its parent, so that one is left out.
 */
export function fitVlans(
  declared: readonly DeclaredLink[],
  stated: StatedMtus,
): { readonly links: readonly DeclaredLink[]; readonly issues: readonly Issue[] } {
  const raised = raiseParents(declared, stated);
  const byName = new Map(raised.map((link) => [link.name, link]));
  const roomOn = measureLinks(raised, stated);
  const issues: Issue[] = [];
  const links = raised.flatMap((link) => {
    const parent = link.created?.kind === "vlan" ? byName.get(link.created.lower) : undefined;
    if (parent === undefined) return link;
    const most = roomOn(parent);
    const { value = most, source = link.source } = link.mtu ?? {};
    if ((stated.createdWith.get(link.name) ?? 0) <= most)
      return { ...link, mtu: { value: Math.min(value, most), source } };
    issues.push(stated.issue(source, link.name, parent.name, most));
    return [];
  });
  return { links, issues };
}

function raiseParents(links: readonly DeclaredLink[], stated: StatedMtus): readonly DeclaredLink[] {
  const roomOn = measureLinks(links, stated);
  const vlansOn = groupBy(links, ({ created }) => (created?.kind === "vlan" ? created.lower : null));
  return links.map((link) => {
    const [mtu] = (vlansOn.get(link.name) ?? [])
      .flatMap((vlan) => (vlan.mtu ? { ...vlan.mtu, value: stated.createdWith.get(vlan.name) ?? 0 } : []))
      .sort((a, b) => b.value - a.value);
    return mtu && !stated.isPinned(link) && mtu.value > roomOn(link) ? { ...link, mtu } : link;
  });
}

/** A bridge follows its ports until its MTU is changed. */
function measureLinks(
  links: readonly DeclaredLink[],
  { createdWith }: StatedMtus,
): (link: DeclaredLink) => number {
  const byName = new Map(links.map((link) => [link.name, link]));
  const portsOf = groupBy(links, ({ master }): LinkName | undefined => master?.value);
  return (link) => {
    const isFollowing = link.created?.kind === "bridge" && link.mtu?.value === createdWith.get(link.name);
    const deciding = (isFollowing && portsOf.get(link.name)) || [link];
    return deciding.reduce((least, each) => Math.min(least, mtuOf(each, byName)), Infinity);
  };
}
