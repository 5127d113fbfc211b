import { structuredPatch } from "diff";
import type { ChangedFile } from "#plan/file/index.js";
import { newFileMode } from "#plan/file/index.js";
import { codeBlock } from "../markdown.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import type { NewText } from "./facts.js";
import type { RunbookPage } from "./logins.js";
import { hostOf, unitOf } from "./members.js";
import { block, checkbox, feedLines, hereDocument, quotePath } from "./words.js";

/** Writes a host's new files in full and keeps backups of the old ones. A file whose text is unavailable becomes a checklist item. */
export function writeFiles({ plan, facts, logins }: RunbookPage, host: HostView): readonly string[] {
  const textOf = (file: ChangedFile): NewText =>
    file.after === null ? { kind: "whole", text: "" } : facts.textOf(file);
  const parts = filesOf(plan, host).map((file) => {
    const found = textOf(file);
    if (file.at === null || found.kind === "missing") return toCopy(plan, file, found);
    const at = quotePath(file.at);
    const keep = file.before === null ? [] : [logins.runAsRoot(host, `cp -p ${at} ${keptAt(file.at)}`)];
    if (found.kind === "marked")
      return [...keep.map((line) => block([line])), toEdit(file, found)].join("\n\n");
    if (file.after === null) return block([...keep, logins.runAsRoot(host, `rm ${at}`)]);
    // An existing file keeps its owner and mode.
    const make =
      file.before === null
        ? [logins.runAsRoot(host, `install -m ${newFileMode(file.at).mode} /dev/null ${at}`)]
        : [];
    if (found.kind === "secret") return `${toCopy(plan, file, found)}\n\n${block([...keep, ...make])}`;
    const lines = found.text.replace(/\n$/, "").split("\n");
    return block([...keep, ...make, ...feedLines(logins.feedAsRoot(host, `tee ${at} >/dev/null`), lines)]);
  });
  const isCopied = (file: ChangedFile): boolean =>
    file.at === null || ["missing", "secret"].includes(textOf(file).kind);
  return host.os === "nixos" && !filesOf(plan, host).some(isCopied)
    ? [...parts, checkbox(`Put the config from \`${plan.to}\` in place on \`${host.name}\`.`)]
    : parts;
}

/** Makes the written files take effect for the next cable reconnect and the next boot, without packet loss. */
export function takeFilesOver({ plan, logins }: RunbookPage, host: HostView): readonly string[] {
  const configFormats = new Set(filesOf(plan, host).map(({ dialect }) => dialect));
  if (host.os === "nixos") return [block([NOT_SWITCH, logins.runAsRoot(host, "nixos-rebuild boot")])];
  if (configFormats.has("uci")) return [block([logins.runAsRoot(host, "ubus call network reload")])];
  if (configFormats.has("ifupdown") && host.os === "proxmox")
    return [block([NOT_IFRELOAD, logins.runAsRoot(host, "ifquery --check -a")])];
  if (configFormats.has("networkmanager")) return [block(hereDocument(logins.rootShell(host), REAPPLY))];
  if (!configFormats.has("netplan") && !configFormats.has("networkd")) return [];
  const generate = configFormats.has("netplan") ? ["netplan generate", ...IF_PROFILES] : [];
  return [block(hereDocument(logins.rootShell(host), [...generate, ...READ_AGAIN]))];
}

/** Restores the previous files. */
export function restoreFiles({ plan, logins }: RunbookPage, host: HostView): readonly string[] {
  const commands = filesOf(plan, host).flatMap(({ at, before }) => {
    if (at === null) return [];
    return [
      logins.runAsRoot(
        host,
        before === null ? `rm -f ${quotePath(at)}` : `cp -p ${keptAt(at)} ${quotePath(at)}`,
      ),
    ];
  });
  const modules =
    host.os === "nixos"
      ? [checkbox(`Put the config from \`${plan.from}\` back in place on \`${host.name}\`.`)]
      : [];
  return [...(commands.length === 0 ? [] : [block(commands)]), ...modules];
}

/** Gives the NixOS nodes that restart in a phase the flags in their modules, without activating the network in those. */
export function loadUnits({ plan, logins }: RunbookPage, { steps }: PhaseView): readonly string[] {
  return steps
    .filter(({ system, hasLastRestart }) => system === "unit" && hasLastRestart)
    .map((step) => {
      const host = hostOf(plan, step.host);
      const unit = `${unitOf(plan, host)}.service`;
      return block(
        hereDocument(logins.rootShell(host), [
          'cd "$(mktemp -d)"',
          "nixos-rebuild build",
          "# This copy applies until the next boot. Remove it if you run nixos-rebuild switch before then.",
          `install -D -m 0644 result/etc/systemd/system/${unit} /run/systemd/system.control/${unit}`,
          "systemctl daemon-reload",
        ]),
      );
    });
}

