import { bootOperation, habitStep } from "#formats/reading/index.js";
import {
  type BootStep,
  bareOperation,
  DEFAULT_RULES,
  inFamily,
  isOfIpv4,
  type LinkType,
  MAIN_TABLE,
  type Source,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import type { Boot } from "./boot-state.js";
import type { InterfaceOption } from "./document.js";
import { addStep, type IfupdownDraft } from "./draft.js";
import { type Interface, linesOf, optionOf, unitOf } from "./interfaces.js";
import { say } from "./messages.js";

/** The tables that ifupdown2 takes for a VRF without a policy file; addons/vrf.py, VRF_TABLE_START and VRF_TABLE_END. */
const [FIRST_TABLE, LAST_TABLE] = [1001, 5000];
const LOCAL_PRIORITY = 32_765;

/** The type of a VRF; null for other links, and under ifupdown, which has none. `auto` is the next table that no stanza names. */
export function vrfTypeOf({ draft, interfaces }: Boot, iface: Interface): LinkType | null {
  if (draft.flavour === "ifupdown" || tableWord(iface) === null) return null;
  const stated = Number(tableWord(iface));
  if (isUsualTable(stated)) return { kind: "vrf", table: stated };
  if (tableWord(iface) !== "auto") return { kind: "other", name: "vrf" };
  const all = [...interfaces.byName.values()];
  const taken = new Set(all.map((each) => Number(tableWord(each))));
  let table = FIRST_TABLE - 1;
  for (const each of all.slice(0, all.indexOf(iface) + 1)) {
    if (tableWord(each) !== "auto") continue;
    do table += 1;
    while (taken.has(table));
  }
  return { kind: "vrf", table };
}

/** Whether a line configures VRFs for a tool that does not support them. */
export function isIgnoredVrf({ draft }: Boot, { name }: InterfaceOption): boolean {
  return draft.flavour === "ifupdown" && /^vrf(?:[-_]table)?$/.test(name.text);
}

function tableWord({ options }: Interface): string | null {
  return optionOf(options, "vrf-table")?.value.text ?? null;
}

function isUsualTable(table: number): boolean {
  return Number.isInteger(table) && table >= FIRST_TABLE && table <= LAST_TABLE;
}

/** With its first VRF, ifupdown2 moves table `local` after the VRF rule; addons/vrf.py, _add_vrf_rules. */
export function startVrf({ draft }: Boot, iface: Interface, type: LinkType | null): void {
  const line = optionOf(iface.options, "vrf-table");
  if (line === null || draft.flavour === "ifupdown") return;
  if (type?.kind !== "vrf") draft.issues.push(say.vrfTable(line.value.source, line.value.text));
  if (draft.steps.filter(makesVrf).length !== 1) return;
  const place = { unit: unitOf(iface), source: iface.name.source };
  for (const rule of DEFAULT_RULES.slice(0, 1)) {
    addStep(draft, { kind: "rule-add", rule: { ...rule, priority: LOCAL_PRIORITY } }, place);
    addStep(draft, { kind: "rule-delete", rule }, place);
    for (const step of draft.steps.slice(-2))
      draft.steps.push(habitStep("ifupdown2", inFamily(step.operation, IPV6), place));
  }
}

function makesVrf({ operation }: BootStep): boolean {
  return operation.kind === "link-add" && operation.link.type.kind === "vrf";
}

/** The table of a VRF created by an earlier step; ifupdown2 names that table after the VRF (/etc/iproute2/rt_tables.d). */
export function tableOfVrf({ steps }: IfupdownDraft, name: string | undefined): number | null {
  if (name === undefined) return null;
  for (const { operation } of steps) {
    if (operation.kind === "link-add" && operation.link.name === name && operation.link.type.kind === "vrf")
      return operation.link.type.table;
  }
  return null;
}

/** Puts the gateways and the leases of VRFs' ports into their tables, after a boot. */
export function routeInVrfs(boot: Boot): void {
  moveGateways(boot);
  moveLeases(boot);
}

/** lib/iproute2.py, route_add_gateway. */
function moveGateways(boot: Boot): void {
  const { draft, interfaces } = boot;
  const gateways = new Map<string, number>();
  for (const iface of interfaces.byName.values()) {
    const table = tableOfVrf(draft, optionOf(iface.options, "vrf")?.value.text);
    if (table === null) continue;
    for (const { name } of linesOf(iface, "gateway")) gateways.set(lineOf(name), table);
  }
  for (const [index, step] of draft.steps.entries()) {
    const operation = bareOperation(step.operation);
    const table = gateways.get(lineOf(step));
    if (
      table !== undefined &&
      (operation.kind === "route-add" ||
        operation.kind === "route-replace" ||
        operation.kind === "route-append")
    )
      draft.steps[index] = {
        ...step,
        operation: bootOperation({ ...operation, route: { ...operation.route, table } }),
      };
  }
}

function moveLeases(boot: Boot): void {
  const { draft, masters } = boot;
  for (const [index, dynamic] of draft.dynamicLinks.entries()) {
    const table = tableOfVrf(draft, masters.get(dynamic.link));
    if (table === null || !isOfIpv4(dynamic)) continue;
    // Debian's dhclient-script knows nothing of VRFs; ifupdown2's own example counts on a hook that does.
    const isPlain = ["debian", "proxmox", "ubuntu"].includes(draft.host?.os ?? "");
    draft.dynamicLinks[index] = { ...dynamic, table: isPlain ? MAIN_TABLE : table };
    draft.issues.push((isPlain ? say.vrfLeaseInMain : say.vrfLease)(dynamic.source, dynamic.link));
  }
}

function lineOf({ source }: { readonly source: Source }): string {
  return `${source.line} ${source.file}`;
}
