import { type Host, MAIN_TABLE, mapHosts, mayHaveRole, type Snapshot, tryOperation } from "#model/index.js";
import type { Scene } from "./scene.js";

/** The hosts as their files have them. One without files forwards if it is a gateway, and its containers hide no network. */
export function asMeant(scene: Scene): Snapshot {
  return mapHosts(scene.snapshot, (host) => scene.files.get(host.id) ?? presume(scene, host));
}

function presume({ gateways }: Scene, host: Host): Host {
  const routes = host.routes.filter(
    ({ link, table }) => table !== MAIN_TABLE || !mayHaveRole(link, "container-bridge"),
  );
  const bare = routes.length === host.routes.length ? host : { ...host, routes };
  if (!gateways.has(host.id)) return bare;
  return tryOperation(bare, { kind: "sysctl", key: "ip_forward", value: 1 });
}
