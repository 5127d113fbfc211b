import { bareOperation } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { PhaseView, PlanView } from "../plan-view.js";
import { ETCD_SCRIPT_PATH, etcdScript } from "./etcd-script.js";
import type { RunbookLogins } from "./logins.js";
import { distributionOf, hostOf } from "./members.js";
import { block, checkbox, hereDocument } from "./words.js";

const CNI =
  "With Calico, delete the Typha pods first. With Cilium, restart all agents one by one at the end.";

/** What the page says differently for each distribution. */
const WORDS = {
  k3s: {
    name: "k3s",
    first: [
      "Take a snapshot with `k3s etcd-snapshot save`. Do not add, upgrade or delete nodes during the change.",
      "If a k3s unit sets `node-ip` as a flag, update the flag at each step too. k3s adds its value to those in the config files.",
    ],
    script: "k3s does not include `etcdctl`. Install this script instead, which needs only bash and curl:",
    ready: " and in flannel's `public-ip`. This can take a minute, and k3s may restart itself once more.",
    left: "`zz-pointsman.yaml`",
  },
  rke2: {
    name: "RKE2",
    first: [
      "Take a snapshot with `rke2 etcd-snapshot save`. Do not add, upgrade or delete nodes during the change.",
      "If an RKE2 unit sets `node-ip` as a flag, update the flag at each step too. RKE2 adds its value to those in the config files.",
    ],
    script:
      "RKE2 has `etcdctl` only inside the etcd pod. Install this script instead, which needs only bash and curl:",
    ready: `. etcd and the API server are static pods that restart after the unit: wait for them, not for systemd. ${CNI}`,
    left: "`zz-pointsman.yaml`",
  },
  kubeadm: {
    name: "the node",
    first: [
      "Take a snapshot with `etcdctl snapshot save`. Do not add, upgrade or delete nodes during the change.",
      "Run the commands of each manual step in `bash` as root, on the host that the step names.",
    ],
    script: "Install this script, which shows the health of etcd even while the API server is down:",
    ready: `. ${CNI}`,
    left: "`/root/kubeadm.yaml`, `/root/pki-*` (which contains keys)",
  },
} as const;

/** The servers whose etcd members are renumbered step by step. */
export function renumberedServers({ phases }: PlanView): readonly string[] {
  return phases
    .flatMap(({ steps }) => steps)
    .filter(({ forward }) => forward.some(({ operation }) => operation?.kind === "etcd-certificates"))
    .map(({ host }) => host);
}

/** What the operator needs before the first phase of such a plan: the limits of automatic rollback, the etcd script and the checks. */
export function introduceRenumbering(
  plan: PlanView,
  logins: RunbookLogins,
  minutes: number,
): readonly string[] {
  const moved = new Set(renumberedServers(plan));
  const servers = plan.clusters.flatMap(({ servers }) =>
    servers.some((name) => moved.has(name)) ? servers : [],
  );
  const install = servers.flatMap((name) =>
    hereDocument(
      logins.feedAsRoot(hostOf(plan, name), `tee ${ETCD_SCRIPT_PATH} >/dev/null`),
      etcdScript(distributionOf(hostOf(plan, name))),
    ),
  );
  const words = wordsOf(plan);
  return [
    "These commands change only the running kernel. A host's files are written just before its service restarts on the new address. Do not reboot a host before Step 8: it would come up with only one of its two addresses.",
    `A host rolls back a phase automatically after ${minutes} minutes, unless you cancel its rollback timer. A phase with a manual step has no timer, because ${words.name} needs the addresses that it was started with.`,
    "",
    ...words.first.map(checkbox),
    "",
    words.script,
    "",
    block(install),
    "",
    `| \`bash ${ETCD_SCRIPT_PATH} ...\` as root | what it does |`,
    "| --- | --- |",
    "| `id` | prints this server's member ID; write down the IDs of all servers now |",
    "| `health` | must show `has_leader 1`, and all other servers as active peers; run it three times on every server, before and after each restart |",
    "| `hand-over ID` | on the server whose `health` shows `is_leader 1`: makes another member the leader |",
    "| `urls ID URL...` | on any running server: sets the peer URLs of a member, one member at a time |",
    "| `list` | prints the peer URLs of all members |",
    "",
    `Restart agents a few at a time. After each restart \`kubectl get node NAME -o yaml\` must show the node Ready, with the expected address as \`InternalIP\`${words.ready}`,
    "",
  ];
}

/** What to check before a phase removes those servers' old addresses, since a connection still using one would hang. */
export function checkConnections({ phases }: PlanView, { steps }: PhaseView): readonly string[] {
  const old = phases
    .flatMap((phase) => phase.steps.flatMap(({ forward }) => forward))
    .flatMap(({ operation }) => (operation?.kind === "etcd-certificates" ? [operation.oldIp] : []));
  const checks = steps.flatMap(({ host, forward }) =>
    forward
      .map(({ operation }) => operation && bareOperation(operation))
      .flatMap((operation) => (operation?.kind === "address-delete" ? [operation.ip] : []))
      .filter((ip) => old.includes(ip))
      .map((ip) =>
        checkbox(
          `On \`${host}\`, check that \`ss -Htn state established src ${formatIp(ip)}\` shows no connection that you still need.`,
        ),
      ),
  );
  return checks.length === 0 ? [] : [...checks, ""];
}

/** The remaining work on those servers if the change is kept. */
export function concludeRenumbering(plan: PlanView): readonly string[] {
  if (renumberedServers(plan).length === 0) return [];
  return [
    "",
    "- [ ] Delete the pods with `hostNetwork`, and one `svclb-` pod of each service, one at a time. They keep the node's old address until then.",
    `- [ ] Once you no longer need to roll back, remove ${wordsOf(plan).left} and \`${ETCD_SCRIPT_PATH}\` from the servers.`,
  ];
}

function wordsOf(plan: PlanView): (typeof WORDS)[keyof typeof WORDS] {
  return WORDS[distributionOf(hostOf(plan, renumberedServers(plan)[0] ?? ""))];
}