const NOT_SWITCH = "# Use boot, not switch: the new network is already active, and nothing should restart";
const NOT_IFRELOAD = "# Do not run ifreload: it removes guest ports from their bridge if no file lists them";

/** Flag 1, which `nmcli device reapply` lacks, leaves alone what others have added; NetworkManager 1.42 and later know it. */
const REAPPLY: readonly string[] = [
  "nmcli connection reload",
  "for link in $(LC_ALL=C nmcli -t -f STATE,DEVICE device | sed -n 's/^connected://p'); do",
  '  device=$(nmcli -g GENERAL.DBUS-PATH device show "$link")',
  `  busctl call org.freedesktop.NetworkManager "$device" org.freedesktop.NetworkManager.Device Reapply 'a{sa{sv}}tu' 0 0 1`,
  "done",
];

/** netplan may write for either daemon, or for both. */
const IF_PROFILES: readonly string[] = [
  "if ls /run/NetworkManager/system-connections/netplan-* >/dev/null 2>&1; then",
  ...REAPPLY.map((line) => `  ${line}`),
  "  systemctl is-active -q systemd-networkd || exit 0",
  "fi",
];

/**
 * networkd reads its files at start-up and takes over the existing state. With this setting it preserves what others have added, until
 * the next boot (systemd.network(5)). `networkctl reload` would briefly remove the host's own addresses, and `yes` would make a lease
 * permanent.
 */
const READ_AGAIN: readonly string[] = [
  "umask 022",
  "for file in /etc/systemd/network/*.network /run/systemd/network/*.network; do",
  '  [ -e "$file" ] || continue',
  '  keep="/run/systemd/network/$(basename "$file").d"',
  '  mkdir -p "$keep"',
  "  what=yes",
  `  ! grep -qE '^DHCP *= *(yes|true|ipv4)' "$file" || what=static`,
  `  printf '[Network]\\nKeepConfiguration=%s\\n' "$what" > "$keep/zz-pointsman.conf"`,
  "done",
  "if ip -4 addr show dynamic | grep -q inet; then",
  "  mkdir -p /run/systemd/networkd.conf.d",
  "  printf '[Network]\\nManageForeignRoutes=no\\nManageForeignRoutingPolicyRules=no\\n' > /run/systemd/networkd.conf.d/zz-pointsman.conf",
  "fi",
  "systemctl restart systemd-networkd",
];

function filesOf({ files = [] }: PlanView, { name }: HostView): readonly ChangedFile[] {
  return files.filter(({ host }) => host === name);
}

/** Outside the platforms' config directories, where the backup would be loaded. */
function keptAt(at: string): string {
  return quotePath(`/root/before${at.replaceAll("/", "-")}`);
}

/** The changed lines, for editing on the host. Writing the whole text would replace its secrets with placeholders. */
function toEdit(
  { host, at }: ChangedFile,
  { mark, before, text }: Extract<NewText, { kind: "marked" }>,
): string {
  const lines = structuredPatch("", "", before, text, "", "", { context: 1 }).hunks.flatMap((hunk) => [
    `@@ line ${hunk.oldStart}`,
    ...hunk.lines,
  ]);
  return [
    checkbox(`Edit \`${at}\` on \`${host}\` as follows. \`${mark}\` hides a secret: keep its current value.`),
    "",
    ...codeBlock(lines, "diff")
      .split("\n")
      .map((line) => `  ${line}`),
  ].join("\n");
}

function toCopy({ to }: PlanView, { host, path, at }: ChangedFile, text: NewText): string {
  const secrets = text.kind === "marked" ? ` \`${text.mark}\` hides a secret: keep its current value.` : "";
  const first = text.kind === "secret" && at !== null ? BY_HAND : "";
  return checkbox(
    `Copy \`${path}\` from \`${to}\` to \`${host}\`${at === null ? "" : `, as \`${at}\``}. Keep a backup of the old file.${secrets}${first}`,
  );
}

const BY_HAND =
  " The file is not shown, because its secrets may differ from those on the host. Run this first:";
