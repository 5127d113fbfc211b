import {
  bootHost,
  emptyConfiguration,
  type Host,
  type HostConfiguration,
  type Ipv6Stack,
  isDevice,
  isIpv6Read,
  isOfIpv4,
  type LinkName,
  linkSysctl,
  linkSysctlKey,
  topLinkOf,
} from "#model/index.js";
import { type Advertiser, buildAdvertisersOn } from "../facts/advertisers.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check With IPv6 forwarding on, the kernel ignores router advertisements unless `accept_ra` is 2. The host loses its
 * default route at once, and its autoconfigured addresses when they expire. k3s and Docker turn forwarding on if they
 * use IPv6, and ifupdown2 does so on each bridge with an address.
 *
 * The check reports an interface only if it needs advertisements: its files ask for autoconfiguration, it has an
 * autoconfigured address, or a router offers a default route that the host lacks. An interface is not reported if a
 * network daemon handles its advertisements in place of the kernel.
 *
 * **Fix:** Set `net.ipv6.conf.IFACE.accept_ra=2` (with systemd-networkd: `IPv6AcceptRA=yes`), or use a static address
 * and gateway.
 */
export const forwardingIgnoresRouters = defineRule({
  name: "forwarding-ignores-routers",
  title: "Forwarding makes a host ignore router advertisements",
  explanation:
    "With IPv6 forwarding on, the kernel ignores router advertisements unless `accept_ra` is 2. The host loses its default route at once, and its autoconfigured addresses when they expire.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const advertisersOn = buildAdvertisersOn(input);
  return [...input.snapshot.hosts.values()].flatMap((host) => {
    const files = input.configurations.get(host.id) ?? emptyConfiguration();
    const stack = stackOf(host, files, input);
    if (stack === undefined || stack.unmodelled.some(({ concerns }) => concerns === undefined)) return [];
    return findDeafLinks(host, stack, files).flatMap((name) => {
      const router = () => advertisersOn(host, name).find((each) => each.isDefault && each.host !== host.id);
      const why = findNeed(name, stack, files, router);
      return why === undefined ? [] : describe(host, name, files, why);
    });
  });
}

/** Why a link needs advertisements, if it does. */
function findNeed(
  name: LinkName,
  stack: Ipv6Stack,
  files: HostConfiguration,
  findRouter: () => Advertiser | undefined,
): string | undefined {
  const hasDefault = stack.routes.some(({ destination }) => destination.length === 0);
  const own = stack.addresses.filter(({ link, scope }) => link === name && scope === "global");
  const isAsked = files.dynamicLinks.some((each) => each.link === name && !isOfIpv4(each));
  if (isAsked && (!hasDefault || own.length === 0)) return "the config files ask for autoconfiguration there";
  if (own.some(({ origin, length }) => origin === "dynamic" && length === 64))
    return "its autoconfigured address will expire";
  const router = !hasDefault && (own.length > 0 || findForwarding(files, name)) ? findRouter() : undefined;
  return router && `it has no IPv6 default route, but ${router.evidence}`;
}

/** A fleet without static IPv6 is booted without IPv6, so a host whose files may have this fault is booted again. */
function stackOf(
  host: Host,
  files: HostConfiguration,
  { fleet, booted, ipv6 }: CheckInput,
): Ipv6Stack | undefined {
  // odhcp6c takes advertisements on OpenWrt, where the files ask for them.
  if (isDevice(host) || files.steps.some(({ habitOf }) => habitOf === "netifd")) return undefined;
  if (isIpv6Read(host) && (ipv6 || booted || files.steps.length === 0)) return host.ipv6;
  if (files.dynamicLinks.every(isOfIpv4) && findForwarding(files, "default") === undefined) return undefined;
  const hardware = host.links
    .filter(({ type }) => type.kind === "ethernet")
    .map((link) => ({ ...link, isUp: false, master: null }));
  const ipv6Sysctls = fleet?.hosts.find(({ id }) => id === host.id)?.ipv6Sysctls;
  return bootHost({
    id: host.id,
    configuration: files,
    hardware,
    sysctls: new Map(),
    ipv6Sysctls,
    hasIpv6: true,
  }).host.ipv6;
}

function findDeafLinks(
  host: Host,
  { sysctls }: Ipv6Stack,
  { ipv6Daemons = [] }: HostConfiguration,
): readonly LinkName[] {
  return host.links.flatMap(({ name, isUp }) => {
    const value = (key: string): number => linkSysctl(sysctls, name, key);
    const isDeaf =
      isUp && value("forwarding") !== 0 && value("accept_ra") === 1 && value("disable_ipv6") === 0;
    return isDeaf && topLinkOf(host, name) === name && ipv6Daemons.every(({ link }) => link !== name)
      ? name
      : [];
  });
}

/** The line that turns forwarding on for a link. */
function findForwarding(
  { steps }: HostConfiguration,
  link: string,
): HostConfiguration["steps"][number] | undefined {
  return steps.findLast(({ operation, habitOf }) => {
    const set = operation.kind === "ipv6" && !habitOf ? operation.operation : null;
    return (
      set?.kind === "sysctl" &&
      set.value !== 0 &&
      ["all", link].some((each) => set.key === linkSysctlKey(each, "forwarding"))
    );
  });
}

function describe({ id }: Host, link: LinkName, files: HostConfiguration, why: string): Found {
  return {
    severity: "warning",
    message: `\`${id}\` ignores router advertisements on \`${link}\`, because IPv6 forwarding is on.`,
    host: id,
    source:
      (findForwarding(files, link) ?? files.dynamicLinks.findLast((each) => each.link === link))?.source ??
      null,
    evidence: [why],
    wayOut: `Set \`net.ipv6.${linkSysctlKey(link, "accept_ra")}=2\` (with systemd-networkd: \`IPv6AcceptRA=yes\`), or use a static address and gateway.`,
  };
}
