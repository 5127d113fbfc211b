import type { Caveat } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

/** What a change of flannel's back end that goes node by node leans on, and what it leaves behind. */
export function findBackendCaveats({ fleet, snapshot }: Network): readonly Caveat[] {
  return (fleet?.clusters ?? []).flatMap(({ name, servers: [first] }) => {
    const settings = first && snapshot.hosts.get(first.host)?.owners?.settings;
    if (settings?.kind !== "backend") return [];
    return [
      caveat.mixedBackends(name),
      settings.backend === "vxlan" ? caveat.largerPods() : caveat.leftTunnel(),
    ];
  });
}
