import type { Ip } from "#model/ip/index.js";
import type { HostConfiguration } from "./configuration.js";
import { bareOperation } from "./family-view.js";

/** Whether a host's network files give it an address. */
export function statesAddress(configuration: HostConfiguration | undefined, ip: Ip): boolean {
  return (configuration?.steps ?? [])
    .map(({ operation }) => bareOperation(operation))
    .some((operation) => operation.kind === "address-add" && operation.address.ip === ip);
}
