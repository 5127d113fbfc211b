import { type CommandWords, err, type Failure, type HostId, ok, type Result } from "#model/index.js";
import { type BuildingHost, buildDerivation, buildFromFlake } from "./build-on-host.js";
import type { Builder } from "./find-builder.js";
import { say } from "./messages.js";
import { runTool, type ToolEnd } from "./run-tool.js";
import { readStorePath } from "./store-path.js";

/** Builds a host's system on this machine. If this machine has no Nix, or cannot build for the host's platform, the host builds. */
export async function buildHereOrThere(builder: Builder, on: BuildingHost): Promise<Result<string, Failure>> {
  const { host, tell } = on;
  tell(say.builds(host));
  const words = builder.wordsFor(host);
  const end = await run(builder, host, words);
  const { derivationOf } = builder;
  if (end.kind === "not-installed" && derivationOf !== undefined) {
    tell(say.buildsWithoutNix(host));
    return buildFromFlake(on, builder.folder);
  }
  const printed = pathOf(end, host, words);
  if (printed.ok && !printed.value.endsWith(".drv")) return printed;
  if (printed.ok) {
    const realise = ["nix-store", "--realise", printed.value] as const;
    const built = pathOf(await run(builder, host, realise), host, realise);
    return built.ok ? built : ((await buildIfForeign(on, printed.value)) ?? built);
  }
  if (derivationOf === undefined) return printed;
  const derivation = pathOf(await run(builder, host, derivationOf(host)), host, words);
  return (derivation.ok ? await buildIfForeign(on, derivation.value) : null) ?? printed;
}

function run({ folder }: Builder, host: HostId, words: CommandWords): Promise<ToolEnd> {
  return runTool(words, { folder, environment: { POINTSMAN_HOST: host } });
}

function pathOf(end: ToolEnd, host: HostId, words: CommandWords): Result<string, Failure> {
  if (end.kind === "not-installed") return err(say.noTool(host, words[0]));
  if (end.kind === "failed") return err(say.notBuilt(host, words, end.complaint));
  const path = readStorePath(end.output);
  return path.ok ? ok(path.value) : err(say.noPathPrinted(host, words, path.error));
}

/** Asked only after a build has failed, because a remote builder or an emulator may serve any platform. Null for this machine's own. */
async function buildIfForeign(on: BuildingHost, derivation: string): Promise<Result<string, Failure> | null> {
  const wanted = await platformOf(["nix-store", "--query", "--binding", "system", derivation]);
  const own = await platformOf(["nix-instantiate", "--eval", "--expr", "builtins.currentSystem"]);
  if (wanted === null || own === null || wanted === own) return null;
  on.tell(say.buildsForeign(on.host, own, wanted));
  return buildDerivation(on, derivation);
}

async function platformOf(words: CommandWords): Promise<string | null> {
  const end = await runTool(words, { folder: "/" });
  return end.kind === "done" ? end.output.replaceAll('"', "").trim() : null;
}
