import type { HostId } from "#model/index.js";
import type { PreflightContext, PreflightRule } from "./check.js";
import { askAll, changedHosts, commandsOf, failed, nameOf } from "./finding.js";
import { say } from "./messages.js";

const MODULES = { bond: "bonding", bridge: "bridge", dummy: "dummy", vlan: "8021q", vrf: "vrf" };

/**
 * Each kernel has the drivers of the interfaces that the run creates. Only the kernel's own refusal fails the check.
 *
 * @preflight `kernel-modules`: The kernel can create the new interfaces (`missing-module:HOST:MODULE`).
 */
export const kernelModules: PreflightRule = {
  name: "kernel-modules",
  // A guarded step does not state its interfaces. If it cannot create one, it fails under its timer.
  appliesTo: ["proved", "rollback"],
  look: (context) => {
    const hosts = changedHosts(context).filter((host) => driversOf(context, [host]).length > 0);
    return askAll(context, {
      hosts,
      script: driversOf(context, hosts).map(renderProbe).join("\n"),
      what: "the kernel's modules",
      neededBy: "kernel-modules",
      kind: "gets a new interface",
      well: say.modulesWell,
      judge: ({ stdout }, host) =>
        driversOf(context, [host])
          .filter(([kind]) => stdout.split("\n").includes(kind))
          .map(([kind, module]) =>
            failed(
              say.noModule(kind, module),
              say.noModuleHint(module),
              nameOf("missing-module", host, module),
            ),
          ),
    });
  },
};

type Driver = readonly [kind: string, module: string];

function driversOf(context: PreflightContext, hosts: readonly HostId[]): readonly Driver[] {
  const kinds = hosts
    .flatMap((host) => commandsOf(context, host))
    .filter((words) => words.some((word, at) => word === "add" && words[at - 1] === "link"))
    .flatMap((words) => words.filter((_, at) => words[at - 1] === "type"));
  return Object.entries(MODULES).filter(([kind]) => kinds.includes(kind));
}

/**
 * Prints the kind if the kernel refuses it in a temporary namespace. An installed module is not tried, because loading `bonding` may
 * create `bond0` on the host.
 */
function renderProbe([kind, module]: Driver): string {
  const probe = `ip link add type ${kind}`;
  return `[ -d /sys/module/${module} ] || modprobe -n ${module} >/dev/null 2>&1 ||
  case $({ unshare -n ${probe} || unshare -rn ${probe}; } 2>&1) in *'Unknown device type'*) echo ${kind} ;; esac`;
}
