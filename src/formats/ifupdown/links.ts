import { BOND_MODES, type LinkType, linkName, type Operation } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { readIpLine, readNumber } from "./addresses.js";
import type { InterfaceOption, Word } from "./document.js";
import type { IfupdownDraft } from "./draft.js";
import { type Interface, isLinkName, linesOf, optionOf } from "./interfaces.js";
import { say } from "./messages.js";
import { isProviderVlan, unmodelledKindOf } from "./options.js";
import { portsOf } from "./ports.js";

/** The link that an interface's lines describe. */
export interface LinkPlan {
  /** null for hardware, which a boot does not create. */
  readonly type: LinkType | null;
  /** Ports of a bridge, slaves of a bond, members of an OVS bridge. */
  readonly ports: readonly Word[];
  /** The link below a VLAN or VXLAN. */
  readonly lower: Word | null;
  /** Forwarding entries of a VXLAN link. */
  readonly extra: readonly Operation[];
}

/** Checks the lines that determine a link's kind, in order of precedence. */
export function planLink(iface: Interface, draft: IfupdownDraft): LinkPlan {
  const { options } = iface;
  const ovs = optionOf(options, "ovs-type");
  if (ovs !== null) return planOvs(iface, ovs, draft);
  const has = (name: string): boolean => optionOf(options, name) !== null;
  if (has("bond-slaves") || has("bond-mode")) return planBond(iface, draft);
  if (has("bridge-ports") || has("bridge-vlan-aware")) return planBridge(iface, draft);
  const [kind] = options.flatMap((option) => unmodelledKindOf(option) ?? []);
  if (kind !== undefined) return planOther(iface, kind, draft);
  if (has("vxlan-id")) return planVxlan(iface, draft);
  return planByType(iface, draft);
}

function planByType(iface: Interface, draft: IfupdownDraft): LinkPlan {
  const { options } = iface;
  const linkType = optionOf(options, "link-type")?.value.text;
  if (linkType === "dummy") return { ...HARDWARE, type: { kind: "dummy" } };
  if (linkType === "veth") return { ...HARDWARE, type: { kind: "ethernet" } };
  if (linkType === "bridge") return planBridge(iface, draft);
  if (linkType !== undefined && linkType !== "ether") return planOther(iface, linkType, draft);
  if (iface.stanzas.some((stanza) => /^(?:tunnel|v4tunnel|6to4)$/.test(stanza.method ?? "")))
    return planOther(iface, "tunnel", draft);
  const plan = planVlan(iface, draft);
  return plan.lower !== null && options.some(isProviderVlan)
    ? { ...planOther(iface, "802.1ad", draft), lower: plan.lower }
    : plan;
}

const HARDWARE: LinkPlan = { type: null, ports: [], lower: null, extra: [] };

/** A link that no stanza names: a VLAN if the name is dotted (`eth0.100`), else hardware. */
export function implicitPlan(name: Word): LinkPlan {
  const dot = name.text.lastIndexOf(".");
  const id = name.text.slice(dot + 1);
  if (dot <= 0 || !/^\d{1,4}$/.test(id) || Number(id) > 4094) return HARDWARE;
  return vlanPlan(Number(id), { text: name.text.slice(0, dot), source: name.source });
}

function vlanPlan(id: number, lower: Word): LinkPlan {
  return { ...HARDWARE, type: { kind: "vlan", id, lower: linkName(lower.text) }, lower };
}

function planVlan(iface: Interface, draft: IfupdownDraft): LinkPlan {
  const name = { text: iface.link, source: iface.name.source };
  const raw = optionOf(iface.options, "vlan-raw-device");
  const idOption = optionOf(iface.options, "vlan-id");
  const implied = implicitPlan(name);
  if (raw === null) return implied;
  const ofName = /(\d{1,4})$/.exec(iface.link)?.[1];
  const id =
    idOption === null
      ? Number(ofName ?? Number.NaN)
      : readNumber(idOption, "a VLAN ID from 1 to 4094", draft);
  if (id === null || !(id >= 0 && id <= 4094) || !isLinkName(raw.value.text)) {
    draft.issues.push(say.badValue(idOption ?? raw, "a VLAN ID from 1 to 4094 and a parent interface"));
    return HARDWARE;
  }
  return vlanPlan(id, raw.value);
}

function planBridge(iface: Interface, draft: IfupdownDraft): LinkPlan {
  const isVlanAware = isYes(optionOf(iface.options, "bridge-vlan-aware"));
  return { ...HARDWARE, type: { kind: "bridge", isVlanAware }, ports: portsOf(iface, "bridge-ports", draft) };
}

function planBond(iface: Interface, draft: IfupdownDraft): LinkPlan {
  const mode = optionOf(iface.options, "bond-mode")?.value.text ?? "balance-rr";
  return {
    ...HARDWARE,
    type: { kind: "bond", mode: BOND_MODES[Number(mode)] ?? mode },
    ports: portsOf(iface, "bond-slaves", draft),
  };
}

function planVxlan(iface: Interface, draft: IfupdownDraft): LinkPlan {
  const { options } = iface;
  const id = readNumber(optionOf(options, "vxlan-id"), "a VXLAN identifier", draft);
  const physical = optionOf(options, "vxlan-physdev")?.value ?? null;
  const lower = physical !== null && isLinkName(physical.text) ? physical : null;
  if (id === null) return HARDWARE;
  const link = linkName(iface.link);
  const type: LinkType = {
    kind: "vxlan",
    id,
    local: readIpLine(optionOf(options, "vxlan-local-tunnelip"), draft),
    lower: lower === null ? null : linkName(lower.text),
    // ifupdown2 takes IANA's port, unlike the kernel's 8472.
    port: readNumber(optionOf(options, "vxlan-port"), "a port", draft) ?? 4789,
    isLearning: !isNo(optionOf(options, "vxlan-learning")) && !isNo(optionOf(options, "bridge-learning")),
  };
  const extra: Operation[] = [];
  for (const option of linesOf(iface, "vxlan-remoteip")) {
    const remote = readIpLine(option, draft);
    if (remote === null) continue;
    const entry = { mac: ZERO_MAC, link, master: null, vlan: null, remote, isPermanent: true };
    extra.push({ kind: "fdb-append", entry });
  }
  return { type, ports: [], lower, extra };
}

/** The default entry of a VXLAN link: flooded frames go to each of its remotes. */
const ZERO_MAC = mac([0, 0, 0, 0, 0, 0]);

function planOvs(iface: Interface, type: InterfaceOption, draft: IfupdownDraft): LinkPlan {
  draft.issues.push(say.linkType(iface.name, type.value.text));
  const made = type.value.text === "OVSPort" ? null : ({ kind: "other", name: "openvswitch" } as const);
  const ports = [...portsOf(iface, "ovs-ports", draft), ...portsOf(iface, "ovs-bonds", draft)];
  return { ...HARDWARE, type: made, ports };
}

function planOther(iface: Interface, name: string, draft: IfupdownDraft): LinkPlan {
  // The link's kind already makes traffic routed into it unknown.
  draft.issues.push({ ...say.linkType(iface.name, name), severity: "warning" });
  return { ...HARDWARE, type: { kind: "other", name } };
}

function isYes(option: InterfaceOption | null): boolean {
  const text = option?.value.text ?? "no";
  return text === "yes" || text === "on" || text === "1" || text === "true";
}

function isNo(option: InterfaceOption | null): boolean {
  return option !== null && !isYes(option);
}
