import {
  bootLinks,
  type LinkEdit,
  type LinkEditOf,
  type LinkWriter,
  mentionsLink,
  type Rewrites,
  stepsOfLink,
  stepwiseWriter,
} from "#formats/editing/index.js";
import { unitWays } from "#formats/networkd/index.js";
import { type HostConfiguration, type LinkName, wordOf } from "#model/index.js";
import {
  bindingsOf,
  type Modules,
  moveBindings,
  type NixText,
  putItem,
  putOption,
  textOf,
} from "./edit-bindings.js";
import { readWithFiles } from "./edit-files.js";
import { writeString } from "./edit-insert.js";
import type { OptionNames } from "./edit-options.js";
import { linkOptions } from "./edit-style.js";
import { nixosUnits } from "./edit-units.js";
import { readNixosToEdit } from "./read.js";

/** Writes VLANs, bonds and bridges in the style of the interfaces around them: `networking`, or units of `systemd.network`. */
export const writeNixosLinks: LinkWriter = (tree, path, edit) =>
  (usesUnits(readNixosToEdit(tree, path), edit) ? writeUnits : writeScripted)(tree, path, edit);

function usesUnits(configuration: HostConfiguration, edit: LinkEdit): boolean {
  const own = edit.subject === "add" && edit.type.kind === "vlan" ? edit.type.lower : edit.link;
  const addressed = configuration.steps.flatMap(({ operation }) =>
    operation.kind === "address-add" ? operation.address.link : [],
  );
  const [like = own] = mentionsLink(configuration, own)
    ? []
    : [...addressed, ...configuration.dynamicLinks.map(({ link }) => link)];
  return linkOptions(configuration, like).isNetworkd;
}

const writeUnits = stepwiseWriter(readWithFiles, unitWays(nixosUnits));

const writeScripted = stepwiseWriter(readWithFiles, {
  add,
  remove: function* (now, { link }) {
    for (const option of gatewaysOn(now, link)) yield putOption(now, option, null);
    yield putOption(now, netdevOf(now, link), null);
    yield putOption(now, interfaceOf(link), null);
  },
  options,
  join: (now, { link, master }) => putItem(now, [...netdevOf(now, master), "interfaces"], link, true),
  leave: function* (now, { link, master }) {
    yield* putItem(now, [...netdevOf(now, master), "interfaces"], link, false);
    yield* setInterface(now, link, { useDHCP: "false" });
  },
  parent: (now, { link, to }) => [putOption(now, [...netdevOf(now, link), "interface"], writeString(to))],
  vlans: (now, { link, isVlanAware }) => (isVlanAware ? lacks(now, link, "VLAN filtering") : []),
  move,
});

function interfaceOf(link: LinkName): OptionNames {
  return ["networking", "interfaces", link];
}

function netdevOf(now: Modules, link: LinkName): OptionNames {
  const kind = bootLinks(now().configuration).find(({ name }) => name === link)?.type.kind;
  return ["networking", `${kind}s`, link];
}

function* lacks(now: Modules, link: LinkName, what: string): Rewrites {
  const source = stepsOfLink(now().configuration, link)[0]?.source ?? null;
  yield { found: `\`networking.bridges\`, which unlike \`systemd.network\` cannot set ${what}`, source };
}

function* setInterface(now: Modules, link: LinkName, values: Readonly<Record<string, NixText>>): Rewrites {
  if (bindingsOf(now, interfaceOf(link)).length === 0) return yield putOption(now, interfaceOf(link), values);
  for (const [name, value] of Object.entries(values))
    yield putOption(now, [...interfaceOf(link), name], value);
}

/** By default, dhcpcd asks for a lease on every interface without an address. */
function* add(now: Modules, { link, type, attributes, mac, mtu }: LinkEditOf<"add">): Rewrites {
  const option = ["networking", `${type.kind}s`, link];
  if (type.kind === "vlan")
    yield putOption(now, option, { id: String(type.id), interface: writeString(type.lower) });
  else if (type.kind !== "ethernet") yield putOption(now, option, { interfaces: "[ ]" });
  yield* options(now, {
    link,
    to: { ...(type.kind === "bond" && { "bond.mode": type.mode }), ...attributes },
  });
  yield* setInterface(now, link, {
    useDHCP: "false",
    ...(mac && { macAddress: writeString(mac) }),
    ...(mtu !== null && { mtu: String(mtu) }),
  });
}

/** Some `driverOptions` also have an older option of their own. */
function* options(now: Modules, { link, to }: Omit<LinkEditOf<"options">, "subject">): Rewrites {
  for (const [attribute, value] of Object.entries(to)) {
    const [base, word] = [netdevOf(now, link), wordOf(attribute)];
    if (attribute.startsWith("bond.")) {
      yield putOption(now, [...base, word], null);
      yield putOption(now, [...base, "driverOptions", word], value ? writeString(value) : null);
    } else if (attribute === "bridge.stp_state" && value !== "1")
      yield putOption(now, [...base, "rstp"], null);
    else if (value !== null) yield* lacks(now, link, `\`${word}\``);
  }
}

/** The options of the default gateways that name an interface. */
function gatewaysOn(now: Modules, link: LinkName): readonly OptionNames[] {
  return ["defaultGateway", "defaultGateway6"]
    .map((name) => ["networking", name])
    .filter((option) =>
      bindingsOf(now, [...option, "interface"]).some((one) => textOf(one).includes(writeString(link))),
    );
}

function* move(now: Modules, { link, to }: LinkEditOf<"move">): Rewrites {
  const { configuration } = now();
  const moved = bindingsOf(now, interfaceOf(link), ([name]) =>
    /^(?:ipv[46]|proxyARP|tempAddress)$/.test(name ?? ""),
  );
  const address = stepsOfLink(configuration, link).find(({ operation }) => operation.kind === "address-add");
  if (address !== undefined && moved.length === 0)
    yield { found: "an interface whose name or options are computed", source: address.source };
  yield* moveBindings(now, moved, interfaceOf(to));
  for (const option of gatewaysOn(now, link)) yield putOption(now, [...option, "interface"], writeString(to));
  yield* setInterface(now, link, { useDHCP: "false" });
  if (configuration.dynamicLinks.some((lease) => lease.link === link && lease.protocol === "dhcp"))
    yield* setInterface(now, to, { useDHCP: "true" });
}
