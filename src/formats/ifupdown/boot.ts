import { habitStep, ipv6Sysctl } from "#formats/reading/index.js";
import { cached, DEFAULT_MTU, DEFAULT_PORT_VLANS, linkName, operation, VRF_MTU } from "#model/index.js";
import { attributesOf, setPortAttributes } from "./attributes.js";
import type { Boot } from "./boot-state.js";
import { setBridgeForwarding } from "./bridge-forwarding.js";
import { addBridgeToVlan, addPortVlans } from "./bridge-vlans.js";
import type { Word } from "./document.js";
import { addStep } from "./draft.js";
import { isIgnoredBondLine, statedFlavour } from "./flavour.js";
import { type Interface, isLinkName, optionOf, unitOf } from "./interfaces.js";
import { followPorts, setLink, setLowerMtus } from "./link-settings.js";
import { implicitPlan, type LinkPlan, planLink } from "./links.js";
import { say } from "./messages.js";
import { checkClassicStanza } from "./refusals.js";
import { runLines } from "./run-lines.js";
import { applyStanza, applyStanzas, dial } from "./stanza.js";
import { addVirtualAddresses, doubtFloatingAddresses } from "./virtual-addresses.js";
import { startVrf, vrfTypeOf } from "./vrf.js";

/** The kernel nests no deeper than eight links (include/linux/netdevice.h, MAX_NEST_DEV). */
const MAX_NESTING = 8;

/** Brings an interface up, lower interfaces first; does nothing if it is already up. */
export function bringUp(boot: Boot, iface: Interface): void {
  const name = iface.name.text;
  if (boot.done.has(name)) return;
  if (boot.open.has(name) || boot.open.size >= MAX_NESTING) {
    boot.draft.issues.push(say.nesting(iface.name));
    return;
  }
  boot.open.add(name);
  runInterface(boot, iface);
  boot.open.delete(name);
  boot.done.add(name);
}

function runInterface(boot: Boot, iface: Interface): void {
  const { draft } = boot;
  if (iface.stanzas.every(({ family }) => family === "can" || family === "ipx")) return;
  if (dial(boot, iface)) {
    const lower = optionOf(iface.options, "ppp-physdev")?.value;
    if (lower !== undefined) readyLower(boot, lower, unitOf(iface));
    runLines(boot, iface, ["pre-up", "up", "post-up"]);
  } else if (!isLinkName(iface.link)) draft.issues.push(say.badName(iface.name));
  else if (iface.link !== "lo" && iface.stanzas.some((stanza) => stanza.method === "loopback"))
    draft.issues.push(say.loopbackName(iface.name));
  else {
    buildLink(boot, iface);
    runStanzas(boot, iface);
    doubtFloatingAddresses(boot, iface);
  }
}

function buildLink(boot: Boot, iface: Interface): void {
  const isNew = boot.draft.flavour === "ifupdown2";
  const unit = unitOf(iface);
  const plan = withPresentPorts(boot, iface);
  if (plan.lower !== null) readyParent(boot, iface, plan.lower);
  for (const port of plan.ports) readyLink(boot, port, unit);
  // ifupdown runs `pre-up` lines before the scripts that make links; ifupdown2 makes all but bridges before them.
  const makesFirst = isNew ? plan.type?.kind !== "bridge" : isDotted(iface);
  if (!makesFirst) runLines(boot, firstStanza(boot, iface), ["pre-up"]);
  setLowerMtus(boot, iface, plan);
  makeLink(boot, { ...iface.name, text: iface.link }, unit, plan);
  startVrf(boot, iface, plan.type);
  if (makesFirst) runLines(boot, firstStanza(boot, iface), ["pre-up"]);
  for (const port of plan.ports) {
    addPort(boot, { port, master: iface.link, unit }, plan.type?.kind === "bond");
    if (plan.type?.kind === "bridge") setBridgePort(boot, port, iface, unit);
    if (isVlanAware(plan) && isNew) addPortVlans(boot, port, iface, unit);
  }
  followPorts(boot, iface.link, plan);
  joinMaster(boot, iface, unit);
  if (isNew && plan.type?.kind === "bridge" && !iface.isOfOpenVswitch) setBridgeForwarding(boot, iface, unit);
  setLink(boot, iface, plan);
  // Under ifupdown2 a port comes up with its bridge or bond, after its own lines.
  if (!boot.ports.has(iface.link)) setUp(boot, { text: iface.link, source: iface.name.source }, unit);
}

