import { isScalar, isSeq } from "yaml";
import {
  dropItem,
  type LinkEditOf,
  type LinkWriter,
  pairOf,
  type Rewrites,
  setEmptyList,
  stepwiseWriter,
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
  patchDevice,
  setUnaddressed,
  withDevices,
} from "./edit-definition.js";
import { type NetplanDevices, openDevices, partsOf } from "./edit-device.js";
import { moveSettings } from "./edit-move.js";
import { fieldsOf } from "./fields.js";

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
    withDevices(now(), [link], (device) => now().files.map((file) => patchDevice(file, device, null))),
  options,
  join: (now, { link, master }) =>
    withDevices(now(), [master, link], function* (device, port) {
      yield patchDevice(fileFor(now(), master, link), device, { interfaces: [yamlWord(port.id)] });
      if (port.renderer === "NetworkManager") yield setUnaddressed(now(), link, false);
    }),
  leave: (now, edit) =>
    withDevices(now(), [edit.master, edit.link], (master, port) => leave(now, edit, master, port)),
  parent: (now, { link, to }) =>
    withDevices(now(), [link, to], (device, lower) => [
      patchDevice(fileFor(now(), link, to), device, { link: yamlWord(lower.id) }),
    ]),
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
    return yield* withDevices(now(), [type.lower], (lower) => [
      patchDevice(
        fileFor(now(), type.lower),
        { kind: "vlans", id: link },
        { ...rendererLike(now(), lower), id: String(type.id), link: yamlWord(lower.id), ...own },
      ),
    ]);
  yield* definePrimary(now, attributes);
  const stated = { ...(type.kind === "bond" && { "bond.mode": type.mode }), ...attributes };
  const parameters = parametersOf(stated, (port) => idOf(now(), port));
  yield* define(
    now(),
    { kind: SECTIONS[type.kind], id: link },
    {
      ...(type.kind === "ethernet" ? BARE : { interfaces: [] }),
      ...own,
      parameters,
    },
  );
}

/** A definition may only name those of its own and earlier files, so it goes into the last file with a possible port. */
function* define(
  opened: NetplanDevices,
  device: Pick<NetplanDevice, "kind" | "id">,
  keys: YamlPatch,
): Rewrites {
  const { files, devices } = opened;
  const taken = devices.find(({ id }) => id === device.id);
  if (taken !== undefined) yield { found: "another definition with that ID", source: taken.source };
  const wired = devices.filter(({ kind }) => Object.values(SECTIONS).some((section) => section === kind));
  const file = files.findLast(({ path }) => wired.some(({ source }) => source.file === path)) ?? files.at(-1);
  yield patchDevice(file, device, { ...rendererLike(opened, wired[0]), ...keys });
}

/** A bond names its primary port before that joins. */
function definePrimary(now: Now, { "bond.primary": id }: LinkEditOf<"options">["to"]): Rewrites {
  return id && deviceOf(now(), linkName(id)) === undefined
    ? define(now(), { kind: "ethernets", id }, BARE)
    : [];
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
  yield setUnaddressed(now(), edit.link, true);
}
