import { dirname, resolve } from "node:path";
import { z } from "zod";
import type { FileEdit } from "#edit/change-file/index.js";
import { maskSecrets, withSecretsOf } from "#formats/secrets/index.js";
import { type Fleet, tryParseJson } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { isChangeFile, openEdits, type PlannedTree, placeOfTree, startOf } from "#workspace/index.js";
import { type RunFolder, readRunFile } from "./store/run-folder.js";

/** Its name in the run's directory. */
export const CHECKOUT_NOTE = "checkout.json";

/** Its content. */
export const checkoutSchema = z.object({
  /** The config directory. */
  directory: z.string(),
  files: z.array(
    z.object({
      path: z.string(),
      /** Masked; null if there is no such file. */
      before: z.string().nullable(),
      after: z.string().nullable(),
      /** The edit changes masked text, so these texts cannot reproduce it. */
      isHidden: z.boolean(),
    }),
  ),
  /** New virtual addresses, by cluster. */
  vips: z.record(z.string(), z.string()),
  /** Those that the clusters had before. */
  oldVips: z.record(z.string(), z.string()).exactOptional(),
});

/** The edits that a run's change file means for the operator's checkout. A run keeps them, because change files are reused. */
export type CheckoutNote = z.infer<typeof checkoutSchema>;

/** Finds those edits; null if the plan is not from a change file. */
export function buildCheckoutNote(planned: PlannedTree): CheckoutNote | null {
  if (!isChangeFile(planned)) return null;
  const { fleetFile, from, to, start } = planned;
  const edited = openEdits({
    isPlanned: true,
    from: startOf(planned),
    change: placeOfTree(fleetFile, to),
    leaveOut: planned.leaveOut,
    ...(start && { live: start }),
  });
  if (!edited.ok || edited.value.after === null) return null;
  const { files, before, after } = edited.value;
  const known = new Map(vipsOf(before.fleet));
  return {
    directory: resolve(from.startsWith("git:") ? dirname(fleetFile) : placeOfTree(fleetFile, from)),
    files: files.map(maskEdit),
    vips: Object.fromEntries(vipsOf(after.fleet).filter(([cluster, vip]) => known.get(cluster) !== vip)),
    ...(known.size > 0 && { oldVips: Object.fromEntries(known) }),
  };
}

function vipsOf(fleet: Fleet | null): readonly (readonly [string, string])[] {
  return (fleet?.clusters ?? []).flatMap(({ name, vip }) =>
    vip === null ? [] : [[name, formatIp(vip)] as const],
  );
}

function maskEdit({ path, before, after, status }: FileEdit): CheckoutNote["files"][number] {
  const [old, young] = [maskSecrets(path, before), maskSecrets(path, after)];
  const isRepeatable =
    withSecretsOf(path, before, young) === after && withSecretsOf(path, after, old) === before;
  return {
    path,
    before: status === "created" ? null : old,
    after: status === "deleted" ? null : young,
    // A file without secrets stays without them.
    isHidden: old !== before && !isRepeatable,
  };
}

/** The note of a run; null if it has none, or if that is damaged. */
export function readCheckoutNote(folder: RunFolder): CheckoutNote | null {
  return checkoutSchema.safeParse(tryParseJson(readRunFile(folder, CHECKOUT_NOTE) ?? "")).data ?? null;
}
