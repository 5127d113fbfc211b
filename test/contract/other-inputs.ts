import { join } from "node:path";
import { check, openNetwork } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { renderScan } from "#formats/pins/index.js";
import { attempt, need } from "#model/index.js";
import { listNotCovered } from "#plan/file/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive } from "#workspace/index.js";
import { planOpened } from "../../src/commands/plan/plan.js";
import { completeSnapshot } from "../builders/complete-snapshot.js";
import { withFiles } from "../builders/plan-files.js";
import { writeFiles } from "../cli/snapshot-files.js";
import type { Files } from "./files.js";

/** An input that needs no line in the fleet file, and a change whose harm only that input shows. */
export interface OtherInput {
  readonly name: string;
  /** In the config directory, or below `state/` in the snapshot. */
  readonly path: string;
  readonly text: string;
  /** More files of the start. */
  readonly beside?: Files;
  /** The files that differ in the target. */
  readonly harm: Files;
  /** The text with a comment or description; missing if the format has none. */
  readonly remark?: (text: string, words: string) => string;
  /** An empty file is a valid way to say that there is nothing to harm. */
  readonly mayBeEmpty?: true;
  /** Valid texts that lack the fact, and say that something is missing. */
  readonly incomplete?: readonly string[];
}

const FLEET = `version: 1
name: site
hosts:
  n1: { role: node, os: ubuntu, configuration: [{ netplan: n1/etc/netplan }, { k3s: n1/etc/rancher/k3s/config.yaml }] }
  n2: { role: node, os: ubuntu, configuration: [{ netplan: n2/etc/netplan }, { k3s: n2/etc/rancher/k3s/config.yaml }] }
  gw: { role: router, device: { links: { lan: [10.5.0.1/24, 10.5.0.2/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] }
clusters:
  k: { servers: [n1], agents: [n2] }
`;

/** A node's netplan file, with more addresses and routes. */
export function lan(host: 1 | 2, { addresses = "", routes = "", mtu = 1500 } = {}): Files {
  const own = `addresses: [10.5.0.1${host}/24, ${addresses}], mtu: ${mtu}, routes: [{ to: default, via: 10.5.0.1 }, ${routes}]`;
  return { [`n${host}/etc/netplan/50.yaml`]: `network:\n  version: 2\n  ethernets:\n    eth0: { ${own} }\n` };
}

const K3S = "n1/etc/rancher/k3s/config.yaml";
const SITE: Files = {
  ...lan(1),
  ...lan(2),
  [K3S]: "node-ip: 10.5.0.11\n",
  "n2/etc/rancher/k3s/config.yaml": "node-ip: 10.5.0.12\nserver: https://10.5.0.11:6443\n",
};

const withHash = (text: string, words: string): string => text.replace("\n", () => `\n# ${words}\n`);
const escapeXml = (words: string): string => words.replace(/[<&]|--/g, "_");

const ZONE = "n1/etc/firewalld/zones/public.xml";
const TRUSTED = "n1/etc/firewalld/zones/trusted.xml";
const zone = (body: string): string =>
  `<zone>\n<service name="ssh"/>\n<port port="10250" protocol="tcp"/>\n<port port="8472" protocol="udp"/>\n${body}</zone>\n`;
const trusted = (...networks: readonly string[]): string =>
  `<zone target="ACCEPT">\n${["10.42.0.0/16", "10.43.0.0/16", ...networks].map((each) => `<source address="${each}"/>\n`).join("")}</zone>\n`;

const ufw = (rule: string, six = ""): string => {
  const chains = ["input", "output", "forward"].map((each) => `:ufw${six}-user-${each} - [0:0]\n`);
  return `*filter\n${chains.join("")}${rule}COMMIT\n`;
};
const UFW_OPEN = "-A ufw-user-input -s 10.0.0.0/8 -j ACCEPT\n";

const POOL = `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: lan, namespace: metallb-system }
spec:
  addresses: [10.5.0.200-10.5.0.220]
`;
const WITHOUT_FLANNEL = { [K3S]: "node-ip: 10.5.0.11\nflannel-backend: none\n" };
const SMALLER_MTU = { ...lan(1, { mtu: 1400 }), ...lan(2, { mtu: 1400 }) };

const corosync = (): string => {
  const nodes = [1, 2].map((at) => `node {\nname: n${at}\nring0_addr: 10.6.0.1${at}\n}\n`);
  return `totem {\ntoken: 3000\n}\nnodelist {\n${nodes.join("")}}\n`;
};
const WITH_STORAGE = { ...lan(1, { addresses: "10.6.0.11/24" }), ...lan(2, { addresses: "10.6.0.12/24" }) };

