import {
  COMPONENT_NAMES,
  componentOf,
  DISTRIBUTIONS,
  type Group,
  grouped,
  type Host,
  type HostId,
} from "#model/index.js";
import { API_PORT, type ClusterNode, KUBELET_PORT } from "#model/nodes/index.js";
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
import { type Hypothesis, some } from "./hypothesis.js";

type Name = NeededComponent["name"];

interface ComponentFacts {
  /** Without these it exits, hangs, or is not started again. */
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
  coredns: { needs: [...UNITS, "kube-proxy"], effect: "Pods' DNS queries fail." },
};

/** The components of a cluster's nodes that do not work. One that is down because of another is part of that one's fault. */
export function findFailedComponents(
  { clusters }: Scene,
  nodes: readonly ClusterNode[],
): readonly Hypothesis[] {
  const cluster = clusters.find(({ name }) => name === nodes[0]?.cluster);
  if (cluster !== undefined && membersWithComponents(cluster).length === 0) return [];
  const hosts = nodes.map(({ host }) => host);
  const needed = findNeededComponents(hosts);
  const failed = COMPONENT_NAMES.flatMap((name) =>
    needed.filter((each) => each.name === name && isFailed(each)),
  );
  // A pod may be missing only because nothing creates or schedules it.
  const isPlaced = failed.every(({ name }) => name === "kube-proxy" || name === "coredns");
  const server = hosts.find((host) => isPlaced && componentOf(host, "kube-apiserver")?.state === "running");
  const members = needed.filter(({ name }) => name === "etcd");
  const hasQuorum = members.filter(isFailed).length * 2 < (cluster?.servers ?? members).length;
  const causeOf = (one: NeededComponent): NeededComponent => {
    const causes = failed.filter((other) => followsFrom(one, other));
    const cause =
      causes.find(({ host }) => host === one.host) ??
      causes.find(({ name }) => name === "etcd" && !hasQuorum && one.state !== "no-manifest");
    return cause === undefined ? one : causeOf(cause);
  };
  return grouped(failed, causeOf).map((group) => ({
    ...describe(group, hosts),
    ...(group[0].state === "no-manifest" ? restoreManifests(group, hosts) : chooseFix(group[0], server)),
  }));
}

/** Manifests or connections that are missing together have one cause. */
function followsFrom({ name, state }: NeededComponent, cause: NeededComponent): boolean {
  if (!FACTS[name].needs.includes(cause.name)) return false;
  if (state === "no-manifest" || state === "disconnected") return cause.state === state;
  return ["down", "hung", "unready"].includes(state);
}

function describe(all: Group<NeededComponent>, hosts: readonly Host[]): Hypothesis {
  const [cause, ...others] = all;
  const { host, name, state } = cause;
  // The kernel still accepts connections for a process that is suspended or hung.
  const closed = hosts.flatMap((node) =>
    all
      .flatMap((each) =>
        each.host === node.id && each.pid === undefined ? (FACTS[each.name].ports ?? []) : [],
      )
      .map((port) => `${node.id} ${portOn(node, port)}`),
  );
  const also = others.length === 0 ? "" : ` ${some(others.map((each) => each.name))} failed with it.`;
  return {
    class: name === "etcd" ? "etcd-member-down" : "service-down",
    hosts: [host],
    subject: `${name} ${state}`,
    standing: "fault",
    summary: `${describeComponent(cause)} ${FACTS[name].effect}${also}`,
    evidence: all.map(({ host, name, state, pid }) => [
      host,
      "ps",
      pid === undefined ? `no ${name} process` : `${name} (PID ${pid}) is ${state}`,
    ]),
    rival: `${name} was restarting while the hosts were read.`,
    decide: chooseConfirmation(cause),
    loses: ({ probe, owners }) =>
      probe.kind === "tcp" && owners.some((owner) => closed.includes(`${owner} ${probe.port}`)),
  };
}

const KUBECTL = `${DISTRIBUTIONS.kubeadm.kubectl} -n kube-system`;
const MANIFESTS = "/etc/kubernetes/manifests";

function chooseConfirmation({ name, state, pid }: NeededComponent): NonNullable<Hypothesis["decide"]> {
  if (state === "suspended") return [`grep -E '^(Name|State)' /proc/${pid}/status`, `${name} in state T`];
  if (state === "no-manifest") return [`ls ${MANIFESTS}`, `no \`${name}.yaml\``];
  if (state === "no-pod") return [`pgrep -x ${name}`, "no process, also a minute later"];
  if (state === "no-endpoints") return [`${KUBECTL} get deployment ${name}`, "no ready pod"];
  const log = UNITS.includes(name)
    ? `journalctl -n 30 -u ${name}`
    : `tail -n 30 /var/log/pods/kube-system_${name}-*/*/*.log || journalctl -n 30 -u kubelet --grep ${name}`;
  return [log, "why it stopped working"];
}

