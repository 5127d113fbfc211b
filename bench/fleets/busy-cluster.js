import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { openNetwork } from "#workspace/index.js";
import { addressOf, BEFORE } from "./cluster.js";
import { NODES, PLAN, remote, times, writeRoutedCluster } from "./large-cluster.js";

/** @typedef {import("../growth.js").GrowthCase} GrowthCase */

const K3S_RULES = readFileSync(new URL("../../test/first-day/rules/k3s.txt", import.meta.url), "utf8");

/** @type {readonly GrowthCase[]} */
export const RULE_CASES = [
  ...snapshotCases("rules", 100, (count) => ({ "iptables-nft.txt": firewallText(count) })),
  {
    name: "rules-edited",
    usual: 100,
    write: writeNewRule,
    command: `${PLAN} --to after --guarded`,
    verdict: "Guarded",
  },
];

/** A snapshot lists at most 500 groups of connections for each host. */
export const CONNECTION_CASES = snapshotCases("connections", 50, (count, node) => ({
  "traffic.json": JSON.stringify({
    connections: times(count, (index) => connectionOf(index, node)),
    listeners: [],
    unlisted: { public: 0, overLimit: 0 },
  }),
}));

export const SERVICE_CASES = snapshotCases("services", 200, (count, node) => ({
  "iptables-nft.txt": kubeProxyText(count, node),
  ...(node === 0 && clusterObjects(Math.ceil(count / 4))),
}));

/**
 * Three changes that are planned from a snapshot, in which each node also has these files.
 *
 * @param {string} thing
 * @param {number} usual
 * @param {(count: number, node: number) => Record<string, string>} filesOf
 * @returns {readonly GrowthCase[]}
 */
function snapshotCases(thing, usual, filesOf) {
  return /** @type {const} */ (["gateway", "prefix", "subnet"]).map((kind) => ({
    name: `${thing}-${kind}`,
    usual,
    write(folder, count) {
      writeRoutedCluster(folder, [kind]);
      writeSnapshot(folder);
      // A host without these would count as not read.
      for (const host of readdirSync(join(folder, "state/hosts"))) {
        writeFileSync(join(folder, "state/hosts", host, "traffic.json"), '{"connections": []}');
        writeFileSync(
          join(folder, "state/hosts", host, "pins.json"),
          '{"version": 1, "found": [], "unread": []}',
        );
      }
      for (let node = 0; node < NODES; node += 1)
        for (const [file, text] of Object.entries(filesOf(count, node)))
          writeFileSync(join(folder, "state/hosts", `n${node + 1}`, file), text);
    },
    command: `${PLAN} --snapshot state --to ${kind}`,
  }));
}

/** Writes the snapshot `state` of hosts that have booted from the config directory `before`. */
export function writeSnapshot(/** @type {string} */ folder) {
  const booted = openNetwork({
    kind: "fleet",
    file: join(folder, "pointsman.yaml"),
    tree: join(folder, "before"),
  });
  if (!booted.ok) throw new Error(booted.error.message);
  for (const [path, text] of renderSnapshot(booted.value.snapshot)) {
    mkdirSync(dirname(join(folder, "state", path)), { recursive: true });
    writeFileSync(join(folder, "state", path), text);
  }
}

/** Each rule admits another network to another port. The site's own traffic passes all of them first. */
function firewallText(/** @type {number} */ count) {
  return `*filter
:INPUT DROP [0:0]
:FORWARD ACCEPT [0:0]
:OUTPUT ACCEPT [0:0]
-A INPUT -i lo -j ACCEPT
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
${times(count, (n) => `-A INPUT -s ${remote(n)}.0/24 -p tcp -m tcp --dport ${20_000 + 2 * n} -j ACCEPT`).join("\n")}
-A INPUT -s 10.0.0.0/8 -j ACCEPT
COMMIT
`;
}

function nftablesText(/** @type {number} */ count) {
  return `table ip site {
  chain input {
    type filter hook input priority 0; policy drop;
    iifname "lo" accept
    ct state established,related accept
${times(count, (n) => `    ip saddr ${remote(n)}.0/24 tcp dport ${20_000 + 2 * n} accept`).join("\n")}
    ip saddr 10.0.0.0/8 accept
  }
}
`;
}

/**
 * @param {string} folder
 * @param {number} count
 */
