import { isScalar, isSeq } from "yaml";
import {
  dropItem,
  type LinkEditOf,
  type LinkWriter,
  type Proposal,
  pairOf,
  type Rewrites,
  setEmptyList,
  stepwiseWriter,
  type YamlFile,
  type YamlPatch,
  yamlWord,
} from "#formats/editing/index.js";
import { type LinkName, linkName } from "#model/index.js";
import { parametersOf } from "./attributes.js";
import type { NetplanDevice } from "./document.js";
import {
  BARE,
  deviceOf,
  dropKeys,
  fileFor,
  passing,
  patchDevice,
  setUnaddressed,
  withDevices,
} from "./edit-definition.js";
import { type NetplanDevices, openDevices, partsOf, partsOfDevice } from "./edit-device.js";
import { moveSettings } from "./edit-move.js";
import { defineProfile, isProfile, needsProfile, parentOfProfile } from "./edit-profile.js";
import { fieldsOf } from "./fields.js";
import { isProfileFile, passthroughOf } from "./profile-files.js";

type Now = () => NetplanDevices;

const SECTIONS = { ethernet: "ethernets", vlan: "vlans", bond: "bonds", bridge: "bridges" } as const;

/** Writes `vlans`, `bonds` and `bridges`. The files stay valid after each step, because only then are their interfaces known. */
export const writeNetplanLinks: LinkWriter = stepwiseWriter(openDevices, {
  add: function* (now, edit) {
    const { devices, renderer } = now();
    yield* add(now, edit);
    if ([renderer?.value, ...devices.map((device) => device.renderer)].includes("NetworkManager"))
      yield setUnaddressed(now(), edit.link, true);
  },
  remove: (now, { link }) =>
    withDevices(now(), [link], (device) => now().files.map((file) => removeFrom(now(), file, device))),
  options,
  join: (now, { link, master }) =>
    withDevices(now(), [master, link], function* (device, port) {
      // A saved profile lists no ports: each of them names its controller.
      const controller = {
        "connection.master": yamlWord(master),
        "connection.slave-type": device.kind.slice(0, -1),
      };
      yield isProfile(now(), device) || isProfile(now(), port)
        ? patchDevice(fileFor(now(), link), port, passing(port, controller))
        : patchDevice(fileFor(now(), master, link), device, { interfaces: [yamlWord(port.id)] });
      if (port.renderer === "NetworkManager") yield setUnaddressed(now(), link, false);
    }),
  leave: (now, edit) =>
    withDevices(now(), [edit.master, edit.link], (master, port) => leave(now, edit, master, port)),
  parent: (now, { link, to }) =>
    withDevices(now(), [link, to], (device, lower) => {
      const parent = parentOfProfile(lower, to);
      if (passthroughOf(device).has("vlan.parent"))
        return [patchDevice(fileFor(now(), link), device, passing(device, { "vlan.parent": parent }))];
      return isProfile(now(), device) || isProfile(now(), lower)
        ? [patchDevice(fileFor(now(), link), device, { link: parent })]
        : [patchDevice(fileFor(now(), link, to), device, { link: yamlWord(lower.id) })];
    }),
  vlans: (now, { link, isVlanAware }) => {
    const source = deviceOf(now(), link)?.source ?? null;
    return isVlanAware ? [{ found: "netplan, which has no setting for VLAN-aware bridges", source }] : [];
  },
  move: moveSettings,
});

function* add(now: Now, { link, type, attributes, mac, mtu }: LinkEditOf<"add">): Rewrites {
  const own = { ...(mac && { macaddress: yamlWord(mac) }), ...(mtu !== null && { mtu: String(mtu) }) };
  if (deviceOf(now(), link) !== undefined)
    return yield* withDevices(now(), [link], function* (device) {
      yield dropKeys(now(), link, device, { "activation-mode": null });
      yield patchDevice(fileFor(now(), link), device, own);
    });
  if (type.kind === "vlan")
    return yield* withDevices(now(), [type.lower], (lower) => {
      const id = String(type.id);
      // Before netplan 0.107, `link` must be the ID of a definition in this or an earlier file. All versions take this form.
      if (needsProfile(now(), lower))
        return defineProfile(now, { kind: "nm-devices", id: link }, own, {
          "connection.type": "vlan",
          "vlan.id": `"${id}"`,
          "vlan.parent": parentOfProfile(lower, type.lower),
        });
      const keys = { ...rendererLike(now(), lower), id, link: yamlWord(lower.id), ...own };
      return [patchDevice(fileFor(now(), type.lower), { kind: "vlans", id: link }, keys)];
    });
  yield* definePrimary(now, attributes);
  const stated = { ...(type.kind === "bond" && { "bond.mode": type.mode }), ...attributes };
  const parameters = parametersOf(stated, (port) => idOf(now(), port));
  yield* define(
    now,
    { kind: SECTIONS[type.kind], id: link },
    {
      ...(type.kind === "ethernet" ? BARE : { interfaces: [] }),
      ...own,
      parameters,
    },
  );
}

