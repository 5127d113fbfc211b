import {
  forgetLeaving,
  noteElected,
  noteMoves,
  noteTunnels,
  type OpenedChange,
  shareNics,
} from "#simulate/boot/index.js";
import { doubtDevices } from "./doubt-devices.js";
import { noteSettings } from "./note-endpoints.js";
import { type PlanIntent, planIntent } from "./plan-intent.js";

/** A change as a plan sees it and a plan file stores it. */
export interface Change extends OpenedChange {
  readonly intent: PlanIntent;
  /** As the checks see it: without the notes on host settings. */
  readonly given: OpenedChange;
}

/** Makes the two ends comparable, notes on their hosts what only a restart can change, and finds what the change must keep. */
export function prepareChange(stated: OpenedChange): Change {
  const opened = doubtDevices(stated);
  const given = { ...opened, ...noteTunnels(noteMoves(noteElected(forgetLeaving(shareNics(opened))))) };
  const noted = { ...given, ...noteSettings(given) };
  return { ...noted, given, intent: planIntent(noted) };
}
