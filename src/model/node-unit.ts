import { distributionOfService, servicesOf } from "./distribution.js";
import type { FleetHost } from "./fleet.js";
import type { K3sConfiguration } from "./k3s-configuration.js";

/**
 * The units of k3s that a host's entries name, in their order. Playbooks choose their own names, such as `k3s-node`, and so does the
 * installer with `INSTALL_K3S_NAME`. `k3s` is what was read of them, and shows the unit within a directory.
 */
export function listK3sUnits(
  { configuration }: Pick<FleetHost, "configuration">,
  k3s?: K3sConfiguration | null,
): readonly string[] {
  const entries = configuration.filter(({ dialect }) => dialect === "k3s");
  const isPlaced = entries.some(({ at, path }) => at !== undefined && path === k3s?.source.file);
  const paths = [
    ...entries.map(({ at, path }) => at ?? path),
    ...(k3s && !isPlaced ? [k3s.source.file] : []),
  ];
  return paths
    .flatMap((path) => /([\w.-]+)\.service(?:\.env|\.d(?:\/[^/]*)?)?$/.exec(path)?.[1] ?? [])
    .filter((name) => distributionOfService(name) === "k3s");
}

/** The one of those that runs the node, or else the usual one. A node that had the other role before may still have both. */
export function chooseUnit(units: readonly string[], usual: string | null): string | null {
  return distributionOfService(usual) !== "k3s" || units.some((unit) => unit === usual)
    ? usual
    : (units[0] ?? usual);
}

/** The host's unit of k3s, if that has none of the usual names. */
export function findRenamedUnit(
  host: Pick<FleetHost, "configuration">,
  k3s?: K3sConfiguration | null,
): string | undefined {
  return listK3sUnits(host, k3s).find((unit) => !servicesOf("k3s").includes(unit));
}

/** A command of `sh` that prints the names of such units on a host. A unit that runs another subcommand, such as a backup, is none. */
export const LIST_RENAMED_UNITS = String.raw`grep -lsE '^ExecStart=[^ ]*/k3s +(server|agent|\\$)' /etc/systemd/system/k3s-*.service | sed 's|.*/||; s|[.]service$||; /^k3s-agent$/d'`;
