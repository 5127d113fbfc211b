import { hostId, type Ipv6Setting, type Snapshot } from "#model/index.js";
import { shellCommand } from "#model/text/index.js";
import { findUnlistedIpv6, type HostIpv6 } from "#plan/file/index.js";
import type { HostChange } from "#plan/search/index.js";
import type { Misfit } from "./live-fit.js";

/**
 * Hosts whose IPv6 changes and whose addresses do not match this end of the change, with the commands that would make them match.
 * Addresses that neither end knows are ignored.
 */
export function findIpv6Misfits(
  live: Snapshot,
  hosts: readonly HostIpv6[],
  end: "before" | "after",
): readonly Misfit[] {
  return hosts.flatMap((each) => {
    const read = live.hosts.get(hostId(each.host))?.measuredIpv6;
    if (read === undefined || each.commands.length === 0) return [];
    const held = new Set(read.addresses.map(({ ip, length, link }) => `${ip}/${length} ${link}`));
    const [wanted, other] = end === "before" ? [each.before, each.after] : [each.after, each.before];
    const [own, others] = [addressesOf(wanted), addressesOf(other)];
    const lines = [
      ...own.filter((address) => !held.has(address)).map((address) => command("add", address)),
      ...others
        .filter((address) => held.has(address) && !own.includes(address))
        .map((address) => command("del", address)),
    ];
    return lines.length === 0 ? [] : [{ host: hostId(each.host), lines, settings: new Map() }];
  });
}

/** Hosts with a static address that the plan does not know and would take away. */
export function findUnplannedIpv6(
  live: Snapshot,
  hosts: readonly HostIpv6[],
  changes: readonly HostChange[],
): readonly Misfit[] {
  const listed = new Map(hosts.map(({ host, before }) => [host, before]));
  return changes.flatMap(({ host, stages }) => {
    const lines = findUnlistedIpv6(live.hosts.get(host), stages, listed.get(host) ?? []).map(
      (line) => `# ${line}`,
    );
    return lines.length === 0 ? [] : [{ host, lines, settings: new Map() }];
  });
}

/** `ADDRESS/LENGTH LINK`. */
function addressesOf(settings: readonly Ipv6Setting[]): readonly string[] {
  return settings.flatMap((setting) =>
    setting.kind === "address" ? [`${setting.address}/${setting.length} ${setting.link}`] : [],
  );
}

function command(subcommand: "add" | "del", text: string): string {
  const [address = "", link = ""] = text.split(" ");
  return shellCommand(["ip", "-6", "addr", subcommand, address, "dev", link]);
}
