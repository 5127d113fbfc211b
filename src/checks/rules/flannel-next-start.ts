import {
  FLANNEL_ANNOTATION_PREFIX,
  type FlannelFlags,
  type Host,
  holdsIp,
  isIpv6Read,
  linkOf,
  networkOf,
  restartFlannelPod,
  viewOf,
} from "#model/index.js";
import { contains, familyOf, formatIp, IPV4, IPV6, type Ip, parseIp } from "#model/ip/index.js";
import { quotedAnd, shellQuote } from "#model/text/index.js";
import {
  type FlannelEnd,
  flannelFlagsOn,
  preferredDefaultRoute,
  startFlannel,
} from "#simulate/dataplane/index.js";
import { isOfNodeLink } from "../facts/cluster-view.js";
import { type FlannelView, flannelsOf, isLive } from "../facts/flannels.js";
import { hostOf } from "../facts/refusals.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check flannel chooses its interface and address only when it starts. A node that works now can therefore have its
 * pods cut off at the next reboot, upgrade or eviction. The check applies flannel's rules
 * to each node, on every distribution. It reports that:
 *
 * - flannel finds no interface, or none with an address. That is an error, or a warning if its flags were not read. For
 *   k3s from files alone, [`flannel-link-missing`](#flannel-link-missing) reports this.
 * - an annotation or `--public-ip` names an address that the change removes from the node, or an address in the node's
 *   subnets that the node does not have (error). Any other address is accepted, because it may be the node's public
 *   address behind NAT.
 * - `MTU` in flannel's ConfigMap is larger than that of its interface (error). This needs a snapshot.
 * - flannel's pod would choose another interface or address than it has (warning).
 *
 * When a node's address moves to a new interface, such as a bridge over the NIC, only a plan that
 * [models flannel](cluster.md#flannel) restarts flannel's pod. After any other plan, the pod moves to the new
 * interface whenever it next starts. If you roll back after that, flannel's tunnel is deleted with the interface, and
 * you must restart flannel.
 *
 * **Fix:** Keep a default route, or first name the interface with `--iface` or `flannel-iface`. Remove an annotation
 * with an old address, or an `MTU` that is too large. If flannel's pod would choose another interface or address,
 * restart it now, while you can watch the result; `check` prints the command. Run `pointsman collect` after each of
 * these, or if the flags were not read.
 */
export const flannelNextStart = defineRule({
  name: "flannel-next-start",
  title: "flannel fails or moves at its next start",
  explanation:
    "flannel chooses its interface and address only when it starts: by its flags, its Node's annotations, or else the default route. A fault there shows only after the next reboot, upgrade or eviction.",
  check: (input) => flannelsOf(input).flatMap((member) => checkMember(input, member)),
});

/** A node, in the view of the family by which flannel chooses its interface. */
interface Starting {
  readonly member: FlannelView;
  readonly host: Host;
  /** The same host before the change, if there is one. */
  readonly now: Host;
  /** With the Node's annotations, and a guess in place of flags that were not read. */
  readonly flags: FlannelFlags;
}

function checkMember(input: CheckInput, member: FlannelView): readonly Found[] {
  const { flannel, families } = member;
  // A cold boot has started k3s's flannel, and flannel-link-missing reports how that went.
  if (flannel.runsIn === "unit" && !isLive(input)) return [];
  const family = families.includes(IPV4) ? IPV4 : IPV6;
  const host = viewOf(member.host, family);
  const now = viewOf(member.now, family);
  const starting = { member, host, now, flags: flannelFlagsOn(host, now, flannel) };
  const stale = findStaleAddress(starting);
  if (stale !== null) return [stale];
  if (!isKnown(input, host)) return [];
  const end = startFlannel(host, starting.flags);
  const why = explainFailure(starting, end) ?? explainRoutes(starting, end);
  if (why !== null) return isReported(input, starting, end) ? [] : [fails(starting, why)];
  if (end === null || flannel.runsIn === "unit") return [];
  return [...findLargeMtu(starting, end), ...findMove(starting, end)];
}

/** A lease, a router or a file that was not understood may give a host what it seems to lack. A device states only a few facts. */
function isKnown(input: CheckInput, host: Host): boolean {
  if (host.unmodelled.length > 0 || (host.isIpv6View && !(isLive(input) && isIpv6Read(host)))) return false;
  const isDevice = input.fleet?.hosts.some(({ id, device }) => id === host.id && device !== undefined);
  return !isDevice && host.addresses.some(({ scope }) => scope === "global");
}

/** For k3s, other checks report an interface that does not exist, and what a change does to its next boot. */
function isReported(input: CheckInput, { member, flags }: Starting, end: FlannelEnd | null): boolean {
  if (member.flannel.runsIn !== "unit") return false;
  const isOfBoot = input.issues
    .filter((issue) => issue.severity === "error" && isOfNodeLink(issue))
    .some((issue) => (hostOf(input, issue) ?? member.host.id) === member.host.id);
  return isOfBoot || (end === null && flags.iface !== undefined);
}

function explainFailure({ host, flags }: Starting, end: FlannelEnd | null): string | null {
  if (end !== null) return end.address === null ? `its interface \`${end.link}\` has no address` : null;
  const given = Object.entries(flags).flatMap(([flag, values]) => values.map((each) => `--${flag}=${each}`));
  if (given.length > 0) return `no interface matches ${quotedAnd(given)}`;
  return `the host has no default route${host.isIpv6View ? " for IPv6" : ""}`;
}

/** What else flannel needs of default routes, if they choose its interface; flannel, pkg/ip/iface.go and pkg/ipmatch/match.go. */
function explainRoutes({ member, host, flags }: Starting, end: FlannelEnd | null): string | null {
  if (end === null || Object.keys(flags).length > 0) return null;
  // The kernel names no interface for such a route.
  if ((preferredDefaultRoute(host)?.nextHops?.length ?? 0) > 1)
    return "the default route has several next hops";
  if (!member.flannel.enablesIpv6 || host.isIpv6View || !isIpv6Read(member.host)) return null;
  const view = viewOf(member.host, IPV6);
  return view.unmodelled.length > 0 || startFlannel(view, {})?.link === end.link
    ? null
    : `the host has no default route for IPv6 on \`${end.link}\``;
}

function fails({ member: { host, source, flannel }, flags }: Starting, why: string): Found {
  const isCertain = flannel.flags !== null;
  const setting = flannel.runsIn === "unit" ? "`flannel-iface`" : "`--iface` in flannel's DaemonSet";
  const fix =
    Object.keys(flags).length === 0
      ? `Give the host one default route for each family, or first name the interface with ${setting}.`
      : `Keep the interface and its address, or first change ${setting}.`;
  const more = flannel.runsIn === "pod" ? " It may be repeated, and the first that matches counts." : "";
  const read =
    flannel.runsIn === "unit"
      ? " If it is set, list the config of k3s in the fleet file."
      : " If it is set, run `pointsman collect` and pass that snapshot.";
  return {
    severity: isCertain ? "error" : "warning",
    message: `flannel on \`${host.id}\` ${isCertain ? "will" : "may"} fail at its next start: ${why}.`,
    host: host.id,
    source,
    evidence: [
      "its routes stay until the next reboot, but follow no other node",
      ...(isCertain ? [] : ["its flags were not read"]),
    ],
    wayOut: fix + (isCertain ? more : read),
  };
}

/** An annotation or flag that makes flannel announce an address which is the node's no longer. */
function findStaleAddress(starting: Starting): Found | null {
  const { flannel, source, now, families, host } = starting.member;
  const { annotations } = flannel.node;
  const stated = [
    ...Object.entries(annotations).map(([key, text]) => [FLANNEL_ANNOTATION_PREFIX + key, text] as const),
    ...(["public-ip", "public-ipv6"] as const).map(
      (flag) =>
        [`--${flag}`, annotations[`node-${flag}`] ? "" : (flannel.flags?.[flag]?.at(-1) ?? "")] as const,
    ),
  ];
  for (const [name, text] of stated) {
    const ip = parseIp(text);
    if (ip === null || !families.includes(familyOf(ip)) || !isLost(ip, host, now)) continue;
    return {
      severity: "error",
      message: `flannel on \`${host.id}\` is told to announce \`${formatIp(ip)}\`, which the host does not have: other nodes would send its pods' traffic there.`,
      host: host.id,
      source,
      evidence: [`\`${name}\` is \`${formatIp(ip)}\``],
      wayOut: adviseRemoval(starting, name, ip),
    };
  }
  return null;
}

/** Without that address flannel chooses by itself, and may then leave the nodes' network. */
function adviseRemoval({ member: { flannel }, host, now, flags }: Starting, name: string, ip: Ip): string {
  const { "public-ip": _, "public-ipv6": _6, ...others } = flags;
  const instead = startFlannel(now, others);
  const link = now.addresses.find((own) => own.ip === ip || contains(networkOf(own), ip))?.link;
  const setting = flannel.runsIn === "unit" ? "flannel-iface" : "--iface";
  const remove = name.startsWith("--")
    ? "the flag from flannel's DaemonSet"
    : `the annotation with \`${flannel.kubectl} annotate node ${shellQuote(flannel.node.name)} ${name}-\``;
  const restart = flannel.runsIn === "unit" ? "k3s there" : `it with \`${restartFlannelPod(flannel)}\``;
  return [
    link === undefined || instead?.link === link
      ? `Remove ${remove}.`
      : `First set \`${setting}\` to \`${link}\` on \`${host.id}\`, or flannel would leave that interface. Then remove ${remove}.`,
    // Until a change takes the address, what the others were told is right.
    ...(holdsIp(now, ip) ? [] : [`flannel reads that only when it starts, so restart ${restart}.`]),
    "Then take a new snapshot.",
  ].join(" ");
}

/** An address that the host never had may be its public one behind NAT, unless it is in one of the host's own subnets. */
function isLost(ip: Ip, host: Host, now: Host): boolean {
  if (holdsIp(host, ip)) return false;
  const { addresses } = viewOf(host, familyOf(ip));
  return holdsIp(now, ip) || addresses.some((own) => contains(networkOf(own), ip));
}

/** flannel does not compare the MTU of its ConfigMap with that of its interface; flannel, pkg/backend/vxlan/vxlan.go. */
function findLargeMtu(
  { member: { flannel, source }, host }: Starting,
  { link }: FlannelEnd,
): readonly Found[] {
  const mtu = linkOf(host, link)?.mtu;
  if (flannel.mtu === null || mtu === undefined || flannel.mtu <= mtu) return [];
  return [
    {
      severity: "error",
      message: `flannel on \`${host.id}\` will give pods an MTU that \`${link}\` cannot carry, from its next start on.`,
      host: host.id,
      source,
      evidence: [`its ConfigMap has \`"MTU": ${flannel.mtu}\`, and \`${link}\` has ${mtu}`],
      wayOut:
        "Remove `MTU` from `net-conf.json` in flannel's ConfigMap, so that it follows the interface. Then take a new snapshot.",
    },
  ];
}

/** Unless the model follows flannel's pod, no step restarts it on a node that keeps its address. */
function findMove({ member, host, now }: Starting, next: FlannelEnd): readonly Found[] {
  const { flannel, source } = member;
  const running = now.owners?.announced;
  const old = running
    ? { link: running.link, address: running.ip }
    : startFlannel(now, flannelFlagsOn(now, now, flannel));
  if (!old?.address || next.address === null) return [];
  // A renumbering is meant to move it, but not to an address that the node has had all along.
  if (!holdsIp(host, old.address) && (old.link === next.link || !holdsIp(now, next.address))) return [];
  // Under host-gw, no live state shows which of an interface's addresses flannel was told to take.
  if (old.link === next.link && (old.address === next.address || flannel.routesDirectly)) return [];
  const isSame = old.address === next.address;
  if (isSame && now.owners?.flannelPod) return [];
  const describe = (link: string, ip: Ip): string => `\`${link}\`${isSame ? "" : ` (\`${formatIp(ip)}\`)`}`;
  const risk = linkOf(now, next.link)
    ? ""
    : `: if a rollback then removes \`${next.link}\`, the pods are cut off until flannel restarts again`;
  const restart = `\`${restartFlannelPod(flannel)}\``;
  return [
    {
      severity: "warning",
      message: `flannel on \`${host.id}\` uses ${describe(old.link, old.address)}, but ${flannel.flags === null ? "may" : "will"} use ${describe(next.link, next.address)} after its next start${risk}.`,
      host: host.id,
      source,
      evidence: flannel.flags === null ? ["its flags were not read"] : [],
      wayOut: isSame
        ? `Restart it while you can watch, with ${restart} on a server. Do that again if \`${next.link}\` is removed, as in a rollback: until then the pods are cut off.`
        : `To keep it there, make \`--iface=${old.link}\` the first such flag in flannel's DaemonSet. Otherwise check that all nodes reach the new address, and run ${restart} on a server.`,
    },
  ];
}
