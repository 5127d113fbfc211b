import {
  API_PORT,
  type ClusterNode,
  componentOf,
  DISTRIBUTIONS,
  grouped,
  type Host,
  KUBELET_PORT,
} from "#model/index.js";
import { shellCommand } from "#model/text/index.js";
import {
  describeComponent,
  findNeededComponents,
  isFailed,
  membersWithComponents,
  type NeededComponent,
  portOn,
} from "#monitor/verify/index.js";
import type { Scene } from "../scene/scene.js";
import type { Hypothesis } from "./hypothesis.js";

type Name = NeededComponent["name"];

interface ComponentFacts {
  /** Without these it exits, or is not started again. */
  readonly needs: readonly Name[];
  readonly ports?: readonly number[];
  readonly effect: string;
}

const RUNTIMES: readonly Name[] = ["containerd", "crio"];
const UNITS: readonly Name[] = [...RUNTIMES, "kubelet"];
const API: readonly Name[] = [...UNITS, "etcd", "kube-apiserver"];
const RUNTIME = { needs: [], effect: "No container can start there." };

const FACTS: Readonly<Record<Name, ComponentFacts>> = {
  containerd: RUNTIME,
  crio: RUNTIME,
  kubelet: {
    needs: RUNTIMES,
    ports: [KUBELET_PORT],
    effect: "The node becomes NotReady, and its pods leave their Services.",
  },
  etcd: { needs: UNITS, ports: [2379, 2380], effect: "The API server there has no storage." },
  "kube-apiserver": {
    needs: [...UNITS, "etcd"],
    ports: [API_PORT],
    effect: "Clients of this API server get no answer.",
  },
  "kube-controller-manager": {
    needs: API,
    effect: "Unless another server runs one, failed pods are not replaced.",
  },
  "kube-scheduler": { needs: API, effect: "Unless another server runs one, new pods stay Pending." },
  "kube-proxy": { needs: UNITS, effect: "The node's rules for Services no longer follow their pods." },
};

/** The components of a cluster's nodes that do not work. One that is down because of another is part of that one's fault. */
export function findFailedComponents(
  { clusters }: Scene,
  nodes: readonly ClusterNode[],
): readonly Hypothesis[] {
  const cluster = clusters.find(({ name }) => name === nodes[0]?.cluster);
  if (cluster !== undefined && membersWithComponents(cluster).length === 0) return [];
  const hosts = nodes.map(({ host }) => host);
  const failed = findNeededComponents(hosts).filter(isFailed);
  // A pod may be missing only because nothing creates or schedules it.
  const isPlaced = failed.every(({ name }) => name === "kube-proxy");
  const server = hosts.find((host) => isPlaced && componentOf(host, "kube-apiserver")?.state === "running");
  return hosts.flatMap((host) => {
    const own = failed.filter((each) => each.host === host.id);
    const causeOf = (one: NeededComponent): NeededComponent =>
      own.find(({ name }) => one.state === "down" && FACTS[one.name].needs.includes(name)) ?? one;
    return grouped(own, causeOf).map((group) => ({
      ...describe(host, group[0], group),
      ...chooseFix(group[0], server),
    }));
  });
}

function describe(host: Host, cause: NeededComponent, all: readonly NeededComponent[]): Hypothesis {
  const { name, state } = cause;
  // The kernel still accepts connections for a process that is suspended or hung.
  const closed = all.flatMap((each) => (each.pid === undefined ? (FACTS[each.name].ports ?? []) : []));
  const ports = closed.map((port) => portOn(host, port));
  return {
    class: name === "etcd" ? "etcd-member-down" : "service-down",
    hosts: [host.id],
    subject: `${name} ${state}`,
    standing: "fault",
    summary: `${describeComponent(cause)} ${FACTS[name].effect}`,
    evidence: all.map(({ name, state, pid }) => [
      host.id,
      "ps",
      pid === undefined ? `no ${name} process` : `${name} (PID ${pid}) is ${state}`,
    ]),
    rival: `${name} was restarting while the hosts were read.`,
    decide: chooseConfirmation(cause),
    loses: ({ probe, owners }) =>
      probe.kind === "tcp" && owners.includes(host.id) && ports.includes(probe.port),
  };
}

const MANIFESTS = "/etc/kubernetes/manifests";

function chooseConfirmation({ name, state, pid }: NeededComponent): NonNullable<Hypothesis["decide"]> {
  if (state === "suspended") return [`grep -E '^(Name|State)' /proc/${pid}/status`, `${name} in state T`];
  if (state === "no-manifest") return [`ls ${MANIFESTS}`, `no \`${name}.yaml\``];
  if (state === "no-pod") return [`pgrep -x ${name}`, "no process, also a minute later"];
  const log = UNITS.includes(name)
    ? `journalctl -n 30 -u ${name}`
    : `tail -n 30 /var/log/pods/kube-system_${name}-*/*/*.log`;
  return [log, "why it stopped working"];
}

/** Where kubeadm lets kube-proxy run. */
const PLACEMENT = {
  nodeSelector: { $patch: "replace", "kubernetes.io/os": "linux" },
  affinity: null,
  tolerations: [{ operator: "Exists" }],
};

function chooseFix(
  { host, name, state, pid, movedTo }: NeededComponent,
  server: Host | undefined,
): Pick<Hypothesis, "manual" | "advice"> {
  const run = (summary: string, command: string, on = host) => ({
    manual: { summary, commands: [{ host: on, command }] },
  });
  if (state === "suspended") return run("Resume the process.", `kill -CONT ${pid}`);
  if (state === "stopped") return run("Start the unit.", `systemctl start ${name}`);
  if (state === "masked")
    return run("Unmask and start the unit.", `systemctl unmask ${name} && systemctl start ${name}`);
  if (state === "hung" && UNITS.includes(name))
    return run("Restart the unit. Pods keep running.", `systemctl restart ${name}`);
  if (movedTo !== undefined)
    return run(
      "Check that this copy of the manifest is current, then move it back. The kubelet may take over a minute to start the pod.",
      shellCommand(["mv", "-n", movedTo, `${MANIFESTS}/${name}.yaml`]),
    );
  if (state === "no-manifest")
    return {
      advice: `Restore \`${MANIFESTS}/${name}.yaml\` from a backup, or with \`kubeadm init phase\` and the cluster's configuration.`,
    };
  if (state !== "no-pod" || server === undefined)
    return {
      advice: "Fix the cause that its log names. Only a login as root shows a missing manifest or pod.",
    };
  const patch = JSON.stringify({ spec: { template: { spec: PLACEMENT } } });
  return run(
    "Let the DaemonSet run on all nodes again. This replaces its node selector, affinity and tolerations. Its other pods restart, and their rules stay. If it was deleted, use `kubeadm init phase addon kube-proxy` with the cluster's configuration.",
    `${DISTRIBUTIONS.kubeadm.kubectl} ${shellCommand(["-n", "kube-system", "patch", "daemonset", name, "-p", patch])}`,
    server.id,
  );
}
