import {
  countingEntry,
  dropWritten,
  type EditedKeys,
  formatVlans,
  givenKeys,
  insertLines,
  type LinkEditOf,
  type LinkWriter,
  newFile,
  type Rewrites,
  sectionLines,
  setKeys,
  stepwiseWriter,
  writtenLines,
} from "#formats/editing/index.js";
import { type ConfigurationTree, type LinkName, sha256Of } from "#model/index.js";
import { FAMILIES, IPV4 } from "#model/ip/index.js";
import { addKeys, fileOf, groupFor, groupOf, profileOf } from "./edit-profile.js";
import { rankLinks } from "./metrics.js";
import { profileOptions } from "./parse-profile.js";
import type { Profile } from "./profile.js";
import { openProfiles, type Profiles } from "./read.js";

type Now = () => Profiles & { readonly tree: ConfigurationTree; readonly path: string };

/** Writes one keyfile for each VLAN, bond and bridge. A port's profile is changed in place. */
export const writeKeyfileLinks: LinkWriter = stepwiseWriter(
  (tree, path) => ({ ...openProfiles(tree, path), tree, path }),
  {
    add,
    remove,
    options: (now, { link, to }) => set(now, link, profileOf(now(), link)?.type ?? "", profileOptions(to)),
    join,
    leave,
    parent: (now, { link, to }) => set(now, link, "vlan", { parent: to }),
    vlans,
    move,
  },
);

const IP_GROUPS = ["ipv4", "ipv6"];

function* add(now: Now, { link, type, attributes, mac, mtu }: LinkEditOf<"add">): Rewrites {
  const ethernet = { ...(mac && { "cloned-mac-address": mac }), ...(mtu !== null && { mtu }) };
  if (type.kind === "ethernet") return yield* set(now, link, "ethernet", ethernet);
  const options =
    type.kind === "vlan"
      ? { id: type.id, parent: type.lower }
      : profileOptions({ ...(type.kind === "bond" && { "bond.mode": type.mode }), ...attributes });
  yield* create(now, link, type.kind, { ethernet, [type.kind]: options });
  yield* set(now, link, "ipv6", { method: "disabled" });
  const isBare = type.kind === "vlan" && valueIn(now(), type.lower, "ipv4", "method") === "disabled";
  if (isBare && groupOf(now(), type.lower, "ipv6") === null) yield* withoutIp(now, type.lower);
}

/** The same change gives the same UUID, so that a plan can be made again. */
function* create(
  now: Now,
  link: LinkName,
  type: string,
  groups: Readonly<Record<string, EditedKeys>>,
): Rewrites {
  const seed = [link, ...now().files.map(({ text }) => /^uuid=\S*/m.exec(text)?.[0])].join();
  const uuid = sha256Of(seed).replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5");
  const connection = { id: link, uuid, type, "interface-name": link };
  yield newFile(
    now(),
    `${link}.nmconnection`,
    sectionLines({ connection, ...groups, ipv4: { method: "disabled" } }),
  );
}

/** Makes sure that a link has a profile to itself. A NIC may be up without one, as the parent of a VLAN. */
function* own(now: Now, link: LinkName): Rewrites {
  const profile = profileOf(now(), link);
  if (profile === null) return yield* create(now, link, "ethernet", {});
  const other = now().activations.find((one) => one.profile === profile && one.link !== link);
  if (other !== undefined)
    yield { found: `a profile that also matches \`${other.link}\``, source: profile.source };
}

function* set(now: Now, link: LinkName, name: string, keys: EditedKeys): Rewrites {
  yield* own(now, link);
  const group = groupOf(now(), link, name);
  if (group !== null) yield setKeys(group, keys);
  else if (givenKeys(keys).length > 0) yield addKeys(now(), { link, name }, keys);
}

function valueIn(profiles: Profiles, link: LinkName, name: string, key: string): string | null {
  const group = groupOf(profiles, link, name);
  return (group && countingEntry(group, key)?.value) ?? null;
}

function* dropGroups(now: Now, link: LinkName, names: readonly string[]): Rewrites {
  yield* own(now, link);
  yield fileOf(now(), link)
    ?.groups.filter(({ name }) => names.includes(name))
    .flatMap(dropWritten) ?? [];
}

/** With `auto` as its only method, a profile fails when no router answers. `ignore` leaves IPv6 to the kernel. */
function* withoutIp(now: Now, link: LinkName): Rewrites {
  const isOff = valueIn(now(), link, "ipv6", "method") === "disabled";
  yield* dropGroups(now, link, IP_GROUPS);
  yield* set(now, link, "ipv4", { method: "disabled" });
  yield* set(now, link, "ipv6", { method: isOff ? "disabled" : "ignore" });
}

