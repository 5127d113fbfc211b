import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { initFleet } from "#commands/index.js";
import { type LabHost, labExec, labUp } from "#hosts/lab/index.js";
import { hostId, linkName, segmentId, sha256Of } from "#model/index.js";
import { loadFleet, loadSnapshot } from "#workspace/index.js";
import { closeCopies } from "../../src/commands/init/close-copies.js";
import type { InitResult } from "../../src/commands/init/init.js";
import { testPlaces } from "../lab-hosts/places.js";
import { ROOT } from "../repository/root.js";

const { places, remove } = testPlaces("ini");
const LAB = "i";
const folder = mkdtempSync(join(tmpdir(), "init-"));
const tools = mkdtempSync(join(tmpdir(), "init-tools-"));
const before = { ...process.env };

/** The last two allow no login, so their names cannot be discovered. */
const HOSTS = ["node-1", "node-2", "node-3", "gw", "nas"] as const;
const ADDRESSES: Readonly<Record<string, string>> = {
  "node-1": "10.7.0.11",
  "node-2": "10.7.0.12",
  "node-3": "10.7.0.13",
  gw: "10.7.0.1",
  nas: "10.7.0.50",
};
const macOf = (host: string): string =>
  `02:07:00:00:00:0${HOSTS.indexOf(host as (typeof HOSTS)[number]) + 1}`;

/** Files in three config formats, containing secrets. */
const FILES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "node-1": {
    "/etc/os-release": 'ID=ubuntu\nVERSION_ID="24.04"\n',
    "/etc/netplan/50.yaml":
      "network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [10.7.0.11/24]\n      routes: [{ to: default, via: 10.7.0.1 }]\n  wifis:\n    wl0: { access-points: { home: { password: S3cr3t } } }\n",
    "/etc/rancher/k3s/config.yaml": "token: S3cr3t\nnode-ip: 10.7.0.11\ntls-san: [10.7.0.100]\n",
  },
  "node-2": {
    "/etc/os-release": 'ID=debian\nVERSION_ID="12"\n',
    "/etc/network/interfaces":
      "auto eth0\niface eth0 inet static\n  address 10.7.0.12/24\n  gateway 10.7.0.1\n  wpa-psk S3cr3t\n",
    "/etc/rancher/k3s/config.yaml": "token: S3cr3t\nserver: https://10.7.0.100:6443\n",
  },
  "node-3": {
    "/etc/os-release": "ID=debian\n",
    "/etc/systemd/network/10.network":
      "[Match]\nName=eth0\n[Network]\nAddress=10.7.0.13/24\nGateway=10.7.0.1\n",
    "/etc/systemd/network/wg0.netdev": "[NetDev]\nName=wg0\nKind=wireguard\n[WireGuard]\nPrivateKey=S3cr3t\n",
    "/etc/rancher/k3s/config.yaml": "server: https://10.7.0.100:6443\ntoken: S3cr3t\n",
  },
};

/** Stands in for k3s and its kubectl: mimics `kubectl -o jsonpath` for three nodes. */
const STANDIN = `#!/bin/sh
case "$*" in
*" get nodes "*)
  printf 'node\\tnode-1\\t10.7.0.11\\t10.42.0.0/24\\tv1.30.4+k3s1\\tvxlan\\t{"node-role.kubernetes.io/control-plane":"true","node-role.kubernetes.io/etcd":"true"}\\n'
  printf 'node\\tnode-2\\t10.7.0.12\\t10.42.1.0/24\\tv1.30.4+k3s1\\tvxlan\\t{}\\n'
  printf 'node\\tnode-3\\t10.7.0.13\\t10.42.2.0/24\\tv1.30.4+k3s1\\tvxlan\\t{}\\n' ;;
*) exit 1 ;;
esac
`;

