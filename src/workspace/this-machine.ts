import { hostname } from "node:os";
import { z } from "zod";
import { runProcessSync, TOOL_PATH } from "#hosts/process/index.js";
import {
  configuredAddresses,
  type Fleet,
  type FleetHost,
  type HostId,
  hasNoLogin,
  type LinkName,
  linkName,
  type Snapshot,
  tryParseJson,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { openNetwork } from "./open-network.js";

/** A fleet as a command on this machine sees it. */
export interface FleetFromHere extends Fleet {
  /** The host that the command runs on; null if that is none of them. */
  readonly thisMachine: HostId | null;
}

/**
 * Tells which host this machine is, and marks a workstation that it is not. In a lab, the `operator` always stands for this machine.
 *
 * @param state has the operator's present addresses. Without it, they are read from its config files.
 */
export function seenFromHere(
  fleet: Fleet,
  reach: { readonly kind: string },
  state?: Snapshot,
): FleetFromHere {
  if (reach.kind !== "ssh") return { ...fleet, thisMachine: fleet.operator };
  const thisMachine = findThisMachine(fleet, state);
  const hosts = fleet.hosts.map((host) =>
    host.isWorkstation && host.id !== thisMachine ? { ...host, isElsewhere: true as const } : host,
  );
  return { ...fleet, hosts, thisMachine };
}

/**
 * Colleagues share the fleet file, so it cannot say which host this machine is. A host is known by an interface whose name and MAC
 * address no other host has. Cloned virtual machines may share both, and a hypervisor's macvtap has the MAC address of its guest.
 *
 * An `operator` without `macs` is known by its name or by a static address. That is too little for other hosts: a laptop and a server are
 * easily both called `nixos`, and two sites easily use the same subnet.
 */
function findThisMachine(fleet: Fleet, state: Snapshot | undefined): HostId | null {
  const hosts = fleet.hosts.filter((host) => !hasNoLogin(host));
  for (const { name, macs: own } of hosts.some(({ macs }) => macs.size > 0) ? readOwnLinks() : []) {
    const [owner, other] = hosts.filter(({ macs }) => own.includes(macs.get(name) ?? ""));
    if (owner !== undefined && other === undefined) return owner.id;
  }
  const operator = hosts.find(({ id, macs }) => id === fleet.operator && macs.size === 0);
  return operator && isThisMachine(operator.id, () => state ?? bootAlone(fleet, operator))
    ? operator.id
    : null;
}

/** Whether this machine has a host's name, or one of its addresses. */
export function isThisMachine(host: HostId, readState: () => Snapshot | null): boolean {
  if (hostname().split(".")[0] === host) return true;
  const state = readState()?.hosts.get(host);
  const held = state ? [...configuredAddresses(state), ...(state.ipv6?.addresses ?? [])] : [];
  const addresses = held.filter(({ scope }) => scope === "global").map(({ ip }) => formatIp(ip));
  return (
    addresses.length > 0 &&
    readOwnLinks().some((link) => link.addresses.some((own) => addresses.includes(own)))
  );
}

function bootAlone(fleet: Fleet, host: FleetHost): Snapshot | null {
  const alone = { ...fleet, hosts: [host], segments: [], clusters: [], invariants: [] };
  const standIn = { loaded: { fleet: alone, issues: [] } };
  const network = openNetwork({ kind: "fleet", file: host.source.file, nix: "never", standIn });
  return network.ok ? network.value.snapshot : null;
}

const text = z.string().optional();
const linksSchema = z.array(
  z.object({
    ifname: z.string(),
    address: text,
    permaddr: text,
    linkinfo: z.object({ info_slave_data: z.object({ perm_hwaddr: text }).optional() }).optional(),
    addr_info: z.array(z.object({ local: text })).default([]),
  }),
);

interface OwnLink {
  readonly name: LinkName;
  readonly macs: readonly string[];
  readonly addresses: readonly string[];
}

/** Node's own list lacks the ports of a bond or bridge, whose MAC addresses the fleet file has. A machine without `ip` is no host. */
function readOwnLinks(): readonly OwnLink[] {
  const words = ["sh", "-c", `${TOOL_PATH}; ip -j -d address`] as const;
  const { stdout } = runProcessSync(words, { timeoutMs: 10_000, maxBuffer: 2 ** 26 });
  const links = linksSchema.safeParse(tryParseJson(String(stdout))).data ?? [];
  return links.map(({ ifname, address, permaddr, linkinfo, addr_info }) => ({
    name: linkName(ifname),
    macs: [address, permaddr, linkinfo?.info_slave_data?.perm_hwaddr].flatMap((mac) => mac ?? []),
    addresses: addr_info.flatMap(({ local }) => local ?? []),
  }));
}
