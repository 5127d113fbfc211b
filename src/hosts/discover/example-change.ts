import { isDefaultRoute, mostFrequent } from "#model/index.js";
import { formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { inBothFamilies } from "./both-families.js";
import { mapOf, type TreeMap } from "./fleet-file/described.js";
import { renderInline } from "./fleet-file/render-tree.js";
import type { FoundFleet, FoundHost } from "./found.js";

/** A starter change file. It requests the hosts' current gateway, so it changes nothing until edited. */
export function renderExampleChange({ hosts }: Pick<FoundFleet, "hosts">, tree: TreeMap): string {
  const entryOf = ({ id }: FoundHost): TreeMap => mapOf(mapOf(tree["hosts"])[id]);
  const editable = hosts.filter((host) => "configuration" in entryOf(host));
  const nodes = editable.filter((host) => entryOf(host)["role"] === "node");
  const group = nodes.length > 0 ? nodes : editable;
  const gateways = (group.length > 0 ? group : hosts).flatMap(gatewaysOf);
  const found = mostFrequent(gateways.filter((ip) => !isIPv6(ip))) ?? mostFrequent(gateways);
  const gateway = found === null ? "10.0.0.1" : formatIp(found);
  const users = group.filter((host) => found !== null && gatewaysOf(host).includes(found));
  const isAllNodes = nodes.length > 0 && users.length === nodes.length;
  // `all` has the devices too, and the hosts of other subnets.
  const who = isAllNodes ? "role=node" : users.length === 0 ? "all" : renderInline(users.map(({ id }) => id));
  const isSix = found !== null && isIPv6(found);
  const [length, network] = isSix ? [56, "fd00:20::/48"] : [16, "10.20.0.0/16"];
  return `# An example change. Copy it to change.yaml, edit it, and run
#   pointsman apply --change change.yaml
# That shows the plan, and asks before it changes anything.
# Unedited, it sets the gateway that the hosts already have.
version: 1
changes:
  # A new default gateway.
  - hosts: ${who}
    gateway: ${gateway}
  # A new prefix length.
  # - hosts: ${who}
  #   prefix: ${length}
  # A new static route.
  # - hosts: ${who}
  #   routes: { add: [${network} via ${gateway}] }
# If Pointsman cannot log in to a new gateway, list the networks that it forwards to.
# routers:
#   ${gateway}: { forwards: [default, ${network}] }
`;
}

function gatewaysOf({ state }: FoundHost): readonly Ip[] {
  return inBothFamilies(state)
    .routes.filter(isDefaultRoute)
    .flatMap(({ gateway }) => gateway ?? []);
}