/** ifupdown2 turns IPv6 off on the ports of its bridges; addons/bridge.py, handle_ipv6. */
function setBridgePort(boot: Boot, port: Word, bridge: Interface, unit: string): void {
  setPortAttributes(boot, port, bridge, unit);
  if (boot.draft.flavour === "ifupdown2" && !bridge.isOfOpenVswitch)
    boot.draft.steps.push(
      habitStep("ifupdown2", ipv6Sysctl(port.text, "disable_ipv6", 1), { unit, source: port.source }),
    );
}

/** ifupdown makes such a VLAN itself, before any line of its stanza (link.defn). */
function isDotted(iface: Interface): boolean {
  return implicitPlan({ ...iface.name, text: iface.link }).lower !== null;
}

/** ifupdown runs the `pre-up` lines of each stanza with that stanza. */
function firstStanza({ draft }: Boot, iface: Interface): Interface {
  return draft.flavour === "ifupdown2" ? iface : { ...iface, options: iface.stanzas[0]?.options ?? [] };
}

/** bridge-utils skips a port that does not exist yet. If the tool is only guessed, the file is assumed to work. */
function withPresentPorts(boot: Boot, iface: Interface): LinkPlan {
  const plan = planOf(boot, iface);
  if (statedFlavour(boot.draft.host) !== "ifupdown" || plan.type?.kind !== "bridge" || iface.isOfOpenVswitch)
    return plan;
  const ports = plan.ports.filter(({ text, source }) => {
    const port = boot.interfaces.byName.get(text);
    const isLate =
      port !== undefined && !boot.made.has(text) && !isDotted(port) && planOf(boot, port).type !== null;
    if (isLate) boot.draft.issues.push(say.latePort(source, text, iface.link));
    return !isLate;
  });
  return { ...plan, ports };
}

/** ifupdown ends one stanza with its commands before it begins the next; ifupdown2 gives all addresses first. */
function runStanzas(boot: Boot, iface: Interface): void {
  const { draft } = boot;
  if (draft.flavour === "ifupdown2") {
    applyStanzas(boot, iface);
    addVirtualAddresses(boot, iface);
    for (const name of ["up", "post-up"]) runLines(boot, iface, [name]);
    return;
  }
  for (const [index, stanza] of iface.stanzas.entries()) {
    const own = { ...iface, options: stanza.options };
    if (index > 0) runLines(boot, own, ["pre-up"]);
    draft.issues.push(...checkClassicStanza(stanza));
    // A `pre-up` line may have set it down.
    setUp(boot, { text: iface.link, source: stanza.source }, unitOf(iface));
    applyStanza(draft, iface, stanza);
    runLines(boot, own, ["up", "post-up"]);
  }
}

/** The plan for an interface's link; an alias (`eth0:1`) creates no link except a dotted VLAN. */
export function planOf(boot: Boot, iface: Interface): LinkPlan {
  return cached(boot.plans, iface.name.text, (name) => {
    const plan =
      name === iface.link ? planLink(iface, boot.draft) : implicitPlan({ ...iface.name, text: iface.link });
    return { ...plan, type: vrfTypeOf(boot, iface) ?? plan.type };
  });
}

function isVlanAware({ type }: LinkPlan): boolean {
  return type?.kind === "bridge" && type.isVlanAware;
}

/** ifupdown brings up the stanza of the link before the dot, with or without `auto` (main.c, do_interface). */
function readyParent(boot: Boot, iface: Interface, lower: Word): void {
  const parent = boot.interfaces.byName.get(lower.text);
  if (parent !== undefined && isDotted(iface) && !boot.open.has(lower.text)) bringUp(boot, parent);
  readyLower(boot, lower, unitOf(iface));
}

function readyLower(boot: Boot, lower: Word, unit: string): void {
  if (!boot.made.has(lower.text) || !boot.open.has(lower.text)) readyLink(boot, lower, unit);
  setUp(boot, lower, unit);
}

