import { CONFIG_FORMATS } from "#formats/index.js";
import { originalTree } from "#formats/secrets/index.js";
import {
  addTo,
  groupBy,
  type HostId,
  type K3sConfiguration,
  type K3sOpaque,
  opaqueSetting,
  valuesOfFlag,
} from "#model/index.js";
import { FAMILIES, type Family, formatIp, formatPrefix, IPV4, IPV6 } from "#model/ip/index.js";
import { type Network, nodeFamiliesOf } from "#simulate/boot/index.js";

/** A k3s setting of one host that differs between the two sides. */
export interface SettingChange {
  readonly host: HostId;
  /** Empty for a setting whose value is not kept. */
  readonly flag: string;
  /** As a message names it. */
  readonly name: string;
  /** Missing if the setting is absent, or its value is not kept. */
  readonly from: string | undefined;
  readonly to: string | undefined;
  /** Describes the change, for use in a sentence. */
  readonly text: string;
  /** The model has both values. */
  readonly isModelled: boolean;
  /** A family comes or goes, their order changes, or an address changes in a family that the cluster does not use. */
  readonly changesFamilies: boolean;
  /** The values differ only in addresses, and each new one is on the host that had the old one. */
  readonly followsHosts: boolean;
}

/** The settings that differ, host by host. Those that are known to leave the network alone are not among them. */
export function findChangedSettings(before: Network, after: Network): readonly SettingChange[] {
  const isMove = findMoves(before, after);
  const [had, has] = [readSettings(before), readSettings(after)];
  return [...has].flatMap(([host, young]): readonly SettingChange[] => {
    const role = findRoleChange(host, before, after);
    if (role?.flag === STOPPED) return [role];
    const old = had.get(host) ?? new Map<string, Setting>();
    const flags = [...new Set([...old.keys(), ...young.keys()])].flatMap((name) => {
      const [was, is] = [old.get(name), young.get(name)];
      if (was?.value === is?.value && areAlike(was, is, (one, other) => one === other)) return [];
      const flag = (is ?? was)?.flag ?? "";
      const changesFamilies =
        /^node-ip$|-cidr$/.test(flag) &&
        familiesOf(was, nodeFamiliesOf(before, host)) !== familiesOf(is, nodeFamiliesOf(after, host));
      const isModelled = MODELLED.has(flag) && !changesFamilies;
      const values = { from: was?.value, to: is?.value, text: describe(name, was, is) };
      return [
        { host, flag, name, ...values, isModelled, changesFamilies, followsHosts: areAlike(was, is, isMove) },
      ];
    });
    return role === null ? flags : [role, ...flags];
  });
}

/** The `flag` of the change that turns k3s off. */
export const STOPPED = "enable";

/** A node that stops running k3s, or becomes the other of server and agent. */
function findRoleChange(host: HostId, before: Network, after: Network): SettingChange | null {
  const [from, to] = [statedRole(host, before), statedRole(host, after)];
  if (from === undefined || from === "off" || to === undefined || from === to) return null;
  const known = { host, from, to, isModelled: false, changesFamilies: false, followsHosts: false };
  return to === "off"
    ? { ...known, flag: STOPPED, name: "services.k3s.enable", text: "k3s is turned off" }
    : { ...known, flag: "role", name: "role", text: `The role of k3s changes from ${from} to ${to}` };
}

/** NixOS runs k3s only if its modules say so, and by default as a server. Elsewhere it may run without a listed file. */
function statedRole(id: HostId, { fleet, configurations }: Network): string | undefined {
  const entries = fleet?.hosts.find((host) => host.id === id)?.configuration ?? [];
  const k3s = configurations.get(id)?.k3s ?? null;
  const isOfNixos = entries.length > 0 && entries.every(({ dialect }) => dialect === "nixos");
  if (!isOfNixos) return k3s?.role ?? undefined;
  return k3s === null ? "off" : (k3s.role ?? "server");
}

const MODELLED: ReadonlySet<string> = new Set(
  "node-ip flannel-backend flannel-iface cluster-cidr server tls-san cluster-init".split(" "),
);

interface Setting {
  readonly flag: string;
  readonly value?: string;
  readonly parts: readonly K3sOpaque[];
}

