import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type LabFile, type LabPlaces, labWords } from "#hosts/lab/index.js";
import { runProgram } from "../builders/run-program.js";
import { apiServerArguments, apiServerFiles, placeOf, TOKEN } from "../kubernetes/options.js";
import { ROOT } from "../repository/root.js";
import type { LabNode, RenumberCase } from "./fleet.js";

/** What this needs of a `RenumberLab`. */
interface Lab {
  readonly name: string;
  readonly places: LabPlaces;
  readonly folder: string;
  readonly given: RenumberCase;
  readonly data: string;
  readonly nodes: readonly LabNode[];
  readonly servers: readonly LabNode[];
  readonly node: (host: string) => LabNode;
  readonly sh: (host: string, script: string, ...words: readonly string[]) => Promise<string>;
}

/** How the stand-in writes its Node. */
export interface ApiManner {
  /** A kubelet takes 10. */
  readonly heartbeatSeconds: number;
  /** How long after a start the Node keeps its old InternalIP; up to 60 in k3s. */
  readonly cloudControllerSeconds: number;
  /** Whether k3s exits again when its Node gets a new address, as kube-proxy has done since April 2026. */
  readonly doesKubeProxyExit: boolean;
  /** Whether pods run, with what a stock k3s has: CoreDNS, Traefik, ServiceLB and `server/manifests`. Only for k3s with IPv4. */
  readonly hasAddOns: boolean;
  /** How often a server looks for changed manifests; k3s takes 15. */
  readonly deploySeconds: number;
}

const QUICK: ApiManner = {
  heartbeatSeconds: 2,
  cloudControllerSeconds: 4,
  doesKubeProxyExit: false,
  hasAddOns: false,
  deploySeconds: 3,
};

/** An address of the router that no change touches. */
const ADDRESS = "10.30.0.254";
const FOLDER = "/var/lib/api";
const RUN = "systemd-run --quiet -p Restart=always -p StartLimitIntervalSec=0";
const ETCD = "http://127.0.0.1:2379";

/** What a host needs before it boots. */
export function apiFiles(lab: Lab, host: string, manner: Partial<ApiManner>): readonly LabFile[] {
  const access = file(SHARED_KUBECONFIG, KUBECONFIG);
  if (host === "gw")
    return [
      access,
      ...Object.entries(apiServerFiles()).map(([name, text]) => file(`${FOLDER}/${name}`, text)),
    ];
  const api = { ...QUICK, ...manner, address: `${ADDRESS}:6443`, token: TOKEN };
  const told = [
    file("/etc/pointsman-lab/api.json", JSON.stringify(api)),
    ...(api.hasAddOns ? [access, ...addOnFiles()] : []),
  ];
  if (!lab.node(host).isServer) return told;
  const { distribution } = lab.given;
  const program =
    distribution === "k3s"
      ? { path: "/usr/local/bin/k3s", symlink: "/usr/local/lib/k3s-standin/k3s" }
      : { path: `${lab.data}/bin/kubectl`, symlink: KUBECTL };
  return [...told, program, file(`/etc/rancher/${distribution}/${distribution}.yaml`, KUBECONFIG)];
}

function file(path: string, text: string): LabFile {
  return { path, mode: 0o600, text };
}

function addOnFiles(): readonly LabFile[] {
  const own = readdirSync(join(ROOT, "standin/k3s/stock")).map((name) => `k3s/stock/${name}`);
  return [...own, "flannel/rules.py"].map((path) =>
    file(`${STAND_IN}/stock/${basename(path)}`, readFileSync(join(ROOT, "standin", path), "utf8")),
  );
}

const STAND_IN = "/usr/local/lib/k3s-standin";
const KUBECTL = `${STAND_IN}/kubectl`;
const SHARED_KUBECONFIG = "/etc/pointsman-lab/kubeconfig";

const KUBECONFIG = `apiVersion: v1
kind: Config
current-context: default
contexts: [{ name: default, context: { cluster: default, user: default } }]
clusters: [{ name: default, cluster: { server: "https://${ADDRESS}:6443", insecure-skip-tls-verify: true } }]
users: [{ name: default, user: { token: ${TOKEN} } }]
`;

/** Starts Kubernetes' own API server on the router, with an etcd of its own, and gives the servers their kubectl. */
export async function startApiServer(lab: Lab): Promise<void> {
  await install(lab, "gw", "kube-apiserver", "/usr/local/bin/kube-apiserver");
  const words = apiServerArguments({ etcd: ETCD, port: 6443, address: ADDRESS, folder: FOLDER });
  await lab.sh("gw", `${RUN} --unit=api-etcd etcd --data-dir=${FOLDER}/etcd`);
  const more = [`--advertise-address=${ADDRESS}`, "--endpoint-reconciler-type=none"];
  await lab.sh("gw", `${RUN} --unit=api kube-apiserver "$@"`, ...words, ...more);
  for (const { name } of lab.servers) await install(lab, name, "kubectl", KUBECTL);
  const isAlive = `[ "$(${kubectlOf(lab)} get leases -n kube-node-lease -o name | wc -l)" = ${lab.nodes.length} ]`;
  await lab.sh("s1", `timeout 180 sh -c 'until ${isAlive}; do sleep 2; done'`);
}

/** Starts Kubernetes' controllers and scheduler on the router, gives the nodes their programs, and waits for the add-ons. */
export async function startAddOns(lab: Lab): Promise<void> {
  const controllers =
    "deployment,replicaset,daemonset,endpointslice,disruption,garbagecollector,nodelifecycle";
  for (const [program, ...more] of [
    ["kube-controller-manager", `--controllers=${controllers}`],
    ["kube-scheduler"],
  ] as const) {
    await install(lab, "gw", program, `/usr/local/bin/${program}`);
    const words = [`--kubeconfig=${SHARED_KUBECONFIG}`, "--leader-elect=false", "--secure-port=0", ...more];
    await lab.sh("gw", `${RUN} --unit="$1" "$@"`, program, ...words);
  }
  for (const { name } of lab.nodes)
    for (const program of ["cni-bridge", "cni-host-local", "cni-portmap", "coredns", "kube-proxy"])
      await install(lab, name, program, `${STAND_IN}/bin/${program.replace("cni-", "")}`);
  const areReady = `[ "$(${kubectlOf(lab)} get pods -n kube-system --no-headers | grep -Ec " (1/1|2/2) ")" = ${lab.nodes.length + 2} ]`;
  const explain = `${kubectlOf(lab)} get pods -A -o wide; journalctl -q -n 40 -o cat -u k3s -u 'standin-pod-*'`;
  await lab.sh("s1", `timeout 120 sh -c 'until ${areReady}; do sleep 2; done' || { ${explain}; exit 1; }`);
}

/** What kubectl prints on a server. */
export function kubectl(lab: Lab, ...words: readonly string[]): Promise<string> {
  return lab.sh("s1", `${kubectlOf(lab)} "$@"`, ...words);
}

function kubectlOf({ given, data }: Lab): string {
  return given.distribution === "k3s"
    ? "k3s kubectl"
    : `${data}/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml`;
}

async function install(lab: Lab, host: string, program: string, path: string): Promise<void> {
  const script = 'mkdir -p "$(dirname "$1")" && cat >"$1.new" && chmod +x "$1.new" && mv "$1.new" "$1"';
  const words = labWords(lab.name, host, ["sh", "-c", script, "sh", path], lab.places);
  const done = await runProgram(words, { cwd: lab.folder, env: process.env }, readFileSync(placeOf(program)));
  if (done.code !== 0) throw new Error(`${program} on ${host}: ${done.stderr}`);
}
