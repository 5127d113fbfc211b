import type { Activation } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import { type ActivatedFile, changesMatches, writtenPaths } from "./activated-file.js";
import { withoutNewWarnings } from "./logged-warnings.js";
import { inTurn, needs, needsOthersAccepted, needsRunning, unlessRejected } from "./shell-lines.js";
import { findChangedLinks, findMovedLinks } from "./virtual-links.js";

const NETWORKD = "systemd-networkd";
const RELOAD = "networkctl reload";
const RESTART = `systemctl restart ${NETWORKD}`;

/** Keys that udev, wpa_supplicant or Open vSwitch put into effect, or that choose the daemon. */
const BEYOND_NETWORKD =
  /\b(set-name|wakeonlan|[\w-]+-offload|virtual-function-count):.*|\bNetworkManager\b|\b(wifis|auth|openvswitch):[\s\S]*/g;

/** `netplan apply` restarts far more than a reload of networkd, so it runs only where a reload is not enough. */
export function netplan(files: readonly ActivatedFile[]): Activation {
  const links = findChangedLinks(files);
  const isApplied = files.some((file) => changesMatches(file, BEYOND_NETWORKD));
  const ofNetworkd = links.needsRestart ? "netplan-restart" : "netplan-reload";
  const reload = isApplied
    ? inTurn("netplan apply", links.needsRestart ? `systemctl try-restart ${NETWORKD}` : "")
    : `if netplan get | grep -q NetworkManager; then netplan apply; else ${links.needsRestart ? RESTART : RELOAD}; fi`;
  return {
    tool: "netplan",
    variant: isApplied ? "netplan-apply" : ofNetworkd,
    ...(links.removed.length > 0 && { deletesLinks: true }),
    save: inTurn(
      needs("netplan"),
      needsOthersAccepted("netplan get", files),
      `{ grep -rqs NetworkManager /etc/netplan /lib/netplan /run/netplan || ${needsRunning(NETWORKD)}; }`,
    ),
    activate: inTurn("netplan generate", ...links.removed.map(deleteUnlessStated), reload),
    undo: unlessRejected(inTurn("netplan generate", reload)),
  };
}

/** A reload rereads only `.network` files and new `.netdev` files (networkctl(1)). */
export function networkd(files: readonly ActivatedFile[]): Activation {
  const links = findChangedLinks(files);
  const moved = findMovedLinks(files);
  const deleteAll = (names: readonly string[]): readonly string[] =>
    names.map((name) => `{ ${deleteLink(name)}; }`);
  const line =
    moved.length === 0 && files.every(({ at }) => /\.network($|\.d\/)/.test(at)) ? RELOAD : RESTART;
  const activation: Activation = {
    tool: "networkd",
    variant: line === RELOAD ? "networkd-reload" : "networkd-restart",
    ...(links.removed.length + moved.length > 0 && { deletesLinks: true }),
    save: needsRunning(NETWORKD),
    activate: inTurn(...deleteAll([...links.removed, ...moved]), line),
    undo: inTurn(...deleteAll(moved), line),
  };
  return withoutNewWarnings(activation, { unit: NETWORKD, files });
}

/** netplan merges its files, so one that does not change may still define the interface. */
function deleteUnlessStated(name: string): string {
  return `{ netplan get | grep -qF ${shellQuote(` ${name}:`)} || ${deleteLink(name)}; }`;
}

function deleteLink(name: string): string {
  return `ip link del dev ${shellQuote(name)} || :`;
}

/** NetworkManager's own settings. */
export const NETWORKMANAGER_SETTINGS: Activation = {
  tool: "networkmanager",
  variant: "nm-settings",
  save: needsRunning("NetworkManager"),
  activate: "NetworkManager --print-config >/dev/null && systemctl reload NetworkManager",
  undo: "systemctl reload NetworkManager",
};

/** NetworkManager's profiles. A reload takes down those whose file is gone, and touches no other device. */
export function profiles(files: readonly ActivatedFile[]): Activation {
  const reload = "nmcli connection reload";
  const forEach = (paths: readonly string[], command: string): string =>
    paths.length === 0 ? "" : `for f in ${paths.map(shellQuote).join(" ")}; do ${command} || exit; done`;
  const wasActive = 'grep -qxF "$f" "$SAVED/active"';
  // `up` takes the interface down first, so it is only for what cannot be reapplied.
  const apply =
    'nmcli device reapply "$(nmcli -g GENERAL.DEVICES connection show filename "$f")" || nmcli connection up filename "$f"';
  const isIdle = `! ${wasActive} && grep -q ^autoconnect=false "$f"`;
  const old = files.filter(({ before }) => before !== null).map(({ at }) => at);
  const activation: Activation = {
    tool: "networkmanager",
    variant: "nm-profiles",
    save: 'nmcli -e no -g FILENAME connection show --active >"$SAVED/active"',
    activate: inTurn(reload, forEach(writtenPaths(files), `${isIdle} || ${apply}`)),
    undo: inTurn(
      reload,
      forEach(old, `if ${wasActive}; then ${apply}; else nmcli connection down filename "$f" || :; fi`),
    ),
  };
  return withoutNewWarnings(activation, { unit: "NetworkManager", files, text: "ignoring invalid" });
}
