import { filesOf, textOf } from "#apply/engine/index.js";
import { type RootReading, TOOL_PATH } from "#hosts/probe/index.js";
import { CLOUD_INIT_WRITES_NETWORK, type HostId } from "#model/index.js";
import type { PreflightContext, PreflightRule } from "./check.js";
import { askAll, failed, nameOf, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * Data sources for which cloud-init rewrites the network files at every boot (see each one's `default_update_events` in cloud-init's
 * sources).
 */
const AT_EVERY_BOOT = /^(?:azure|gce|hetzner|scaleway|smartos|rbx|aliyun)/;

/** Prints cloud-init's data source, or nothing if it does not run or leaves the network alone. */
const SCRIPT = `${CLOUD_INIT_WRITES_NETWORK} || exit 0
cat /run/cloud-init/cloud-id 2>/dev/null || echo unknown`;

/** Installers leave settings that only root may read. */
export const CLOUD_INIT_READING: RootReading = {
  name: "cloud-init",
  script: () => `${TOOL_PATH}\n${SCRIPT}`,
};

/** @preflight `cloud-init`: cloud-init will not undo the change at the next boot (`cloud-init:HOST`). */
export const cloudInit: PreflightRule = {
  name: "cloud-init",
  // A rollback restores what cloud-init wrote.
  appliesTo: ["proved", "guarded"],
  look: (context) =>
    askAll(context, {
      hosts: hostsWithItsFiles(context),
      script: CLOUD_INIT_READING,
      what: "the cloud-init settings",
      neededBy: "cloud-init",
      kind: "gets a file that cloud-init writes",
      well: say.cloudInitWell,
      judge: ({ stdout }, host) => {
        const source = stdout.trim();
        if (source === "") return [];
        return AT_EVERY_BOOT.test(source)
          ? [failed(say.cloudInitAlways(source), say.cloudInitHint, nameOf("cloud-init", host))]
          : [warning(say.cloudInit, say.cloudInitSource)];
      },
    }),
};

function hostsWithItsFiles({ program }: PreflightContext): readonly HostId[] {
  const steps = program.phases.flatMap((phase) => phase.steps);
  const written = steps.filter((step) =>
    filesOf(step).some((file) => textOf(file) !== null && file.path.includes("cloud-init")),
  );
  return [...new Set(written.map(({ host }) => host))];
}
