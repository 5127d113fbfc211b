import { type BootStep, type HostConfiguration, isVrf } from "#model/index.js";
import { bringUp, planOf } from "./boot.js";
import { bootNames } from "./boot-names.js";
import { type Boot, newBoot } from "./boot-state.js";
import { isVlanOption } from "./bridge-vlans.js";
import { convertDns } from "./convert-dns.js";
import type { InterfaceOption, Stanza } from "./document.js";
import { addressedLinks, addStep, type Flavour, finishDraft, type IfupdownDraft, newDraft } from "./draft.js";
import { isIgnoredBondLine, isNextGeneration } from "./flavour.js";
import { startListed } from "./hotplug.js";
import { rewriteIfupdownNg } from "./ifupdown-ng.js";
import { type Interface, type Interfaces, joinInterfaces, linkOfName, unitOf } from "./interfaces.js";
import { planLink } from "./links.js";
import { INVISIBLE, say } from "./messages.js";
import { rewriteOpenVswitch, type Switch } from "./open-vswitch.js";
import { isKnownOption, isReadOption, isUnmodelledOption, isUnmodelledVlanOption } from "./options.js";
import { checkStanzas, issuesFor } from "./refusals.js";
import type { JoinedDocument } from "./sources.js";
import { confineTemplates } from "./templates.js";
import { isIgnoredVrf, routeInVrfs } from "./vrf.js";

/** The effect of booting with these stanzas: the `auto` and `allow-hotplug` interfaces in order, dependencies first. */
export function convertInterfaces(document: JoinedDocument, flavour: Flavour): HostConfiguration {
  const isRewritten = flavour === "ifupdown" && isNextGeneration(document);
  const stanzas = isRewritten ? rewriteIfupdownNg(document.stanzas) : document.stanzas;
  const issues = [...issuesFor(document.issues, flavour), ...checkStanzas(stanzas, flavour)];
  const draft = newDraft(flavour, issues, document);
  const { switches, ...interfaces } = collectInterfaces(stanzas, draft);
  const boot = newBoot(interfaces, draft, bringUp);
  const atBoot = interfaces.boot.flatMap(({ text }) => interfaces.byName.get(text) ?? []);
  if (flavour === "ifupdown2") notePorts(boot);
  const waiting = startListed(boot, atBoot, stanzas);
  for (const { bridge, vlans } of switches.filter((each) => boot.made.has(each.bridge.link)))
    for (const each of vlans)
      addStep(draft, each, { unit: unitOf(bridge), source: bridge.name.source, isTolerated: true });
  routeInVrfs(boot);
  for (const iface of interfaces.byName.values()) {
    if (waiting.has(iface)) draft.issues.push(say.neverPlugged(iface.name, listAddresses(iface)));
    else reportInterface(boot, iface);
  }
  reportAddressedPorts(boot, draft);
  confineTemplates(boot, document.templates ?? []);
  veilBridges(boot);
  const dns = [...interfaces.byName.values()].flatMap((iface) => convertDns(boot, iface));
  return { ...finishDraft(draft), dns };
}

/** A link that is mapped to the stanzas of another name takes their place. */
function collectInterfaces(
  stanzas: readonly Stanza[],
  draft: IfupdownDraft,
): Interfaces & { readonly switches: readonly Switch[] } {
  const written = joinInterfaces(stanzas, draft);
  const byName = new Map(written);
  const names = new Map(bootNames(stanzas, draft).map((each) => [each.name.text, each]));
  for (const { name, logical } of names.values()) {
    const iface = written.get(logical);
    if (iface === undefined && logical !== "lo") draft.issues.push(say.noStanza({ ...name, text: logical }));
    if (iface === undefined || logical === name.text) continue;
    if (!names.has(logical)) byName.delete(logical);
    byName.set(name.text, { ...iface, name, link: linkOfName(name.text) });
  }
  const switches = rewriteOpenVswitch({ byName, boot: new Set(names.keys()), stanzas }, draft);
  const before = new Map(switches.map((each) => [each.bridge.link, each.before]));
  const boot = [...names.values()]
    .filter(({ logical }) => written.has(logical))
    .flatMap(({ name }) => [...(before.get(name.text) ?? []), name]);
  return { byName, switches, boot: [...boot, ...switches.flatMap(({ behind }) => behind)] };
}

/**
 * ifupdown2 treats a link as a port if any stanza names it as one, even a stanza that does not come up at boot (ifupdownmain.py,
 * _set_iface_role_n_kind).
 */
function notePorts({ interfaces, draft, ports }: Boot): void {
  const quiet = { ...draft, issues: [] };
  for (const iface of interfaces.byName.values())
    if (!iface.isOfOpenVswitch)
      for (const { text } of planLink(iface, quiet).ports) ports.set(text, iface.link);
}

