import { err, type Failure, type HostId, ok, type Result } from "#model/index.js";
import { renderLine } from "#plan/steps/index.js";
import { changeBetween, type OpenedChange } from "#simulate/boot/index.js";
import { carryOut } from "#simulate/live/index.js";
import { changeLive } from "./change-live.js";
import { say } from "./messages.js";

/** The change that loads what the config files of these hosts set beyond their live state. The files stay as they are. */
export function loadLive(
  directory: string,
  { before: files, down }: Pick<OpenedChange, "before" | "down">,
  ids: readonly HostId[],
): Result<OpenedChange, Failure> {
  const same = changeLive(directory, { ...changeBetween(files, files), down, isLoad: true });
  if (!same.ok) return same;
  const { after, unloaded } = same.value;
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
  });
}