const NFS = {
  direction: "out",
  client: "10.6.0.12",
  server: "10.6.0.50",
  port: { protocol: "tcp", number: 2049 },
};
const MOUNT = {
  place: "/etc/fstab",
  lines: [{ kind: "storage" as const, line: 1, addresses: ["10.6.0.50"] }],
};

/** One for each reader of such inputs. */
export const OTHER_INPUTS: readonly OtherInput[] = [
  {
    name: "a zone of firewalld",
    path: ZONE,
    text: zone(""),
    beside: { [TRUSTED]: trusted("10.5.0.0/24") },
    harm: { [TRUSTED]: trusted() },
    remark: (text, words) =>
      text.replace(
        "\n",
        () => `\n<!-- ${escapeXml(words)} --><description>${escapeXml(words)}</description>\n`,
      ),
  },
  {
    name: "ufw.conf",
    path: "n1/etc/ufw/ufw.conf",
    text: "LOGLEVEL=low\nENABLED=yes\n",
    beside: { "n1/etc/ufw/user.rules": ufw(UFW_OPEN), "n1/etc/ufw/user6.rules": ufw("", "6") },
    harm: { "n1/etc/ufw/user.rules": ufw("") },
    remark: withHash,
  },
  {
    name: "the rules of ufw",
    path: "n1/etc/ufw/after.rules",
    text: "*filter\n-A ufw-after-input -p tcp --dport 22 -j ACCEPT\nCOMMIT\n",
    beside: {
      "n1/etc/ufw/ufw.conf": "ENABLED=yes\n",
      "n1/etc/ufw/user.rules": ufw(UFW_OPEN),
      "n1/etc/ufw/user6.rules": ufw("", "6"),
    },
    harm: { "n1/etc/ufw/user.rules": ufw("") },
    remark: (text, words) =>
      text.replace("-j", () => `-m comment --comment "${words.replace(/["\\]/g, "_")}" -j`),
  },
  {
    name: "a tunnel of wg-quick",
    path: "n1/etc/wireguard/wg0.conf",
    text: "[Interface]\nAddress = 10.77.0.1/24\nPrivateKey = cHJpdmF0ZS1rZXktb2Ytbm9kZS1udW1iZXItMDAwMDE=\n",
    harm: { [K3S]: "node-ip: 10.5.0.11\nbind-address: 10.77.0.9\n" },
    remark: withHash,
  },
  {
    name: "a pool's manifest",
    path: "apps/lb.yaml",
    text: POOL,
    harm: lan(2, { addresses: "10.5.0.207/24" }),
    remark: withHash,
    mayBeEmpty: true,
  },
  {
    name: "the pools in a snapshot",
    path: "state/hosts/n1/pools.yaml",
    text: POOL,
    harm: lan(2, { addresses: "10.5.0.207/24" }),
    remark: withHash,
    mayBeEmpty: true,
  },
  {
    name: "Cilium's Helm values",
    path: "cilium/values.yaml",
    text: "ipam:\n  mode: kubernetes\nMTU: 1500\n",
    beside: WITHOUT_FLANNEL,
    harm: SMALLER_MTU,
    remark: withHash,
    mayBeEmpty: true,
  },
  {
    name: "Calico's settings in a snapshot",
    path: "state/hosts/n1/pod-network.yaml",
    text: 'kind: ConfigMap\nmetadata: { name: calico-config }\ndata:\n  calico_backend: bird\n  veth_mtu: "1480"\n',
    beside: WITHOUT_FLANNEL,
    harm: SMALLER_MTU,
    remark: withHash,
    mayBeEmpty: true,
  },
  {
    name: "keepalived.conf",
    path: "n2/etc/keepalived/keepalived.conf",
    text: "vrrp_instance a {\ninterface eth0\nvirtual_ipaddress {\n10.5.0.50\n}\n}\n",
    beside: {
      "n1/etc/keepalived/keepalived.conf":
        "vrrp_instance a {\ninterface eth0\nvirtual_ipaddress { 10.5.0.50 }\n}\n",
      [ZONE]: zone('<port port="6443" protocol="tcp"/><protocol value="vrrp"/>'),
      [TRUSTED]: trusted(),
    },
    harm: { [ZONE]: zone('<port port="6443" protocol="tcp"/>') },
    remark: withHash,
    mayBeEmpty: true,
  },
  {
    name: "corosync.conf",
    path: "n1/etc/corosync/corosync.conf",
    text: corosync(),
    beside: WITH_STORAGE,
    harm: lan(2),
    remark: withHash,
  },
  {
    name: "traffic.json",
    path: "state/hosts/n2/traffic.json",
    text: JSON.stringify({ connections: [NFS] }, null, 1),
    incomplete: [{ overLimit: 1 }, { unread: 1 }].map((own) =>
      JSON.stringify({ connections: [], unlisted: { public: 0, overLimit: 0, ...own } }),
    ),
    beside: WITH_STORAGE,
    harm: { ...lan(1), ...lan(2) },
  },
  {
    name: "pins.json",
    path: "state/hosts/n2/pins.json",
    text: renderScan({ found: [MOUNT], unread: [] }),
    incomplete: (
      [
        { place: "/etc/fstab", why: "denied" },
        { place: "/etc/fstab", why: "large" },
        { place: "all files", why: "failed" },
        { place: "mounts", why: "failed" },
        { place: "Kubernetes", why: "failed" },
      ] as const
    ).map((place) => renderScan({ found: [], unread: [place] })),
    beside: WITH_STORAGE,
    harm: { ...lan(1), ...lan(2) },
  },
];

