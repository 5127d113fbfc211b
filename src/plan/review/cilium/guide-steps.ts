import { majorityOf } from "#model/quorum/index.js";
import { quoted } from "#model/text/index.js";

/** Manual steps for a change that has no plan. */
export interface Guide {
  readonly title: string;
  /** How far it can be trusted. */
  readonly warning: string;
  readonly steps: readonly GuideStep[];
}

/** One step of it. */
interface GuideStep {
  readonly title: string;
  readonly text: string;
  /** Lines for a shell. */
  readonly commands: readonly string[];
  readonly standsStill: string;
  readonly wayBack: string;
}

/** What the steps have to know of a cluster. */
interface Migration {
  readonly cluster: string;
  readonly servers: readonly string[];
  readonly agents: readonly string[];
  readonly etcdMembers: number;
  readonly oldNetwork: string;
  /** null: every candidate is in use. */
  readonly newNetwork: string | null;
}

/** The order follows docs.cilium.io, "Migrating a cluster to Cilium"; the directories are from k3s, pkg/agent/config/config.go. */
export function ciliumGuide(migration: Migration): Guide {
  return {
    title: `Manual steps to migrate cluster \`${migration.cluster}\` from flannel to Cilium`,
    warning:
      "These steps are not proved, and `pointsman apply` does not run them. They follow Cilium's migration guide: both pod networks run side by side, and every pod gets a new address. Try them on a copy of the cluster first. Keep the current k3s config files until a step tells you to replace them.",
    steps: [
      install(migration),
      SELECT,
      moveNodes(migration),
      MAKE_PRIMARY,
      leaveFlannel(migration),
      CLEAN_UP,
    ],
  };
}

const HELM = "--namespace kube-system cilium cilium/cilium";
const LABEL = "io.cilium.migration/cilium-default";

function install({ oldNetwork, newNetwork }: Migration): GuideStep {
  const network =
    newNetwork === null
      ? "No unused private /16 was found. Replace `NEW_NETWORK` with a free network."
      : `Cilium's pods will use \`${newNetwork}\`. No host in the fleet has a route to it, but make sure that it is unused elsewhere too.`;
  return {
    title: "Install Cilium alongside flannel",
    text: `${network} flannel keeps \`${oldNetwork}\`. Open UDP port 8473 between all nodes (flannel uses 8472). Save and delete the NetworkPolicies, which would block pods on the other network. \`confPath\` and \`binPath\` are the directories that k3s uses with flannel. Before v1.31.2 and the other October 2024 releases, \`binPath\` is \`/var/lib/rancher/k3s/data/current/bin\`. Continue when Cilium runs on all nodes and manages no pods.`,
    commands: [
      "cat > cilium.yaml <<'EOF'",
      `ipam: { mode: cluster-pool, operator: { clusterPoolIPv4PodCIDRList: [${newNetwork ?? "NEW_NETWORK"}] } }`,
      "tunnelPort: 8473",
      "policyEnforcementMode: never",
      "bpf: { hostLegacyRouting: true }",
      "operator: { unmanagedPodWatcher: { restart: false } }",
      "cni:",
      "  customConf: true",
      "  uninstall: false",
      "  confPath: /var/lib/rancher/k3s/agent/etc/cni/net.d",
      "  binPath: /var/lib/rancher/k3s/data/cni",
      "EOF",
      "helm repo add cilium https://helm.cilium.io/",
      `helm install ${HELM} --values cilium.yaml`,
      "cilium status --wait",
    ],
    standsStill: "No traffic. No NetworkPolicy is enforced until step 4.",
    wayBack: "`helm uninstall --namespace kube-system cilium`, and apply the NetworkPolicies again.",
  };
}

const SELECT: GuideStep = {
  title: "Define a label that moves a node to Cilium",
  text: "No node has the label yet. Before Cilium 1.16, use `cilium.io/v2alpha1`.",
  commands: [
    "kubectl apply --server-side -f - <<'EOF'",
    "apiVersion: cilium.io/v2",
    "kind: CiliumNodeConfig",
    "metadata: { namespace: kube-system, name: cilium-default }",
    "spec:",
    `  nodeSelector: { matchLabels: { ${LABEL}: "true" } }`,
    "  defaults:",
    '    custom-cni-conf: "false"',
    '    cni-exclusive: "true"',
    "    cni-chaining-mode: none",
    "    write-cni-conf-when-ready: /host/etc/cni/net.d/05-cilium.conflist",
    "EOF",
  ],
  standsStill: "Nothing.",
  wayBack: "`kubectl delete --namespace kube-system ciliumnodeconfig cilium-default`.",
};

