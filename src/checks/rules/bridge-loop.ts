import { indexSockets, isTransientLink, linkOf, portsOfLink, type Snapshot } from "#model/index.js";
import { findBridgeLoops, findFloodedUplinks } from "#simulate/dataplane/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Bridges without STP connect a network to itself, so broadcasts circle until they fill it. The usual case is a
 * bridge with two NICs that are plugged into the same switch. `plan` refuses a new loop, and a NIC with unknown cabling
 * that could close one.
 *
 * **Fix:** Put the NICs into a bond, or turn on STP. If the NIC leads to another network, list it in that segment. If
 * the switch breaks the loop, pass `--accept bridge-loop:HOST` to `plan`.
 */
export const bridgeLoop = defineRule({
  name: "bridge-loop",
  harm: "loops",
  title: "A bridge without STP closes a loop",
  explanation:
    "Ethernet frames have no TTL. A broadcast circles until it fills the whole segment, unless a switch with STP blocks a port.",
  check: (input) => [...findLoops(input), ...(input.today ? findUncabled(input.snapshot, input.today) : [])],
});

const FIX = "For redundancy, put the NICs into a bond. Otherwise turn on STP on the bridge.";

/** A network that runs with a loop probably has a switch that breaks it. Nothing shows that for a new one. */
function findLoops({ snapshot, today }: CheckInput): readonly Found[] {
  const loops = findBridgeLoops(snapshot);
  const isNew = today !== undefined && loops.length > 0 && loops.length > findBridgeLoops(today).length;
  return loops.map(({ host, port }) => ({
    severity: isNew ? "error" : "warning",
    message: `Port \`${port.name}\` of \`${port.master}\` leads to the same network as another port, and STP is off. Broadcasts will loop, unless the switch runs STP.`,
    host: host.id,
    source: (port.master && linkOf(host, port.master)?.source) ?? port.source,
    evidence: [],
    wayOut: FIX,
  }));
}

/** The model takes a NIC in no segment to be unplugged, but a spare NIC often has a cable to the same switch. */
function findUncabled({ hosts, segments }: Snapshot, today: Snapshot): readonly Found[] {
  const sockets = indexSockets(segments);
  return [...hosts.values()].flatMap((host) =>
    host.links.flatMap((bridge) => {
      const [old, [uplink]] = [today.hosts.get(host.id), findFloodedUplinks(host, bridge, sockets)];
      if (old === undefined || uplink === undefined) return [];
      return portsOfLink(host, bridge.name)
        .filter(({ name, type }) => type.kind === "ethernet" && !isTransientLink(name))
        .filter(({ name }) => !sockets.has(`${host.id} ${name}`) && !linkOf(old, name)?.master)
        .map(
          ({ name }): Found => ({
            severity: "error",
            message: `The cabling of \`${name}\` is unknown, and \`${bridge.name}\` has STP off. If it leads to the same switch as \`${uplink.name}\`, broadcasts will loop.`,
            host: host.id,
            source: bridge.source,
            evidence: [],
            wayOut: `Add the NIC to its segment in the fleet file. ${FIX}`,
          }),
        );
    }),
  );
}
