import type { HostConfiguration, HostFacts } from "#model/index.js";
import { emptyPlan } from "./boot-plan.js";
import { addDefaultDhcp, addNamedDhcp } from "./convert-dhcp.js";
import { convertDns } from "./convert-dns.js";
import { convertFirewall } from "./convert-firewall.js";
import { convertK3s } from "./convert-k3s.js";
import { addNetworkd, readNetworkdOptions } from "./convert-networkd.js";
import { convertScripted } from "./convert-scripted.js";
import { convertSysctls, listStatedSysctls, placeLinkSysctls } from "./convert-sysctls.js";
import { convertUnmodelled } from "./convert-unmodelled.js";
import { child, type NixFact, readBoolean, report } from "./fact.js";
import type { FirewallOptions } from "./firewall-facts.js";
import type { GatewayUnit } from "./option-scope.js";

/** The context for reading the options. */
interface Setting {
  /** null if another entry of the host supplies its rules. */
  readonly firewall: FirewallOptions | null;
  readonly host: HostFacts | undefined;
  /** The options from all of the host's files, if this read must supply the defaults; else null. */
  readonly whole: NixFact | null;
  readonly gatewayUnit: GatewayUnit;
}

/** Turns the merged options of a host into the operations of its boot, in the order of the boot. */
export function convertConfiguration(root: NixFact, setting: Setting): HostConfiguration {
  const { firewall, host, whole, gatewayUnit } = setting;
  const plan = emptyPlan();
  const { issues } = root.reader;
  const networking = child(root, "networking");
  const isNetworkd = readBoolean(child(networking, "useNetworkd")) === true;
  const units = readNetworkdOptions(root, host);
  const raisesPorts =
    isNetworkd || units.configured.size > 0 || readBoolean(child(networking, "useDHCP")) !== false;
  convertSysctls(plan, root);
  convertScripted(plan, networking, { isNetworkd, raisesPorts, gatewayUnit, shadowed: units.shadowed });
  addNamedDhcp(plan, root, units.shadowed);
  addNetworkd(plan, root, units);
  if (whole !== null)
    addDefaultDhcp(plan, whole, host, whole === root ? units : readNetworkdOptions(whole, host));
  convertUnmodelled(plan, root);
  const { dynamicLinks, ipv6Daemons, dhcpRanges } = plan;
  const steps = placeLinkSysctls(plan.steps, host?.ports.map(({ name }) => name) ?? []);
  const k3s = convertK3s(root, issues, host);
  const { rules: ofFirewall, issues: ofRules } =
    firewall === null ? { rules: [], issues: [] } : convertFirewall(firewall);
  const rules = [...ofFirewall, ...(units.read.rules ?? [])];
  for (const issue of ofRules) report(root, issue);
  const { dhcpReservations = [], ipv6Switches = [] } = units.read;
  return {
    steps,
    dynamicLinks,
    ipv6Daemons,
    dhcpRanges,
    dns: convertDns(root, units.read.dns ?? []),
    statedSysctls: listStatedSysctls(root),
    k3s,
    issues,
    ...(ipv6Switches.length === 0 ? {} : { ipv6Switches }),
    ...(rules.length === 0 ? {} : { rules }),
    ...(dhcpReservations.length === 0 ? {} : { dhcpReservations }),
  };
}