/** Fixed version output, independent of what this machine has installed. */
const VERSIONS = {
  systemctl: "systemd 255 (255.4-1ubuntu8)\n+PAM +AUDIT\n",
  "dpkg-query":
    "install ok installed netplan.io 1.0.1-1ubuntu2\nhold ok installed ifupdown 0.8.41\ndeinstall ok config-files ifupdown2 3.0.0-1\n",
};

const GUESS = "no running service shows what configures the interfaces.";
const FLEET = `\
# The hosts and how they are connected. Written by \`pointsman init\`. You can edit this file: a later \`init\`
# keeps your edits. Comments mark the values that were guessed.
version: 1
name: f
hosts:
  # Guessed from /etc/netplan: ${GUESS}
  node-1:
    role: node
    os: ubuntu
    configuration:
      - { netplan: hosts/node-1/etc/netplan }
      - { k3s: hosts/node-1/etc/rancher/k3s/config.yaml }
    macs: { eth0: "02:07:00:00:00:01" }
    versions: { systemd: "255", netplan: 1.0.1 }
  # Guessed from /etc/network/interfaces: ${GUESS}
  node-2:
    role: node
    os: debian
    configuration:
      - { ifupdown: hosts/node-2/etc/network/interfaces }
      - { k3s: hosts/node-2/etc/rancher/k3s/config.yaml }
    macs: { eth0: "02:07:00:00:00:02" }
    versions: { ifupdown: 0.8.41 }
  # Guessed from /etc/systemd/network: ${GUESS}
  node-3:
    role: node
    os: debian
    configuration:
      - { networkd: hosts/node-3/etc/systemd/network }
      - { k3s: hosts/node-3/etc/rancher/k3s/config.yaml }
    macs: { eth0: "02:07:00:00:00:03" }
    versions: { systemd: "255" }
  # No login: no connection to it is configured. Guessed: it forwards, because hosts use it as their gateway.
  # Its uplink is unknown.
  gateway:
    role: router
    macs: { lan: "02:07:00:00:00:04" }
    device:
      links: { lan: [10.7.0.1/24], wan: [] }
      routes: { default: wan }
      forwards: true
      answers: true
  # No login: no connection to it is configured.
  device-10-7-0-50:
    role: other
    macs: { lan: "02:07:00:00:00:05" }
    device:
      links: { lan: [10.7.0.50/24] }
      forwards: false
      answers: true
segments:
  lan:
    ports:
      - { host: node-1, link: eth0 }
      - { host: node-2, link: eth0 }
      - { host: node-3, link: eth0 }
      - { host: gateway, link: lan }
      - { host: device-10-7-0-50, link: lan }
clusters:
  # k3s v1.30.4+k3s1; pod network: flannel, vxlan; etcd: node-1.
  k3s:
    distribution: k3s
    servers:
      - { host: node-1, podCidr: 10.42.0.0/24 }
    agents:
      - { host: node-2, podCidr: 10.42.1.0/24 }
      - { host: node-3, podCidr: 10.42.2.0/24 }
    backend: vxlan
    # Guessed from the pod subnets of the nodes.
    podCidr: 10.42.0.0/16
    # Guessed: the default of k3s.
    serviceCidr: 10.43.0.0/16
    vip: 10.7.0.100
`;

function labHost(name: string): LabHost {
  const own = ADDRESSES[name] ?? "";
  const vip = name === "node-1" ? [["ip", "addr", "add", "10.7.0.100/32", "dev", "eth0"]] : [];
  const route = name === "gw" ? [] : [["ip", "route", "add", "default", "via", "10.7.0.1"]];
  return {
    kind: "netns",
    id: hostId(name),
    links: [{ name: linkName("eth0"), mac: macOf(name), mtu: 1500, isPlugged: true }],
    commands: [
      ["ip", "addr", "add", `${own}/24`, "brd", "+", "dev", "eth0"],
      ["ip", "link", "set", "dev", "eth0", "up"],
      ...vip,
      ...route,
    ],
  };
}

