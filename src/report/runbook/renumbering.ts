import type { PlanView } from "../plan-view.js";
import { ETCD_SCRIPT, ETCD_SCRIPT_PATH } from "./etcd-script.js";
import type { Logins } from "./logins.js";
import { hostOf } from "./members.js";
import { block, hereDocument } from "./words.js";

/** The k3s servers whose etcd members go to other addresses step by step. */
export function renumberedServers({ phases }: PlanView): readonly string[] {
  return phases
    .flatMap(({ steps }) => steps)
    .filter(({ operations }) => operations.some(({ operation }) => operation?.kind === "etcd-certificates"))
    .map(({ host }) => host);
}

/** What a person needs before the first phase of such a plan: how far a host helps itself, the script for etcd, and the checks. */
export function introduceRenumbering(plan: PlanView, logins: Logins, minutes: number): readonly string[] {
  const moved = new Set(renumberedServers(plan));
  const servers = plan.clusters.flatMap(({ servers }) =>
    servers.some((name) => moved.has(name)) ? servers : [],
  );
  const install = servers.flatMap((name) =>
    hereDocument(logins.feedAsRoot(hostOf(plan, name), `tee ${ETCD_SCRIPT_PATH} >/dev/null`), ETCD_SCRIPT),
  );
  return [
    "The commands change the kernel only, and a host's files are written right before it restarts at its new address. Reboot no host before Step 8: it would come back with one of its two addresses.",
    `A host takes a step back by itself after ${minutes} minutes, unless you tell it to keep the step. It never takes back a step with a line to tick off: k3s needs the addresses that it was started with.`,
    "",
    "- [ ] `k3s etcd-snapshot save` has made a snapshot, and nobody joins, upgrades or deletes nodes meanwhile.",
    "- [ ] `node-ip` is no flag of a k3s unit, or you change it there at each step: a flag adds to what files say.",
    "",
    "k3s has no `etcdctl`. This script takes its place, with bash and curl:",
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
    "Restart agents a few at a time. After each restart `kubectl get node NAME -o yaml` must show the node Ready, with the expected address as `InternalIP` and in flannel's `public-ip`. That can take a minute, in which k3s may restart once more by itself.",
    "",
  ];
}

/** What is left to do on such servers when the change is kept. */
export function concludeRenumbering(plan: PlanView): readonly string[] {
  if (renumberedServers(plan).length === 0) return [];
  return [
    "",
    "- [ ] Pods with `hostNetwork`, and one `svclb-` pod of each service, are deleted one by one: they keep a node's old address until then.",
    `- [ ] \`90-pointsman.yaml\` and \`${ETCD_SCRIPT_PATH}\` are removed from the servers, on any later day: the way back needs them.`,
  ];
}
