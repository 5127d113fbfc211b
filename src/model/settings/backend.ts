import { isSameValue } from "../compare/same-value.js";
import type { OwnedPart } from "../host.js";
import type { BackendSettings, SettingsStep } from "../host-setting.js";
import type { SettingKind, SettingPass, SettingStage } from "./kind.js";

type Step = SettingsStep<BackendSettings>;

/** The flannel backend. Servers read it from their files, and agents ask a server. */
export const BACKEND: SettingKind<BackendSettings> = {
  flags: ["flannel-backend"],
  difference,
  activation: (step) => (restarts(step) ? "restart" : "automatic"),
  needsFiles: (step) => restarts(step) && !step.to.isAgent,
  // It changes nothing, but from here on a start may bring the new backend: so the rollback restarts the unit.
  commands: ({ to }, unit) => (to.backend === "either" ? [["node-settings", unit]] : []),
  passes,
  probe: ({ backend }) => (backend === "either" ? {} : { backend }),
};

/**
 * flannel ignores the leases of nodes with a different backend, and removes nothing at startup (pkg/backend/route_network.go and
 * pkg/backend/vxlan/vxlan_network.go). So a restart only adds the new link, and two nodes keep their old entries for each other until
 * both have restarted. A flow meets the entries of one pair: one last step of all nodes covers each moment at which a pair can change
 * them.
 *
 * An agent's first step does nothing. Its rollback is the restart, which therefore comes after the servers' restarts in both
 * directions.
 */
function difference(
  { from, to }: Step,
  held: OwnedPart,
  desired: OwnedPart,
): readonly SettingStage<BackendSettings>[] {
  const heard =
    held.overlay?.table.backend === desired.overlay?.table.backend ? [] : [{ settings: to, part: desired }];
  if (from.backend === to.backend) return heard;
  const waits = to.isAgent && from.backend !== "either" && to.backend !== "either";
  return [
    ...(waits ? [{ settings: { ...to, backend: "either" } as const, part: held }] : []),
    { settings: to, part: held.overlay === undefined ? desired : { ...desired, overlay: held.overlay } },
    ...heard,
  ];
}

function restarts({ from, to }: Step): boolean {
  return to.backend !== "either" && !isSameValue(from, to);
}

function passes({ from, to }: Step, role: "server" | "agent"): readonly SettingPass[] {
  if (from.backend === to.backend) return [];
  const waits = role === "agent" && from.backend !== "either";
  return [...(waits ? (["waiting"] as const) : []), ...(to.backend === "either" ? [] : [role])];
}
