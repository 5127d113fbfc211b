import type { IfupdownDraft } from "./draft.js";
import { canonicalName, type Interface, optionOf } from "./interfaces.js";
import type { LinkPlan } from "./links.js";
import { say } from "./messages.js";

/** The command that brings up a port. */
export function bringUp(port: string): string {
  return `ip link set dev ${port} up`;
}

/**
 * To set a bond's MAC address, ifupdown2 takes its ports down. It then brings up only those that its cache shows as down, and another
 * thread fills that cache from the kernel's messages (addons/address.py, process_hwaddress). On a busy host, as during a boot, an old
 * message can still say that a port is up.
 */
export function warnOfPortsLeftDown(
  { name, options }: Interface,
  plan: LinkPlan,
  draft: IfupdownDraft,
): void {
  const mac = optionOf(options, "hwaddress");
  if (mac === null || plan.type?.kind !== "bond" || draft.flavour !== "ifupdown2") return;
  const named = options
    .filter((option) => ["up", "post-up"].includes(canonicalName(option)))
    .map(({ value }) => value.text.split(/[\s;]+/))
    .filter((words) => words.includes("up"))
    .flat();
  const ports = plan.ports.map(({ text }) => text).filter((port) => !named.includes(port));
  if (ports.length > 0) draft.issues.push(say.portsLeftDown(mac.name.source, name.text, ports.map(bringUp)));
}
