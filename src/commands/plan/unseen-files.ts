import { dirname } from "node:path";
import { attempt, type ConfigurationTree, type Fleet, hasNoLogin, ok } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { askGit, findCommit, readBalancerFiles } from "#workspace/index.js";

/**
 * Says which committed edits a plan of the checkout cannot find, because no host has those files to show: NixOS modules that are built
 * elsewhere, the files of devices and of a workstation, and manifests. Empty if there are none, or if no commit has changed them.
 */
export function describeUnseenEdits(fleetFile: string, fleet: Fleet, tree: ConfigurationTree): string {
  const ofHosts = fleet.hosts.flatMap((host) =>
    host.configuration.flatMap(({ dialect, path, at }) => {
      // Modules import others from anywhere in the repository.
      if (dialect === "nixos") return at === undefined ? ":(glob)**/*.nix" : [];
      return hasNoLogin(host) || host.isWorkstation ? `:(literal)${path}` : [];
    }),
  );
  const manifests = readBalancerFiles({ fleet, tree }).keys();
  const paths = new Set([...ofHosts, ...manifests.map((path) => `:(literal)${path}`)]);
  if (paths.size === 0) return "";
  const words = [
    "log",
    "-1",
    "--first-parent",
    "--relative",
    "--name-only",
    "-z",
    "--format=%h",
    "--",
    ...paths,
  ];
  const last = attempt(() => ok(askGit(dirname(fleetFile), words)));
  const [commit, ...files] = (last.ok && last.value.output.toString("utf8").match(/[^\0\n]+/g)) || [];
  if (commit === undefined || findCommit(fleetFile, `git:${commit}~`) === null) return "";
  return `Warning: No host can show its version of ${fewQuoted(files)}, so the plan takes commit ${commit} to be applied. If it is not, pass \`--from git:${commit}~ --to ${dirname(fleetFile)}\`.\n`;
}
