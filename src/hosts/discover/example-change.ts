import { isDefaultRoute, mostFrequent } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import type { TreeMap } from "./fleet-file/described.js";
import type { FoundFleet } from "./found.js";

/** A change file to begin from. As it stands it asks for the gateway that hosts have, so that it changes nothing. */
export function renderExampleChange({ hosts }: Pick<FoundFleet, "hosts">, tree: TreeMap): string {
  const who = tree["clusters"] === undefined ? "all" : "role=node";
  const gateways = hosts
    .flatMap(({ state }) => state.routes.filter(isDefaultRoute))
    .flatMap(({ gateway }) => gateway ?? []);
  const found = mostFrequent(gateways);
  const gateway = found === null ? "10.0.0.1" : formatIPv4(found);
  return `# What is to be different. Copy this file to change.yaml, keep what you want, and run
#   pointsman plan --change change.yaml
# As it stands it asks for the gateway that hosts have: nothing to do.
version: 1
changes:
  # Another default gateway.
  - hosts: ${who}
    gateway: ${gateway}
  # Another prefix length.
  # - hosts: ${who}
  #   prefix: 16
  # A static route more.
  # - hosts: ${who}
  #   routes: { add: [10.20.0.0/16 via ${gateway}] }
# What a new gateway forwards, where nobody can log in to it: the internet, and each other network by name.
# routers:
#   ${gateway}: { forwards: [default, 10.20.0.0/16] }
`;
}
