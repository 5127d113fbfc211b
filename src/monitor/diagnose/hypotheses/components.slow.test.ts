import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parseIpCommand } from "#formats/commands/index.js";
import { type Host, mapHosts, type NodeComponent, tryOperation } from "#model/index.js";
import { evaluatePairs, expectPairs } from "#monitor/verify/index.js";
import { joinLive, nodeAddressOf } from "#simulate/boot/index.js";
import { openNetwork } from "#workspace/index.js";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { kubeadmDesign } from "../../../../test/kubeadm/design.js";
import { diagnoseNetwork } from "../fleet/diagnose-network.js";

const open = (podRoutes: "netplan" | "daemon") =>
  withFiles({}, (folder) => {
    const source = kubeadmDesign({ name: "k", servers: 2, podRoutes }).source(join(folder, "site"));
    const opened = openNetwork({ kind: "fleet", ...source, nix: "never" });
    if (!opened.ok) throw new Error(opened.error.message);
    return opened.value;
  });

const FILES = open("netplan");

const PORTS = {
  kubelet: [10250],
  etcd: [2379, 2380],
  "kube-apiserver": [6443],
  "kube-proxy": [],
  coredns: [],
};

/** By `HOST NAME`, or by `NAME` for all hosts. null: it is not installed. */
type States = Readonly<Record<string, Partial<NodeComponent> | null>>;

function withStates(host: Host, states: States): Host {
  if (!/^(?:cp|w)\d/.test(host.id)) return host;
  const ofServer = host.id === "w1" ? [] : (["etcd", "kube-apiserver"] as const);
  const components = (["kubelet", ...ofServer, "kube-proxy", "coredns"] as const).flatMap((name) =>
    states[name] === null
      ? []
      : { state: "running" as const, ...states[name], ...states[`${host.id} ${name}`], name },
  );
  const alive = components.filter(({ state, pid }) => state === "running" || pid !== undefined);
  return { ...host, components, listening: alive.flatMap(({ name, port }) => port ?? PORTS[name]) };
}

/** A connection succeeds if its port is open. */
function examine(states: States, hide = (host: Host) => host) {
  const snapshot = mapHosts(FILES.snapshot, (host) => hide(withStates(host, states)));
  const hosts = [...snapshot.hosts.keys()];
  const scope = {
    snapshot,
    clusters: FILES.fleet?.clusters ?? [],
    hasPorts: true,
    senders: hosts,
    targets: hosts,
  };
  const pairs = expectPairs({ ...scope, nodeAddressOf: (id) => nodeAddressOf(FILES, id) }).flatMap((pair) => {
    const { probe, owners } = pair;
    if (probe.kind !== "tcp") return [];
    const isOpen = owners.some((id) => snapshot.hosts.get(id)?.listening?.includes(probe.port));
    return { ...pair, observed: isOpen ? "delivered" : "lost", why: "" } as const;
  });
  const network = { ...FILES, snapshot, booted: FILES.snapshot, measurement: { at: "", pairs } };
  return { ...diagnoseNetwork({ network, tryChange: () => false }).diagnosis, ...evaluatePairs(pairs) };
}

const DOWN = { state: "down" } as const;
const CUT_OFF = { state: "disconnected", pid: 7 } as const;
const MOVED = { state: "no-manifest", movedTo: "/root/a" } as const;

