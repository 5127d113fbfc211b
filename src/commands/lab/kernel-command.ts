import { dirname } from "node:path";
import type { Command } from "commander";
import { packagePath } from "#disk/index.js";
import { ensureRoot, requireRoot } from "#hosts/lab/index.js";
import { shellCodeOf, startProcess } from "#hosts/process/index.js";
import { type CommandContext, orFail } from "#output/terminal/index.js";
import { asResult } from "./lab.js";

const SCRIPT = packagePath("tools/full-kernel.sh");
const BIN = packagePath("bin");

/** Adds `lab kernel`. */
export function registerLabKernel(lab: Command, context: CommandContext): void {
  lab
    .command("kernel")
    .argument("[words...]", "a command instead of the shell; put `--` before it")
    .option("--systemd", "first download what booted hosts need")
    .passThroughOptions()
    .summary("open a shell under a kernel with bonds and VLANs")
    .description(
      "Downloads and starts Debian's user-mode Linux, which is slow and has no network. Only writes to the working directory are kept, and its labs end with it.",
    )
    .action(async (words: readonly string[], { systemd }: { readonly systemd?: true }) =>
      context.exitWith(orFail(await asResult(() => runKernel(words, systemd === true, context)))),
    );
}

async function runKernel(
  words: readonly string[],
  bootsHosts: boolean,
  { terminal }: CommandContext,
): Promise<number> {
  requireRoot();
  // This builds the plain root too. The guest could not keep either.
  if (bootsHosts) await ensureRoot("ifupdown");
  const path = `PATH=${BIN}:${dirname(process.execPath)}:${process.env["PATH"]}`;
  const { child, ended } = startProcess(["env", path, "FULL_KERNEL_TIMEOUT=0", "sh", SCRIPT, ...words], {
    stdio: "inherit",
  });
  const unhear = terminal.onSignal(() => child.kill());
  return shellCodeOf(await ended.finally(unhear));
}
