import { join } from "node:path";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { guardedStepsOf, type PlanFile } from "#plan/file/index.js";
import { openNetwork } from "#workspace/index.js";
import { need, saveFiles } from "../builders/saved-fleet.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

/** Texts by path. Null removes a file. */
export type SiteFiles = Readonly<Record<string, string | null>>;

const FLEET = `version: 1
name: site
hosts:
  np: { role: node, os: ubuntu, configuration: [{ netplan: np/etc/netplan }] }
  nd: { role: node, os: debian, configuration: [{ networkd: nd/etc/systemd/network }] }
  nm: { role: node, os: other, configuration: [{ networkmanager: nm/etc/NetworkManager/system-connections }] }
  iu: { role: node, os: debian, configuration: [{ ifupdown: iu/etc/network/interfaces }] }
  nx: { role: node, os: nixos, configuration: [{ nixos: nx/configuration.nix }] }
  rt: { role: router, os: openwrt, configuration: [{ uci: rt/etc/config/network }] }
segments:
  lan: { ports: [${["np", "nd", "nm", "iu", "nx", "rt"].map((host) => `{ host: ${host}, link: eth0 }`)}] }
clusters:
  home: { servers: [np], agents: [nd, nm, iu, nx] }
`;

/** The file of each host: one for each config format. A line can be added at `#+`. */
const FILES = {
  np: [
    "np/etc/netplan/50.yaml",
    "network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [10.0.0.2/24]\n      gateway4: 10.0.0.1\n      #+\n",
  ],
  nd: [
    "nd/etc/systemd/network/10.network",
    "[Match]\nName=eth0\n[Network]\nAddress=10.0.0.3/24\nGateway=10.0.0.1\n#+\n",
  ],
  nm: [
    "nm/etc/NetworkManager/system-connections/eth0.nmconnection",
    "[connection]\nid=eth0\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=10.0.0.4/24,10.0.0.1\n#+\n",
  ],
  iu: [
    "iu/etc/network/interfaces",
    "auto eth0\niface eth0 inet static\n  address 10.0.0.5/24\n  gateway 10.0.0.1\n  #+\n",
  ],
  nx: [
    "nx/configuration.nix",
    `{
  networking.useDHCP = false;
  networking.firewall.enable = false;
  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.6"; prefixLength = 24; } ];
  networking.defaultGateway = "10.0.0.1";
  #+
}
`,
  ],
  rt: [
    "rt/etc/config/network",
    "config interface 'lan'\n\toption device 'eth0'\n\toption proto 'static'\n\tlist ipaddr '10.0.0.1/24'\n\t#+\n",
  ],
} as const;

/** A host's file with one more line, or with `text` in place of `old`. */
export function edited(host: keyof typeof FILES, text: string, old: string | RegExp = "#+"): SiteFiles {
  const [path, now] = FILES[host];
  return { [path]: now.replace(old, text) };
}

/** An edit, or an entry of a change file, which finds the edited files in `next/`. */
export interface SiteChange {
  readonly now?: SiteFiles;
  readonly next?: SiteFiles;
  readonly entry?: string;
}

/** Runs `plan` on five nodes and a router. `--snapshot state` starts from live state. */
export function planSite({ now, next, entry }: SiteChange, options: string): ReturnType<typeof runHere> {
  const under = (name: string, files: SiteFiles = {}) =>
    Object.entries({ ...Object.fromEntries(Object.values(FILES)), ...now, ...files }).flatMap(
      ([path, text]) => (text === null ? [] : [[`${name}/${path}`, text]]),
    );
  const folder = saveFiles({
    ...Object.fromEntries([...under("now"), ...under("next", next)]),
    ...{ "pointsman.yaml": FLEET, "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n` },
  });
  if (options.includes("--snapshot")) {
    const start = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, "now") } as const;
    writeFiles(join(folder, "state"), Object.fromEntries(renderSnapshot(need(openNetwork(start)).snapshot)));
  }
  const target = entry === undefined ? "--to next" : "--change change.yaml";
  return runHere(folder, `plan --fleet pointsman.yaml --from now ${target} ${options}`.trim().split(/ +/));
}

/** The result of `plan`, followed by each guarded host with its tools. `proved guarded` has phases of both kinds. */
export async function verdictOf(change: SiteChange, options = ""): Promise<string> {
  const { stdout, stderr } = await planSite(change, `--json ${options}`);
  if (stdout === "") return stderr;
  const plan: PlanFile = JSON.parse(stdout);
  const steps = guardedStepsOf(plan).map(
    ({ host, activations }) => `${host}:${activations.map(({ tool }) => tool)}`,
  );
  const first = plan.result === "guarded" && plan.phases.length > 0 ? ["proved"] : [];
  return [...first, plan.result, ...steps].join(" ");
}
