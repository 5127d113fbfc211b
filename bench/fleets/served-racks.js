import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { labUp, labWords } from "#hosts/lab/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { hostId, linkName, segmentId } from "#model/index.js";
import { run } from "../parts/booted-lab.js";
import { renderConfiguration, renderFirewall } from "./rack-servers.js";

/** @typedef {import("./rack-servers.js").Server} Server */

/**
 * @typedef {object} Machine
 * @property {string} name
 * @property {readonly { link: string, segment: string, addresses: readonly string[] }[]} nics
 * @property {readonly string[]} routes
 * @property {readonly (readonly string[])[]} files Paths below /etc, with their texts.
 */

const ETC = { netplan: "", networkd: "systemd/", ifupdown: "network/" };

/**
 * Gives a namespace its own name, /sys, /run and /var/lib, hides this machine's kubectl, and starts sshd. Its /etc is an overlay already.
 * It sees only its own processes, or `ss -p` would cost each host more in a larger lab. The loop is their init.
 */
const SERVE = `hostname "$1"
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var/lib
mkdir /run/sshd
! command -v kubectl || mount --bind /dev/null "$(command -v kubectl)"
rm -rf /etc/netplan /etc/network /etc/systemd/network /etc/nftables.conf
cp -r "$2/etc/$1/." /etc
[ ! -e /etc/nftables.conf ] || nft -f /etc/nftables.conf
exec unshare --pid sh -ec '{
  mount -t proc proc /proc
  /usr/sbin/sshd -f "$1/sshd_config" -E "$1/sshd.log"
  exec >/dev/null 2>&1
  while :; do sleep 3600; done
} &' sh "$2"`;

/**
 * Builds racks of bare namespaces behind the router `core`, each with its config files and an OpenSSH server, but no network daemon. The
 * operator is `desk`. Returns the SSH configuration, which knows each host by name.
 *
 * @param {string} lab
 * @param {string} folder For keys and config files.
 * @param {readonly Server[]} servers
 */
export async function serveRacks(lab, folder, servers) {
  const served = [describeCore(servers), ...servers.map(describeServer)];
  const office = { link: "eth0", segment: "office", addresses: ["192.168.9.10/24"] };
  await labUp(
    specify(lab, [
      { name: "desk", nics: [office], routes: ["default via 192.168.9.1"], files: [] },
      ...served,
    ]),
  );
  const config = await writeSshFiles(folder, served);
  await inParallel(served, 4, async ({ name, files }) => {
    for (const [path = "", text = ""] of files) {
      const file = join(folder, "etc", name, path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text, { mode: 0o600 });
    }
    await run(
      folder,
      labWords(lab, name, ["unshare", "--mount", "--uts", "sh", "-ec", SERVE, "sh", name, folder]),
    );
  });
  return config;
}

/**
 * @param {Server} server
 * @returns {Machine}
 */
function describeServer(server) {
  const { name, rack, ip, storageIp, nics, format, networks, ports } = server;
  const files = renderConfiguration(server).map(([path = "", text = ""]) => [
    ETC[format] + path.slice(name.length + 1).replace("networkd", "network"),
    text,
  ]);
  return {
    name,
    nics: [
      { link: nics[0], segment: `rack${rack}`, addresses: [`${ip}/24`] },
      ...(storageIp ? [{ link: nics[1], segment: "storage", addresses: [`${storageIp}/22`] }] : []),
    ],
    routes: [`default via 10.${rack}.0.1`, ...networks.map((to) => `${to} via 10.${rack}.0.254`)],
    files: [
      ...files,
      ...(ports.length > 0 ? [["nftables.conf", renderFirewall(ports, "10.128.0.0/14", [])]] : []),
    ],
  };
}

/**
 * @param {readonly Server[]} servers
 * @returns {Machine}
 */
function describeCore(servers) {
  const nics = [
    { link: "office", segment: "office", addresses: ["192.168.9.1/24"] },
    ...[...new Set(servers.map(({ rack }) => rack))].map((rack) => ({
      link: `rack${rack}`,
      segment: `rack${rack}`,
      addresses: [`10.${rack}.0.1/24`, `10.${rack}.0.254/24`],
    })),
  ];
  const stanzas = nics.flatMap(({ link, addresses }) => [
    `auto ${link}\n`,
    ...addresses.map((address) => `iface ${link} inet static\n  address ${address}\n`),
  ]);
  const files = [
    ["network/interfaces", stanzas.join("")],
    ["sysctl.d/50-forward.conf", "net.ipv4.ip_forward = 1\n"],
  ];
  return { name: "core", nics, routes: [], files };
}

/**
 * @param {string} name
 * @param {readonly Machine[]} machines
 * @returns {import("#hosts/lab/index.js").LabSpecification}
 */
function specify(name, machines) {
  const ports = machines.flatMap(({ name: host, nics }) =>
    nics.map(({ link, segment }) => ({ segment, host: hostId(host), link: linkName(link) })),
  );
  const byte = (/** @type {number} */ value) => value.toString(16).padStart(2, "0");
  return {
    name,
    operator: hostId("desk"),
    segments: [...Map.groupBy(ports, ({ segment }) => segment)].map(([id, own]) => ({
      id: segmentId(id),
      ports: own.map(({ host, link }) => ({ host, link })),
      mtu: null,
    })),
    hosts: machines.map(({ name: host, nics, routes }, number) => ({
      kind: "netns",
      id: hostId(host),
      links: nics.map(({ link }, at) => ({
        name: linkName(link),
        mac: `02:00:00:${byte(number >> 8)}:${byte(number & 255)}:${byte(at)}`,
        mtu: 1500,
        isPlugged: true,
      })),
      commands: [
        ["sysctl", "-w", `net.ipv4.ip_forward=${Number(host === "core")}`],
        ...nics.flatMap(({ link, addresses }) => [
          ["ip", "link", "set", "dev", link, "up"],
          ...addresses.map((address) => ["ip", "address", "add", address, "brd", "+", "dev", link]),
        ]),
        ...routes.map((route) => ["ip", "route", "add", ...route.split(" ")]),
      ],
    })),
  };
}

/**
 * @param {string} folder
 * @param {readonly Machine[]} machines
 */
async function writeSshFiles(folder, machines) {
  for (const key of ["client", "server"])
    await run(folder, ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key]);
  const files = {
    known_hosts: `* ${readFileSync(join(folder, "server.pub"), "utf8")}`,
    // The default key exchange takes many times the CPU, which is not Pointsman's.
    sshd_config: `HostKey ${folder}/server
AuthorizedKeysFile ${folder}/client.pub
KexAlgorithms curve25519-sha256
PermitRootLogin yes
PidFile none
SetEnv HOME=/nonexistent POINTSMAN_TIMER=loop
StrictModes no
UsePAM no
`,
    config: `${machines.map(({ name, nics }) => `Host ${name}\n  HostName ${nics[0]?.addresses[0]?.split("/")[0]}\n`).join("")}Host *
  User root
  IdentityFile ${folder}/client
  IdentitiesOnly yes
  IdentityAgent none
  UserKnownHostsFile ${folder}/known_hosts
`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return join(folder, "config");
}
