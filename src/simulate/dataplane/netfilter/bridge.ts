import { familyOfHost, iptablesOf } from "#model/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import type { Held, Station } from "../walk/held.js";
import type { Walk } from "../walk/walk.js";
import { askAbout, noteAt } from "./explain.js";
import { passHook } from "./hook.js";
import { passFrameHook, passLink } from "./link-hooks.js";

/** A frame's path through one bridge. A port is null if the frame is from or for the host itself. */
export interface BridgePass {
  readonly host: number;
  readonly bridge: CompiledLink;
  readonly incoming: BridgePort | null;
  readonly outgoing: BridgePort | null;
}

/** A port, and whether the frame has a VLAN tag there. */
export interface BridgePort {
  readonly link: CompiledLink;
  readonly isTagged: boolean;
  /** It represents any pod's port. */
  readonly isStandIn?: true;
}

/**
 * Passes a frame through a bridge's hooks, and through the IP hooks if the bridge calls them. These see the bridge as the link and its
 * ports as `physdev`; net/bridge/br_netfilter_hooks.c. `local` means that the host's IP layer gets it next, also if DNAT diverted it.
 */
export function passBridge(walk: Walk, held: Held, pass: BridgePass): "passed" | "dropped" | "local" {
  const { incoming, outgoing } = pass;
  if (incoming !== null && !enterBridge(walk, held, pass, incoming)) return "dropped";
  if (incoming !== null && held.isDiverted) return "local";
  if (outgoing === null) return passUp(walk, held, incoming?.link ?? null) ? "local" : "dropped";
  return leaveBridge(walk, held, pass, outgoing) && passLink(walk, held, outgoing.link, "egress")
    ? "passed"
    : "dropped";
}

/** From a port up to the host. */
export function passUp(walk: Walk, held: Held, port: CompiledLink | null): boolean {
  return passFrameHook(walk, held, { family: "bridge", hook: "input", incoming: port, outgoing: null });
}

function enterBridge(
  walk: Walk,
  held: Held,
  { bridge, outgoing }: BridgePass,
  { link, isTagged }: BridgePort,
): boolean {
  const { firewall, tuple } = held;
  const station: Station = { family: "ip", hook: "prerouting", incoming: bridge, outgoing: null };
  if (
    !passLink(walk, held, link, "ingress") ||
    !passFrameHook(walk, held, { ...station, family: "bridge", incoming: link })
  )
    return false;
  if (isTagged && !firewall.seesTagged) return true;
  const isSeen = firewall.filteredBridges.includes(bridge.name) || firewall.seesBridged;
  if (isSeen === false || (isSeen === null && outgoing === null)) return true;
  if (isSeen === null) {
    const answer = walk.chooser.choose(2);
    held.isMacInDoubt = true;
    askAbout(
      { walk, held, station },
      {
        rule: `bridge-nf-call-${iptablesOf(familyOfHost(held.state.host))}`,
        what: "`bridge.txt` is missing, so it is unknown whether bridged frames are filtered",
        answer,
      },
    );
    if (answer === 0) return true;
  }
  held.incomingPort = link.name;
  if (passHook(walk, held, station) !== "passed") return false;
  held.isDiverted = held.tuple.destination !== tuple.destination;
  return true;
}

/** A packet that DNAT sent back into its incoming bridge is bridged, not routed; br_nf_pre_routing_finish. */
function leaveBridge(
  walk: Walk,
  held: Held,
  { bridge, incoming }: BridgePass,
  { link, isTagged, isStandIn }: BridgePort,
): boolean {
  const { firewall, state, incomingPort } = held;
  const from =
    incoming?.link ??
    (held.isDiverted && incomingPort !== null ? (state.linkByName.get(incomingPort) ?? null) : null);
  const frame: Station = {
    family: "bridge",
    hook: from === null ? "output" : "forward",
    incoming: from,
    outgoing: link,
  };
  if (from === link && isStandIn !== true && !firewall.hairpinPorts.includes(link.name)) {
    noteAt(
      { walk, held, station: frame },
      {
        decision: "drop",
        rule: "hairpin off",
        why: `after DNAT, \`${bridge.name}\` would send the frame back out of its incoming port`,
      },
    );
    return false;
  }
  const isSeen = from !== null && incomingPort !== null && (!isTagged || firewall.seesTagged);
  if (isSeen) held.outgoingPort = link.name;
  const passIp = (hook: "forward" | "postrouting"): boolean =>
    !isSeen ||
    passHook(walk, held, {
      family: "ip",
      hook,
      incoming: hook === "forward" ? bridge : null,
      outgoing: bridge,
      nextHop: held.tuple.destination,
    }) === "passed";
  return (
    passFrameHook(walk, held, frame) &&
    passIp("forward") &&
    passFrameHook(walk, held, { ...frame, hook: "postrouting", incoming: null }) &&
    passIp("postrouting")
  );
}
