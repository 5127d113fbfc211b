import { baseName } from "#formats/reading/index.js";
import type { HostFacts, Issue, Source } from "#model/index.js";
import { MODULES_PATH } from "./foreign-modules.js";
import { say } from "./messages.js";
import { type UnknownValue, unknown, type Value } from "./value.js";

/** The issue for an import that cannot be read. `path` is its path, if it is written as one. */
export function reportImport(source: Source, value: UnknownValue, path: string | null = null): Issue {
  const input = inputOf(value);
  if (input !== undefined) return { ...say.unreadInput(source, input), unread: input };
  if (path === null) return ofItsFile(say.missingImport(source, `here: ${value.reason}`));
  const name = path.startsWith(`${MODULES_PATH}/`) ? path.slice(1) : path;
  return { ...say.missingImport(source, `\`${name}\`: ${value.reason}`), unread: name };
}

/** For a path like `"${input}/module.nix"`, the module there. Any other value stays. */
export function moduleAt(value: Value): Value {
  if (value.kind !== "string") return value;
  const [hole] = value.holes;
  if (hole === undefined) return value;
  if (hole.at > 0 || value.holes.length > 1) return unknown(hole.unknown.reason);
  // The sources that npins and niv fetch have no name here.
  const { origin = [`...${value.text}`] } = hole.unknown;
  const project = origin.findLast((name) => name !== "outPath") ?? "";
  const input = project === "nixpkgs" ? project + value.text : (hole.unknown.input ?? project);
  return { ...unknown(hole.unknown.reason), origin: [FILE_OF_INPUT, "nixosModules"], input };
}

const FILE_OF_INPUT = "(file)";

/** Only an input's own modules count. Its functions and values may choose any module of the repository. */
function inputOf({ origin = [], input }: UnknownValue): string | undefined {
  const at = origin.findIndex((name) => /^nixosModules?$|^modules$/.test(name));
  const project = origin.slice(0, Math.max(at, 0)).filter((name) => name !== "outputs");
  if (project.length === 0 || origin.includes("lib") || /^(?:self|flake)$/.test(project.at(-1) ?? ""))
    return undefined;
  return input ?? project.at(-1);
}

/** Lets the fleet file name the module that has this unread part. A flake or hive holds the whole system, so it cannot be named. */
export function ofItsFile(issue: Issue): Issue {
  const file = issue.source?.file ?? "";
  return ["", "flake.nix", "hive.nix"].includes(baseName(file)) ? issue : { ...issue, unread: file };
}

/** Whether the fleet file says that what this issue left unread has no network settings. A directory covers its files. */
export function isDeclaredHarmless({ unread }: Issue, host: HostFacts | undefined): boolean {
  return (
    unread !== undefined &&
    (host?.noNetworkSettings ?? []).some((written) => {
      const name = written.replace(/^\.\//, "");
      return name.endsWith("/") ? `${unread}/`.startsWith(name) : unread === name;
    })
  );
}
