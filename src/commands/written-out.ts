import { type Failure, ok, type Result, writeOutSnapshot } from "#model/index.js";
import * as derive from "#simulate/boot/index.js";
import * as workspace from "#workspace/index.js";

/**
 * The state of a fleet after a cold boot. As in all networks opened through the library, flannel's entries are included in each node's
 * lists.
 */
export function deriveSnapshot(...given: Parameters<typeof derive.deriveSnapshot>): derive.DerivedNetwork {
  const derived = derive.deriveSnapshot(...given);
  return { ...derived, snapshot: writeOutSnapshot(derived.snapshot) };
}

/** Reads a snapshot directory, derives what a cold boot of the fleet's configuration gives, or joins the two. */
export function openNetwork(source: workspace.NetworkSource): Result<derive.LibraryNetwork, Failure> {
  return writeOutNetwork(workspace.openNetwork(source));
}

/** Like `openNetwork`, but damaged input is a failure. */
export function openWholeNetwork(source: workspace.NetworkSource): Result<derive.LibraryNetwork, Failure> {
  return writeOutNetwork(workspace.openWholeNetwork(source));
}

function writeOutNetwork(
  opened: Result<derive.LibraryNetwork, Failure>,
): Result<derive.LibraryNetwork, Failure> {
  if (!opened.ok) return opened;
  const { snapshot, booted } = opened.value;
  return ok({
    ...opened.value,
    snapshot: writeOutSnapshot(snapshot),
    ...(booted === undefined ? {} : { booted: writeOutSnapshot(booted) }),
  });
}
