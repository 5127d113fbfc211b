import { join } from "node:path";
import { openNetwork, type PlanResult, planChange } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { ok, type Result } from "#model/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive, edit, loadSnapshot } from "#workspace/index.js";
import { planOpened } from "../../src/commands/plan/plan.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { acceptingLostUses } from "./accept-all.js";
import { completeSnapshot } from "./complete-snapshot.js";
import { type Files, withFiles } from "./plan-files.js";

/** One host in each format: its entry in the fleet file, the file below that, and the text. `N` stands for its number. */
const TEXTS = {
  netplan: [
    "etc/netplan",
    "/50.yaml",
    "network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [10.0.0.N/24]\n      routes:\n        - { to: default, via: 10.0.0.1 }\n        - { to: 10.50.0.0/16, via: 10.0.0.2 }\n",
  ],
  networkd: [
    "etc/systemd/network",
    "/eth0.network",
    "[Match]\nName=eth0\n\n[Network]\nAddress=10.0.0.N/24\nGateway=10.0.0.1\n\n[Route]\nDestination=10.50.0.0/16\nGateway=10.0.0.2\n",
  ],
  ifupdown: [
    "etc/network/interfaces",
    "",
    "auto eth0\niface eth0 inet static\n  address 10.0.0.N/24\n  gateway 10.0.0.1\n  up ip route add 10.50.0.0/16 via 10.0.0.2 dev eth0\n",
  ],
  networkmanager: [
    "etc/NetworkManager/system-connections",
    "/eth0.nmconnection",
    "[connection]\nid=eth0\ntype=ethernet\ninterface-name=eth0\n\n[ipv4]\nmethod=manual\naddress1=10.0.0.N/24\ngateway=10.0.0.1\nroute1=10.50.0.0/16,10.0.0.2\n",
  ],
  nixos: [
    "host.nix",
    "",
    '{\n  networking.useDHCP = false;\n  networking.firewall.enable = false;\n  networking.defaultGateway = "10.0.0.1";\n  networking.interfaces.eth0.ipv4.addresses = [{ address = "10.0.0.N"; prefixLength = 24; }];\n  networking.interfaces.eth0.ipv4.routes = [{ address = "10.50.0.0"; prefixLength = 16; via = "10.0.0.2"; }];\n}\n',
  ],
  uci: [
    "etc/config/network",
    "",
    "config interface 'lan'\n\toption device 'eth0'\n\toption proto 'static'\n\toption ipaddr '10.0.0.N/24'\n\toption gateway '10.0.0.1'\n\nconfig route\n\toption interface 'lan'\n\toption target '10.50.0.0/16'\n\toption gateway '10.0.0.2'\n",
  ],
} as const;

/** The formats in which the site exists. */
export const SITE_FORMATS = Object.keys(TEXTS) as (keyof typeof TEXTS)[];

/** A change to the hosts `a` and `b`, which share a LAN with a gateway and a VPN router. */
export interface SiteChange {
  readonly format?: keyof typeof TEXTS;
  /** The entries of the change file. */
  readonly entries: readonly string[];
  /** More files in the config directory. */
  readonly files?: Files;
  /** Files that only the diff replaces. */
  readonly rewritten?: Files;
  /** If given, the plan starts from a snapshot with these extra files. */
  readonly state?: Files | undefined;
  readonly hasCluster?: boolean;
  readonly guarded?: boolean;
  readonly accepted?: readonly string[];
}

/** The plan for the change file; null if an edit is refused. */
export function planAsChange(change: SiteChange): PlanResult | null {
  return inSite(change, (folder) => {
    const fleet = sourceOf(folder, "now");
    const from = change.state ? ({ kind: "live", directory: join(folder, "state"), fleet } as const) : fleet;
    const planWith = (accepted: readonly string[]) =>
      orThrow(planChange({ from, change: join(folder, "change.yaml"), ...choicesOf(change, accepted) })).plan;
    return acceptingLostUses(planWith);
  });
}

/** The plan for a directory with the edits of the change file; null if they cannot be written, or do not fit the hosts. */
export function planAsDiff(change: SiteChange): PlanResult | null {
  return inSite(change, (folder) => {
    const state = join(folder, "state");
    const live = change.state && { live: orThrow(loadSnapshot(state)).snapshot };
    const edits = edit({
      from: sourceOf(folder, "now"),
      change: join(folder, "change.yaml"),
      isPlanned: true,
      ...live,
    });
    if (!edits.ok || edits.value.after === null) return null;
    writeFiles(join(folder, "new"), {
      ...change.files,
      ...Object.fromEntries(edits.value.tree),
      ...change.rewritten,
    });
    const files = changeBetween(
      orThrow(openNetwork(sourceOf(folder, "now"))),
      orThrow(openNetwork(sourceOf(folder, "new"))),
    );
    const ends = live ? changeLive(state, files) : ok(files);
    if (!ends.ok) return null;
    return acceptingLostUses((accepted) =>
      orThrow(planOpened(ends.value, { nix: "never", ...choicesOf(change, accepted) })),
    );
  });
}

function inSite<T>(change: SiteChange, work: (folder: string) => T): T {
  const [entry, file, text] = TEXTS[change.format ?? "netplan"];
  const entries = change.entries.map((each) => `  - { ${each} }\n`).join("");
  return withFiles(
    { "pointsman.yaml": fleetOf(change), "change.yaml": `version: 1\nchanges:\n${entries}` },
    (folder) => {
      writeFiles(join(folder, "now"), {
        [`a/${entry}${file}`]: text.replace(".N", ".11"),
        [`b/${entry}${file}`]: text.replace(".N", ".12"),
        ...change.files,
      });
      if (change.state !== undefined) {
        const { snapshot } = orThrow(openNetwork(sourceOf(folder, "now")));
        writeFiles(join(folder, "state"), {
          ...Object.fromEntries(renderSnapshot(snapshot)),
          ...change.state,
        });
        completeSnapshot(join(folder, "state"));
      }
      return work(folder);
    },
  );
}

function fleetOf({ format = "netplan", files = {}, hasCluster }: SiteChange): string {
  const rules = "a/etc/nftables.conf" in files ? ", { netfilter: a/etc/nftables.conf }" : "";
  const os = format === "uci" ? "os: openwrt, " : "";
  const entry = (id: string): string => `{ ${format}: ${id}/${TEXTS[format][0]} }`;
  return `version: 1
name: site
hosts:
  a: { ${os}configuration: [${entry("a")}${rules}] }
  b: { ${os}configuration: [${entry("b")}] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], dmz: [10.0.1.1/24], wan: [] }, routes: { default: wan } } }
  vpn: { role: router, device: { links: { lan: [10.0.0.2/24], wan: [] }, routes: { 10.50.0.0/16: wan } } }
segments:
  lan:
    ports: [{ host: a, link: eth0 }, { host: a, link: eth1 }, { host: b, link: eth0 }, { host: b, link: eth1 }, { host: gw, link: lan }, { host: vpn, link: lan }]
${hasCluster ? "clusters: { k: { backend: vxlan, podCidr: 10.42.0.0/16, servers: [a], agents: [b] } }" : ""}
`;
}

function sourceOf(folder: string, tree: string) {
  return {
    kind: "fleet",
    file: join(folder, "pointsman.yaml"),
    tree: join(folder, tree),
    nix: "never",
  } as const;
}

function choicesOf({ guarded = false, accepted = [] }: SiteChange, more: readonly string[]) {
  return { guarded, accepted: [...accepted, ...more], version: "0" };
}

function orThrow<T>(result: Result<T, { readonly message: string }>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}
