import { join } from "node:path";
import { expect, it } from "vitest";
import { check, planChange } from "#commands/index.js";
import { need } from "#model/index.js";
import type { LiveSource } from "#workspace/index.js";
import { editedCopy, liveSource } from "./recorded-fleet.js";
import { unpackRecording } from "./unpack.js";

const FLANNEL = unpackRecording("flannel");
const CALICO = unpackRecording("calico");
const KUBEADM = unpackRecording("kubeadm");
const KUBE_VIP = unpackRecording("kube-vip");

/** The snapshot, with the files that `apply` has left on these hosts. */
function edited(folder: string, state: string, hosts: readonly string[], edit: (text: string) => string) {
  const files = hosts.map((host) => `hosts/${host}/etc/netplan/${folder === FLANNEL ? 60 : 50}-lan.yaml`);
  const fleet = files.reduce((copy, file) => editedCopy(copy, file, edit), join(folder, "fleet"));
  return liveSource(fleet, join(folder, state));
}

const recorded = (folder: string, state: string) => liveSource(join(folder, "fleet"), join(folder, state));
const kubeadm = (name: string, state: string) =>
  liveSource(join(KUBEADM, name), join(KUBEADM, name, "snapshots", state));
const withRoute = (text: string): string =>
  text.replace(/^( *)routes:\n/m, "$&$1  - { to: 10.77.0.0/16, via: 10.10.0.2 }\n");

const NODES = ["cp1", "w1", "w2"];

/** Each has a recording from before the change, and one from after it. */
const CHANGES: Readonly<Record<string, readonly [entries: string, () => readonly [LiveSource, LiveSource]]>> =
  {
    "a prefix that covers flannel's pods": [
      "{ hosts: role=node, prefix: 8 }",
      () => [
        recorded(FLANNEL, "healthy"),
        edited(FLANNEL, "prefix-8", NODES, (text) => text.replace("/16", "/8")),
      ],
    ],
    "a route under Calico": [
      "{ hosts: role=node, routes: { add: [10.77.0.0/16 via 10.10.0.2] } }",
      () => [
        recorded(CALICO, "fleet/snapshots/20270102T185558Z"),
        edited(CALICO, "snapshots/vxlan-healthy", NODES, withRoute),
      ],
    ],
    "kubeadm's move to another subnet": [
      `{ hosts: gw2, link: eth0, addresses: { add: [10.20.0.2/24] } }, { hosts: gw, link: eth0, addresses: { add: [10.20.0.1/24] } },
     { hosts: role=node, within: 10.10.0.0/24, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.1 }`,
      () => [
        kubeadm("iptables-healthy", "20261226T191709Z"),
        kubeadm("iptables-renumbered", "20261226T194813Z"),
      ],
    ],
  };

function nameWarnings(findings: readonly { rule: string; severity: string; message: string }[]): string[] {
  const named = findings
    .filter(({ severity }) => severity !== "note")
    .map(({ rule, message }) => `${rule}: ${message}`);
  return [...new Set(named)].sort();
}

function planWarnings(from: LiveSource, entries: string): readonly string[] {
  const { plan } = need(
    planChange({ from, change: "change.yaml", text: `version: 1\nchanges: [${entries}]\n` }),
  );
  if (plan === null) throw new Error(`The edit is refused: ${entries}`);
  return nameWarnings(plan.checked.newFindings);
}

it.each(Object.entries(CHANGES))(
  "The new warnings of %s are those that `check` gives afterwards",
  (_, [entries, open]) => {
    const [before, after] = open();
    const [old = [], later = []] = [before, after].map((source) =>
      nameWarnings(need(check(source)).findings),
    );
    expect(planWarnings(before, entries)).toEqual(later.filter((name) => !old.includes(name)));
  },
);

it("A new prefix length under kube-vip has no warning about an address that its steps put behind the node's", () => {
  const healthy = recorded(KUBE_VIP, "snapshots/healthy");
  const flannel = (text: string): string => text.replace(/backend: \S+/, "backend: vxlan");
  const fleet = editedCopy(join(KUBE_VIP, "fleet"), "pointsman.yaml", flannel);
  const entries = "{ hosts: all, within: 10.10.0.0/24, prefix: 16 }";
  expect(planWarnings(liveSource(fleet, healthy.directory), entries)).toEqual([]);
});
