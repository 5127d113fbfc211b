import type { Activation } from "#model/index.js";
import { shellCommand } from "#model/text/index.js";

/** The texts of the scripts in host/activation, by file name. */
export type ActivationScripts = ReadonlyMap<string, string>;

/** A line that runs one of those scripts. The activation's `save` must run it too, so that it is installed. */
export function runScript(
  name: "ifupdown" | "nftables" | "firewalld" | "ufw",
  ...words: readonly string[]
): string {
  return `sh "$SAVED/${name}.sh" ${shellCommand(words)}`;
}

/** Makes `save` install the scripts that it runs. They stay in `$SAVED`, so an undo months later uses the same text. */
export function withScripts(activation: Activation, scripts: ActivationScripts): Activation {
  const { save } = activation;
  if (save === undefined) return activation;
  const installs = [...scripts]
    .filter(([name]) => save.includes(`sh "$SAVED/${name}" `))
    .map(([name, text]) => `cat >"$SAVED/${name}" <<'END_OF_SCRIPT' || exit\n${text}END_OF_SCRIPT\n`);
  return { ...activation, save: installs.join("") + save };
}
