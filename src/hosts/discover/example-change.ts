import { isDefaultRoute, mostFrequent } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { TreeMap } from "./fleet-file/described.js";
import type { FoundFleet } from "./found.js";

/** A starter change file. It requests the hosts' current gateway, so it changes nothing until edited. */
export function renderExampleChange({ hosts }: Pick<FoundFleet, "hosts">, tree: TreeMap): string {
  const who = tree["clusters"] === undefined ? "all" : "role=node";
  const gateways = hosts
    .flatMap(({ state }) => state.routes.filter(isDefaultRoute))
    .flatMap(({ gateway }) => gateway ?? []);
  const found = mostFrequent(gateways);
  const gateway = found === null ? "10.0.0.1" : formatIp(found);
  return `# An example change. Copy it to change.yaml, edit it, and run
#   pointsman plan --change change.yaml
# Unedited, it sets the gateway that the hosts already have.
version: 1
changes:
  # A new default gateway.
  - hosts: ${who}
    gateway: ${gateway}
  # A new prefix length.
  # - hosts: ${who}
  #   prefix: 16
  # A new static route.
  # - hosts: ${who}
  #   routes: { add: [10.20.0.0/16 via ${gateway}] }
# If Pointsman cannot log in to a new gateway, list the networks that it forwards to.
# routers:
#   ${gateway}: { forwards: [default, 10.20.0.0/16] }
`;
}
