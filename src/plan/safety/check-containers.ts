import { type HostId, isDefaultRoute, type LinkName, linkOf, portsOfLink } from "#model/index.js";
import { judgeBridgeSizes } from "#plan/differential/index.js";
import { listUses } from "#plan/uses/index.js";
import type { ClientScene } from "./check-clients.js";
import { reopenChange } from "./check-connections.js";

/** Where a guarded step has left containers or guests without their full-size packets: a sentence, and its name for `--accept`. */
export function checkContainers(
  scene: ClientScene,
): readonly { readonly why: string; readonly name: string }[] {
  const { plan, before, after, changed, accepted } = scene;
  const change = reopenChange({ plan, ends: { before, after } });
  const judge = judgeBridgeSizes({ ...change, losses: [], loadRules: () => after });
  return listUses(change, change.intent)
    .flatMap((use) => {
      if (use.kind !== "network" || !changed.includes(use.host)) return [];
      return use.evidence.kind === "bridge" && isRefitted(scene, use.host, use.evidence.link)
        ? []
        : (judge(use) ?? []);
    })
    .filter(({ effect, name }) => effect === "cuts-off" && !accepted.includes(name));
}

/** Whether the step has also started the containers anew, with packets that fit. An old port does not show the MTU of its other end. */
function isRefitted({ before, after }: ClientScene, id: HostId, bridge: LinkName): boolean {
  const [old, next] = [before.hosts.get(id), after.hosts.get(id)];
  if (old === undefined || next === undefined) return false;
  const ports = portsOfLink(next, bridge);
  const size = Math.max(...(ports.length > 0 ? ports : [linkOf(next, bridge)]).map((each) => each?.mtu ?? 0));
  const ways = next.links.filter(({ name }) =>
    next.routes.some((route) => route.link === name && isDefaultRoute(route)),
  );
  return ports.every(({ name }) => linkOf(old, name) === null) && ways.every(({ mtu }) => mtu >= size);
}