/** What an operator learns from `plan --guarded`, and from `check` of the start. */
export interface Told {
  /** The kind of outcome; `failure` if the input was rejected. */
  readonly result: string;
  /** The uses that the plan would lose. */
  readonly lost: readonly string[];
  readonly notCovered: readonly string[];
  /** The names of the objections that stand. */
  readonly objections: readonly string[];
  /** The topic of a failure, and where it is. */
  readonly topic?: string | undefined;
  readonly where?: string | null;
  /** Everything that would be shown or stored. */
  readonly shown: string;
}

/** Plans a change, by default the harmful one, with this text as the input at both ends. */
export function planWith(
  input: OtherInput,
  text: string,
  change = input.harm,
  accepted: readonly string[] = [],
): Told {
  return inSite(input, text, change, (folder, directory) => {
    const planned = attempt(() => {
      const [before, after] = [
        need(openNetwork(endOf(folder, "now"))),
        need(openNetwork(endOf(folder, "new"))),
      ];
      const read = changeBetween(before, after);
      const ends = directory === null ? read : need(changeLive(directory, read));
      return planOpened(ends, {
        names: { from: "now", to: "new" },
        ...{ strategy: "auto", version: "0", guarded: true, accepted },
      });
    });
    if (!planned.ok)
      return {
        ...planned.error,
        result: "failure",
        lost: [],
        notCovered: [],
        objections: [],
        shown: JSON.stringify(planned.error),
      };
    const { outcome, caveats, file, checked, objections } = planned.value;
    return {
      result: outcome.kind,
      lost: caveats.flatMap(({ uses = [] }) => uses.map(({ name }) => name)),
      notCovered: listNotCovered({ caveats }),
      objections: objections.flatMap(({ name, isWaived }) => (isWaived ? [] : name)),
      shown: JSON.stringify([objections, caveats, checked.findings.map(({ message }) => message), file]),
    };
  });
}

/** Whether `check` would exit 0. */
export function passesCheck(input: OtherInput, text: string): boolean {
  return inSite(input, text, input.harm, (folder, directory) => {
    const fleet = endOf(folder, "new");
    const checked = check(directory === null ? fleet : { kind: "live", directory, fleet });
    if (!checked.ok) return false;
    const { findings, unchecked } = checked.value;
    return unchecked.length === 0 && findings.every(({ severity }) => severity !== "error");
  });
}

/** Whether `check` fails for the input, or has a finding in its file. */
export function isReported(input: OtherInput, text: string): boolean {
  return inSite(input, text, {}, (folder, directory) => {
    const fleet = endOf(folder, "now");
    const checked = check(directory === null ? fleet : { kind: "live", directory, fleet });
    return !checked.ok || checked.value.findings.some(({ source }) => source?.file.endsWith(input.path));
  });
}

function endOf(folder: string, name: string) {
  return {
    kind: "fleet",
    file: join(folder, "pointsman.yaml"),
    tree: join(folder, name),
    nix: "never",
  } as const;
}

function inSite<T>(
  { path, beside }: OtherInput,
  text: string,
  change: Files,
  use: (folder: string, snapshot: string | null) => T,
): T {
  const isCollected = path.startsWith("state/");
  const now = { ...SITE, ...beside, ...(!isCollected && { [path]: text }) };
  const below = (name: string, files: Files) =>
    Object.entries(files).map(([at, own]) => [`${name}/${at}`, own]);
  const ends = Object.fromEntries([...below("now", now), ...below("new", { ...now, ...change })]);
  return withFiles({ "pointsman.yaml": FLEET, ...ends }, (folder) => {
    if (!isCollected) return use(folder, null);
    const { snapshot } = need(openNetwork(endOf(folder, "now")));
    writeFiles(folder, {
      ...Object.fromEntries(below("state", Object.fromEntries(renderSnapshot(snapshot)))),
      [path]: text,
    });
    completeSnapshot(join(folder, "state"));
    return use(folder, join(folder, "state"));
  });
}
