import type { HostId } from "#model/index.js";
import type { Lab } from "./lab.js";
import { stateFolderOf } from "./places.js";

/** On a host with files of its own. */
const OWN = "/var/lib/pointsman";

/** Where the host program of a host keeps its state, as the host names it. A bare namespace has the files of this machine: there it is a folder of the lab's. */
export function labStateFolder({ folder, hosts }: Lab, host: HostId): string {
  const record = hosts.find(({ id }) => id === host);
  return record?.kind === "netns" ? stateFolderOf(folder, record.number) : OWN;
}