/** A definition may only name those of its own and earlier files, so it goes into the last file with a possible port. */
function* define(now: Now, device: Pick<NetplanDevice, "kind" | "id">, keys: YamlPatch): Rewrites {
  const opened = now();
  const taken = opened.devices.find(({ id }) => id === device.id);
  if (taken !== undefined) yield { found: "another definition with that ID", source: taken.source };
  if (needsProfile(opened, modelOf(opened))) return yield* defineProfile(now, device, keys);
  const wired = wiredOf(opened);
  const files = opened.files.filter(({ path }) => !isProfileFile(path));
  const file = files.findLast(({ path }) => wired.some(({ source }) => source.file === path)) ?? files.at(-1);
  yield patchDevice(file, device, { ...rendererLike(opened, wired[0]), ...keys });
}

function wiredOf({ devices }: NetplanDevices): readonly NetplanDevice[] {
  return devices.filter(({ kind }) => Object.values(SECTIONS).some((section) => section === kind));
}

/** The definition whose renderer a new one gets. */
function modelOf(opened: NetplanDevices): NetplanDevice | undefined {
  return wiredOf(opened)[0] ?? opened.devices.find(({ renderer }) => renderer === "NetworkManager");
}

/**
 * A bond names its primary port before that joins. NetworkManager saves the port's name where netplan needs an ID, and netplan then
 * refuses all files (parse.c, handle_bond_primary_member).
 */
function definePrimary(now: Now, { "bond.primary": id }: LinkEditOf<"options">["to"]): Rewrites {
  if (!id) return [];
  if (needsProfile(now(), modelOf(now())))
    return [
      {
        found: "profiles of NetworkManager, which cannot save a bond's primary port in netplan's files",
        source: null,
      },
    ];
  return deviceOf(now(), linkName(id)) === undefined ? define(now, { kind: "ethernets", id }, BARE) : [];
}

/** A profile's file goes with its profile, unless it holds more. */
function removeFrom(opened: NetplanDevices, file: YamlFile, device: NetplanDevice): Proposal {
  const held = opened.devices.filter((each) => partsOfDevice({ ...opened, files: [file] }, each).length > 0);
  const isOwn = isProfileFile(file.path) && held.length === 1 && held[0]?.id === device.id;
  return isOwn ? [{ path: file.path, text: null }] : patchDevice(file, device, null);
}

function rendererLike({ renderer }: NetplanDevices, like: NetplanDevice | undefined): YamlPatch {
  return like === undefined || like.renderer === (renderer?.value ?? "networkd")
    ? {}
    : { renderer: like.renderer };
}

function idOf(opened: NetplanDevices, link: LinkName): string {
  return yamlWord(deviceOf(opened, link)?.id ?? link);
}

function* options(now: Now, { link, to }: LinkEditOf<"options">): Rewrites {
  yield* definePrimary(now, to);
  yield* withDevices(now(), [link], function* (device) {
    const parameters = { ...keptStp(device), ...parametersOf(to, (port) => idOf(now(), port)) };
    const home = fileFor(now(), link, linkName(to["bond.primary"] ?? link));
    const elsewhere = { ...now(), files: now().files.filter((file) => file !== home) };
    const dropped = Object.fromEntries(Object.keys(parameters).map((key) => [key, null]));
    yield dropKeys(elsewhere, link, device, { parameters: dropped });
    yield patchDevice(home, device, { parameters });
  });
}

/** Unless it is stated, STP is on exactly while a bridge has `parameters`. */
function keptStp({ kind, fields }: NetplanDevice): YamlPatch {
  const isOpen = kind === "bridges" && !fieldsOf(fields, "parameters").has("stp");
  return isOpen ? { stp: String(fields.has("parameters")) } : {};
}

/** The keys that make a profile a port. */
const OF_PORT = /^(?:connection\.(?:master|controller|(?:slave|port)-type)$|(?:bond|bridge)-port\.)/;

function* leave(now: Now, edit: LinkEditOf<"leave">, master: NetplanDevice, port: NetplanDevice): Rewrites {
  yield partsOf(now(), edit.master).flatMap(({ file, map }) => {
    const pair = pairOf(map, "interfaces");
    if (pair === null || !isSeq(pair.value)) return [];
    const item = pair.value.items.find((one) => isScalar(one) && one.value === port.id);
    if (item === undefined) return [];
    const isEmptied = pair.value.items.length === 1 && pair.value.flow !== true;
    return isEmptied ? setEmptyList(file, pair) : dropItem(file, pair.value, item);
  });
  for (const key of ["path-cost", "port-priority"])
    if (fieldsOf(fieldsOf(master.fields, "parameters"), key).has(port.id))
      yield dropKeys(now(), edit.master, master, {
        parameters: { [key]: { [port.id]: null }, ...keptStp(master) },
      });
  yield dropKeys(now(), edit.link, port, {
    hairpin: null,
    "port-mac-learning": null,
    "neigh-suppress": null,
  });
  const ofPort = [...passthroughOf(port).keys()].filter((key) => OF_PORT.test(key));
  if (ofPort.length > 0)
    yield dropKeys(
      now(),
      edit.link,
      port,
      passing(port, Object.fromEntries(ofPort.map((key) => [key, null]))),
    );
  yield setUnaddressed(now(), edit.link, true);
}
