import { adviseOnStranded, describeStranded, findStrandedNodes } from "#checks/index.js";
import { isCniLink } from "#model/index.js";
import { formatIp, IPV4 } from "#model/ip/index.js";
import type { SceneFact } from "../scene/fact.js";
import { type SceneFlow, touches } from "../scene/flows.js";
import { isRead } from "../scene/scene.js";
import type { Hypothesis, Suspect } from "./hypothesis.js";

/** Nodes whose pod network has chosen an address that the other nodes do not reach. */
export const suspectPodNetworkAddresses: Suspect = ({ snapshot, nodes, family, ownersOf }) => {
  const read = family === IPV4 ? [...nodes.values()].filter(({ host }) => isRead(host)) : [];
  const isOfPods = ({ pod, to }: SceneFlow): boolean =>
    pod !== undefined ||
    ownersOf(to).every(({ addresses }) => addresses.some(({ ip, link }) => ip === to && isCniLink(link)));
  return findStrandedNodes(snapshot, read).map((stranded): Hypothesis => {
    const { host, used, tunnel, peers } = stranded;
    const address = formatIp(used);
    const seen: SceneFact = tunnel
      ? [host.id, "ip -d link", `${tunnel.name} has local ${address}`]
      : [host.id, "ip address", `${address} fits \`${host.podNetwork?.detection}\``];
    return {
      class: tunnel ? "vxlan-wrong-source" : "wrong-node-ip",
      hosts: [host.id],
      standing: "fault",
      summary: describeStranded(stranded),
      evidence: [seen],
      rival: "The address is the right one, and the other nodes have lost their route to it.",
      decide: [`ping -c 1 ${address}`, "no reply"],
      runOn: peers.slice(0, 1),
      advice: adviseOnStranded(stranded),
      mayLose: (flow) => flow.to === used || (touches(flow, host.id) && isOfPods(flow)),
    };
  });
};