function writeNewRule(folder, count) {
  writeRoutedCluster(folder, []);
  cpSync(join(folder, "before"), join(folder, "after"), { recursive: true });
  for (const [tree, rules] of Object.entries({ before: count, after: count + 1 }))
    for (const directory of times(NODES, (node) => join(folder, tree, `n${node + 1}/etc`))) {
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, "nftables.conf"), nftablesText(rules));
    }
  const fleet = join(folder, "pointsman.yaml");
  const entry = "$&\n      - netfilter: $1/etc/nftables.conf";
  writeFileSync(fleet, readFileSync(fleet, "utf8").replaceAll(/k3s: (\w+)-k3s.yaml/g, entry));
}

/**
 * In turn: to a remote server, from a remote client, and to the next node.
 *
 * @param {number} index
 * @param {number} node
 */
function connectionOf(index, node) {
  const own = addressOf(node, BEFORE);
  const peer = `${remote(index)}.${10 + node}`;
  const ends = [
    { direction: "out", client: own, server: peer },
    { direction: "in", client: peer, server: own },
    { direction: "out", client: own, server: addressOf((node + 1) % NODES, BEFORE) },
  ];
  return { ...ends[index % ends.length], port: { protocol: "tcp", number: 20_000 + index }, count: 1 };
}

/**
 * The recorded rules of a k3s node, with more Services.
 *
 * @param {number} count
 * @param {number} node
 */
function kubeProxyText(count, node) {
  const lines = times(count, (place) => serviceLines((place + 7 * node) % count)).flat();
  const starting = (/** @type {string} */ start) => lines.filter((line) => line.startsWith(start)).join("\n");
  return K3S_RULES.replaceAll("10.42.0.0/16", "10.128.0.0/12")
    .replaceAll("10.42.0.", `10.128.${node}.`)
    .replace(/^\*nat\n(?::.*\n)+/m, `$&${starting(":")}\n${starting("-A")}\n`);
}

/** The chains and the eleven rules that kube-proxy writes for a Service with three endpoints. */
function serviceLines(/** @type {number} */ service) {
  const name = String(service).padStart(15, "A");
  const comment = `-m comment --comment "shop/service-${service}:http"`;
  const match = `-d 10.43.${100 + (service >> 7)}.${service & 127}/32 -p tcp ${comment} -m tcp --dport 80`;
  const endpoints = [3, 2, 1].flatMap((left) => {
    const chain = `KUBE-SEP-${name}${left}`;
    const pod = `10.128.${(service + left) % NODES}.${100 + (service % 150)}`;
    const choice = left > 1 ? ` -m statistic --mode random --probability ${1 / left}` : "";
    return [
      `:${chain} - [0:0]`,
      `-A KUBE-SVC-${name} ${comment}${choice} -j ${chain}`,
      `-A ${chain} -s ${pod}/32 ${comment} -j KUBE-MARK-MASQ`,
      `-A ${chain} -p tcp ${comment} -m tcp -j DNAT --to-destination ${pod}:8080`,
    ];
  });
  return [
    `:KUBE-SVC-${name} - [0:0]`,
    `-A KUBE-SERVICES ${match} -j KUBE-SVC-${name}`,
    `-A KUBE-SVC-${name} ! -s 10.128.0.0/12 ${match} -j KUBE-MARK-MASQ`,
    ...endpoints,
  ];
}

/** Services of type LoadBalancer, which ask for addresses of MetalLB's pool. */
function clusterObjects(/** @type {number} */ count) {
  const addresses = times(count, (index) => addressOf(index, { ...BEFORE, network: 50 }));
  const pool = `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: main, namespace: metallb-system }
spec: { addresses: [10.50.0.0/20] }
`;
  const services = addresses.map(
    (ip, index) => `apiVersion: v1
kind: Service
metadata: { name: service-${index}, namespace: shop }
spec: { type: LoadBalancer, loadBalancerIP: ${ip}, ports: [{ port: 80 }] }
status: { loadBalancer: { ingress: [{ ip: ${ip} }] } }
`,
  );
  const found = addresses.map((ip, index) => ({
    place: `Service shop/service-${index}`,
    isOfCluster: true,
    lines: [{ kind: "service", key: "loadBalancerIP", addresses: [ip] }],
  }));
  return {
    "pools.yaml": [pool, ...services].join("---\n"),
    "pins.json": JSON.stringify({ version: 1, found, unread: [] }),
  };
}
