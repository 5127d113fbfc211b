import { listChangedInputs } from "#formats/nixos/index.js";
import { few, fewHosts } from "#model/text/index.js";
import { type Caveat, findChangedFiles } from "#plan/file/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";

/** Names the inputs of a flake that are updated along with a change. They may change any program of its hosts, and nothing proves that. */
export function findInputCaveats(ends: OpenedChange): readonly Caveat[] {
  const { before, after } = ends;
  if (
    !after.fleet?.hosts.some(({ configuration }) => configuration.some(({ dialect }) => dialect === "nixos"))
  )
    return [];
  const locks = findChangedFiles(ends).filter(({ path }) => /(?:^|\/)flake\.lock$/.test(path));
  const inputs = [...new Set(locks.map(({ path }) => path))].flatMap((path) =>
    listChangedInputs(before.tree?.read(path) ?? null, after.tree?.read(path) ?? null),
  );
  if (inputs.length === 0) return [];
  const names = [...new Set(inputs.map(({ name }) => `\`${name}\``))];
  const updates = new Set(inputs.map(({ name, from, to }) => `\`${name}\` from ${from} to ${to}`));
  const hosts = fewHosts([...new Set(locks.map(({ host }) => host))]);
  const message = `\`flake.lock\` changes ${few([...updates])}, so the new system of ${hosts} may have other programs. Deploy the update on its own first. \`apply\` stops at another k3s, kernel or systemd.`;
  return [{ kind: "request", message, notCovered: `the update of ${few(names)}` }];
}
