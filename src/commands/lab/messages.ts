import { fails, type HostId } from "#model/index.js";
import { quoted } from "#model/text/index.js";

/** Messages for why a fleet cannot run as a lab, or a lab cannot receive new systems. */
export const say = {
  needsFleet: fails("usage", () => ({
    message: "`--systemd` needs config files to boot from, and a snapshot has none.",
    hint: "Pass the fleet file with `--fleet`, or use `--netns`.",
  })),
  cannotBuild: fails("refused", (problem: string) => ({
    message: `Cannot build a lab from this network: ${problem}.`,
    topic: "no-twin-can-be-built",
    hint: "Remove the host or its unsupported setting from the lab's input.",
  })),
  noNixos: fails("usage", (fleet: string) => ({
    message: `Fleet \`${fleet}\` has no NixOS hosts.`,
    hint: "Run `pointsman apply` without `--system`. Only NixOS hosts need a build.",
  })),
  notInLab: fails("usage", (lab: string, hosts: readonly HostId[]) => ({
    message: `Lab \`${lab}\` lacks these NixOS hosts of the fleet: ${quoted(hosts)}.`,
    hint: "Pass the fleet file that the lab was built from. `pointsman lab list` shows the hosts of each lab.",
  })),
  noStore: fails("usage", (lab: string, hosts: readonly HostId[]) => ({
    message: `These hosts in lab \`${lab}\` are bare namespaces without a Nix store: ${quoted(hosts)}.`,
    hint: "Try the plan there with `pointsman apply --persist never`, or build the lab with `pointsman lab up --systemd`.",
  })),
  noPower: fails("usage", (lab: string, hosts: readonly HostId[]) => ({
    message: `These NixOS hosts in lab \`${lab}\` are powered off: ${quoted(hosts)}.`,
    hint: `Start each: \`pointsman lab start ${lab} ${hosts[0] ?? "HOST"}\`.`,
  })),
  notInstalled: fails("unreadable", (lab: string, host: HostId, said: string) => ({
    message: `Cannot add the new system to the Nix store on \`${host}\`: ${said.trim()}`,
    hint: `Check the host with \`pointsman lab exec ${lab} ${host} -- sh\`, then try again. The network was not changed.`,
  })),
} as const;
