import { type Host, type HostId, hasNoLogin, roleOfLink } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { NetworkEnds } from "#simulate/boot/index.js";

/** A boot sets up bonds, bridges and VLANs by other commands than a run does, and in another order. Only systemd can time a trial boot. */
export function recommendReboot({ before, after }: NetworkEnds): readonly Caveat[] {
  const isChanged = (id: HostId): boolean => {
    const old = listStacked(before.snapshot.hosts.get(id));
    return listStacked(after.snapshot.hosts.get(id)).some((each) => !old.includes(each));
  };
  const hosts = (after.fleet?.hosts ?? [])
    .filter((host) => !hasNoLogin(host) && host.os !== "nixos" && host.os !== "openwrt")
    .flatMap(({ id }) => (before.snapshot.hosts.has(id) && isChanged(id) ? id : []));
  const message = `Only a boot shows that the new bonds, bridges or VLANs of ${fewQuoted(hosts)} also come up from the files. To test that under a timer, apply with \`--reboot first\`.`;
  return hosts.length === 0 ? [] : [{ kind: "setting", message, isRemark: true }];
}

/** The host's own bonds, bridges and VLANs, each with its ports. */
function listStacked(host: Host | undefined): readonly string[] {
  const links = (host?.links ?? []).filter(({ name }) => roleOfLink(name) === null);
  const portsOf = (master: string) => links.flatMap((link) => (link.master === master ? link.name : []));
  return links
    .filter(({ type }) => type.kind === "bond" || type.kind === "bridge" || type.kind === "vlan")
    .map(({ name }) => [name, ...portsOf(name).toSorted()].join(" "));
}