/** Where kubeadm lets kube-proxy run. */
const PLACEMENT = {
  nodeSelector: { $patch: "replace", "kubernetes.io/os": "linux" },
  affinity: null,
  tolerations: [{ operator: "Exists" }],
};

type Fix = Pick<Hypothesis, "manual" | "advice">;

function chooseFix({ host, name, state, pid }: NeededComponent, server: Host | undefined): Fix {
  if (state === "suspended") return run("Resume the process.", host, `kill -CONT ${pid}`);
  if (state === "stopped") return run("Start the unit.", host, `systemctl start ${name}`);
  if (state === "masked")
    return run("Unmask and start the unit.", host, `systemctl unmask ${name} && systemctl start ${name}`);
  if (state === "no-pod" || state === "no-endpoints")
    return server
      ? restorePods(name, server)
      : { advice: "Fix the other components first, then run `pointsman diagnose` again." };
  if (state === "disconnected")
    return {
      advice: `Check that this node reaches the \`server\` in ${name === "kubelet" ? "`/etc/kubernetes/kubelet.conf`" : "the ConfigMap `kube-proxy`"}. If that address has changed, restart ${name}.`,
    };
  if (!UNITS.includes(name))
    return {
      advice:
        "Fix the cause that its log names. Then restart the kubelet, which otherwise waits up to five minutes. Only a login as root shows a missing manifest or pod.",
    };
  return state === "hung"
    ? run("Restart the unit. Pods keep running.", host, `systemctl restart ${name}`)
    : { advice: "Its unit keeps failing. Fix the cause that its log names." };
}

function run(summary: string, host: HostId, ...lines: readonly string[]): Fix {
  return { manual: { summary, commands: lines.map((command) => ({ host, command })) } };
}

/**
 * The kubelet deletes the mirror pod of a removed manifest in its main loop (`HandlePodCleanups`). An API server without etcd lets that
 * call hang, and meanwhile no pod starts. A restarted kubelet hangs in other calls, so the API server has to end.
 */
function restoreManifests(all: Group<NeededComponent>, hosts: readonly Host[]): Fix {
  const [{ host, name, movedTo }] = all;
  const api = componentOf(
    hosts.find(({ id }) => id === host),
    "kube-apiserver",
  );
  const blocks = name === "etcd" && api?.state === "running";
  const backsOff = all.some((each) => each.host === host && each.state === "down");
  const then = [
    blocks ? " Kill the API server there: the kubelet starts no pod while it waits for its answer." : "",
    backsOff ? " Restart the kubelet to skip the back-off of pods that have crashed." : "",
  ].join("");
  if (movedTo === undefined)
    return {
      advice: `Restore \`${MANIFESTS}/${name}.yaml\` from a backup, or with \`kubeadm init phase\` and the cluster's configuration.${then}`,
    };
  const moves = all.flatMap((each) =>
    each.movedTo ? shellCommand(["mv", "-n", each.movedTo, `${MANIFESTS}/${each.name}.yaml`]) : [],
  );
  return run(
    `Check that each copy of a manifest is current, then move it back.${then}`,
    host,
    ...(moves.length > 1 ? [`mkdir -p ${MANIFESTS}`] : []),
    ...moves,
    ...(blocks ? [`kill -KILL ${api.pid}`] : []),
    ...(backsOff ? ["systemctl restart kubelet"] : []),
  );
}

function restorePods(name: Name, { id }: Host): Fix {
  const ifDeleted = `If it was deleted, use \`kubeadm init phase addon ${name}\` with the cluster's configuration.`;
  if (name === "coredns")
    return run(
      `Scale the Deployment up. This fails if it has replicas, whose events then show why they do not start. ${ifDeleted}`,
      id,
      `${KUBECTL} scale deployment ${name} --current-replicas 0 --replicas 2`,
    );
  const patch = JSON.stringify({ spec: { template: { spec: PLACEMENT } } });
  return run(
    `Let the DaemonSet run on all nodes again. This replaces its node selector, affinity and tolerations. Its other pods restart, and their rules stay. ${ifDeleted}`,
    id,
    `${KUBECTL} ${shellCommand(["patch", "daemonset", name, "-p", patch])}`,
  );
}
