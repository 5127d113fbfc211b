import type { LabSpecification } from "#hosts/lab/index.js";
import { isDevice, ok, type Result, type Snapshot } from "#model/index.js";
import { withLiveCables } from "../lab/live-cables.js";
import { specifyNamespace } from "../lab/specify.js";

/**
 * Extends a fleet file's lab with what only the plan's start state has: the routers from its change file, and cables. Returns a message
 * on failure.
 */
export function withStatedRouters(lab: LabSpecification, start: Snapshot): Result<LabSpecification, string> {
  const known = new Set(lab.hosts.map(({ id }) => id));
  const routers = [...start.hosts.values()].filter((host) => isDevice(host) && !known.has(host.id));
  const hosts = [...lab.hosts];
  for (const router of routers) {
    const made = specifyNamespace(router);
    if (!made.ok) return made;
    hosts.push(made.value);
  }
  return ok(withLiveCables({ ...lab, hosts }, start));
}
