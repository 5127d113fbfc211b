import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseHost, readCollectScript } from "#hosts/probe/index.js";

/** Eleven rules each, which makes 5,500 with the node's own. */
const SERVICES = 472;
const NODE_RULES = readFileSync(new URL("../../test/first-day/rules/k3s.txt", import.meta.url), "utf8");

/**
 * Writes a snapshot of k3s nodes with flannel's VXLAN: each is made in a namespace, given its rules, and collected there. Needs root.
 *
 * @param {string} folder
 * @param {number} count
 */
export function writeFilteredNodes(folder, count) {
  const nodes = Array.from({ length: count }, (_, node) => node);
  for (const node of nodes) {
    const script = [
      "echo 1 > /proc/sys/net/ipv4/ip_forward",
      feed("ip -batch -", [...ownLines(node), ...nodes.filter((other) => other !== node).flatMap(peerLines)]),
      feed(
        "bridge -batch -",
        nodes.map((other) => `fdb add ${macOf(other)} dev flannel.1 dst 192.0.2.${11 + other}`),
      ),
      feed("iptables-nft-restore", [NODE_RULES.replaceAll(/10\.42\.0\.(?!0\/16)/g, `10.42.${node}.`)]),
      feed("iptables-nft-restore -n", ["*nat", ...serviceLines(node, count), "COMMIT"]),
      readCollectScript(),
    ];
    const printed = execFileSync("unshare", ["--net", "sh"], {
      input: script.join("\n"),
      encoding: "utf8",
      maxBuffer: 2 ** 26,
    });
    mkdirSync(join(folder, "hosts", `node-${node}`), { recursive: true });
    for (const [name, text] of parseHost(printed).files)
      writeFileSync(join(folder, "hosts", `node-${node}`, name), text);
  }
  writeFileSync(
    join(folder, "wiring.json"),
    JSON.stringify({ segments: { lan: nodes.map((node) => [`node-${node}`, "eth0"]) } }),
  );
}

function feed(/** @type {string} */ command, /** @type {readonly string[]} */ lines) {
  return `${command} <<'END' || exit\n${lines.join("\n")}\nEND`;
}

function macOf(/** @type {number} */ node) {
  return `02:00:00:00:01:${node.toString(16).padStart(2, "0")}`;
}

function ownLines(/** @type {number} */ node) {
  return [
    "link add eth0 up type veth peer veth0",
    "link add cni0 up type bridge",
    `link add flannel.1 up address ${macOf(node)} type vxlan id 1 local 192.0.2.${11 + node} dev eth0 dstport 8472 nolearning`,
    "link set lo up",
    "link set veth0 up master cni0",
    `addr add 192.0.2.${11 + node}/24 dev eth0`,
    `addr add 10.42.${node}.1/24 dev cni0`,
    `addr add 10.42.${node}.0/32 dev flannel.1`,
    "route add default via 192.0.2.1",
  ];
}

function peerLines(/** @type {number} */ node) {
  return [
    `route add 10.42.${node}.0/24 via 10.42.${node}.0 dev flannel.1 onlink`,
    `neigh add 10.42.${node}.0 lladdr ${macOf(node)} dev flannel.1`,
  ];
}

/** As kube-proxy writes them, in a different order on each node. */
function serviceLines(/** @type {number} */ node, /** @type {number} */ count) {
  return Array.from({ length: SERVICES }, (_, place) => (place + 7 * node) % SERVICES).flatMap((service) => {
    const [name, comment] = [
      String(service).padStart(15, "A"),
      `-m comment --comment "shop/service-${service}:http"`,
    ];
    const match = `-d 10.43.${100 + (service >> 7)}.${service & 127}/32 -p tcp ${comment} -m tcp --dport 80`;
    const endpoints = [3, 2, 1].flatMap((left) => {
      const [chain, pod] = [
        `KUBE-SEP-${name}${left}`,
        `10.42.${(service + left) % count}.${100 + (service % 150)}`,
      ];
      return [
        `-N ${chain}`,
        `-A KUBE-SVC-${name} ${comment} ${left > 1 ? `-m statistic --mode random --probability ${1 / left}` : ""} -j ${chain}`,
        `-A ${chain} -s ${pod}/32 ${comment} -j KUBE-MARK-MASQ`,
        `-A ${chain} -p tcp ${comment} -m tcp -j DNAT --to-destination ${pod}:8080`,
      ];
    });
    return [
      `-N KUBE-SVC-${name}`,
      `-I KUBE-SERVICES ${match} -j KUBE-SVC-${name}`,
      `-A KUBE-SVC-${name} ! -s 10.42.0.0/16 ${match} -j KUBE-MARK-MASQ`,
      ...endpoints,
    ];
  });
}
