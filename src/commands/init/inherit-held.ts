import { join } from "node:path";
import type { FoundHost } from "#hosts/discover/index.js";
import { copyOf } from "#hosts/discover/index.js";
import { FLEET_FILE, inheritApplied, renderAppliedFiles } from "#workspace/index.js";

/** What the last snapshot knew of the hosts' files, for a new one. An entry goes if its host is seen to have another text. */
export function inheritHeld(folder: string, hosts: readonly FoundHost[]): ReadonlyMap<string, string> {
  const { files = [] } = inheritApplied(join(folder, FLEET_FILE));
  const seen = new Map(
    hosts.flatMap(({ id, survey }) => [...survey.files].map(([at, text]) => [copyOf(id, at), text] as const)),
  );
  const kept = files.filter(({ path, text }) => (seen.get(path) ?? text) === text);
  return renderAppliedFiles({ digests: {}, unsynced: [], files: kept });
}
