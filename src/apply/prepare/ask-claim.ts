import { askAsRoot, type RootReading, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { type HostId, STATE_FOLDER } from "#model/index.js";

/** Only root can look into the directory of the host program. */
export function claimReading(folder: string): RootReading {
  return { name: "claim", script: () => `${TOOL_PATH}\nreadlink "$1/claim"`, fixedWords: [folder] };
}

/** The run that has locked a host. Null if there is none, or if the host does not say. The host program need not be installed. */
export async function askClaim(
  sessionOf: SessionOf,
  host: HostId,
  folder = STATE_FOLDER,
): Promise<string | null> {
  const answer = await askAsRoot(sessionOf, host, claimReading(folder), { timeoutMs: 20_000 });
  return (answer.ok && answer.value.stdout.trim()) || null;
}
