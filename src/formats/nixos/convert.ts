import type { HostConfiguration, Issue } from "#model/index.js";
import { emptyPlan } from "./boot-plan.js";
import { convertFirewall } from "./convert-firewall.js";
import { convertK3s } from "./convert-k3s.js";
import { convertNetworkd } from "./convert-networkd.js";
import { convertScripted } from "./convert-scripted.js";
import { convertSysctls } from "./convert-sysctls.js";
import { convertUnmodelled } from "./convert-unmodelled.js";
import { child, type Fact, readBoolean, report } from "./fact.js";

/** Turns the merged options of a host into the operations of its boot, in the order of the boot. */
export function convertConfiguration(
  root: Fact,
  issues: Issue[],
  texts: ReadonlyMap<string, string>,
): HostConfiguration {
  const plan = emptyPlan();
  const networking = child(root, "networking");
  const isNetworkd = readBoolean(child(networking, "useNetworkd")) === true;
  convertSysctls(plan, root);
  convertScripted(plan, networking, isNetworkd);
  convertNetworkd(plan, root);
  convertUnmodelled(plan, root);
  const { steps, dynamicLinks, ipv6, dhcpRanges } = plan;
  const k3s = convertK3s(root, { issues, ipv6 });
  const { rules, issues: ofRules } = convertFirewall(root, texts);
  for (const issue of ofRules) report(root, issue);
  return { steps, dynamicLinks, ipv6, dhcpRanges, k3s, issues, ...(rules.length === 0 ? {} : { rules }) };
}
