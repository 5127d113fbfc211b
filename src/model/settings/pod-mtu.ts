import type { OwnedPart } from "../host.js";
import type { PodMtuSetting, SettingsStep } from "../host-setting.js";
import type { SettingKind, SettingStage } from "./kind.js";

/** The MTU of pods on a plain bridge. Nothing restarts: the runtime watches the CNI's file, and running pods are changed in place. */
export const POD_MTU: SettingKind<PodMtuSetting> = {
  flags: [],
  difference,
  activation: () => "manual",
  needsFiles: () => false,
  commands: () => [],
  passes: ({ from, to }) => (from.mtu === to.mtu ? [] : [to.mtu < from.mtu ? "smaller-pods" : "larger-pods"]),
  probe: () => ({}),
};

function difference(
  { from, to }: SettingsStep<PodMtuSetting>,
  held: OwnedPart,
  desired: OwnedPart,
): readonly SettingStage<PodMtuSetting>[] {
  const bridge = desired.links.find(({ name }) => name === to.bridge);
  const links = held.links.map((link) => (link.name === bridge?.name ? { ...link, mtu: bridge.mtu } : link));
  return from.mtu === to.mtu ? [] : [{ settings: to, part: { ...held, links } }];
}
