import { join } from "node:path";
import { openNetwork } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { need } from "./saved-fleet.js";

const NODES = { s1: 11, s2: 12, s3: 13, a1: 21, a2: 22 };

/** The networkd file of a node of that site. */
export function nodeFile(host: number, more = ""): string {
  return `[Match]\nName=eth0\n\n[Network]\nAddress=10.10.0.${host}/24\nGateway=10.10.0.1\n${more}`;
}

/** Three k3s servers and two agents behind the router `gw`, which has a login and a second network with the host `pc`. */
export function downSiteFiles(): Readonly<Record<string, string>> {
  const names = Object.keys(NODES);
  const fleet = {
    version: 1,
    name: "down",
    hosts: {
      ...Object.fromEntries(
        names.map((name) => [
          name,
          {
            role: "node",
            os: "debian",
            configuration: [{ networkd: `${name}/10-lan.network` }, { k3s: `${name}/config.yaml` }],
          },
        ]),
      ),
      gw: {
        role: "router",
        os: "debian",
        configuration: [{ ifupdown: "gw/interfaces" }],
        sysctls: { "net.ipv4.ip_forward": 1 },
      },
      pc: { os: "debian", configuration: [{ ifupdown: "pc/interfaces" }] },
    },
    segments: {
      lan: { ports: [{ host: "gw", link: "lan" }, ...names.map((host) => ({ host, link: "eth0" }))] },
      office: {
        ports: [
          { host: "gw", link: "office" },
          { host: "pc", link: "eth0" },
        ],
      },
    },
    clusters: { home: { servers: ["s1", "s2", "s3"], agents: ["a1", "a2"] } },
  };
  const stanza = (link: string, address: string): string =>
    `auto ${link}\niface ${link} inet static\n  address ${address}\n`;
  const nodes = Object.entries(NODES).flatMap(([name, host]) => [
    [`${name}/10-lan.network`, nodeFile(host)],
    [
      `${name}/config.yaml`,
      `${name === "s1" ? "cluster-init: true" : "server: https://10.10.0.11:6443"}\nnode-ip: 10.10.0.${host}\n`,
    ],
  ]);
  return {
    ...Object.fromEntries(nodes),
    "pointsman.yaml": JSON.stringify(fleet),
    "gw/interfaces": stanza("lan", "10.10.0.1/24") + stanza("office", "10.20.0.1/24"),
    "pc/interfaces": `${stanza("eth0", "10.20.0.2/24")}  gateway 10.20.0.1\n`,
  };
}

/** Saves what `collect` would find after a boot of a config directory, if these hosts did not answer. */
export function saveSnapshot(folder: string, name: string, down: readonly string[], tree = "."): void {
  const source = {
    kind: "fleet",
    file: join(folder, "pointsman.yaml"),
    tree: join(folder, tree),
    nix: "never",
  } as const;
  const files = [...renderSnapshot(need(openNetwork(source)).snapshot)];
  const read = files.filter(([path]) => !down.some((host) => path.startsWith(`hosts/${host}/`)));
  const unread = down.map((host) => [`hosts/${host}/not-reached.txt`, "No route to host\n"]);
  writeFiles(join(folder, name), Object.fromEntries([...read, ...unread]));
}
