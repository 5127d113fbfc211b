import {
  dottedSysctl,
  isFollowedSysctl,
  isPattern,
  matchesGlob,
  readIn,
  reportIpv6Sysctl,
  splitSysctl,
} from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import {
  type BootStep,
  bareOperation,
  groupBy,
  type HostConfiguration,
  inFamily,
  linkOfSysctl,
  roleOfLink,
} from "#model/index.js";
import { FAMILIES, type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { addStep, type BootPlan, SYSCTL_UNIT } from "./boot-plan.js";
import { compareText } from "./compare.js";
import {
  child,
  children,
  isUnknown,
  type NixFact,
  readBoolean,
  readText,
  report,
  reportUnmodelled,
  withoutReports,
} from "./fact.js";

/** Keys under `net.ipv4.` that affect packet handling; other keys with non-numeric values are skipped. */
const DECIDING = /^(?:ip_forward$|conf\.|neigh\.|route\.)/;

/** Keys that may be unknown. */
const OF_SOCKETS = /^(?:tcp_|udp_|ping_group_range|ip_local_|ip_unprivileged_)/;

/** `boot.kernel.sysctl` and what NAT, Docker and Tailscale add, in the order of the generated file: sorted by key. */
export function convertSysctls(plan: BootPlan, root: NixFact): void {
  const all = children(child(root, "boot", "kernel", "sysctl"));
  for (const family of FAMILIES) {
    const sysctls = readIn(family, root.reader.issues, () => readStated(all, family));
    if (family === IPV4) addProxyArp(sysctls, root);
    else addDisabling(sysctls, root);
    addForwarding(sysctls, root, family);
    for (const [key, { value, source }] of [...sysctls].sort(([a], [b]) => compareText(a, b)))
      addStep(plan, inFamily({ kind: "sysctl", key, value }, family), source, SYSCTL_UNIT);
  }
}

/** All keys of `boot.kernel.sysctl`, whether or not the model follows them. */
export function listStatedSysctls(root: NixFact): NonNullable<HostConfiguration["statedSysctls"]> {
  return children(child(withoutReports(root), "boot", "kernel", "sysctl")).map(([name, fact]) => ({
    key: dottedSysctl(name),
    value: fact.value.kind === "boolean" ? String(Number(fact.value.value)) : readText(fact),
    source: fact.source,
  }));
}

/**
 * udev runs systemd-sysctl for each interface as it appears. A pattern sets all matching keys that have no line of their own; sysctl.d(5).
 */
export function placeLinkSysctls(steps: readonly BootStep[], nics: readonly string[]): readonly BootStep[] {
  const madeBy = ({ operation }: BootStep): readonly string[] =>
    operation.kind === "link-add" ? [operation.link.name] : [];
  const made = new Set(steps.flatMap(madeBy));
  const names = [...new Set(["all", "default", "lo", ...nics, ...made])];
  const stated = new Set(steps.flatMap((step) => settingOf(step)?.name ?? []));
  const all = steps.flatMap((step) => {
    const setting = settingOf(step);
    if (setting === null || !isPattern(setting.link)) return step;
    const { link, bare, family } = setting;
    return names
      .filter((name) => matchesGlob(link, name))
      .map((name) => ({
        ...step,
        operation: inFamily(
          { ...bare, key: bare.key.replace(/(?<=\.).*(?=\.)/, () => name.replaceAll(".", "/")) },
          family,
        ),
      }))
      .filter((each) => !stated.has(settingOf(each)?.name ?? ""));
  });
  const byLink = groupBy(all, (step) => settingOf(step)?.link ?? "");
  // Docker, a VPN or a CNI creates its interface after the boot.
  const comesLater = (link: string): boolean =>
    made.has(link) || (!nics.includes(link) && (roleOfLink(link)?.certainty ?? "guess") !== "guess");
  return all
    .filter((step) => !comesLater(settingOf(step)?.link ?? ""))
    .flatMap((step) => [step, ...madeBy(step).flatMap((link) => byLink.get(link) ?? [])]);
}

function settingOf({ operation, unit }: BootStep) {
  const [bare, family] = [bareOperation(operation), operation.kind === "ipv6" ? IPV6 : IPV4];
  if (unit !== SYSCTL_UNIT.name || bare.kind !== "sysctl") return null;
  return { bare, family, name: family.sysctlPrefix + bare.key, link: linkOfSysctl(bare.key) ?? "" };
}

function readStated(all: ReturnType<typeof children>, own: Family): Map<string, Placed<number>> {
  const sysctls = new Map<string, Placed<number>>();
  for (const [name, fact] of all) {
    const { family, key = "" } = splitSysctl(dottedSysctl(name)) ?? {};
    const value =
      family === own && (own === IPV4 || isFollowedSysctl(own, key)) ? readValue(key, fact) : null;
    if (family === own && own !== IPV4)
      for (const issue of reportIpv6Sysctl(name, String(readValue(key, withoutReports(fact))), fact.source))
        report(fact, issue);
    if (value !== null) sysctls.set(key, { value, source: fact.source });
  }
  return sysctls;
}

/** `enableIPv6 = false` sets these with `mkDefault`; nixos/modules/tasks/network-interfaces.nix. */
function addDisabling(sysctls: Map<string, Placed<number>>, root: NixFact): void {
  const enable = child(withoutReports(root), "networking", "enableIPv6");
  if (enable === null || readBoolean(enable) !== false) return;
  for (const key of ["conf.all.disable_ipv6", "conf.default.disable_ipv6"])
    if (!sysctls.has(key)) sysctls.set(key, { value: 1, source: enable.source });
}

function readValue(key: string, fact: NixFact): number | null {
  if (!OF_SOCKETS.test(key) && isUnknown(fact)) return null;
  const { value } = fact;
  if (value.kind === "boolean") return value.value ? 1 : 0;
  if (value.kind === "integer") return value.value;
  if (value.kind === "string" && value.holes.length === 0 && /^-?\d{1,15}$/.test(value.text.trim()))
    return Number(value.text);
  if (DECIDING.test(key)) reportUnmodelled(fact, "its value is not a number");
  return null;
}

/** `proxyARP` on any link turns forwarding on, with `mkDefault`; nixos/modules/tasks/network-interfaces.nix. */
function addProxyArp(sysctls: Map<string, Placed<number>>, root: NixFact): void {
  const proxy = children(child(root, "networking", "interfaces"))
    .map(([, fact]) => child(fact, "proxyARP"))
    .find((fact) => readBoolean(fact) === true);
  if (proxy && !sysctls.has("conf.all.forwarding"))
    sysctls.set("conf.all.forwarding", { value: 1, source: proxy.source });
}

/** nat.nix, docker.nix and tailscale.nix of nixpkgs set these with `mkOverride` 99, 98 and 97, which outranks plain definitions. */
function addForwarding(sysctls: Map<string, Placed<number>>, root: NixFact, family: Family): void {
  const quiet = withoutReports(root);
  const tailscale = child(quiet, "services", "tailscale");
  const features = readBoolean(child(tailscale, "enable")) ? child(tailscale, "useRoutingFeatures") : null;
  if (features !== null && ["server", "both"].includes(readText(features) ?? ""))
    sysctls.set("conf.all.forwarding", { value: 1, source: features.source });
  const docker = child(quiet, "virtualisation", "docker", "enable");
  const nat = child(root, "networking", "nat", "enable");
  const nat6 = readBoolean(nat) ? child(quiet, "networking", "nat", "enableIPv6") : null;
  const values = family === IPV4 ? { forwarding: 1 } : { forwarding: 1, accept_ra: 2 };
  for (const enable of family === IPV4 ? [docker, nat] : [nat6]) {
    if (enable === null || readBoolean(enable) !== true) continue;
    for (const [key, value] of Object.entries(values))
      sysctls
        .set(`conf.all.${key}`, { value, source: enable.source })
        .set(`conf.default.${key}`, { value, source: enable.source });
  }
}
