import { expect, vi } from "vitest";
import type { OperatingSystem } from "#model/index.js";
import { findActivations } from "#plan/activation/index.js";
import { applied, must } from "./guarded-host.js";
import type { RemoteHost } from "./platform-hosts.js";
import type { Change } from "./test-host.js";

/** For each path, its new text from the old one; null removes the file. */
type Edits = Readonly<Record<string, (old: string) => string | null>>;

/** A change of one tool's files. */
export interface ToolCase {
  readonly name: string;
  readonly os?: OperatingSystem;
  /** A script that prepares the host. */
  readonly setup?: string;
  readonly edits: Edits;
  /** A script that exits 0 only while the change is in effect. */
  readonly isActive: string;
  /** A script that must exit 0 after the activation and after its undo. */
  readonly survives?: string;
  /** A script that brings back what the setup started and a reboot has ended. */
  readonly afterBoot?: string;
  /** Edits that must fail, each with a part of the reason. */
  readonly broken?: readonly (readonly [Edits, string])[];
}

const ENABLED_UNITS = "find /etc/systemd/system -type l 2>/dev/null | sort";
const STATE = `ip -o -4 addr | awk '{ print $2, $4 }' | sort; ip route | grep -v ^10.42 | sort; ls /sys/class/net; ${ENABLED_UNITS}`;
const PATIENCE = { timeout: 30_000, interval: 500 };

let records = 0;

/** Activates a change and undoes it. */
export async function tryUndo(host: RemoteHost, tried: ToolCase): Promise<void> {
  await host.sh(tried.setup ?? ":");
  const [before, units, id] = [await host.sh(STATE), await host.sh(ENABLED_UNITS), `tool${++records}-p1`];
  await applied(host, await changeOf(host, tried), id);
  await expectActive(host, tried, true);
  expect(await host.sh(ENABLED_UNITS)).toBe(units);
  await host.sh(tried.survives ?? ":");
  await must(host, `revert ${id}`, `release ${id}`);
  await expectActive(host, tried, false);
  await host.sh(tried.survives ?? ":");
  expect(await host.sh(STATE)).toBe(before);
}

/** Each broken edit is refused or rolled back. */
export async function tryBroken(host: RemoteHost, tried: ToolCase): Promise<void> {
  const before = await host.sh(STATE);
  for (const [edits, reason] of tried.broken ?? []) {
    const id = `tool${++records}-p1`;
    await host.stage(id, await changeOf(host, { ...tried, edits }));
    const arming = await host.run(["arm", id, "600"]);
    const answer = arming.code === 0 ? await host.run(["switch", id]) : arming;
    if (arming.code === 0) await must(host, `revert ${id}`, `release ${id}`);
    expect(answer.stdout, answer.stdout).toContain(reason);
    expect(await host.sh(STATE)).toBe(before);
  }
}

/** Confirms a change, reboots, and rolls it back. */
export async function tryReboot(
  host: RemoteHost,
  tried: ToolCase,
  reboot: () => Promise<unknown>,
): Promise<void> {
  const [before, id] = [await host.sh(STATE), `tool${++records}-p1`];
  await applied(host, await changeOf(host, tried), id);
  await expectActive(host, tried, true);
  await must(host, `confirm ${id}`, `release ${id}`);
  await reboot();
  await host.sh(tried.afterBoot ?? ":");
  await expectActive(host, tried, true);
  await must(host, `recall ${id}`, `revert ${id}`, `release ${id}`);
  await expectActive(host, tried, false);
  await vi.waitFor(async () => expect(await host.sh(STATE)).toBe(before), PATIENCE);
}

async function changeOf(host: RemoteHost, { edits, os = "debian" }: ToolCase): Promise<Change> {
  const changed = [];
  for (const [at, edit] of Object.entries(edits)) {
    const before = await host.sh(`cat '${at}'`).catch(() => null);
    changed.push({ at, before, after: edit(before ?? "") });
  }
  const found = findActivations({ os, files: changed });
  expect(found.unknownPaths).toEqual([]);
  const { activations } = found;
  const files = changed.map(({ at, after }) => ({ path: at, text: after }));
  return { forward: [], revert: [], guarded: { files, activations, checks: [], timeoutSeconds: 120 } };
}

async function expectActive(host: RemoteHost, { isActive }: ToolCase, expected: boolean): Promise<void> {
  const ask = (): Promise<string> =>
    host.sh(`if { ${isActive}; } >/dev/null; then echo true; else echo false; fi`);
  await vi.waitFor(async () => expect(await ask(), isActive).toBe(`${expected}\n`), PATIENCE);
}
