import {
  configurationFacts,
  type Edit,
  type FlagEdit,
  flagsOf,
  isAddressFlag,
  isFlagEdit,
  isItemEdit,
  namesOfFlag,
  stepsOf,
  stepsOfLink,
} from "#formats/editing/index.js";
import { type ConfigurationFile, type HostConfiguration, isDefaultRoute } from "#model/index.js";

/** One configuration file of a host with what it says alone. */
export interface FilePart {
  readonly file: ConfigurationFile;
  readonly configuration: HostConfiguration;
}

type Test = (configuration: HostConfiguration) => boolean;

/** The file that an edit belongs to: the one that has what gives way, else one that speaks of the same thing; null where none does. */
export function holdingFile(edit: Edit, parts: readonly FilePart[]): FilePart | null {
  for (const test of isFlagEdit(edit) ? flagTests(edit) : linkTests(edit)) {
    const found = parts.find(({ configuration }) => test(configuration));
    if (found !== undefined) return found;
  }
  return null;
}

function flagTests({ subject, from }: FlagEdit): readonly Test[] {
  if (isAddressFlag(subject) && from !== null) return [({ k3s }) => namesOfFlag(k3s, subject).includes(from)];
  return [({ k3s }) => flagsOf(k3s)[subject] !== null, ({ k3s }) => k3s !== null];
}

function linkTests(edit: Exclude<Edit, FlagEdit>): readonly Test[] {
  if (isItemEdit(edit) && edit.from !== null) return [(part) => stepsOf(part, edit, "from").length > 0];
  const { subject, link } = edit;
  const has = (part: HostConfiguration, ...kinds: readonly string[]): boolean =>
    stepsOfLink(part, link).some(({ operation }) => kinds.includes(operation.kind));
  return [
    (part) => subject === "gateway" && configurationFacts(part).routes.some(isDefaultRoute),
    (part) => subject === "mtu" && has(part, "link-add", "link-mtu"),
    (part) => has(part, "address-add"),
    (part) =>
      has(part, "link-add", "link-up", "link-mtu", "link-master", "link-set", "link-mac") ||
      part.dynamicLinks.some((dynamic) => dynamic.link === link),
  ];
}
