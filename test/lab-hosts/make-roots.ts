import { ensureRoot } from "#hosts/lab/index.js";

/** Before all tests on hosts: on a new machine this takes minutes, which would count against the time of whoever boots first. */
export async function setup(): Promise<void> {
  await ensureRoot();
}
