import { baseName } from "#formats/reading/index.js";
import type { HostFacts, Issue, Source } from "#model/index.js";
import { child, type NixFact, readBoolean, withoutReports } from "./fact.js";
import { MODULES_PATH } from "./foreign-modules.js";
import { say } from "./messages.js";
import { type UnknownValue, unknown, type Value } from "./value.js";

/** The issue for an import that cannot be read. `path` is its path, if it is written as one. */
export function reportImport(source: Source, value: UnknownValue, path: string | null = null): Issue {
  const origin = value.origin?.slice(-3).join(".");
  const guest = PROXMOX_GUESTS.find(({ format }) => origin === `nixos-generators.nixosModules.${format}`);
  const input = guest?.module ?? inputOf(value);
  if (input !== undefined) return { ...say.unreadInput(source, input), unread: input };
  if (path === null) return ofItsFile(say.missingImport(source, `here: ${value.reason}`));
  const name = path.startsWith(`${MODULES_PATH}/`) ? path.slice(1) : path;
  return { ...say.missingImport(source, `\`${name}\`: ${value.reason}`), unread: name };
}

/** Modules of nixpkgs that leave the network to Proxmox VE, unless an option has this value. nixos-generators has a format for each. */
const PROXMOX_GUESTS = [
  { file: "proxmox-image", format: "proxmox", option: "proxmox.cloudInit.enable", value: false },
  { file: "proxmox-lxc", format: "proxmox-lxc", option: "proxmoxLXC.manageNetwork", value: true },
].map((guest) => ({ ...guest, module: `${MODULES_PATH.slice(1)}/virtualisation/${guest.file}.nix` }));

/** Drops the issue for such a module if it sets no network. Otherwise the issue says so, and does not offer `noNetworkSettings`. */
export function settleProxmoxGuest(issue: Issue, root: NixFact): readonly Issue[] {
  const guest = PROXMOX_GUESTS.find(({ module }) => module === issue.unread?.replace(/^<(.*)>$/, "$1"));
  if (guest === undefined) return [issue];
  const { file, option, value } = guest;
  if (readBoolean(child(withoutReports(root), ...option.split("."))) === value) return [];
  return [
    {
      ...issue,
      ...say.proxmoxGuest(issue.source ?? root.source, file, `${option} = ${value}`),
      setsNetwork: true,
    },
  ];
}

/** A host whose system was not found stays unknown whatever is declared, listed or renamed, so the issues that ask for that are dropped. */
export function withoutFutileIssues(issues: readonly Issue[]): readonly Issue[] {
  if (!issues.some(({ code }) => code === "nixos/host-not-found")) return issues;
  return issues.filter(
    ({ code, unread }) =>
      unread === undefined && code !== "nixos/not-a-module" && code !== "nixos/unknown-option",
  );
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
