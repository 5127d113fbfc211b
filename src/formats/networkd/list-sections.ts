import type { UnitEntry, UnitSection } from "#formats/systemd/index.js";
import { say } from "./messages.js";
import { hasRelease, RELEASE } from "./platform.js";
import { type OpenFile, openSection, type Settings } from "./settings.js";

/**
 * The `[Address]` or `[Route]` sections of a file in their order, with one for each line of `[Network]` that is short for one. Newer
 * releases forget all before an empty such line; older ones ignore the line, and that is taken where the release is not known.
 */
export function listSections(
  file: OpenFile,
  name: "Address" | "Route",
  shortKey: string,
): readonly Settings[] {
  const shortFor = (entry: UnitEntry): UnitSection => ({
    name: "Network",
    entries: [entry],
    source: entry.source,
  });
  const all = file.unit.sections.flatMap((section) => {
    if (section.name === "Network")
      return section.entries.filter(({ key }) => key === shortKey).map(shortFor);
    return section.name === name ? [section] : [];
  });
  const isEmpty = (section: UnitSection): boolean =>
    section.name === "Network" && section.entries[0]?.value === "";
  const last = all.findLastIndex(isEmpty);
  const clears = hasRelease(file.host, name === "Address" ? RELEASE.emptyAddress : RELEASE.emptyGateway);
  const empty = all[last];
  if (empty !== undefined && clears !== true && !all.slice(0, last).every(isEmpty))
    file.issues.push(say.nothingCleared(empty.source, shortKey));
  return all
    .slice(clears === true ? last + 1 : 0)
    .filter((section) => !isEmpty(section))
    .map((section) => openSection(file, section));
}
