import { rmSync } from "node:fs";
import { join } from "node:path";
import { downloadPackages } from "./download-packages.js";
import { SUITE } from "./recipe.js";
import { runLogged } from "./run-logged.js";

/** What takes the place of ifupdown2: Debian's own ifupdown, with the DHCP client that the release installs. */
export const IFUPDOWN_RECIPE = {
  packages: ["ifupdown", "ifenslave", SUITE === "bookworm" ? "isc-dhcp-client" : "dhcpcd-base"],
  /** dpkg replaces the files in /usr rather than writing to them, so both roots can share the rest. */
  copy: `mkdir "$2"
for part in "$1"/*; do
  case $part in */usr) cp -al "$part" "$2" || cp -a "$part" "$2" ;; *) cp -a "$part" "$2" ;; esac
done`,
  /** Each host's files enable networking.service if it needs it. */
  install: `dpkg --purge ifupdown2
dpkg --path-exclude='/usr/share/doc/*' --path-exclude='/usr/share/man/*' --install /packages/*.deb
systemctl disable networking.service`,
} as const;

/** The ordered steps that build the root with classic ifupdown from a copy of the Debian root. The two packages conflict. */
export function ifupdownSteps(
  { debian, root }: Readonly<Record<"debian" | "root", string>>,
  mirror: string,
  log: string,
): Record<string, () => unknown> {
  const { packages, copy, install } = IFUPDOWN_RECIPE;
  const work = join(root, "packages");
  return {
    copy: () => runLogged(["sh", "-ec", copy, "sh", debian, root], log),
    apt: () => downloadPackages(work, { mirror, suites: [SUITE], packages }, log),
    // The packages' scripts must not see this machine's network.
    dpkg: () => runLogged(["unshare", "--net", "chroot", root, "sh", "-ec", install], log),
    "clean up": () => rmSync(work, { recursive: true }),
  };
}
