import { type Host, type Link, linkOf, type Operation, portsOfLink } from "#model/index.js";
import { parentOf } from "#model/stack/index.js";
import { changesBond, isOtherType } from "./link-operations.js";

/**
 * The MTUs to set, ordered so that no link ever sends more than its lower link accepts: increases go bottom-up, decreases top-down. A
 * bridge is above its ports; a VLAN, macvlan or tunnel is above the link that carries it.
 */
export function changeMtus(state: Host, after: Host): readonly Operation[] {
  if (state.links === after.links) return [];
  const changed = after.links.flatMap((link) => {
    const old = linkOf(state, link.name);
    const isSame = old === null || isOtherType(old, link) || changesBond(state, after, link.name);
    return isSame || old.mtu === link.mtu ? [] : [{ link, isRising: link.mtu > old.mtu }];
  });
  const depths = new Map(changed.map(({ link }) => [link.name, depthOf(after.links, link)]));
  const depth = ({ link }: { readonly link: Link }): number => depths.get(link.name) ?? 0;
  const falling = changed.filter(({ isRising }) => !isRising).sort((a, b) => depth(b) - depth(a));
  const rising = changed.filter(({ isRising }) => isRising).sort((a, b) => depth(a) - depth(b));
  return [...falling, ...rising].map(({ link: { name, mtu } }) => ({ kind: "link-mtu", link: name, mtu }));
}

/** The maximum depth of links below a link. Real links have no cycles; the guard stops on damaged input. */
function depthOf(links: readonly Link[], link: Link, guard = links.length): number {
  const below = guard === 0 ? [] : belowOf(links, link);
  return below.reduce((deepest, lower) => Math.max(deepest, 1 + depthOf(links, lower, guard - 1)), 0);
}

function belowOf(links: readonly Link[], link: Link): readonly Link[] {
  const { name, type } = link;
  const lower = type.kind === "vlan" || type.kind === "vxlan" ? type.lower : parentOf(link);
  const below = lower === null ? null : linkOf({ links }, lower);
  return [...(below === null ? [] : [below]), ...portsOfLink({ links }, name)];
}