function reportInterface(boot: Boot, iface: Interface): void {
  const { issues } = boot.draft;
  if (!boot.done.has(iface.name.text)) {
    const hasFacts =
      iface.options.some(isReadOption) || iface.stanzas.some((stanza) => stanza.method !== "manual");
    if (hasFacts && iface.link !== "lo")
      issues.push(say.notAtBoot(iface.name, describe(iface), listAddresses(iface)));
    return;
  }
  for (const option of iface.options) reportOption(boot, iface, option);
}

function reportOption(boot: Boot, iface: Interface, option: InterfaceOption): void {
  const { issues } = boot.draft;
  const { text, source } = option.name;
  if (isVlanOption(option)) reportVlans(boot, iface, option);
  else if (isUnmodelledVlanOption(option)) reportBridge(boot, iface, option);
  else if (isUnmodelledOption(option)) issues.push(say.unknownOption(option));
  else if (isIgnoredBondLine(option, boot.draft.host)) reportBondLine(boot, iface, option);
  else if (isIgnoredVrf(boot, option)) issues.push(say.ignoredVrf(source, text));
  else if (!isKnownOption(option) && text.search(INVISIBLE) === -1)
    issues.push(say.unreadOption(source, text));
}

/** `bond-master` does no harm if the bond lists the port too. */
function reportBondLine(
  { draft, masters }: Boot,
  { link }: Interface,
  { name, value }: InterfaceOption,
): void {
  if (masters.get(link) !== value.text) draft.issues.push(say.ignoredBondLine(name.source, name.text, link));
}

function reportVlans(boot: Boot, iface: Interface, option: InterfaceOption): void {
  const bridge = boot.interfaces.byName.get(boot.masters.get(iface.link) ?? iface.link);
  const type = bridge === undefined ? null : planOf(boot, bridge).type;
  if (type?.kind !== "bridge" || !type.isVlanAware || boot.draft.flavour === "ifupdown")
    boot.draft.issues.push(say.ignoredVlans(option.name.source, option.name.text, iface.link));
}

function reportBridge(boot: Boot, { link }: Interface, { name }: InterfaceOption): void {
  const bridge = boot.masters.get(link) ?? link;
  if (boot.plans.get(bridge)?.type?.kind !== "bridge") return;
  boot.draft.unknownBridges.add(bridge);
  boot.draft.issues.push(say.unknownBridge(name.source, bridge, name.text));
}

/** The first lines of an interface, as text for a report; other options and commands may hold keys. */
function describe(iface: Interface): string {
  const words = iface.options
    .filter((option) => isReadOption(option) && !/(?:up|down)$/.test(option.name.text))
    .slice(0, 12)
    .map((option: InterfaceOption) => `\`${option.name.text} ${option.value.text.slice(0, 80)}\``);
  const method = iface.stanzas[0]?.method ?? null;
  return [...(method === null ? [] : [`method \`${method}\``]), ...words].join(", ");
}

function listAddresses({ options }: Interface): readonly string[] {
  return options.flatMap(({ name, value }) => (name.text === "address" ? value.text.split("/", 1) : []));
}

/** A VRF's ports keep their addresses; those of bridges and bonds do not answer. */
function reportAddressedPorts(boot: Boot, draft: IfupdownDraft): void {
  const addressed = addressedLinks(draft);
  for (const [port, master] of boot.masters) {
    const iface = boot.interfaces.byName.get(port);
    const masterIface = boot.interfaces.byName.get(master);
    const type = masterIface === undefined ? null : planOf(boot, masterIface).type;
    if (iface !== undefined && addressed.has(port) && !(type !== null && isVrf({ type })))
      draft.issues.push(say.addressedPort(iface.name, master));
  }
}

/**
 * After a boot, turns unknown bridges into VLAN-aware bridges with unknown VLANs. Traffic through them is then unknown, and so is
 * traffic that no host answers on their ports' segments.
 */
function veilBridges({ draft, masters }: Boot): void {
  const { unknownBridges, steps } = draft;
  if (unknownBridges.size === 0) return;
  const isVeiled = (link: string): boolean =>
    unknownBridges.has(link) || unknownBridges.has(masters.get(link) ?? "");
  const veil = (step: BootStep): readonly BootStep[] => {
    const { operation } = step;
    if (operation.kind === "bridge-vlan-add" || operation.kind === "bridge-vlan-delete")
      return isVeiled(operation.link) ? [] : [step];
    if (operation.kind !== "link-add" || !unknownBridges.has(operation.link.name)) return [step];
    const { bridgeVlans: _, ...link } = operation.link;
    return [
      {
        ...step,
        operation: { ...operation, link: { ...link, type: { kind: "bridge", isVlanAware: true } } },
      },
    ];
  };
  for (const step of steps.splice(0).flatMap(veil)) steps.push(step);
}