function* remove(now: Now, { link }: LinkEditOf<"remove">): Rewrites {
  const [metrics, file] = [metricsOf(now()), fileOf(now(), link)];
  if (file !== null) yield [{ path: file.path, text: null }];
  yield* keepMetrics(now, metrics);
}

/** Every version knows the old names of these keys. */
function* join(now: Now, { link, master }: LinkEditOf<"join">): Rewrites {
  yield* set(now, link, "connection", { master, "slave-type": profileOf(now(), master)?.type ?? null });
  yield* dropGroups(now, link, IP_GROUPS);
}

function* leave(now: Now, { link }: LinkEditOf<"leave">): Rewrites {
  yield* dropGroups(now, link, ["bridge-port", "bond-port", ...IP_GROUPS]);
  yield* withoutIp(now, link);
  yield* set(now, link, "connection", {
    master: null,
    controller: null,
    "slave-type": null,
    "port-type": null,
    autoconnect: null,
  });
}

function* vlans(now: Now, { link, isVlanAware, ports, tagged, own: ids }: LinkEditOf<"vlans">): Rewrites {
  const device = profileOf(now(), link)?.device;
  if (device?.kind !== "bridge") return;
  if (!isVlanAware) {
    for (const port of now().activations.filter(({ controller }) => controller === link))
      yield* set(now, port.link, "bridge-port", { vlans: null });
    return yield* set(now, link, "bridge", { "vlan-filtering": null, vlans: null });
  }
  const ofBridge = listVlans(device.vlans, ids, device.defaultVlan);
  yield* set(now, link, "bridge", { "vlan-filtering": "true", vlans: ofBridge });
  for (const port of ports) {
    const kept = profileOf(now(), port)?.portVlans.filter(({ value }) => value.isPvid || value.isUntagged);
    yield* set(now, port, "bridge-port", { vlans: listVlans(kept ?? [], tagged, device.defaultVlan) });
  }
}

/** NetworkManager refuses a VLAN that is listed twice. */
function listVlans(
  kept: Profile["portVlans"],
  tagged: readonly number[],
  defaultVlan: number,
): string | null {
  const isNew = (id: number): boolean =>
    id !== defaultVlan && !kept.some(({ value }) => value.vlan <= id && id <= value.lastVlan);
  const old = kept.map(({ value: { vlan, lastVlan, isPvid, isUntagged } }) =>
    [vlan === lastVlan ? vlan : `${vlan}-${lastVlan}`, isPvid && "pvid", isUntagged && "untagged"]
      .filter(Boolean)
      .join(" "),
  );
  return (
    [...old, ...(formatVlans(tagged.filter(isNew).sort((a, b) => a - b)).match(/\S+/g) ?? [])].join(",") ||
    null
  );
}

function* move(now: Now, { link, to }: LinkEditOf<"move">): Rewrites {
  const metrics = metricsOf(now()).map((each) => (each.link === link ? { ...each, link: to } : each));
  const lines = (fileOf(now(), link)?.groups ?? [])
    .filter(({ name }) => IP_GROUPS.includes(name))
    .flatMap((group) => ["", ...writtenLines(group)])
    .map((line) => line.replace(/(?<=^routing-rule.*\b[io]if )\S+/g, (name) => (name === link ? to : name)));
  for (const key of ["zone", "mdns", "llmnr", "dns-over-tls"])
    yield* set(now, to, "connection", { [key]: valueIn(now(), link, "connection", key) });
  yield* withoutIp(now, link);
  yield* dropGroups(now, to, IP_GROUPS);
  const last = fileOf(now(), to)?.groups.at(-1);
  if (last !== undefined) yield insertLines(last.file, last.lastLine, lines);
  yield* keepMetrics(now, metrics);
}

interface LinkMetric {
  readonly link: LinkName;
  readonly group: string;
  readonly metric: number;
}

/** Nearly every profile has IPv6 on `auto`, so that family counts only if it has addresses or routes. */
function metricsOf({ activations }: Profiles): readonly LinkMetric[] {
  return FAMILIES.flatMap((family) =>
    rankLinks(activations, family)
      .filter(({ setting: { method, addresses, routes } }) =>
        family === IPV4 ? method.value !== "disabled" : addresses.length + routes.length > 0,
      )
      .map(({ link, metric }) => ({ link, group: groupFor(family.unspecified), metric })),
  );
}

/** An automatic metric depends on the type of an interface and on the others of that type, so another default route could win. */
function* keepMetrics(now: Now, metrics: readonly LinkMetric[]): Rewrites {
  for (const { link, group } of metricsOf(now())) {
    const [old, young] = [metrics, metricsOf(now())].map(
      (all) => all.find((each) => each.link === link && each.group === group)?.metric,
    );
    if (old === undefined || old === young) continue;
    yield* set(now, link, group, {
      method: valueIn(now(), link, group, "method") ?? "auto",
      "route-metric": old,
    });
  }
}
