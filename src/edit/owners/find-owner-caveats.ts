import { findLosses } from "#edit/pins/index.js";
import { findMarkedOwners, type Group, grouped, type HostId } from "#model/index.js";
import { findIps, formatIp } from "#model/ip/index.js";
import { hostList } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { compareValues, listValues, renderProxmoxOptions } from "./changed-values.js";
import { findEditedFiles, type OwnedFile } from "./edited-files.js";
import { say } from "./messages.js";

/** One caveat for each program that would write the old values back, with the values to set in its sources. */
export function findOwnerCaveats(ends: OpenedChange): readonly Caveat[] {
  const edited = grouped(findEditedFiles(ends), ({ owner }) => owner).flatMap((files): readonly Caveat[] => {
    const hosts = grouped(files, ({ host }) => host).flatMap((own) => describeHost(own, ends));
    if (hosts.length === 0) return [];
    const values = grouped(hosts, ({ text }) => text).map(
      (same) => `${hostList(same.map(({ host }) => host))}: ${same[0].text}`,
    );
    const places = [...new Set(files.map(({ at, path }) => at ?? path))];
    return [{ kind: "owner", message: say.owned(files[0].owner, places, values), values }];
  });
  return [...edited, ...findOldPeers(ends)];
}

function describeHost(
  files: Group<OwnedFile>,
  { before, after }: NetworkEnds,
): readonly { readonly host: HostId; readonly text: string }[] {
  const [{ host, owner, at }] = files;
  const paths = files.map(({ path }) => path);
  const values = listValues(after.configurations.get(host), paths);
  const changes = compareValues(listValues(before.configurations.get(host), paths), values);
  const readdressed = changes.filter(({ name }) => name === "address" || name === "gateway");
  // In `interfaces`, Proxmox VE replaces only addresses and gateways (`setup_network` in pve-container's Setup/Debian.pm).
  if (owner === "proxmox-container" && at === "/etc/network/interfaces" && readdressed.length === 0)
    return [];
  const options = [...new Set(readdressed.map(({ link }) => link))].flatMap((link) => {
    const text = renderProxmoxOptions(values, link);
    return text === null ? [] : say.proxmoxOptions(owner, link, text);
  });
  return [{ host, text: say.changes(changes, options) }];
}

/** The part of them about Proxmox SDN, whose tunnels end at node addresses that its zones and controllers list. */
export function findOldPeers({ before, after }: NetworkEnds): readonly Caveat[] {
  const paths = [...after.configurations.values()].flatMap(({ steps }) =>
    steps.flatMap(({ operation, source }) => (operation.kind === "link-add" ? source.file : [])),
  );
  const ends = [...new Set(paths)].flatMap((path) => {
    const text = path.endsWith("sdn") ? (after.tree?.read(path) ?? "") : "";
    const isOfSdn = findMarkedOwners(path, text).includes("proxmox-sdn");
    return isOfSdn ? (text.match(/^\s*vxlan[-_](?:remoteip|local-tunnelip)\s.*/gm) ?? []) : [];
  });
  if (ends.length === 0) return [];
  const peers = new Set(ends.flatMap((line) => findIps(line).map(({ ip }) => ip)));
  const values = [...findLosses(before, after).moves]
    .filter(([ip]) => peers.has(ip))
    .map(([ip, { to }]) => say.peer(formatIp(ip), to === null ? null : formatIp(to)));
  if (values.length === 0) return [];
  return [{ kind: "owner", message: say.oldPeers(values), values, notCovered: "guests in SDN zones" }];
}
