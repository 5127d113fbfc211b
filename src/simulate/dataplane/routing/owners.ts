import { type Host, LOCAL_TABLE, type Route } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { CompiledHost } from "./compiled-host.js";

/** Maps each address to the indexes of the hosts that own it in any stage, as an address or through a local /32 route. */
export function indexOwners(hosts: readonly (readonly CompiledHost[])[]): ReadonlyMap<Ip, readonly number[]> {
  const owners = new Map<Ip, number[]>();
  hosts.forEach((stages, index) => {
    eachLocalAddress(stages, (address) => {
      const known = owners.get(address);
      if (known === undefined) owners.set(address, [index]);
      else if (known.at(-1) !== index) known.push(index);
    });
  });
  return owners;
}

/** An address may be visited several times. */
function eachLocalAddress(stages: readonly CompiledHost[], visit: (address: Ip) => void): void {
  let last: Host | null = null;
  for (const { host } of stages) {
    if (host.addresses !== last?.addresses) for (const { ip } of host.addresses) visit(ip);
    if (host.routes !== last?.routes) visitRoutes(host.routes, visit);
    last = host;
  }
}

function isOwnAddress({ table, type, destination }: Route): boolean {
  return table === LOCAL_TABLE && type === "local" && destination.length === 32;
}

function visitRoutes(routes: readonly Route[], visit: (address: Ip) => void): void {
  for (const route of routes) if (isOwnAddress(route)) visit(route.destination.address);
}

/** Whether it may answer for addresses that no such index has: as a proxy, or for a local network. */
export function mayAnswerForOthers(compiled: CompiledHost): boolean {
  return compiled.mayAnswerForOthers;
}
