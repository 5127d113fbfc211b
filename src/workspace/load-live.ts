import { err, type Failure, type HostId, ok, type Result } from "#model/index.js";
import { renderLine } from "#plan/steps/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { carryOut } from "#simulate/live/index.js";
import { changeLive } from "./change-live.js";
import { say } from "./messages.js";

/**
 * The change that loads what the config files of hosts set beyond their live state. The files stay as they are. Without `named`, these
 * are all hosts that lack something, and the plan objects to each setting, since the operator has not asked for it.
 */
export function loadLive(
  directory: string,
  files: OpenedChange,
  named?: readonly HostId[],
): Result<OpenedChange, Failure> {
  const same = changeLive(directory, { ...files, isLoad: true });
  if (!same.ok) return same;
  const { after, unloaded } = same.value;
  const ids = named ?? [...new Set(unloaded.before.map(({ host }) => host))];
  const loaded = unloaded.before.filter(({ host }) => ids.includes(host));
  const lease = loaded.find(({ operations }) => operations.length === 0);
  if (lease !== undefined) return err(say.leaseNotLoadable(lease));
  const hosts = new Map(after.snapshot.hosts);
  for (const id of ids) {
    const start = hosts.get(id);
    if (start === undefined) return err(say.noHostToLoad(id));
    const operations = loaded.flatMap((setting) => (setting.host === id ? setting.operations : []));
    const { host, refused } = carryOut(start, operations);
    const reasons = refused.map(
      ({ operation, refusal }) => `\`${renderLine(operation)}\`: ${refusal.kernelMessage}`,
    );
    if (reasons.length > 0) return err(say.notLoadable([{ host: id, reasons }]));
    hosts.set(id, host);
  }
  const left = unloaded.after.filter(({ host }) => !ids.includes(host));
  return ok({
    ...same.value,
    after: { ...after, snapshot: { ...after.snapshot, hosts } },
    unloaded: { ...unloaded, after: left },
    loaded,
    isLoad: named !== undefined,
  });
}