function moveNodes(migration: Migration): GuideStep {
  const order = [...migration.agents, ...migration.servers];
  return {
    title: "Move the nodes one at a time",
    text: `Run \`move NAME\` in this order, using the names from \`kubectl get nodes\`: ${quoted(order)}. After each node, check that a new pod on it gets a Cilium address and reaches the API and pods on other nodes.`,
    commands: [
      "move() {",
      '  kubectl drain --ignore-daemonsets "$1" &&',
      `  kubectl label node --overwrite "$1" ${LABEL}=true &&`,
      '  kubectl --namespace kube-system delete pod -l k8s-app=cilium --field-selector "spec.nodeName=$1" &&',
      "  kubectl --namespace kube-system rollout status daemonset/cilium &&",
      '  echo "Reboot $1, and press Enter when it is back." && read -r answer &&',
      '  cilium status --wait && kubectl uncordon "$1"',
      "}",
    ],
    standsStill: `That node and its pods, which are rescheduled. ${describeServerDown(migration)}`,
    wayBack:
      "Drain the node, remove its label, delete its Cilium pod, remove `05-cilium.conflist` from `confPath`, reboot and uncordon it. k3s writes flannel's file again when it starts.",
  };
}

const MAKE_PRIMARY: GuideStep = {
  title: "Make Cilium the CNI of all nodes",
  text: "Wait until `cilium status` shows every pod as managed. This step also moves Cilium's files to the standard directories, which k3s uses once flannel is off. Check that every node has `/etc/cni/net.d/05-cilium.conflist`. Then apply the NetworkPolicies again.",
  commands: [
    `helm upgrade ${HELM} --values cilium.yaml \\`,
    "  --set cni.customConf=false,cni.confPath=/etc/cni/net.d,cni.binPath=/opt/cni/bin \\",
    "  --set policyEnforcementMode=default,operator.unmanagedPodWatcher.restart=true",
    "kubectl --namespace kube-system rollout restart daemonset/cilium",
    "cilium status --wait",
    "kubectl delete --namespace kube-system ciliumnodeconfig cilium-default",
  ],
  standsStill: "No new pod starts on a node while Cilium restarts there.",
  wayBack: "`helm rollback --namespace kube-system cilium`, then repeat step 2.",
};

function leaveFlannel(migration: Migration): GuideStep {
  const { servers, agents } = migration;
  const then =
    agents.length === 0
      ? ""
      : ` Then restart k3s on ${quoted(agents)}: agents take the setting from the servers.`;
  return {
    title: "Turn flannel off",
    text: `On ${quoted(servers)}, one at a time: install the new config files, add \`disable-network-policy: true\`, restart k3s, and wait until the node is Ready.${then}`,
    commands: [],
    standsStill: `k3s on one node at a time. Pods keep running. ${describeServerDown(migration)}`,
    wayBack: "Restore the old files, and repeat the restarts in the same order.",
  };
}

const CLEAN_UP: GuideStep = {
  title: "Clean up after flannel",
  text: "flannel's interfaces, routes and iptables rules disappear when each node next reboots, which is not urgent. Set `backend: none` in the fleet file, and collect a new snapshot.",
  commands: [],
  standsStill: "One node at a time, as in step 3.",
  wayBack: "Not needed.",
};

function describeServerDown({ servers, etcdMembers }: Migration): string {
  const spare = etcdMembers - 1 - majorityOf(etcdMembers);
  if (servers.length === 1 || (etcdMembers > 0 && spare < 0))
    return "While a server is down, the API is unavailable.";
  return etcdMembers > 0 && spare === 0
    ? "While a server is down, no other may fail, or etcd loses quorum."
    : "While a server is down, the others serve the API.";
}
