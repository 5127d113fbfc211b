import { readMatchedMacs } from "#formats/netplan/index.js";
import {
  ensureRoot,
  type LabHost,
  type LabSpecification,
  platformFiles,
  rootKindOf,
} from "#hosts/lab/index.js";
import {
  configuredAddresses,
  err,
  type Fleet,
  type FleetHost,
  type Host,
  hasNoLogin,
  ok,
  type Result,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type FleetNetwork, platformHostOf } from "./fleet-network.js";
import { reachAddress, specifyLinks, specifyNamespace } from "./specify.js";
import { specifySegments } from "./specify-segments.js";

/**
 * Specifies a fleet as hosts that boot from their files, with systemd, SSH and their own root. The operator's host is a plain
 * namespace, because the controller has its own files. So are hosts with an unknown operating system, and devices, which have no login.
 */
export async function specifyFleet(
  given: FleetNetwork,
  name: string,
): Promise<Result<LabSpecification, string>> {
  const { network, fleet } = given;
  const hosts: LabHost[] = [];
  for (const fleetHost of fleet.hosts) {
    const state = network.snapshot.hosts.get(fleetHost.id);
    if (state === undefined) return err(`the network configuration of \`${fleetHost.id}\` is unknown`);
    const made = isBooted(fleet, fleetHost)
      ? ok(await bootedHost(given, fleetHost, state))
      : specifyNamespace(state);
    if (!made.ok) return made;
    hosts.push(made.value);
  }
  return ok({
    name,
    hosts,
    segments: specifySegments(network.snapshot, fleet.segments),
    operator: fleet.operator,
  });
}

function isBooted(fleet: Fleet, host: FleetHost): boolean {
  return host.id !== fleet.operator && host.os !== "other" && !hasNoLogin(host);
}

async function bootedHost(given: FleetNetwork, fleetHost: FleetHost, state: Host): Promise<LabHost> {
  const matched = new Map(
    fleetHost.configuration.flatMap(({ dialect, path, host }) =>
      dialect === "netplan" ? [...readMatchedMacs(given.tree, path, host)] : [],
    ),
  );
  return {
    kind: "systemd",
    id: fleetHost.id,
    links: specifyLinks(state).map((link) => ({ ...link, mac: matched.get(link.name) ?? link.mac })),
    root: await ensureRoot(rootKindOf(fleetHost)),
    init: null,
    files: platformFiles(platformHostOf(given, fleetHost)),
    address: reachAddress(state),
    keyAddresses: configuredAddresses(state).flatMap(({ ip, scope }) =>
      scope === "global" ? [formatIp(ip)] : [],
    ),
    sshNames: sshName(fleetHost),
  };
}

/** `root@nl-k8s-01.lan` and `ssh://root@nl-k8s-01.lan:22` name `nl-k8s-01.lan`. */
function sshName({ ssh }: FleetHost): readonly string[] {
  const found = /^(?:ssh:\/\/)?(?:[^@]*@)?([^:/]+)/.exec(ssh ?? "")?.[1];
  return found === undefined ? [] : [found];
}