describe("On a kubeadm cluster", () => {
  it.each<[string, States]>([
    ["the defaults", {}],
    ["external etcd", { etcd: null }],
    ["other ports", { "kube-apiserver": { port: 8443 }, kubelet: { port: 10260 } }],
    ["no kube-proxy", { "kube-proxy": { state: "unused" } }],
  ])("there is no false alarm with %s", (_, states) => {
    expect(examine(states)).toMatchObject({
      causes: [],
      symptoms: [],
      counts: { differs: 0, "nothing-expected": 0 },
    });
  });

  it.each<[string, States, string]>([
    ["w1", { "w1 kubelet": { state: "stopped" } }, "w1# systemctl start kubelet"],
    ["cp2", { "cp2 kubelet": { state: "stopped" }, "cp2 etcd": DOWN }, "cp2# systemctl start kubelet"],
    ["cp1", { "cp1 kube-apiserver": { state: "suspended", pid: 7 } }, "cp1# kill -CONT 7"],
    [
      "cp2",
      { "cp2 etcd": { state: "no-manifest", movedTo: "/tmp/$(etcd)" }, "cp2 kube-apiserver": DOWN },
      "cp2# mv -n '/tmp/$(etcd)' /etc/kubernetes/manifests/etcd.yaml; cp2# systemctl restart kubelet",
    ],
    ["cp1", { "cp1 etcd": MOVED, "kube-apiserver": { pid: 7 } }, "cp1# mv -n /root/a; cp1# kill -KILL 7"],
    ["cp1", { "cp1 etcd": MOVED, "cp1 kube-apiserver": MOVED }, "mkdir -p; etcd.yaml; kube-apiserver.yaml"],
    ["cp2", { "cp2 etcd": DOWN, "kube-apiserver": { state: "hung", pid: 7 } }, ""],
    ["cp2", { "cp2 etcd": DOWN, "kube-apiserver": DOWN }, ""],
    ["cp1", { coredns: { state: "no-endpoints" } }, "scale deployment coredns"],
    ["w1", { coredns: { state: "no-endpoints" }, "w1 coredns": DOWN }, ""],
    [
      "w1",
      {
        coredns: { state: "no-endpoints" },
        "w1 coredns": { state: "unready" },
        "w1 kubelet": { state: "masked" },
      },
      "w1# systemctl unmask kubelet",
    ],
    ["w1", { "w1 kubelet": CUT_OFF, "w1 kube-proxy": CUT_OFF }, ""],
    ["cp1", { "cp1 kube-apiserver": DOWN, kubelet: CUT_OFF }, ""],
    ["cp1 cp2 w1", { "kube-proxy": { state: "no-pod" } }, "cp1# kubectl"],
    ["w1", { "w1 kube-proxy": { state: "unused" } }, ""],
    ["cp2", { "kube-apiserver": { port: 8443 }, "cp2 kube-apiserver": DOWN }, ""],
  ])("one cause on %s explains %j", (hosts, states, fix) => {
    const { causes, counts } = examine(states);
    expect(causes).toMatchObject([
      { hosts: hosts.split(" "), explains: { symptoms: counts.differs, of: counts.differs } },
    ]);
    const commands = causes[0]?.wayOut?.commands.map(({ host, command }) => `${host}# ${command}`);
    expect(commands).toEqual(
      fix === "" ? undefined : fix.split("; ").map((part) => expect.stringContaining(part)),
    );
  });

  const RIGHT = "10.244.21.0/24 via 10.10.0.21";
  it.each([
    ["netplan", "route del 10.244.21.0/24", "route-missing", RIGHT],
    ["netplan", "route replace 10.244.21.0/24 via 10.10.0.1", "route-missing", RIGHT],
    ["netplan", "route add 10.244.21.128/25 via 10.10.0.1", "route-shadows", "ip route del 10.244.21.128/25"],
    ["daemon", "route del 10.244.21.0/24", "cni-routes-missing", RIGHT],
    ["daemon", "route replace 10.244.21.0/24 dev eth0", "cni-routes-missing", RIGHT],
    ["daemon", "route replace blackhole 10.244.21.0/24", "cni-routes-missing", RIGHT],
    ["daemon", "route del 10.244.12.0/24", "cni-routes-missing", "10.244.12.0/24 dev cni0"],
    ["daemon", "link set cni0 down", "cni-routes-missing", "ip link set cni0 up"],
  ] as const)("with pod routes of %s, `ip %s` gets a command", (owner, fault, name, fix) => {
    const snapshot = mapHosts(FILES.snapshot, ({ owners: _, ...host }) => {
      const subnet = { cp1: 11, cp2: 12, w1: 21 }[String(host.id)];
      const bridge = [
        "link add cni0 type bridge",
        "link add veth1 type dummy",
        "link set veth1 master cni0",
        "link set veth1 up",
        "link set cni0 up",
        `address add 10.244.${subnet}.1/24 dev cni0`,
      ];
      const node = [...(subnet ? bridge : []), ...(host.id === "cp2" ? [fault] : [])]
        .map((command) => parseIpCommand(command.split(" ")))
        .flatMap((parsed) => (parsed.ok ? parsed.value : []))
        .reduce<Host>(tryOperation, withStates(host, {}));
      const type = { kind: "ethernet" } as const;
      return { ...node, links: node.links.map((link) => (link.name === "veth1" ? { ...link, type } : link)) };
    });
    const { fleet, ...files } = open(owner);
    const clusters = fleet?.clusters.map((cluster) => ({ ...cluster, backend: "none" as const })) ?? [];
    const network = joinLive({ ...FILES, snapshot }, { ...files, fleet: fleet && { ...fleet, clusters } });
    const commands = [{ host: "cp2", command: expect.stringContaining(fix) }];
    expect(diagnoseNetwork({ network, tryChange: () => false }).diagnosis.causes).toMatchObject([
      { class: name, hosts: ["cp2"], wayOut: { commands } },
    ]);
  });

  it("a stopped etcd member is probed, although it shows no address", () => {
    const { causes } = examine({ "cp2 etcd": DOWN }, ({ etcdPeer: _, ...host }) => host);
    expect(causes).toMatchObject([{ hosts: ["cp2"], sure: "certain", explains: { symptoms: 2 } }]);
  });

  it("a failed etcd member does not hide a client that has lost the API", () => {
    const { causes } = examine({ "cp2 etcd": DOWN, "w1 kube-proxy": CUT_OFF });
    expect(causes.map(({ hosts }) => hosts)).toEqual([["cp2"], ["w1"]]);
  });

  it("ports alone show that all kubelets are down", () => {
    const { causes, counts } = examine({ kubelet: DOWN, etcd: null }, ({ components: _, ...host }) => host);
    expect(counts.differs).toBe(6);
    expect(causes).toMatchObject([{ class: "service-down", hosts: ["cp1", "cp2", "w1"] }]);
    expect(causes[0]?.wayOut?.commands).toHaveLength(3);
  });
});
