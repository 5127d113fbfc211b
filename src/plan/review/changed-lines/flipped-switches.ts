import {
  type Host,
  type HostId,
  type Ipv6Switch,
  type LinkName,
  linkOf,
  linkSysctl,
  topLinkOf,
} from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangedLine } from "./changed-line.js";

/** One side of a host. */
interface Side {
  readonly host: Host;
  /** By link and feature. */
  readonly switches: ReadonlyMap<string, Ipv6Switch>;
}

/** The line that makes the two sides differ. */
export interface FlippedSwitch extends Ipv6Switch {
  readonly side: "before" | "after";
  readonly change: ChangedLine["change"];
}

const FEATURES = ["accept-ra", "link-local"] as const;

/**
 * The IPv6 toggles that differ between an interface in use and its successor. The host would gain or lose addresses and routes that no
 * file names. An interface that is only added or removed has none that others rely on.
 */
export function findFlippedSwitches(id: HostId, start: Network, target: Network): readonly FlippedSwitch[] {
  const [before, after] = [sideOf(id, start), sideOf(id, target)];
  if (before === null || after === null || before.switches.size + after.switches.size === 0) return [];
  return pairLinks(before.host, after.host).flatMap(([old, now]) =>
    FEATURES.flatMap((feature) => {
      const [was, is] = [isOn(before, old, feature), isOn(after, now, feature)];
      if (was === is || (feature === "link-local" && is && isStatic(after.host, now))) return [];
      if (was === false && isSpare(old, before.host, now, after.host)) return [];
      if (is === false && isSpare(now, after.host, old, before.host)) return [];
      const stated = ({ switches }: Side, link: LinkName) => switches.get(`${link} ${feature}`);
      return blame(stated(before, old), stated(after, now), stated(after, old));
    }),
  );
}

/** Whether a link has IPv6 addresses from its files, and can gain no others. */
function isStatic({ ipv6 }: Host, name: LinkName): boolean {
  const hasAddress = ipv6?.addresses.some(({ link, origin }) => link === name && origin === undefined);
  return ipv6 !== undefined && hasAddress === true && linkSysctl(ipv6.sysctls, name, "accept_ra") === 0;
}

type Stated = Ipv6Switch | undefined;

/** `kept` is what the target still sets on the old interface. */
function blame(was: Stated, is: Stated, kept: Stated): readonly FlippedSwitch[] {
  if (is !== undefined) return [{ ...is, side: "after", change: was === undefined ? "added" : "changed" }];
  if (kept !== undefined) return [{ ...kept, side: "after", change: "affected" }];
  return was === undefined ? [] : [{ ...was, side: "before", change: "removed" }];
}

function sideOf(id: HostId, { snapshot, configurations }: Network): Side | null {
  const host = snapshot.hosts.get(id);
  const stated = configurations.get(id)?.ipv6Switches ?? [];
  const switches = new Map(stated.map((each) => [`${each.link} ${each.feature}`, each]));
  return host === undefined ? null : { host, switches };
}

/** Each interface with its successors: itself, any link that replaces it above a NIC, and any link that takes over one of its addresses. */
function pairLinks(before: Host, after: Host): readonly (readonly [LinkName, LinkName])[] {
  const byName = before.links.flatMap(({ name, isUp, master }) => {
    const now = linkOf(after, name);
    if (!isUp || now?.isUp !== true) return [];
    const tops = [topLinkOf(before, name), topLinkOf(after, name)] as const;
    return master !== null && now.master !== null ? [tops, [name, name] as const] : [tops];
  });
  const owners = new Map(after.addresses.map(({ ip, link }) => [ip, link]));
  const byAddress = before.addresses.flatMap(({ ip, link }) => {
    const owner = owners.get(ip);
    return owner === undefined ? [] : [[link, owner] as const];
  });
  return [...byName, ...byAddress];
}

/** Whether a NIC without addresses is a port below `top` on the other side, while another interface stands for `top` on its own. */
function isSpare(nic: LinkName, own: Host, top: LinkName, other: Host): boolean {
  if (nic === top || topLinkOf(other, nic) !== top) return false;
  if (own.addresses.some(({ link }) => link === nic)) return false;
  return linkOf(own, top) !== null || other.addresses.some(({ link }) => link === top);
}

/** Undefined if systemd-networkd decides, based on its version and on forwarding. A port sees no advertisements. */
function isOn({ host, switches }: Side, link: LinkName, feature: Ipv6Switch["feature"]): boolean | undefined {
  const isPort = topLinkOf(host, link) !== link;
  const stated = switches.get(`${link} ${feature}`)?.isOn;
  if (feature === "link-local") return stated ?? !isPort;
  return isPort ? false : stated;
}
