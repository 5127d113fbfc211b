import {
  effectOfPath,
  type FleetHost,
  fixedIpv6,
  type Host,
  isNetworkEntry,
  type LinkName,
  type RequestedFile,
  tryRead,
} from "#model/index.js";
import { isNic } from "#model/stack/index.js";
import { fewQuoted } from "#model/text/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { placeLooseFiles } from "#plan/guarded/index.js";
import { about, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { findNameChange, isNamedByFile, type OpenedChange } from "#simulate/boot/index.js";
import { type BootSetting, findBootSettings, MODULES_OF_LINKS, NIC_DRIVER } from "./boot-settings.js";
import { fitsOnlyOld } from "./renamed-nics.js";

/** A setting that a change gives a host for its next boot. */
interface NewSetting {
  readonly host: FleetHost;
  /** As the change leaves it. */
  readonly state: Host;
  readonly path: string;
  readonly setting: BootSetting;
}

/** The NICs that would get a name of another scheme at the next boot, although the network files find them by their present one. */
export function refuseOtherNaming(ends: OpenedChange): readonly RefusedOutcome[] {
  return listNewSettings(ends).flatMap(({ host, state, path, setting }) => {
    if (setting.kind !== "naming") return [];
    const nics = listNics(state).filter((nic) => setting.ended.test(nic));
    return nics.flatMap((nic) => {
      const users = findUsers(ends, host, nic);
      const why = `\`${nic}\` on \`${host.id}\` would lose its name at the next boot, because \`${path}\` ${setting.what}. That name, or a pattern for it, is still in ${fewQuoted(users)}. Give it a fixed name first, with \`rename\` in a change file.`;
      return users.length === 0 ? [] : about([`${host.id}:${nic}`], refused(why));
    });
  });
}

/** The modules that the next boot would not load, or whose IPv6 it would turn off, although the host's network needs them. */
export function refuseLostModules(ends: OpenedChange): readonly RefusedOutcome[] {
  return listNewSettings(ends).flatMap(({ host, state, path, setting }) => {
    if (setting.kind !== "module") return [];
    const need = describeNeed(setting.name, host, state);
    const why = `\`${path}\` turns off \`${setting.name}\` on \`${host.id}\` at the next boot, when no timer runs. ${need}`;
    return need === null ? [] : about([`${host.id}:${setting.name}`], refused(why));
  });
}

function listNewSettings(ends: OpenedChange): readonly NewSetting[] {
  const { before, after, requested } = ends;
  const loose = [...placeLooseFiles(ends, "all")].flatMap(([path, places]) =>
    places.flatMap(({ host, at }) => {
      if (effectOfPath(at).kind !== "boot") return [];
      const [old, text] = [before, after].map(({ tree }) => tryRead(() => tree?.readOriginal(path)) ?? null);
      return { host, at, path, text: text ?? null, old: old ?? "" };
    }),
  );
  return (after.fleet?.hosts ?? []).flatMap((host) => {
    const state = after.snapshot.hosts.get(host.id);
    const files: readonly RequestedFile[] = [
      ...(requested.get(host.id)?.files ?? []),
      ...loose.filter((file) => file.host === host.id),
    ];
    if (state === undefined) return [];
    return files.flatMap((file) =>
      findBootSettings(file).map((setting) => ({ host, state, path: file.path, setting })),
    );
  });
}

function listNics({ links }: Host): readonly LinkName[] {
  return links.flatMap((link) => (isNic(link) && link.isUp ? link.name : []));
}

/** None if a file fixes the name, or finds the NIC by its MAC address. */
function findUsers(ends: OpenedChange, host: FleetHost, nic: LinkName): readonly string[] {
  const [change, facts] = [findNameChange(ends, host), host.configuration[0]?.host];
  if (ends.after.tree === null || facts === undefined) return [];
  if (change && isNamedByFile(change, nic)) return [];
  const files = listHostFiles(host, ends.after.tree)
    .filter(isNetworkEntry)
    .map(({ path, text }) => ({ path, text: text.replace(/#.*/g, "") }));
  const mac = facts.ports.find(({ name }) => name === nic)?.mac ?? null;
  if (files.some(({ text }) => findsByMac(text, nic, mac))) return [];
  const other = nic.startsWith("eth") ? "enp1s0" : "eth0";
  return files.flatMap(({ path, text }) => (fitsOnlyOld(text, nic, other) ? path : []));
}

/** netplan's `match` and `set-name`, networkd's `[Match]` and a keyfile's `mac-address`. A bond that takes the same address does not count. */
function findsByMac(text: string, nic: LinkName, mac: string | null): boolean {
  const named = [...text.matchAll(/\bset-name: *["']?([\w.-]+)/g)].map(([, name]) => name);
  if (named.includes(nic) && text.includes("macaddress:")) return true;
  const key = String.raw`(?:match:\s*\{?\s*macaddress:|\[Match\][^[]*MACAddress *=|^mac-address *=)`;
  return mac !== null && new RegExp(`${key} *["']?${mac}`, "im").test(text);
}

function describeNeed(module: string, host: FleetHost, state: Host): string | null {
  if (module === "ipv6")
    return fixedIpv6(state).length === 0
      ? null
      : "Its IPv6 addresses would be gone, and their interfaces may fail.";
  const stacked = state.links.filter(({ type }) => MODULES_OF_LINKS[type.kind] === module);
  if (stacked.length > 0) return `${fewQuoted(stacked.map(({ name }) => name))} would not be created.`;
  const ports = host.configuration[0]?.host?.ports ?? [];
  const driverOf = (nic: LinkName): string | undefined =>
    ports.find(({ name }) => name === nic)?.driver?.replaceAll("-", "_");
  const driven = listNics(state).filter((nic) => driverOf(nic) === module);
  if (driven.length > 0) return `It is the driver of ${fewQuoted(driven)}.`;
  const unknown = listNics(state).filter((nic) => driverOf(nic) === undefined);
  if (unknown.length === 0 || !NIC_DRIVER.test(module)) return null;
  return `It may be the driver of ${fewQuoted(unknown)}. If \`ethtool -i\` shows another, list that under \`drivers\` in the fleet file.`;
}
