import { openLocalReach, type Reach } from "#hosts/transport/index.js";
import { type HostId, STATE_FOLDER } from "#model/index.js";

/** Reaches one host as this machine itself and all others as before; null: this machine is none of them. */
export function reachFromHere(others: Reach, thisMachine: HostId | null): Reach {
  if (thisMachine === null) return others;
  const local = openLocalReach(thisMachine);
  return {
    open: (host, purpose, use) => (host === thisMachine ? local : others).open(host, purpose, use),
    close: async () => {
      await local.close();
      await others.close();
    },
  };
}

/** Where the host program lies on this machine: what is started from here has its environment, and goes by `POINTSMAN_STATE`. */
export function stateFolderHere(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): string {
  return environment["POINTSMAN_STATE"] ?? STATE_FOLDER;
}
