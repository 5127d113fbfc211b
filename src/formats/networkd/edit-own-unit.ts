import {
  type EditedKeys,
  type EditObstacle,
  newFile,
  type Proposal,
  sectionLines,
  writtenLines,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import { type EditedUnits, unitsOf } from "./edit-unit.js";
import { prefixBefore } from "./unit-writer.js";

/** Whether a link's `.network` file also configures another. */
export function isShared({ networks }: EditedUnits, link: LinkName): boolean {
  return [...networks].some(([other, network]) => other !== link && network === networks.get(link));
}

/** Gives a link a `.network` file of its own, unless it has one. That starts as a copy of the file that it shared, followed by `more`. */
export function ownNetwork(
  units: EditedUnits,
  link: LinkName,
  more: readonly string[] = [],
): Proposal | EditObstacle {
  if (isOwn(units, link)) return [];
  const copied = unitsOf(units, link)
    .flatMap(({ sections }) => sections.filter(({ name }) => name !== "Match"))
    .flatMap((section) => ["", ...writtenLines(section)]);
  return newUnit(units, `${link}.network`, { Match: { Name: link } }, [...copied, ...more]);
}

/** A pattern may also match NICs that the fleet file does not list, unless its addresses show that it is meant for one. */
function isOwn(units: EditedUnits, link: LinkName): boolean {
  const network = units.networks.get(link);
  if (network === undefined || isShared(units, link)) return false;
  const { match, addresses } = network;
  return match.exactNames.size + match.macs.length + match.permanentMacs.length + addresses.length > 0;
}

/** Creates a file that wins over all that may match the same link: a VLAN or bond has the MAC address of a NIC, and maybe a similar name. */
export function newUnit(
  units: EditedUnits,
  name: string,
  sections: Readonly<Record<string, EditedKeys>>,
  more: readonly string[] = [],
): Proposal | EditObstacle {
  const rivals = units.documents.filter(({ match }) => match.exactNames.size !== 1 || match.globs.length > 0);
  const prefix = prefixBefore(rivals.map((rival) => rival.name));
  return newFile(units, `${prefix}-${name}`, [...sectionLines(sections), ...more]);
}
