import { LabError, labReach } from "#hosts/lab/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { type DetourOptions, openSshReach, type Reach } from "#hosts/transport/index.js";
import { err, type Failure, type FleetHost, failure, type HostId, ok, type Result } from "#model/index.js";
import { reachFromHere } from "./reach-from-here.js";

/** How to connect to the hosts whose state is collected. */
export type CollectReach =
  | {
      readonly kind: "ssh";
      /** For `ssh -F`; null: the user's own. */
      readonly configFile: string | null;
      /** Accepts and stores the key of an unknown host. A changed key is still refused. */
      readonly acceptsNewHostKeys: boolean;
    }
  | { readonly kind: "lab"; readonly name: string };

/** The part of a fleet that describes how to connect to its hosts. */
export interface ReachedHosts {
  readonly thisMachine: HostId | null;
  readonly hosts: readonly Pick<FleetHost, "id" | "ssh">[];
}

/** Runs the work if opening succeeded, and always closes the resource afterwards. */
export async function closeAfter<Opened extends { readonly close: () => Promise<void> }, T>(
  opened: Result<Opened, Failure>,
  work: (opened: Opened) => Promise<Result<T, Failure>>,
): Promise<Result<T, Failure>> {
  if (!opened.ok) return opened;
  try {
    return await work(opened.value);
  } finally {
    await opened.value.close();
  }
}

/** Sessions that only inspect hosts. If one cannot be opened, the reason includes a hint. */
export function probeSessions(reach: Pick<Reach, "open">): SessionOf {
  return async (host) => {
    const session = await reach.open(host, "probe");
    if (session.ok) return session;
    const { why, hint, login } = session.error;
    return err({ why: `${why} ${hint}`.trim(), ...(login && { login }) });
  };
}

/** Opens the transport to a fleet's hosts, without connecting yet. The caller closes it. */
export function openReachTo(
  fleet: ReachedHosts,
  reach: CollectReach,
  detours?: DetourOptions,
): Result<Reach, Failure> {
  switch (reach.kind) {
    case "ssh": {
      const { configFile, acceptsNewHostKeys } = reach;
      const destinations = new Map(fleet.hosts.map(({ id, ssh }) => [id, ssh ?? id]));
      const ssh = openSshReach({
        destinationOf: (host) => destinations.get(host) ?? null,
        configFile,
        acceptsNewHostKeys,
        detours,
      });
      const here = fleet.hosts.find(
        ({ id, ssh: destination }) => id === fleet.thisMachine && destination === null,
      );
      return ok(reachFromHere(ssh, here?.id ?? null));
    }
    case "lab":
      return openLabNamed(reach.name);
  }
}

/** Opens the transport to a lab's hosts, addressed by name. */
export function openLabNamed(name: string): Result<Reach, Failure> {
  try {
    return ok(labReach(name));
  } catch (error) {
    if (error instanceof LabError) return err(failure("usage", error.message, { hint: error.hint }));
    throw error;
  }
}
