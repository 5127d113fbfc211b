import type { BootStep } from "#model/index.js";
import type { Boot } from "./boot-state.js";

/**
 * Makes the unknown bridges of a finished boot VLAN-aware ones whose VLANs nobody knows: what passes them is unknown, and so is what
 * nobody answers on the segments of their ports.
 */
export function veilBridges({ draft, masters }: Boot): void {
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
