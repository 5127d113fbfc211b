import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { COMPONENTS_SCRIPT, parseComponents } from "./components.js";
import { parseHost } from "./parse-host.js";

const KUBE = "etc/kubernetes";
const PROCESSES = [
  "systemd",
  "containerd",
  "kubelet",
  "etcd",
  "kube-apiserver",
  "kube-controller",
  "kube-scheduler",
  "kube-proxy",
];
const statOf = (name: string): string => `proc/${PROCESSES.indexOf(name) + 1}/stat`;

/** A control plane node. */
const FILES = {
  ...Object.fromEntries(PROCESSES.map((name, index) => [statOf(name), `${index + 1} (${name}) S 0\n`])),
  ...Object.fromEntries(PROCESSES.map((_, index) => [`proc/${index + 1}/cmdline`, ""])),
  "proc/5/cmdline": "kube-apiserver\0--etcd-servers=https://127.0.0.1:2379\0--secure-port=8443\0",
  "proc/self/net/dev": "",
  "sys/class/net/eth0": "",
  [`${KUBE}/kubelet.conf`]: "",
  [`${KUBE}/admin.conf`]: "    server: https://api.lan:443\r\n",
  [`${KUBE}/pki/apiserver.crt`]: "",
  [`${KUBE}/pki/etcd/peer.crt`]: "",
  [`${KUBE}/manifests/etcd.yaml`]: "",
  [`${KUBE}/manifests/kube-apiserver.yaml`]: '    - "--secure-port=8443"\n',
};

const TOOLS =
  "curl() { :; }; nft() { :; }; iptables() { :; }; iptables_save() { :; }; systemctl() { echo inactive; }";

type Changes = Readonly<Record<string, string | null>>;

/** Runs the script on a directory in place of the host's root. null removes a file. */
function read(changes: Changes, tools = "") {
  const files = Object.entries({ ...FILES, ...changes }).flatMap(([path, text]) =>
    text === null ? [] : [[path, text]],
  );
  return withFiles(Object.fromEntries(files), (root) => {
    for (const index of PROCESSES.keys()) symlinkSync("../self/net", join(root, `proc/${index + 1}/net`));
    const script = COMPONENTS_SCRIPT.replace(/(?<=[ =<])\/(?=etc|proc|sys|var|root|tmp)/g, `${root}/`)
      .replace("iptables-save", "iptables_save")
      .replace("-user 0", `-user ${process.getuid?.()}`);
    const stdout = execFileSync("sh", {
      input: `${TOOLS}\n${tools}\n${script}components ask`,
      encoding: "utf8",
    });
    return parseComponents(stdout.replaceAll(root, "").split("\n"));
  });
}

const gone = (name: string): Changes => ({ [statOf(name)]: null });
const NO_ETCD = { ...gone("etcd"), [`${KUBE}/manifests/etcd.yaml`]: null };
const RULES = "nft() { echo table ip kube-proxy; }";
const API_HANGS = "curl() { case $* in *:8443/*) printf 1; return 28; esac; }";
const NO_DNS = `iptables() { echo '-m comment --comment "kube-system/kube-dns:dns has no endpoints"'; }`;

// The script is for Linux hosts: it uses `stat -c`.
describe.runIf(process.platform === "linux")("the components of a host", () => {
  it("have their ports, whether they run or not", () => {
    const api = { name: "kube-apiserver", port: 8443, endpointPort: 443 };
    expect(read({})).toHaveLength(7);
    expect(read({})).toContainEqual({ ...api, state: "running", pid: 5 });
    expect(read(gone("kube-apiserver"))).toContainEqual({ ...api, state: "down" });
  });

  it("are not expected on a host that has moved to k3s", () => {
    const k3s = { "var/lib/rancher/k3s/agent/etc": "" };
    expect(read(k3s) ?? []).toEqual([]);
    expect(read(k3s, "systemctl() { echo enabled; }")).toHaveLength(7);
  });

  it.each<[string, string, Changes, string?]>([
    ["an inactive unit", "kubelet stopped", gone("kubelet")],
    ["a masked unit", "kubelet masked", gone("kubelet"), "systemctl() { echo masked; }"],
    ["a unit that keeps failing", "kubelet down", gone("kubelet"), "systemctl() { echo activating; }"],
    ["no runtime", "containerd stopped", gone("containerd")],
    ["SIGSTOP", "etcd suspended", { [statOf("etcd")]: "4 (etcd) T 0\n" }],
    ["a timeout", "kubelet hung", {}, "curl() { case $* in *:10248/*) printf 1; return 28; esac; }"],
    ["a timeout", "kube-apiserver hung", {}, API_HANGS],
    ["a port that is no number", "", { "proc/5/cmdline": "--secure-port=8443/x\0" }, API_HANGS],
    ["a firewall on the loopback", "", {}, "curl() { printf 0; return 28; }"],
    ["an etcd among the workloads", "etcd down", { ...gone("etcd"), "proc/99/stat": "99 (etcd) S 0\n" }],
    ["a deleted manifest", "etcd no-manifest", NO_ETCD],
    ["external etcd", "", { ...NO_ETCD, "proc/5/cmdline": "--etcd-servers=https://10.0.0.9:2379\0" }],
    [
      "a pod that keeps failing",
      "kube-proxy down",
      { ...gone("kube-proxy"), "var/lib/kubelet/pods/a/containers/kube-proxy": "" },
    ],
    ["rules without a pod", "kube-proxy no-pod", gone("kube-proxy"), RULES],
    ["Cilium in its place", "", { ...gone("kube-proxy"), "sys/class/net/cilium_host": "" }, RULES],
    ["no sign of kube-proxy", "kube-proxy unused", gone("kube-proxy")],
    ["a CoreDNS that works", "", { "proc/99/stat": "99 (coredns) S 0\n" }],
    ["SIGSTOP", "coredns suspended", { "proc/99/stat": "99 (coredns) T 0\n" }, NO_DNS],
    ["rejected DNS queries", "coredns unready", { "proc/99/stat": "99 (coredns) S 0\n" }, NO_DNS],
    ["rejected DNS queries", "coredns down", { "var/lib/kubelet/pods/a/containers/coredns": "" }, NO_DNS],
    ["rejected DNS queries", "coredns no-endpoints", {}, NO_DNS],
    ["rules that nothing updates", "kube-proxy unused", gone("kube-proxy"), NO_DNS],
    [
      "a socket for the kubelet alone",
      "kube-proxy disconnected",
      { "proc/3/fd/0": "", "proc/8/fd/0": "" },
      `sleep() { :; }; ss() { echo 'users:(("kubelet",pid=3,fd=8))'; }`,
    ],
    ["hidden processes", "", { ...gone("systemd"), ...gone("kubelet") }],
  ])("with %s: %j", (_, expected, changes, tools = "") => {
    const others = read(changes, tools).filter(({ state }) => state !== "running");
    expect(others.map(({ name, state }) => `${name} ${state}`).join()).toBe(expected);
  });

  it("say where a manifest was moved", () => {
    expect(read({ ...NO_ETCD, "tmp/etcd.bak": "    component: etcd\n", "root/etcd.log": "" })).toContainEqual(
      {
        name: "etcd",
        state: "no-manifest",
        movedTo: "/tmp/etcd.bak",
      },
    );
  });

  it("add their ports to those that a snapshot lists", () => {
    const { files } = parseHost(
      "raw listening\n  0: 00000000:20FB 00000000:0000 0A\nraw components\n kube-apiserver running port=8443\n",
    );
    expect(files.get("listening.json")).toBe('{"tcp":[8443]}\n');
  });
});
