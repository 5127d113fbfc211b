import { DEFAULT_RULES } from "../host.js";
import type { Link } from "../link.js";
import { disableIp } from "./disable-ip.js";
import { changeLink, type Draft } from "./draft.js";
import { setLinkDown, setLinkUp } from "./link-state.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { addRule } from "./rules.js";

const RULE_PRIORITY = 1000;

/** The first VRF of a host brings the rule for all of them, which stays when they go; drivers/net/vrf.c, vrf_newlink. */
export function prepareVrf(draft: Draft, table: number): Refusal | null {
  if (table === 0) return refuse.vrfTable();
  if (draft.links.list.some(({ type }) => type.kind === "vrf")) return null;
  for (const stack of draft.ipv6 === null ? [draft] : [draft, draft.ipv6])
    for (const rule of DEFAULT_RULES.slice(0, 1))
      addRule(stack, { ...rule, priority: RULE_PRIORITY, action: { kind: "l3mdev" } });
  return null;
}

/** drivers/net/vrf.c, vrf_add_slave. */
export function whyNotInVrf({ type }: Link): Refusal | null {
  if (type.kind === "loopback") return refuse.loopbackInVrf();
  return type.kind === "vrf" ? refuse.vrfInVrf() : null;
}

/**
 * A link that has joined or left a VRF loses all routes. If it is up it goes down and up, which brings those of its addresses into the new
 * table; net/ipv4/fib_frontend.c, fib_netdev_event, and drivers/net/vrf.c, cycle_netdev.
 */
export function cycleLink(draft: Draft, { name, isUp, hasCarrier }: Link): void {
  disableIp(draft, name, "forced");
  if (!isUp) return;
  setLinkDown(draft, name);
  setLinkUp(draft, name);
  changeLink(draft, name, { hasCarrier });
}
