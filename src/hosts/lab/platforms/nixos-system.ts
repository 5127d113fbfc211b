import { renderOperation } from "#formats/iproute2/index.js";
import { type BootStep, inFamily, type Operation } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { clusterFacts } from "./cluster-facts.js";
import { standinUnit } from "./k3s-files.js";
import { type LabTextFile, plainFile, programFile } from "./lab-file.js";
import type { PlatformHost } from "./platform-host.js";
import { standinText } from "./standin-text.js";

/** The network-related build output of a host's modules: a directory for the host's store. */
export interface NixosSystem {
  /** The name after the digest in the store path. */
  readonly name: string;
  /** Their paths are relative to the directory. */
  readonly files: readonly LabTextFile[];
}

/** Builds the stand-in for a host's system closure: the kernel operations that Pointsman's reader derives from its modules. */
export function buildNixosSystem(host: PlatformHost): NixosSystem {
  const facts = clusterFacts(host);
  const name = host.host.id.replace(/[^A-Za-z0-9+._?=-]/g, "_");
  return {
    name: `nixos-system-${name}-standin`,
    files: [
      programFile("bin/switch-to-configuration", standinText("nixos/switch-to-configuration")),
      plainFile("network/steps", renderSteps(host.configuration.steps)),
      plainFile("nixos-version", "standin\n"),
      ...(facts === null
        ? []
        : [
            plainFile("k3s-standin/cluster", facts),
            plainFile("etc/systemd/system/k3s.service", standinUnit(host)),
          ]),
    ],
  };
}

/** The list that `standin/apply-steps` reads. */
export function renderSteps(steps: readonly BootStep[]): string {
  return steps
    .map(({ unit, onRefusal, operation }) => {
      const undo = undoOperation(operation);
      const words = [
        unit.replace(/\s/g, "-"),
        onRefusal,
        renderOperation(operation),
        undo === null ? "-" : renderOperation(undo),
      ];
      return `${words.join("\t")}\n`;
    })
    .join("");
}

/** The operation that rolls another back once the configuration no longer requires it; null if none is needed or known. */
function undoOperation(done: Operation): Operation | null {
  switch (done.kind) {
    case "ipv6": {
      const undo = undoOperation(done.operation);
      return undo && inFamily(undo, IPV6);
    }
    case "address-add": {
      const { link, ip, length, peer } = done.address;
      return { kind: "address-delete", link, ip, length, peer };
    }
    case "route-add":
    case "route-append":
    case "route-replace": {
      const { table, destination, type, gateway, link, metric, scope } = done.route;
      return { kind: "route-delete", route: { table, destination, type, gateway, link, metric, scope } };
    }
    case "rule-add":
      return { kind: "rule-delete", rule: done.rule };
    case "link-add":
      return { kind: "link-delete", link: done.link.name };
    case "link-master":
      return done.master === null ? null : { ...done, master: null };
    case "neighbour-replace": {
      const { link, ip, isProxy } = done.neighbour;
      return { kind: "neighbour-delete", link, ip, isProxy };
    }
    case "fdb-append":
      return { kind: "fdb-delete", entry: done.entry };
    default:
      return null;
  }
}
