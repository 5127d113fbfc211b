import { formatIPv4 } from "#model/ip/index.js";
import type { PhaseView, PlanView } from "../plan-view.js";
import { ETCD_SCRIPT_PATH, etcdScript } from "./etcd-script.js";
import type { RunbookLogins } from "./logins.js";
import { distributionOf, hostOf } from "./members.js";
import { block, hereDocument } from "./words.js";

const CNI =
  "With Calico, delete the Typha pods first. With Cilium, restart all agents one by one at the end.";

/** What the page says differently for each distribution. */
const WORDS = {
  k3s: {
    name: "k3s",
    first: [
      "`k3s etcd-snapshot save` has made a snapshot, and nobody joins, upgrades or deletes nodes meanwhile.",
      "`node-ip` is no flag of a k3s unit, or you change it there at each step: a flag adds to what files say.",
    ],
    script: "k3s has no `etcdctl`. This script takes its place, with bash and curl:",
    ready:
      " and in flannel's `public-ip`. That can take a minute, in which k3s may restart once more by itself.",
    left: "`zz-pointsman.yaml`",
  },
  rke2: {
    name: "RKE2",
    first: [
      "`rke2 etcd-snapshot save` has made a snapshot, and nobody joins, upgrades or deletes nodes meanwhile.",
      "`node-ip` is no flag of an RKE2 unit, or you change it there at each step: a flag adds to what files say.",
    ],
    script: "RKE2 has `etcdctl` only inside its pod. This script takes its place, with bash and curl:",
    ready: `. etcd and the API server are static pods that restart after the unit: wait for them, not for systemd. ${CNI}`,
    left: "`zz-pointsman.yaml`",
  },
  kubeadm: {
    name: "the node",
    first: [
      "`etcdctl snapshot save` has made a snapshot, and nobody joins, upgrades or deletes nodes meanwhile.",
      "You run the commands of the lines to tick off in `bash` as root, on the host that they name.",
    ],
    script: "This script shows how etcd is, also while the API server is away:",
    ready: `. ${CNI}`,
    left: "`/root/kubeadm.yaml`, `/root/pki-*` with its keys,",
  },
} as const;

/** The servers whose etcd members go to other addresses step by step. */
export function renumberedServers({ phases }: PlanView): readonly string[] {
  return phases
    .flatMap(({ steps }) => steps)
    .filter(({ forward }) => forward.some(({ operation }) => operation?.kind === "etcd-certificates"))
    .map(({ host }) => host);
}

/** What a person needs before the first phase of such a plan: how far a host helps itself, the script for etcd, and the checks. */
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
    "The commands change the kernel only, and a host's files are written right before it restarts at its new address. Reboot no host before Step 8: it would come back with one of its two addresses.",
    `A host takes a step back by itself after ${minutes} minutes, unless you tell it to keep the step. It never takes back a step with a line to tick off: ${words.name} needs the addresses that it was started with.`,
    "",
    ...words.first.map((line) => `- [ ] ${line}`),
    "",
    words.script,
    "",
    block(install),
    "",
    `| \`bash ${ETCD_SCRIPT_PATH} ...\` as root | what it does |`,
    "| --- | --- |",
    "| `id` | prints the ID of this server's member; note all of them now |",
    "| `health` | must show `has_leader 1` and all other servers as active peers: on every server, three times in a row, before and after each restart |",
    "| `hand-over ID` | on the server whose `health` shows `is_leader 1`: makes another member the leader |",
    "| `urls ID URL...` | on any running server: sets the peer URLs of a member, one member at a time |",
    "| `list` | prints the peer URLs of all members |",
    "",
    `Restart agents a few at a time. After each restart \`kubectl get node NAME -o yaml\` must show the node Ready, with the expected address as \`InternalIP\`${words.ready}`,
    "",
  ];
}

/** What to look at before a phase takes the old addresses of such servers away: a connection on one would hang. */
export function checkConnections({ phases }: PlanView, { steps }: PhaseView): readonly string[] {
  const old = phases
    .flatMap((phase) => phase.steps.flatMap(({ forward }) => forward))
    .flatMap(({ operation }) => (operation?.kind === "etcd-certificates" ? [operation.oldIp] : []));
  const checks = steps.flatMap(({ host, forward }) =>
    forward
      .flatMap(({ operation }) => (operation?.kind === "address-delete" ? [operation.ip] : []))
      .filter((ip) => old.includes(ip))
      .map(
        (ip) =>
          `- [ ] On \`${host}\`, \`ss -Htn state established src ${formatIPv4(ip)}\` shows no connection that is needed.`,
      ),
  );
  return checks.length === 0 ? [] : [...checks, ""];
}

/** What is left to do on such servers when the change is kept. */
export function concludeRenumbering(plan: PlanView): readonly string[] {
  if (renumberedServers(plan).length === 0) return [];
  return [
    "",
    "- [ ] Pods with `hostNetwork`, and one `svclb-` pod of each service, are deleted one by one: they keep a node's old address until then.",
    `- [ ] ${wordsOf(plan).left} and \`${ETCD_SCRIPT_PATH}\` are removed from the servers, on any later day: the way back needs them.`,
  ];
}

function wordsOf(plan: PlanView): (typeof WORDS)[keyof typeof WORDS] {
  return WORDS[distributionOf(hostOf(plan, renumberedServers(plan)[0] ?? ""))];
}
