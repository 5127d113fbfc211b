import { renderWiring } from "#hosts/collect/index.js";
import { openFleetFile } from "#hosts/discover/index.js";
import { hostId, linkName, type Segment, segmentId } from "#model/index.js";
import type { SearchResult } from "./find-fleet.js";

/**
 * The snapshot of what was found, with the wiring that the fleet file has by now. A host of that file that did not answer has a folder that says
 * so; devices have no state of their own, and no port.
 */
export function renderState(
  { states, silent }: SearchResult,
  fleetText: string,
): ReadonlyMap<string, string> {
  const opened = openFleetFile(fleetText);
  const known = opened.ok
    ? opened.value.known
    : { hosts: [], segments: new Map<string, readonly string[]>() };
  const missing = known.hosts.filter(({ name, isDevice }) => !isDevice && !states.has(hostId(name)));
  const segments = [...known.segments].map(
    ([name, ports]): Segment => ({
      id: segmentId(name),
      ports: ports
        .map((port) => port.split(" "))
        .map(([host = "", link = ""]) => ({ host: hostId(host), link: linkName(link) }))
        .filter(({ host }) => states.has(host)),
    }),
  );
  return new Map([
    ["wiring.json", renderWiring(segments)],
    ...[...states].flatMap(([host, files]) =>
      [...files].map(([name, text]) => [`hosts/${host}/${name}`, text] as const),
    ),
    ...missing.map(({ name, ssh }) => {
      const why = silent.find((one) => one.name === (ssh ?? name))?.why ?? "it did not answer";
      return [`hosts/${name}/not-reached.txt`, `${why}\n`] as const;
    }),
  ]);
}
