import { findDuplicateMacs, findOddMtus, type PlacedAddress } from "#checks/index.js";
import {
  DEFAULT_MTU,
  grouped,
  type Host,
  isFlannelLink,
  isPlaceholder,
  type Link,
  type LinkName,
  linkOf,
  linksBelow,
  type Route,
  readSysctl,
  VXLAN_BYTES,
} from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { shellQuote } from "#model/text/index.js";
import type { SceneFact } from "../scene/fact.js";
import { touches } from "../scene/flows.js";
import { termsOn } from "../scene/routers.js";
import { isRead, type Scene } from "../scene/scene.js";
import { findStoppedForwarding } from "./forwarding.js";
import { type Hypothesis, type Suspect, some, withHost } from "./hypothesis.js";

/** Links that are down, have ARP disabled or have a different MTU, and settings that drop packets. */
export const suspectLinks: Suspect = (scene, { symptoms }) => {
  const asked = symptoms.length === 0 ? [] : scene.hosts;
  return [
    ...scene.lans.flatMap((lan) => [...findMtus(scene, lan), ...findNoArp(lan)]),
    ...scene.hosts.flatMap((host) => findDead(scene, host)),
    ...asked.flatMap((host) => [...findStoppedForwarding(scene, host), ...findSettings(host)]),
  ];
};

function findMtus({ files }: Scene, lan: readonly PlacedAddress[]): readonly Hypothesis[] {
  const legs = grouped(lan, ({ link }) => link).flatMap(([leg]) => (isRead(leg.host) ? leg : []));
  const { usual, isContested } = findUsualMtu(files, legs);
  return legs.flatMap(({ host, link }) => {
    const stated = files.get(host.id)?.links.find(({ name }) => name === link.name)?.mtu;
    // If the files set no MTU, the model assumes 1500, but a driver or lease may set another value.
    const isDrift =
      stated !== undefined && stated !== link.mtu && (stated !== DEFAULT_MTU || link.mtu !== usual);
    const mtu = isDrift ? stated : usual;
    if (mtu === link.mtu) return [];
    const other = legs.find((leg) => leg.link.mtu === mtu);
    const shown = other === undefined ? [{ host, link }] : [{ host, link }, other];
    return {
      class: "mtu-mismatch",
      subject: `${link.mtu} ${mtu}`,
      hosts: [host.id],
      standing: isDrift ? "drift" : "oddity",
      isContested,
      summary: `\`${link.name}\` on \`${host.id}\` has MTU ${link.mtu}, but ${isDrift ? "its config files give it" : "other hosts use"} ${mtu}. Large packets may be dropped.`,
      evidence: shown.map(
        (leg): SceneFact => [leg.host.id, "ip link", `${leg.link.name} mtu ${leg.link.mtu}`],
      ),
      rival: "This MTU is correct, and the other hosts on the segment have not been updated yet.",
      decide: [
        `ip -s -s link show ${shellQuote(link.name)}`,
        "a rising count of dropped or oversized frames, on this host or its neighbours",
      ],
      mend: [{ host: host.id, operations: [{ kind: "link-mtu", link: link.name, mtu }] }],
      ...(stated === undefined || isDrift ? {} : { changes: [{ hosts: host.id, link: link.name, mtu }] }),
    } satisfies Hypothesis;
  });
}

/**
 * The MTU that a segment should have. That is the majority's, unless it is below the default, other hosts still have the default, and
 * nothing accounts for it: no file, no lease, and no tunnel that was sized for it when the node started.
 */
function findUsualMtu(
  files: Scene["files"],
  legs: readonly PlacedAddress[],
): { readonly usual: number; readonly isContested: boolean } {
  const majority = findOddMtus(legs, "larger")[0]?.usual ?? legs;
  const usual = majority[0]?.link.mtu ?? DEFAULT_MTU;
  const isStated = majority.some(({ host, link }) =>
    files.get(host.id)?.links.some(({ name, mtu }) => name === link.name && mtu === usual),
  );
  if (usual === DEFAULT_MTU || isStated || legs.every(({ link }) => link.mtu !== DEFAULT_MTU))
    return { usual, isContested: false };
  const isMeant = majority.every(
    ({ host, link }) =>
      host.routes.some((route) => route.link === link.name && route.protocol === "dhcp") ||
      host.links.some(({ type, mtu }) => type.kind === "vxlan" && mtu + VXLAN_BYTES === usual),
  );
  return { usual: isMeant ? usual : Math.max(usual, DEFAULT_MTU), isContested: true };
}

function findNoArp(lan: readonly PlacedAddress[]): readonly Hypothesis[] {
  const legs = grouped(lan, ({ link }) => link).map(([leg]) => leg);
  return legs
    .filter(({ link }) => link.isNoArp && link.type.kind === "ethernet" && legs.length > 1)
    .map(({ host, link }) => ({
      class: "arp-off",
      hosts: [host.id],
      subject: "flag",
      standing: "oddity",
      summary: `${termsOn(host).arp} is disabled for \`${link.name}\` on \`${host.id}\`.`,
      evidence: [[host.id, "ip link", `${link.name} has the flag NOARP`]],
      rival: `${termsOn(host).arp} is disabled on purpose, but the static ${termsOn(host).arp} entries are missing.`,
      decide: [
        `${termsOn(host).ip} neigh show nud all dev ${shellQuote(link.name)}`,
        "entries with the interface's own MAC address",
      ],
      mayLose: (flow) => touches(flow, host.id),
    }));
}

