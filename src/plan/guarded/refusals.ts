import { UFW_PATHS } from "#formats/ufw/index.js";
import {
  type Activation,
  effectOfPath,
  type FleetHost,
  type HostId,
  hasNoLogin,
  isFromUtf16,
  isPlainPath,
  isWrittenFormat,
  type RequestedFile,
} from "#model/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { type ChangedLine, findBootRace, findChangedSettings } from "#plan/review/index.js";
import { hasTool } from "./choose-activations.js";

/** The size of the largest file. A plan holds its diff for each host, and the host program reads it in `sh`. */
export const MAX_GUARDED_BYTES = 256 * 1024;

/** Why something cannot be guarded, and what to do instead. */
export interface Obstacle {
  readonly message: string;
  readonly hint: string;
}

/** Why a host cannot run a guarded step, or null. */
export function refuseHost(host: FleetHost): Obstacle | null {
  if (!hasNoLogin(host)) return null;
  return {
    message: `\`${host.id}\` is a device without a login, so it cannot run a rollback timer.`,
    hint: "Leave it out of this change, and configure it manually.",
  };
}

/** Why a guarded step cannot write or remove this file, or null. */
export function refuseFile(host: FleetHost, file: RequestedFile): Obstacle | null {
  const { at, text, path, hasCommand = false } = file;
  const found = refusePlace(host, at) ?? (text === null ? refuseRemoval(at) : refuseText(path, text));
  if (found !== null || hasCommand || hasTool(host, at)) return found;
  const effect = effectOfPath(at);
  const when =
    effect.kind === "boot" ? `: ${effect.reader} reads it at the next boot, which no test covers` : "";
  return {
    message: `No known tool activates \`${at}\`${when}.`,
    hint: "It needs `activate: COMMAND` in its entry under `files` in a change file. If nothing has to run, write `activate: true`.",
  };
}

/** A missing copy of one of ufw's files stands for the package's version, so no plan may take it for a wish to delete the file. */
function refuseRemoval(at: string): Obstacle | null {
  if (!UFW_PATHS.includes(at)) return null;
  return {
    message: `ufw does not start without \`${at}\`.`,
    hint: "Keep the copy, and give it the text that the host should have.",
  };
}

/** NixOS generates /etc, except for what these programs keep there themselves. */
const MUTABLE_ON_NIXOS = /^\/etc\/(?:rancher|kubernetes|cni|wireguard|NetworkManager\/system-connections)\//;

function refusePlace({ os }: FleetHost, at: string): Obstacle | null {
  if (!at.startsWith("/"))
    return {
      message: `The place of \`${at}\` on its host is unknown.`,
      hint: "Add `at` to its entry in the fleet file.",
    };
  if (!isPlainPath(at))
    return { message: `The path \`${at}\` has special characters.`, hint: "Rename the file." };
  const ofCluster = refuseClusterWide(at);
  if (ofCluster !== null) return ofCluster;
  if (/^\/(?:proc|sys|dev)(?:\/|$)/.test(at))
    return {
      message: `\`${at}\` is not a file on disk.`,
      hint: "For a sysctl, write a file in /etc/sysctl.d.",
    };
  if (os === "nixos" && /^\/(?:etc|nix)\//.test(at) && !MUTABLE_ON_NIXOS.test(at))
    return {
      message: `On NixOS, \`${at}\` belongs to the Nix store.`,
      hint: "Edit the host's modules instead, and plan that with `--guarded`.",
    };
  return null;
}

function refuseText(path: string, text: string): Obstacle | null {
  if (new TextEncoder().encode(text).length > MAX_GUARDED_BYTES)
    return {
      message: `\`${path}\` is larger than the limit of ${MAX_GUARDED_BYTES / 1024} KiB.`,
      hint: "Split it.",
    };
  if (isFromUtf16(text) || /[\0\ufffd]/.test(text))
    return {
      message: `\`${path}\` is not UTF-8 text.`,
      hint: "Save it as UTF-8. Binary files cannot be copied.",
    };
  // YAML allows both. Most other tools take them for part of a name or value.
  if (/^\ufeff|\r\n/.test(text) && !/\.ya?ml$/.test(path))
    return {
      message: `\`${path}\` has ${text.includes("\r\n") ? "Windows line endings (CRLF)" : "a byte-order mark"}.`,
      hint: "Save it as plain UTF-8 with LF line endings.",
    };
  return null;
}

/** Names a change that is not proved and is in a file that `apply` never writes; otherwise null. */
export function refuseUnwritten(
  lines: readonly ChangedLine[],
  ruleFiles: readonly string[],
): Obstacle | null {
  const files = [...lines.map(({ file }) => file), ...ruleFiles];
  const ofProxmox = files.find((file) => /\.fw(?: |$)/.test(file));
  if (ofProxmox !== undefined) return refuseClusterWide("/etc/pve/firewall", ofProxmox);
  const manual =
    lines.find(({ dialect }) => !isWrittenFormat(dialect))?.file ??
    ruleFiles.find((file) => /\.rsc(?: |$)/.test(file));
  if (manual === undefined) return null;
  return {
    message: `\`pointsman apply\` does not write \`${manual}\`.`,
    hint: "Deploy that file separately.",
  };
}

function refuseClusterWide(at: string, name = at): Obstacle | null {
  const effect = effectOfPath(at);
  if (effect.kind !== "cluster") return null;
  return { message: `\`${name}\` is cluster-wide: ${effect.why}.`, hint: effect.instead };
}

/** The gates would test one order, and the next boot may take the other. */
export function refuseBootRace({ before, after }: NetworkEnds): Obstacle | null {
  if (findBootRace(before, after) === null) return null;
  return {
    message: "Two routes or rules compete at boot, and a test would see only one of them win.",
    hint: "",
  };
}

/** A proved restart of a node needs its new settings, but a guarded step would write them later. */
export function refuseEarlyRestart(
  host: HostId,
  activations: readonly Activation[],
  { before, after }: NetworkEnds,
): Obstacle | null {
  if (!activations.some(({ tool }) => tool === "k3s" || tool === "nixos")) return null;
  const needed = findChangedSettings(before, after).find(
    (each) => each.host === host && (each.isModelled || each.followsHosts),
  );
  if (needed === undefined) return null;
  return {
    message: `\`${host}\` restarts in a proved phase for \`${needed.name}\`, and its files also have changes that are not proved.`,
    hint: "Split the change in two.",
  };
}
