import { describe, expect, it } from "vitest";
import { buildRunbook } from "#commands/index.js";
import { planFiles } from "../../../../test/builders/plan-files.js";
import { type RenumberedCluster, renumberedCluster } from "../../../../test/builders/renumbered-cluster.js";

function runbookOf(cluster: RenumberedCluster): string {
  const { file } = planFiles(renumberedCluster(cluster));
  return file === null ? "" : buildRunbook(file, "no-fleet-file.yaml");
}

const [introduction = "", ...phases] = runbookOf({ servers: 3, agents: 0, backend: "none" }).split(
  /^### Phase .*$/m,
);

describe("The runbook for renumbering k3s servers", () => {
  it("puts the script for etcd on each server before the first phase", () => {
    expect(introduction.match(/tee \/root\/etcd-member/g)).toHaveLength(3);
  });

  it("lists what `apply` would do as checklist items", () => {
    expect(phases[0]).toContain("- [ ] For `s1`: Write `node-ip: 10.0.0.1`");
    expect(phases.join()).not.toContain("# k3s:");
  });

  it("has a server's files written for its second restart, not for the first", () => {
    expect([introduction, ...phases].map((part) => part.includes("`s1.yaml`")).indexOf(true)).toBe(5);
  });

  it("checks for connections on an old address right before it is removed, and not earlier", () => {
    expect(phases.findIndex((phase) => phase.includes("ss -Htn"))).toBe(phases.length - 1);
    expect(phases.at(-1)).toContain(
      "- [ ] On `s2`, check that `ss -Htn state established src 10.0.0.2` shows no",
    );
  });

  it("logs in at the new address to put the old one last", () => {
    expect(phases.join()).toMatch(/HostName=10.1.0.1 .*\nip addr del 10.0.0.1\/24 dev eth0 && /);
  });

  it("never automatically rolls back an address that k3s may have been started with", () => {
    const [add = "", ...turns] = phases.slice(3, 8);
    expect(add).toMatch(/sleep 900[\s\S]*cancel the rollback timers/);
    expect(turns.join()).not.toContain("way-back");
  });
});

describe("The runbook for other distributions", () => {
  it("has the steps of RKE2 to do by hand, with its paths and units", () => {
    const book = runbookOf({ servers: 3, agents: 1, backend: "none", distribution: "rke2" });
    expect(book).toMatch(
      /For `s1`: Write .* to \/etc\/rancher\/rke2\/config.yaml.d\/zz-pointsman.yaml, .*`systemctl restart rke2-server`/,
    );
    expect(book).toMatch(/For `a1`: .*`systemctl restart rke2-agent`; .* InternalIP 10.1.0.4; then delete/);
    expect(book).toContain("tls=/var/lib/rancher/rke2/server/tls/etcd");
    expect(book).not.toMatch(/rancher\/k3s|(?:restart|stop|-u) k3s|^# rke2-/m);
  });

  it("has the commands of kubeadm, and their undo", () => {
    const book = runbookOf({ servers: 3, agents: 1, backend: "none", distribution: "kubeadm" });
    expect(book).toMatch(/kubeadm init phase certs[\s\S]*Move this worker to 10.1.0.4/);
    expect(book).toMatch(/## Rollback[\s\S]*Move this control plane to 10.0.0.1[\s\S]*old certificates/);
    expect(book).not.toMatch(/var\/lib\/rancher|pointsman\.yaml|(?:restart|stop|-u) k3s/);
  });
});
