import {
  type ConfigurationTree,
  disablesCloudInit,
  FILE_OWNERS,
  type FileOwner,
  type FleetHost,
  FORMAT_FACTS,
  findMarkedOwners,
  homesOf,
  tryRead,
} from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";

/** The program that writes a host's file with this text, or null. `tree` has the copies of the host's other files. */
export function findOwner(
  host: FleetHost,
  { dialect, path, at, text }: Pick<ChangedFile, "dialect" | "path" | "at"> & { readonly text: string },
  tree: ConfigurationTree,
): FileOwner | null {
  const { fileOwners = {} } = host;
  const marked = findMarkedOwners(at ?? path, text);
  const owners = [
    ...marked.filter((owner) => owner !== "other"),
    ...FILE_OWNERS.filter((owner) => fileOwners[owner] === true && FORMAT_FACTS[dialect].setsInterfaces),
    ...(at === "/etc/network/interfaces" && isContainer(host, tree) ? (["proxmox-container"] as const) : []),
  ];
  const isActive = (owner: FileOwner): boolean =>
    fileOwners[owner] ?? (owner !== "cloud-init" || !hasCloudInitOff(host, tree));
  // "Do not edit" beside a name is that program's comment.
  return (owners.length > 0 ? owners : marked).find(isActive) ?? null;
}

/** A container's `interfaces` usually has no mark, but its `/etc/hosts` has. */
function isContainer(host: FleetHost, tree: ConfigurationTree): boolean {
  return homesOf(host).some((home) => {
    const text = tryRead(() => tree.read(`${home}/etc/hosts`)) ?? "";
    return findMarkedOwners("/etc/hosts", text).includes("proxmox-container");
  });
}

function hasCloudInitOff(host: FleetHost, tree: ConfigurationTree): boolean {
  return homesOf(host)
    .flatMap((home) => tryRead(() => tree.list(`${home}/etc/cloud`)) ?? [])
    .filter((path) => /\/cloud\.cfg(?:\.d\/[^/]+\.cfg)?$/.test(path))
    .some((path) => disablesCloudInit(tryRead(() => tree.read(path)) ?? ""));
}