function findDead({ snapshot, files }: Scene, host: Host): readonly Hypothesis[] {
  const isUsed = ({ name, type }: Link): boolean =>
    type.kind === "vxlan" ||
    snapshot.segments.some(({ ports }) => ports.some((port) => port.host === host.id && port.link === name));
  return host.links
    .filter((link) => !(link.isUp && link.hasCarrier) && isUsed(link))
    .map((link) => {
      const stated = files.get(host.id);
      const isStated = stated !== undefined && linkOf(stated, link.name)?.isUp === true;
      return {
        class: "link-down",
        subject: link.isUp ? "carrier" : "state",
        hosts: [host.id],
        standing: isStated && !isClusterLink(link) ? "drift" : "oddity",
        summary: `\`${link.name}\` on \`${host.id}\` ${link.isUp ? "has no carrier" : "is down"}.`,
        evidence: [[host.id, "ip link", `${link.name} state ${link.isUp ? "NO-CARRIER" : "DOWN"}`]],
        values: { INTERFACE: link.name },
        takeOut: (state) => withHost(state, host.id, (now) => revive(now, link.name, stated ?? now)),
      };
    });
}

/** A link takes its routes and IPv6 addresses down with it, also those of the links above it. Other faults stay, or it would explain them. */
function revive(now: Host, name: LinkName, stated: Host): Host {
  const above = now.links.filter((top) => linksBelow(now.links, top).some((link) => link.name === name));
  const names = new Set<LinkName | null>([name, ...above.map((top) => top.name)]);
  const isOn = ({ link, nextHops = [] }: Pick<Route, "link" | "nextHops">): boolean =>
    names.has(link) || nextHops.some((hop) => names.has(hop.link));
  const restore = <T extends Pick<Route, "link">>(live: readonly T[], meant: readonly T[]): readonly T[] => [
    ...meant.filter(isOn),
    ...live.filter((each) => !isOn(each)),
  ];
  return {
    ...now,
    links: now.links.map((link) => (link.name === name ? { ...link, isUp: true, hasCarrier: true } : link)),
    routes: restore(now.routes, stated.routes),
    ...(now.isIpv6View && { addresses: restore(now.addresses, stated.addresses) }),
  };
}

function findSettings(host: Host): readonly Hypothesis[] {
  const { id, sysctls } = host;
  const strict = [...sysctls].flatMap(([key, value]) =>
    key.endsWith(".rp_filter") && value === 1 ? key : [],
  );
  const filtering: Hypothesis = {
    class: "rp-filter-drop",
    subject: "sysctl",
    hosts: [id],
    standing: "oddity",
    summary: `Strict \`rp_filter\` on \`${id}\` drops packets that arrive on a different interface than the return route uses.`,
    evidence: strict.map((key): SceneFact => [id, "sysctl", `net.ipv4.${key} = 1`]),
    rival: "`rp_filter` is set correctly, but the return route is wrong.",
    mend: [{ host: id, operations: [{ kind: "sysctl", key: "conf.all.rp_filter", value: 2 }] }],
  };
  const deaf = [...sysctls].filter(([key, value]) => /\.arp_(?:ignore|filter)$/.test(key) && value !== 0);
  const silent: Hypothesis = {
    class: "arp-off",
    hosts: [id],
    subject: "sysctl",
    standing: "oddity",
    summary: `\`${id}\` is configured to ignore some ARP requests for its addresses.`,
    evidence: deaf.map(([key, value]): SceneFact => [id, "sysctl", `net.ipv4.${key} = ${value}`]),
    mend: [{ host: id, operations: deaf.map(([key]) => ({ kind: "sysctl", key, value: 0 })) }],
  };
  const isLoose = readSysctl(sysctls, "conf.all.rp_filter") === 2;
  const hasWays =
    host.addresses.filter(({ scope, link }) => scope === "global" && !isFlannelLink(link)).length > 1;
  return [
    ...(strict.length > 0 && !isLoose && hasWays ? [filtering] : []),
    ...(deaf.length > 0 ? [silent] : []),
  ];
}

/** Hosts on one segment that share a MAC address. */
export function findClones(lan: readonly PlacedAddress[]): readonly Hypothesis[] {
  const legs = grouped(lan, ({ link }) => link).flatMap(([leg]) =>
    isRead(leg.host) && !isPlaceholder(leg.link.mac) ? leg : [],
  );
  return findDuplicateMacs(legs).map((same) => {
    const hosts = [...new Set(same.map(({ host }) => host.id))];
    return {
      class: "duplicate-mac",
      hosts,
      standing: "fault",
      summary: `${some(hosts)} share the MAC address ${same[0].link.mac} on one segment. The switch delivers frames to whichever host sent last.`,
      evidence: same.map(
        ({ host, link }): SceneFact => [host.id, "ip link", `${link.name} has MAC ${link.mac}`],
      ),
      values: { MAC: String(same[0].link.mac) },
      mayLose: (flow) => hosts.some((host) => touches(flow, host)),
    } satisfies Hypothesis;
  });
}
