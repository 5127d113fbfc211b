import { applyOperation, type Host, MAIN_TABLE, mayHaveRole, type Snapshot } from "#model/index.js";
import type { Scene } from "./scene.js";

/** The hosts as their files have them. One without files forwards if it is a gateway, and its containers hide no network. */
export function asMeant(scene: Scene): Snapshot {
  const { snapshot, files } = scene;
  const hosts = [...snapshot.hosts].map(([id, host]) => [id, files.get(id) ?? presume(scene, host)] as const);
  return { ...snapshot, hosts: new Map(hosts) };
}

function presume({ gateways }: Scene, host: Host): Host {
  const routes = host.routes.filter(
    ({ link, table }) => table !== MAIN_TABLE || !mayHaveRole(link, "container-bridge"),
  );
  const bare = routes.length === host.routes.length ? host : { ...host, routes };
  if (!gateways.has(host.id)) return bare;
  const forwarding = applyOperation(bare, { kind: "sysctl", key: "ip_forward", value: 1 });
  return forwarding.ok ? forwarding.value : bare;
}
