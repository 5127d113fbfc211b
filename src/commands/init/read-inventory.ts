import { type Inventory, parseInventory } from "#hosts/discover/index.js";
import { runProcess } from "#hosts/process/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { say } from "./messages.js";

/** A dynamic inventory may ask a slow API. */
const TIMEOUT_MS = 120_000;

const ENVIRONMENT = {
  // By default, an inventory that cannot be parsed is only a warning.
  ANSIBLE_INVENTORY_UNPARSED_FAILED: "true",
  // Ansible starts only in a UTF-8 locale (`initialize_locale` in ansible/cli/__init__.py). macOS may lack C.UTF-8.
  LC_ALL: process.platform === "darwin" ? "en_US.UTF-8" : "C.UTF-8",
};

/** Asks Ansible for the hosts of an inventory, and notes those that are skipped. Fails if none is left. */
export async function readInventory(
  path: string,
  note: (text: string) => void,
): Promise<Result<Inventory["hosts"], Failure>> {
  const { error, code, isLate, stdout } = await runProcess(
    ["ansible-inventory", `--inventory=${path}`, "--list"],
    { timeoutMs: TIMEOUT_MS, drainMs: 1000, environment: ENVIRONMENT },
  );
  if (error?.code === "ENOENT") return err(say.noAnsible());
  if (code !== 0) {
    // Ansible quotes the line that it cannot parse, and that may hold a password.
    const why = isLate ? "it timed out" : (error?.message ?? "Ansible cannot find or parse it");
    return err(say.badInventory(path, why));
  }
  const { hosts, skipped } = parseInventory(stdout);
  for (const host of skipped) note(say.skippedInInventory(host));
  return hosts.size === 0 ? err(say.badInventory(path, "it has no host with an SSH login")) : ok(hosts);
}
