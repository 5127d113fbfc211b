import type { OwnedPart } from "../host.js";
import type { CommandWords } from "../host-session.js";
import type { AddressHolder, HostSetting, SettingsStep } from "../host-setting.js";

/** How one kind of setting is changed. A rollback is the same with `from` and `to` exchanged. */
export interface SettingKind<Setting = HostSetting> {
  /** The flags of k3s whose change it carries out. */
  readonly flags: readonly string[];
  /** The stages after `from`, up to `to`; empty if there is nothing to do. */
  difference(
    ends: SettingsStep<Setting>,
    held: OwnedPart,
    desired: OwnedPart,
  ): readonly SettingStage<Setting>[];
  /** What makes a step take effect: a restart of the node, the operator, or other software. */
  activation(step: SettingsStep<Setting>): "restart" | "manual" | "automatic";
  /** Whether the host's own configuration files change with a step. */
  needsFiles(step: SettingsStep<Setting>): boolean;
  /** Commands for the host program, besides those of a restart. */
  commands(step: SettingsStep<Setting>, unit: string): readonly CommandWords[];
  /** The passes over the cluster that a step belongs to; `plan/search` orders them. */
  passes(step: SettingsStep<Setting>, role: "server" | "agent"): readonly SettingPass[];
  probe(setting: Setting): SettingProbe;
}

/** A host's setting after one step, and what its software has put in the kernel by then. */
export interface SettingStage<Setting> {
  readonly settings: Setting;
  readonly part: OwnedPart;
}

/** Work that all members of a cluster finish before the next pass begins. */
export type SettingPass =
  "address" | "names" | "waiting" | "server" | "agent" | `${"smaller" | "larger"}-pods`;

/** What the gates check while a host has a setting. */
export interface SettingProbe {
  /** The node has to announce this flannel backend. */
  readonly backend?: "vxlan" | "host-gw";
  /** This virtual address has to answer wherever the host's own address does. */
  readonly vip?: Pick<AddressHolder, "address" | "own">;
}
