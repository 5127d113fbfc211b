import { issueIn } from "#formats/reading/index.js";
import type { DeclaredLink, Placed } from "#formats/systemd/index.js";
import { distinctBy, type HostFacts, type Issue, type RuleCommand, type Source } from "#model/index.js";
import { type Family, familyOf, formatPrefix, IPV6, isIPv6, isLinkLocalIp, prefix } from "#model/ip/index.js";
import type { NetworkDocument } from "./document.js";
import { say } from "./messages.js";
import { hasRelease, RELEASE } from "./platform.js";

/** The forwarding settings that a boot applies: first the host's, then those for each file's links. */
export interface Switches {
  readonly ofHost: Placed<boolean> | null;
  /** The one in networkd.conf(5), if it counts. */
  readonly ofDaemon?: Placed<boolean> | null;
  readonly ofLinks: ReadonlyMap<NetworkDocument, Placed<boolean>>;
}

/**
 * Before systemd 256, `IPForward=` in any file enables forwarding host-wide. Since then it does nothing, and `IPv4Forwarding=` applies
 * to one link, or to all in networkd.conf(5). If the release is unknown, a link forwards if it would in both, and the rest is an issue.
 */
export function convertForwarding(
  networks: readonly NetworkDocument[],
  { ofDaemon, family }: { readonly ofDaemon: Placed<boolean> | null; readonly family: Family },
  host: HostFacts | undefined,
  issues: Issue[],
): Switches {
  const older = olderSwitches(networks, family);
  const newer = newerSwitches(networks, ofDaemon, family);
  const ignored = networks.flatMap(({ forwarding }) => forwarding[family.name].ofHost ?? [])[0];
  const isNewer = hasRelease(host, RELEASE.forwarding) ?? inferRelease(host, ignored, issues);
  if (isNewer === false) return older;
  const isOn = ({ ofHost, ofLinks }: Switches, network: NetworkDocument): boolean =>
    // In IPv6 only the host's setting makes packets pass; Documentation/networking/ip-sysctl.rst.
    (family === IPV6 ? ofHost : (ofLinks.get(network) ?? ofHost))?.value === true;
  const differing = networks.find(
    (network) => network.master === null && isOn(older, network) !== isOn(newer, network),
  );
  if (differing === undefined) return newer;
  if (isNewer) {
    if (ignored !== undefined && !issues.some(({ source }) => source === ignored))
      issues.push(say.ipForward(ignored));
    return newer;
  }
  const source = newer.ofLinks.get(differing)?.source ?? ignored ?? newer.ofHost?.source ?? differing.source;
  issues.push(issueIn(family, { ...say.forwardingByRelease(source, family.name), concerns: "forwarding" }));
  return older.ofHost === null ? older : newer;
}

/** NixOS does not build with a key that its systemd lacks. Returns whether the release is a newer one. */
function inferRelease(
  host: HostFacts | undefined,
  oldKey: Source | undefined,
  issues: Issue[],
): boolean | null {
  if (host?.os !== "nixos") return null;
  if (oldKey !== undefined && !issues.some(({ source }) => source === oldKey))
    issues.push(say.oldNixos(oldKey));
  return oldKey === undefined;
}

function on(source: Source | null | undefined): Placed<boolean> | null {
  return source === null || source === undefined ? null : { value: true, source };
}

function olderSwitches(networks: readonly NetworkDocument[], { name }: Family): Switches {
  const [source] = networks.flatMap(
    ({ forwarding }) => forwarding[name].ofHost ?? forwarding[name].masquerade ?? [],
  );
  return { ofHost: on(source), ofLinks: new Map() };
}

/** `IPMasquerade=` implies both forwarding settings unless they are set. */
function newerSwitches(
  networks: readonly NetworkDocument[],
  ofDaemon: Placed<boolean> | null,
  { name }: Family,
): Switches {
  const ofHost = ofDaemon ?? on(networks.flatMap(({ forwarding }) => forwarding[name].masquerade ?? [])[0]);
  const ofLinks = networks.flatMap((network) => {
    const { ofLink, masquerade } = network.forwarding[name];
    const own = ofLink ?? (ofHost?.value === true ? null : on(masquerade));
    return own === null ? [] : [[network, own] as const];
  });
  return { ofHost, ofDaemon, ofLinks: new Map(ofLinks) };
}

/** A forwarding setting as a sysctl. */
export function switchSysctls(
  family: Family,
  key: string,
  isOn: Placed<boolean> | null | undefined,
): DeclaredLink["sysctls"] {
  return isOn === null || isOn === undefined
    ? []
    : [{ value: { key, value: Number(isOn.value) }, source: isOn.source, family }];
}

/**
 * `IPMasquerade=` masquerades traffic from the networks of the link's global addresses, whichever link it leaves by
 * (firewall-util-nft.c).
 */
export function masqueradeRules({ forwarding, addresses }: NetworkDocument): readonly RuleCommand[] {
  const rules = addresses.flatMap(({ ip, length, scope }): readonly RuleCommand[] => {
    const source = forwarding[familyOf(ip).name].masquerade;
    if (source === null || scope === "link" || scope === "host" || (isIPv6(ip) && isLinkLocalIp(ip)))
      return [];
    const text = `-s ${formatPrefix(prefix(ip, length))} -j MASQUERADE`;
    return [
      {
        verb: "append",
        table: "nat",
        name: "POSTROUTING",
        text,
        source,
        ...(isIPv6(ip) && { isIpv6: true }),
      },
    ];
  });
  return distinctBy(rules, ({ text }) => text);
}
