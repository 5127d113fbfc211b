import { type CommandWords, err, type Failure, type HostId, ok, type Result } from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import type { PlannedTree } from "#workspace/index.js";
import { type Builder, findBuilder } from "./find-builder.js";
import { say } from "./messages.js";
import { openProject } from "./open-project.js";
import { runTool } from "./run-tool.js";

/** Which systems are built, and from what. */
export interface BuildSystemsRequest {
  readonly hosts: readonly HostId[];
  readonly planned: PlannedTree;
  /** Of these hosts, the modules that change. */
  readonly files: readonly ChangedFile[];
  /** The operator's own command, with `{host}` in place of the host; null: the flake or hive of the file tree. */
  readonly buildWith: CommandWords | null;
  readonly tell: (what: string) => void;
}

/** The path of a NixOS system in the store, as a build prints it. */
export const STORE_PATH = /^\/nix\/store\/[0-9a-z]{32}-[A-Za-z0-9+._?=-]+$/;

/** `nix build --print-out-paths` is younger than flakes are. */
const OF_JSON = /^\[.*"outputs":\{"out":"([^"]+)"/;

/** Builds the new systems of hosts on this machine, one after the other, from the very files that the plan leads to. No host is asked anything. */
export async function buildSystems(
  request: BuildSystemsRequest,
): Promise<Result<ReadonlyMap<HostId, string>, Failure>> {
  const project = openProject(request.planned, request.files);
  if (!project.ok) return project;
  try {
    const builder = findBuilder(project.value.tree, request.buildWith);
    if (builder === null) return err(say.noBuilder(request.hosts));
    const systems = new Map<HostId, string>();
    for (const host of request.hosts) {
      request.tell(say.builds(host));
      const system = await buildOne(builder, host);
      if (!system.ok) return system;
      systems.set(host, system.value);
    }
    return ok(systems);
  } finally {
    project.value.close();
  }
}

async function buildOne(builder: Builder, host: HostId): Promise<Result<string, Failure>> {
  const words = builder.wordsFor(host);
  const printed = await lastLineOf(words, builder, host);
  if (!printed.ok || !printed.value.endsWith(".drv")) return printed;
  return lastLineOf(["nix-store", "--realise", printed.value], builder, host);
}

async function lastLineOf(
  words: CommandWords,
  { folder }: Builder,
  host: HostId,
): Promise<Result<string, Failure>> {
  const end = await runTool(words, { folder, environment: { POINTSMAN_HOST: host } });
  if (end.kind === "not-installed") return err(say.noTool(host, words[0]));
  if (end.kind === "failed") return err(say.notBuilt(host, words, end.complaint));
  const line = end.output.trimEnd().split("\n").at(-1)?.trim() ?? "";
  const path = OF_JSON.exec(line)?.[1] ?? line.replace(/^"(.*)"$/, "$1");
  return STORE_PATH.test(path) ? ok(path) : err(say.noPathPrinted(host, words, line));
}