/**
 * Prepares a link that another needs. Its stanza runs if it creates the link or ifupdown2 follows the dependency; a dotted name creates
 * a VLAN.
 */
function readyLink(boot: Boot, word: Word, unit: string): void {
  const iface = boot.interfaces.byName.get(word.text);
  if (iface !== undefined && (boot.draft.flavour === "ifupdown2" || planOf(boot, iface).type !== null)) {
    bringUp(boot, iface);
    return;
  }
  const plan = implicitPlan(word);
  if (plan.lower === null || boot.made.has(word.text) || !isLinkName(plan.lower.text)) return;
  readyLower(boot, plan.lower, unit);
  makeLink(boot, word, unit, plan);
}

function makeLink(boot: Boot, { text: name, source }: Word, unit: string, plan: LinkPlan): void {
  if (plan.type === null || boot.made.has(name)) return;
  boot.made.add(name);
  const below = boot.mtus.get(plan.lower?.text ?? "") ?? (plan.type.kind === "vrf" ? VRF_MTU : DEFAULT_MTU);
  const mtu = plan.type.kind === "vxlan" && plan.lower !== null ? below - 50 : below;
  boot.mtus.set(name, mtu);
  const attributes = attributesOf(boot, name, plan.type);
  const link = operation.link({ name: linkName(name), type: plan.type, mtu, attributes, source });
  const made = isVlanAware(plan) ? { ...link, bridgeVlans: DEFAULT_PORT_VLANS } : link;
  addStep(boot.draft, { kind: "link-add", link: made }, { unit, source });
  const lower = plan.lower === null ? undefined : boot.interfaces.byName.get(plan.lower.text);
  if (
    plan.type.kind === "vlan" &&
    plan.type.id !== 0 &&
    plan.lower !== null &&
    lower !== undefined &&
    isVlanAware(planOf(boot, lower))
  )
    addBridgeToVlan(boot, plan.lower, plan.type.id, unit);
  for (const operation of plan.extra) addStep(boot.draft, operation, { unit, source });
}

/** The scripts for bridges and bonds go on when a port is missing, hence tolerated. */
function addPort(
  boot: Boot,
  given: { readonly port: Word; readonly master: string; readonly unit: string },
  isBond: boolean,
): void {
  const { port, master, unit } = given;
  if (boot.masters.get(port.text) === master) return;
  boot.masters.set(port.text, master);
  const link = linkName(port.text);
  const place = { unit, source: port.source, isTolerated: true };
  // bond_enslave refuses a link that is up (drivers/net/bonding/bond_main.c).
  if (isBond && boot.ups.delete(port.text)) addStep(boot.draft, { kind: "link-down", link }, place);
  addStep(boot.draft, { kind: "link-master", link, master: linkName(master) }, place);
  setUp(boot, port, unit);
}

function setUp(boot: Boot, word: Word, unit: string): void {
  if (boot.ups.has(word.text)) return;
  const options =
    boot.draft.flavour === "ifupdown2" ? boot.interfaces.byName.get(word.text)?.options : undefined;
  if (optionOf(options ?? [], "link-down")?.value.text === "yes") return;
  boot.ups.add(word.text);
  addStep(
    boot.draft,
    { kind: "link-up", link: linkName(word.text) },
    { unit, source: word.source, isTolerated: true },
  );
}

/** `vrf`, `bond-master` and `ovs_bridge` name the master from the port's side. */
function joinMaster(boot: Boot, iface: Interface, unit: string): void {
  for (const name of ["bond-master", "ovs-bridge", ...(boot.draft.flavour === "ifupdown2" ? ["vrf"] : [])]) {
    const option = optionOf(iface.options, name);
    if (option === null || !isLinkName(option.value.text) || option.value.text === "none") continue;
    if (isIgnoredBondLine(option, boot.draft.host)) continue;
    const master = boot.interfaces.byName.get(option.value.text);
    if (master !== undefined && !boot.open.has(option.value.text)) bringUp(boot, master);
    const port = { text: iface.link, source: option.value.source };
    addPort(boot, { port, master: option.value.text, unit }, name === "bond-master");
  }
}
