import { DISTRIBUTIONS, type Distribution, KNOWN_DISTRIBUTIONS } from "#model/index.js";
import type { FoundHost } from "./found.js";

/** How a cluster was installed. */
export interface Installer {
  readonly distribution: Distribution;
  readonly title: string;
  /** The default network of Services; null if unknown. */
  readonly serviceCidr: string | null;
  readonly units: readonly string[];
}

/** The installer of a distribution. */
export function installerOf(distribution: Distribution): Installer {
  const { title, units, serviceCidr } = DISTRIBUTIONS[distribution];
  return {
    distribution,
    title,
    serviceCidr: units && serviceCidr,
    units: units ? [units.server, units.agent] : [],
  };
}

/** MicroK8s is recognised, but nothing else is known of it. */
const INSTALLERS: readonly Installer[] = [
  {
    distribution: "other",
    title: "MicroK8s",
    serviceCidr: "10.152.183.0/24",
    units: ["snap.microk8s.daemon-kubelite"],
  },
  ...KNOWN_DISTRIBUTIONS.map(installerOf),
];

/** The units that run a node. */
export const NODE_UNITS: readonly string[] = [...new Set(INSTALLERS.flatMap(({ units }) => units))];

/** A program that runs a whole node adds its name to the kubelet's version. The others show in their units. */
export function findInstaller(version: string, hosts: readonly FoundHost[]): Installer {
  const programOf = ({ distribution }: Installer): string | null => DISTRIBUTIONS[distribution].program;
  const runs = (unit: string): boolean => hosts.some(({ survey }) => survey.active.has(unit));
  return (
    INSTALLERS.find((each) => programOf(each) !== null && version.includes(`+${programOf(each)}`)) ??
    INSTALLERS.find((each) => programOf(each) === null && each.units.some(runs)) ??
    installerOf("other")
  );
}
