import { chooseConfiguration, copyOf, type HostSurvey, withoutModules } from "#hosts/discover/index.js";
import type { Fleet, HostId } from "#model/index.js";
import type { InitFindings } from "../init/findings.js";

/** The config files that hosts have now, and the directory in which `init` has copied them. */
export interface SurveyedCopies {
  readonly folder: string;
  readonly surveys: ReadonlyMap<HostId, HostSurvey>;
  /** The digests that the copies had when they were last known to match their hosts. */
  readonly known: InitFindings["digests"];
}

/** The files of hosts that `init` copies: not the /etc/nixos of one whose modules are the operator's own. */
export function keepCopied(
  surveys: SurveyedCopies["surveys"],
  { hosts }: Pick<Fleet, "hosts">,
): SurveyedCopies["surveys"] {
  const kept = new Map(surveys);
  for (const { id, configuration } of hosts) {
    const survey = surveys.get(id);
    const modules = configuration.filter(({ dialect }) => dialect === "nixos");
    const isCopied = modules.some(({ path }) => path.includes(copyOf(id, "/etc/nixos")));
    if (survey !== undefined && modules.length > 0 && !isCopied) kept.set(id, withoutModules(survey));
  }
  return kept;
}

/** Config files that have appeared on a host since `init`, and that the fleet file does not lead to. `listed`: its paths. */
export function findUnlisted(
  { surveys, known }: SurveyedCopies,
  listed: readonly string[],
): readonly string[] {
  const isKnown = (place: string): boolean =>
    [...listed, ...Object.keys(known)].some((path) => `${path}/`.startsWith(`${place}/`));
  return [...surveys]
    .flatMap(([host, survey]) => chooseConfiguration(survey).files.map(({ at }) => copyOf(host, at)))
    .filter((place) => !isKnown(place));
}
