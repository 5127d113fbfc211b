import type { Host } from "../host.js";
import type { HostSetting, SettingsStep } from "../host-setting.js";
import { BACKEND } from "./backend.js";
import { ENDPOINT } from "./endpoint.js";
import type { SettingKind, SettingProbe } from "./kind.js";
import { POD_MTU } from "./pod-mtu.js";

const KINDS: { readonly [Setting in HostSetting as Setting["kind"]]: SettingKind<Setting> } = {
  backend: BACKEND,
  endpoint: ENDPOINT,
  "pod-mtu": POD_MTU,
};

/** The row of a setting. Its steps have this kind at both ends: the schema of plan files refuses others. */
export function settingKind({ kind }: HostSetting): SettingKind {
  return KINDS[kind];
}

/** The settings of two stages of a host; null unless both have one of the same kind. */
export function settingsBetween(old: Host, next: Host): SettingsStep | null {
  const [from, to] = [old.owners?.settings, next.owners?.settings];
  return from !== undefined && from.kind === to?.kind ? { from, to } : null;
}

/** Whether a step is taken by a restart of the member's service. */
export function needsRestart(step: SettingsStep): boolean {
  return settingKind(step.to).activation(step) === "restart";
}

/** Whether a step requires the member's own files to have changed. */
export function needsFiles(step: SettingsStep): boolean {
  return settingKind(step.to).needsFiles(step);
}

/** What the gates check of the setting that a host has in this stage. */
export function settingProbe(host: Host | undefined): SettingProbe {
  const setting = host?.owners?.settings;
  return setting === undefined ? {} : settingKind(setting).probe(setting);
}
