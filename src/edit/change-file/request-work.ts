import type { ChangeEntry } from "#formats/change/index.js";
import { addTo, type FleetHost } from "#model/index.js";
import type { ChangeContext, HostRequest } from "./granting.js";
import { selectHosts } from "./select-hosts.js";

/** Asks for guarded work on a host. The change then needs no `--guarded`, even if the request is otherwise empty. */
export function requestWork(
  { work }: Pick<ChangeContext, "work">,
  host: FleetHost,
  request: HostRequest,
): void {
  addTo(work, host.id, request);
}

/** Requests the files and commands of an entry on each of its hosts. `hosts: all` leaves out devices, which have no login. */
export function applyWork(context: ChangeContext, entry: Extract<ChangeEntry, { kind: "work" }>): void {
  const { activations, checks, repeated, source } = entry;
  const files = entry.files.map(({ from, source: _, ...file }) => {
    const content = from === null ? { text: null } : context.sources.get(from);
    if (content === undefined) throw new RangeError(`expected the text of ${from}`);
    return { ...file, ...content, hasCommand: activations.length > 0 };
  });
  const isAll = entry.hosts.every(({ kind }) => kind === "all");
  for (const host of selectHosts(context, entry.hosts))
    if (!isAll || host.device === undefined)
      requestWork(context, host, { files, activations, checks, repeated, source, isCopy: true });
}
