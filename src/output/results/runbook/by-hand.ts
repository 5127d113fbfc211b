import type { CommandsByHand } from "#apply/engine/index.js";
import { explainCommand } from "./explain-command.js";
import { callHost } from "./host-program.js";
import type { RunbookPage } from "./logins.js";
import { checkbox, section } from "./words.js";

const OUTSIDE =
  "Make the same change in kubeconfigs outside the nodes, and in any load balancer or DNS record that is the `controlPlaneEndpoint`.";

const OWN_PATHS =
  "if this node has manifests, kubeconfigs or kubelet settings outside kubeadm's default paths, change the addresses in those yourself.";

/** The commands that `apply` would stage for a node of kubeadm. Each has its own block, so that a paste ends at a failure. */
export function runByHand(
  page: RunbookPage,
  host: string,
  task: CommandsByHand,
  direction: "forward" | "rollback",
): readonly string[] {
  const list = direction === "forward" ? "forward" : "revert";
  return task[list].flatMap((words) => [
    ...(words[0] === "kubeadm-move" ? [checkbox(`On \`${host}\`: ${OWN_PATHS}`)] : []),
    ...section(
      `On \`${host}\`: ${explainCommand(words)}. This has no rollback timer. Unless it prints \`done\`, fix what it names and repeat it:`,
      [callHost(page, host, "by-hand", task.id, list, ...words)],
    ),
    ...(words[0] === "kubeadm-cluster" ? [checkbox(OUTSIDE)] : []),
  ]);
}