/** Writes files on a host in one go. */
async function put(host: string, files: Readonly<Record<string, string>>): Promise<void> {
  const script =
    'while [ $# -gt 0 ]; do mkdir -p "$(dirname "$1")" && rm -f "$1" && printf %s "$2" > "$1" || exit 1; shift 2; done';
  const words = ["sh", "-c", script, "sh", ...Object.entries(files).flat()] as const;
  expect(await labExec(LAB, host, [...words], { places })).toMatchObject({ code: 0 });
}

function readHere(path: string): string {
  return readFileSync(join(folder, path), "utf8");
}

async function init(hosts: readonly string[], now: string): Promise<InitResult> {
  const reach = { kind: "lab", name: LAB } as const;
  const result = await initFleet({ hosts, folder, reach, now: new Date(now), note: () => undefined });
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  for (const [path, text] of result.value.files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return result.value;
}

beforeAll(async () => {
  writeFileSync(join(tools, "k3s"), STANDIN, { mode: 0o755 });
  for (const [name, said] of Object.entries(VERSIONS))
    writeFileSync(join(tools, name), `#!/bin/sh\nprintf '${said}'\n`, { mode: 0o755 });
  process.env["PATH"] = `${tools}:${before["PATH"]}`;
  process.env["POINTSMAN_LAB_LABEL"] = places.label;
  process.env["POINTSMAN_LAB_FOLDER"] = places.base;
  const ports = HOSTS.map((host) => ({ host: hostId(host), link: linkName("eth0") }));
  await labUp(
    {
      name: LAB,
      hosts: HOSTS.map(labHost),
      segments: [{ id: segmentId("s"), ports, mtu: null }],
      operator: null,
    },
    places,
  );
  await Promise.all(Object.entries(FILES).map(([host, files]) => put(host, files)));
  // Its disks are there; no other host knows the address.
  await labExec(LAB, "node-2", ["ping", "-c", "1", "10.7.0.50"], { places });
});

afterAll(async () => {
  await remove();
  process.env = before;
  for (const path of [folder, tools]) rmSync(path, { recursive: true, force: true });
});

describe("pointsman init on hosts as they are", () => {
  let first: InitResult;

  it("writes the entire fleet from one given host, and no secret", async () => {
    first = await init(["node-1"], "2026-01-02T03:04:05Z");
    expect(readHere("pointsman.yaml").replace(/^name: .*$/m, "name: f")).toBe(FLEET);
    expect(first.summary).toMatch(/^device-10-7-0-50 +device: 10\.7\.0\.50 /m);
    expect(first.summary).toMatch(
      /^Cluster: k3s v1\.30\.4\+k3s1, 1 server, 2 agents; pod network: flannel, vxlan$/m,
    );
    expect(loadFleet(join(folder, "pointsman.yaml"))).toMatchObject({ ok: true });
    expect([...first.files].filter(([, text]) => text.includes("S3cr3t"))).toEqual([]);
    expect(readHere("hosts/node-3/etc/systemd/network/wg0.netdev")).toMatch(/PrivateKey=secret-not-copied/);
  });

  it("writes a snapshot that every command reads, with the wiring of the hosts that have a state", () => {
    const snapshot = loadSnapshot(join(folder, "snapshots/20260102T030405Z"));
    if (!snapshot.ok) throw new Error(snapshot.error.message);
    const { hosts, segments } = snapshot.value.snapshot;
    expect([...hosts.keys()]).toEqual(["node-1", "node-2", "node-3"]);
    expect(segments.map(({ id, ports }) => [id, ports.length])).toEqual([["lan", 3]]);
  });

  it("records the traffic in use", () => {
    const text = readHere("snapshots/20260102T030405Z/hosts/node-2/traffic.json");
    expect(JSON.parse(text)).toHaveProperty("connections");
  });

  it("records other references to addresses, and that no server listed the cluster's objects", () => {
    const looks = Object.keys(FILES).map((host) =>
      readHere(`snapshots/20260102T030405Z/hosts/${host}/pins.json`),
    );
    expect(looks[1]).toContain(
      '{"kind":"cluster-config","line":2,"key":"server","addresses":["10.7.0.100"],"port":6443}',
    );
    expect(looks.filter((look) => look.includes('{"place":"Kubernetes","why":"failed"}'))).toHaveLength(1);
  });

  it("shows what has changed when it runs again, and keeps manual edits", async () => {
    const file = readHere("pointsman.yaml").replace("role: node", "role: node # rack 3\n    console: BMC");
    writeFileSync(join(folder, "pointsman.yaml"), file.replaceAll("device-10-7-0-50", "nas"));
    const interfaces = FILES["node-2"]?.["/etc/network/interfaces"] ?? "";
    await put("node-2", { "/etc/network/interfaces": interfaces.replace("/24", "/16") });
    const again = await init([], "2026-01-02T03:14:05Z");
    expect(readHere("pointsman.yaml")).toContain("role: node # rack 3\n    console: BMC\n");
    expect(readHere("pointsman.yaml")).not.toContain("device-10-7-0-50");
    expect(again.summary).toMatch(/~ hosts\/node-2\/etc\/network\/interfaces/);
    expect(readHere("hosts/node-2/etc/network/interfaces")).toContain("10.7.0.12/16");
    expect(readdirSync(join(folder, "snapshots"))).toEqual(["20260102T030405Z", "20260102T031405Z"]);
  });

  it("keeps a private file private, and lets the changelog find a secret that an earlier release copied", async () => {
    const [at, copy] = ["/etc/keepalived/keepalived.conf", "hosts/node-2/etc/keepalived/keepalived.conf"];
    const real = 'vrrp_script db {\n  script "/usr/bin/redis-cli -a S3cr3t ping"\n}\n';
    const shell = (script: string): string =>
      execFileSync("sh", ["-ec", script], { cwd: folder, encoding: "utf8" });
    const commit = "git add . && git -c user.name=a -c user.email=a@example.org commit -qm copies";
    await put("node-2", { [at]: real });
    await labExec(LAB, "node-2", ["chmod", "640", at], { places });
    const { snapshot } = await init([], "2026-01-02T03:24:05Z");
    for (const found of [".pointsman-found.json", `${snapshot}/found.json`])
      writeFileSync(join(folder, found), readHere(found).replace(sha256Of(readHere(copy)), sha256Of(real)));
    writeFileSync(join(folder, copy), real.replace("S3cr3t", "Earlier"));
    shell(`git init -q && ${commit}`);
    writeFileSync(join(folder, copy), real);
    shell(commit);
    const changelog = readFileSync(join(ROOT, "CHANGELOG.md"), "utf8");
    const [, now = "", earlier = ""] = /^pointsman init\n(git .*)\n(git .*)$/m.exec(changelog) ?? [];
    const { privateFiles } = await init([], "2026-01-02T03:34:05Z");
    expect(shell(now)).toMatch(/^-.*-a S3cr3t ping.*\n\+.*-a secret-not-copied ping/m);
    expect(shell(earlier)).toContain("-a Earlier ping");
    closeCopies(folder, privateFiles);
    const mode = (path: string): number => statSync(join(folder, path)).mode & 0o777;
    expect(mode(copy)).toBe(0o600);
    expect(mode("hosts/node-2/etc/network/interfaces")).toBe(mode("pointsman.yaml"));
  });

  it("writes nothing if no host answers, and says why", async () => {
    const reach = { kind: "lab", name: LAB } as const;
    const empty = join(folder, "empty");
    const result = await initFleet({
      hosts: ["nobody"],
      folder: empty,
      reach,
      now: new Date(0),
      note: () => undefined,
    });
    expect(result).toMatchObject({
      ok: false,
      error: {
        kind: "unreadable",
        message: expect.stringMatching(/^Cannot log in to any host\. Nothing was written\. nobody: /),
      },
    });
  });
});
