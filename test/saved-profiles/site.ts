import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { LabFile } from "#hosts/lab/index.js";
import { PROFILE_FILE, WIRED_PROFILE, withNicAsId } from "../builders/netplan-profiles.js";
import { writeFiles } from "../cli/snapshot-files.js";
import type { SiteDesign } from "../everyday/site.js";

/** `pc` is like an Ubuntu desktop, the others like Raspberry Pi OS 13. `zero` has no second NIC. */
export const HOSTS = ["pc", "pi", "zero"];

const profile = (number: number): string => WIRED_PROFILE.replaceAll("10.0.0.5", `10.0.0.${number}`);

/** The form that Raspberry Pi's images have. For the sake of its IPv6 address, NetworkManager is restarted instead of reloaded. */
const OF_IMAGE = withNicAsId(profile(13), "eth0").replace('- "10.0.0.13/24"', '$&\n      - "fd00::13/64"');

const ports = (text: string): string =>
  `{ ports: [${text.replaceAll(/(\w+):(\w+)/g, "{ host: $1, link: $2 }")}] }`;

const FILES = {
  "lab.yaml": `version: 1
name: saved
operator: desk
hosts:
${HOSTS.map((host) => `  ${host}: { os: debian, configuration: [{ netplan: ${host} }] }`).join("\n")}
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], desks: [10.9.0.1/24] } } }
segments:
  lan: ${ports("gw:lan, pc:eth0, pi:eth0, zero:eth0")}
  spare: ${ports("pc:eth1, pi:eth1")}
  desks: ${ports("gw:desks, desk:eth0")}
`,
  [`pc/${PROFILE_FILE}`]: profile(11),
  [`pi/${PROFILE_FILE}`]: profile(12),
  [`zero/${PROFILE_FILE}`]: OF_IMAGE,
  "desk/interfaces": "auto eth0\niface eth0 inet static\n  address 10.9.0.90/24\n  gateway 10.9.0.1\n",
};

const SAVE = "/usr/local/bin/save-profiles";
const DROP_INS = "/usr/lib/systemd/system/NetworkManager.service.d";

const WITH_LIBNETPLAN: readonly LabFile[] = [
  { path: SAVE, mode: 0o755, text: readFileSync(join(import.meta.dirname, "save-profiles.py"), "utf8") },
  // systemd does this on a real machine, but not in a container.
  {
    path: `${DROP_INS}/mounts.conf`,
    mode: 0o644,
    text: "[Service]\nExecStartPre=+/bin/mount --make-rshared /\n",
  },
];

/** Both see the files as NetworkManager does, which has a mount namespace of its own. */
const SAVING_BY_ITSELF: readonly LabFile[] = [
  { path: `${DROP_INS}/save.conf`, mode: 0o644, text: `[Service]\nExecStartPre=${SAVE} --anew\n` },
  {
    path: "/usr/local/bin/nmcli",
    mode: 0o755,
    text: `#!/bin/sh -e
[ "$*" != 'connection reload' ] || nsenter -m -t "$(systemctl show -P MainPID NetworkManager)" ${SAVE} --anew
exec /usr/bin/nmcli "$@"
`,
  },
];

/** The site of this directory's README. */
export const SAVED: SiteDesign = {
  name: "saved",
  source: (tree) => {
    writeFiles(tree, FILES);
    return { file: join(tree, "lab.yaml"), tree };
  },
  filesOf: (host) => [...WITH_LIBNETPLAN, ...(host === "pc" ? [] : SAVING_BY_ITSELF)],
  units: {},
  discover: (site) => site.sh(`pointsman init ${HOSTS.join(" ")} --ssh-config "$SSH_CONFIG"`),
};