/** Two values may differ only in what is masked, so checksums are also taken of the real text. Names come from the masked one. */
function readSettings({
  configurations,
  fleet,
  tree,
}: Network): ReadonlyMap<HostId, ReadonlyMap<string, Setting>> {
  const entries = new Map(fleet?.hosts.map(({ id, configuration }) => [id, configuration]));
  return new Map(
    [...configurations].map(([host, { k3s }]) => {
      const real = (k3s?.opaque === undefined ? [] : (entries.get(host) ?? []))
        .filter(({ dialect }) => dialect === "k3s" || dialect === "nixos")
        .flatMap(
          ({ dialect, path, host }) =>
            (tree && CONFIG_FORMATS[dialect].read({ ...originalTree(tree), host }, path).k3s?.opaque) ?? [],
        );
      return [host, settingsOf(k3s, real)];
    }),
  );
}

/** Each setting by its name; one that is not set is missing. */
function settingsOf(k3s: K3sConfiguration | null, real: readonly K3sOpaque[]): ReadonlyMap<string, Setting> {
  if (k3s === null) return new Map();
  const shown = [...flagsOf(k3s)].map(([flag, value]): [string, Setting] => [
    `--${flag}`,
    { flag, value, parts: [opaqueSetting(flag, value, k3s.source)] },
  ]);
  const hidden = [...groupBy(k3s.opaque ?? [], ({ name }) => name)].map(
    ([name, parts]): [string, Setting] => [
      name,
      { flag: "", parts: [...parts, ...real.filter((each) => each.name === name)] },
    ],
  );
  return new Map([...shown, ...hidden]);
}

function flagsOf(k3s: K3sConfiguration): ReadonlyMap<string, string> {
  const { nodeIp, flannelBackend, flannelLink, podCidr, serviceCidr, server, tlsSans, isClusterInit } = k3s;
  const values: readonly (readonly [string, string | null])[] = [
    ["node-ip", nodeIp === null ? null : formatIp(nodeIp)],
    ["flannel-backend", flannelBackend],
    ["flannel-iface", flannelLink],
    ["cluster-cidr", podCidr === null ? null : formatPrefix(podCidr)],
    ["service-cidr", serviceCidr === null ? null : formatPrefix(serviceCidr)],
    ["server", server],
    ["tls-san", tlsSans.length === 0 ? null : [...tlsSans].sort().join(",")],
    ["cluster-init", isClusterInit ? "true" : null],
    ["config", k3s.start?.configFile?.path ?? null],
  ];
  const flags = new Map(values.flatMap(([flag, value]) => (value === null ? [] : [[flag, value] as const])));
  for (const { key } of [...(k3s.dualStack ?? []), ...(k3s.otherSettings ?? [])])
    flags.set(key, valuesOfFlag(k3s, key).join(","));
  return flags;
}

type AreAlike = (from: string, to: string) => boolean;

function areAlike(was: Setting | undefined, is: Setting | undefined, isAlike: AreAlike): boolean {
  if (was === undefined || is === undefined || was.parts.length !== is.parts.length) return false;
  return was.parts.every(({ checksum, addresses }, index) => {
    const part = is.parts[index];
    return (
      part?.checksum === checksum && addresses.every((from, at) => isAlike(from, part.addresses[at] ?? ""))
    );
  });
}

/** Whether an address stays, or is replaced by a new address of the same host. */
function findMoves(before: Network, after: Network): AreAlike {
  const [had, has] = [before, after].map(({ snapshot }) => {
    const owners = new Map<string, HostId[]>();
    for (const { id, addresses, ipv6 } of snapshot.hosts.values())
      for (const { ip } of [...addresses, ...(ipv6?.addresses ?? [])]) addTo(owners, formatIp(ip), id);
    return owners;
  });
  const isOn = (owners: typeof had, address: string, host: HostId): boolean =>
    owners?.get(address)?.includes(host) === true;
  return (from, to) =>
    from === to || (had?.get(from) ?? []).some((host) => isOn(has, to, host) && !isOn(had, to, host));
}

function familiesOf(setting: Setting | undefined, used: readonly Family[]): string {
  const stated = setting?.value?.split(",").map((text) => {
    const family = text.includes(":") ? IPV6 : IPV4;
    return used.includes(family) ? family.name : text;
  });
  return (stated ?? FAMILIES.filter((family) => used.includes(family)).map(({ name }) => name)).join();
}

/** The value of `datastore-endpoint` may hold a password: `postgres://user:secret@host`. */
function describe(name: string, was: Setting | undefined, is: Setting | undefined): string {
  const [old, young] = [was?.value, is?.value];
  if (name === "--datastore-endpoint" || (old ?? young) === undefined) return `\`${name}\` changes`;
  if (old === undefined) return `\`${name}\` becomes \`${young}\``;
  if (young === undefined) return `\`${name}\` (now \`${old}\`) is removed`;
  return `\`${name}\` changes from \`${old}\` to \`${young}\``;
}
