import { fails, type HostId } from "#model/index.js";
import { quoted } from "#model/text/index.js";

/** The texts of what keeps a fleet from being a lab, or a lab from taking new systems. */
export const say = {
  needsFleet: fails("usage", () => ({
    message: "Expected a fleet for hosts with systemd, found a snapshot: it has no files to boot from.",
    hint: "Name the fleet file with `--fleet`, or build the lab of namespaces with `--netns`.",
  })),
  cannotBuild: fails("refused", (problem: string) => ({
    message: `Expected a network that a lab can be made of: ${problem}.`,
    topic: "no-twin-can-be-built",
    hint: "Leave the host out, or describe it without what cannot be built.",
  })),
  noNixos: fails("usage", (fleet: string) => ({
    message: `Expected hosts of NixOS in the fleet \`${fleet}\`, found none.`,
    hint: "Run `apply` without `--system`: it writes the files of all other hosts itself.",
  })),
  notInLab: fails("usage", (lab: string, hosts: readonly HostId[]) => ({
    message: `Expected the NixOS hosts of the fleet in the lab \`${lab}\`, found none named ${quoted(hosts)}.`,
    hint: "Name the fleet file that the lab was built from; `pointsman lab list` shows the hosts of each lab.",
  })),
  noStore: fails("usage", (lab: string, hosts: readonly HostId[]) => ({
    message: `Expected hosts with systemd in the lab \`${lab}\`, found namespaces without a store: ${quoted(hosts)}.`,
    hint: "Try the plan there with `--persist never`, or build the lab with `lab up --systemd`.",
  })),
  noPower: fails("usage", (lab: string, hosts: readonly HostId[]) => ({
    message: `Expected the NixOS hosts of the lab \`${lab}\` to run, found ${quoted(hosts)} without power.`,
    hint: `Start each: \`pointsman lab start ${lab} ${hosts[0] ?? "HOST"}\`.`,
  })),
  notInstalled: fails("unreadable", (lab: string, host: HostId, said: string) => ({
    message: `Expected the store of \`${host}\` to take a new system, found that it does not: ${said.trim()}`,
    hint: `Look at it with \`pointsman lab exec ${lab} ${host} -- sh\`, and run this again. No network was changed.`,
  })),
} as const;
