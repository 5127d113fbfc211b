import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { isCniLink, withDefinitions } from "#model/index.js";
import { firewallPattern, SOFTWARE } from "#model/software/index.js";
import { ROOT } from "../repository/root.js";

const read = (name: string): string => readFileSync(join(ROOT, "host", name), "utf8");
const FIREWALL = withDefinitions(read("6-firewall.sh"));

function run(script: string, names: readonly string[]): readonly string[] {
  const output = execFileSync("sh", ["-c", withDefinitions(script), "sh", ...names], { encoding: "utf8" });
  return output.trim().split("\n");
}

const RESERVED_LINKS = (
  await Promise.all(
    SOFTWARE.flatMap(({ links = [] }) => links)
      .filter(([, , certainty]) => certainty === "reserved")
      .map(([pattern]) => fc.sample(fc.stringMatching(pattern), { numRuns: 20, seed: 1 })),
  )
).flat();
const FOREIGN_LINKS =
  `flannel.1 flannel0 cni0 cali0123456789a calico1 tunl0 bpfin.cali vxlan-v6.calico cilium_host cilium_vxlan
  cilium_net lxc_health lxc1 antrea-gw0 ovn-k8s-mp0 genev_sys_6081 weave kube-bridge dummy-if-kube eni0123456789a azv1 gke0123456789a
  docker0 podman0 cni-podman0 veth100i0 fwbr100i0 veth0123456 vethX tapabcdef01 vif1.0 virbr0 lxcbr0 incusbr0 nebula1 tailscale
  nordlynx ppp0 tun0 sit0`.split(/\s+/);
const OWN_LINKS = ["eth0", "eno1.20", "bond0", "vmbr0", "br-lan", "wg0"];

/** The words of a script that are a pod network's interface, or another program's chain. */
function findForeignNames(script: string): readonly string[] {
  const chain = new RegExp(`^${firewallPattern("chains")}`);
  // flannel's name also occurs in its subnet file, its annotations, its program and image, k3s's setting, a message and an activation.
  // Calico's directory and LXC's program only look like interfaces.
  const code = script.replace(
    /(?:^| )# .*|\/run\/flannel\/|FLANNEL_MTU|flannel(?:\\+\.|\[\.\])alpha|flanneld|flannel-backend|FLANNELD_|~ \/flannel\/|without flannel|k3s\|flannel|\/run\/calico\/|lxc-start/gm,
    "",
  );
  return (code.match(/[\w.-]+/g) ?? []).filter((word) => isCniLink(word) || chain.test(word));
}

describe("The scripts in host/", () => {
  it("name no pod network's interface or chain", () => {
    const names = readdirSync(join(ROOT, "host"), { recursive: true, encoding: "utf8" });
    const scripts = names.filter((name) => name.endsWith(".sh")).map(read);
    expect(scripts.flatMap(findForeignNames)).toEqual([]);
    expect(scripts.map(withDefinitions).flatMap(findForeignNames)).toEqual(
      expect.arrayContaining(["cali", "cni0", "flannel", "ANTREA", "KUBE-"]),
    );
  });

  it("get only patterns that every awk and sh reads alike", () => {
    const patterns = SOFTWARE.flatMap(({ firewall = {} }) => Object.values(firewall).flat());
    const globs = SOFTWARE.flatMap(({ onHost = {} }) => Object.values(onHost).flat());
    for (const pattern of patterns) expect(String(pattern)).not.toMatch(/^$|[\\/{]|\(\?/);
    for (const glob of globs) expect(glob).toMatch(/^[\w.*[\]-]+$/);
  });
});

describe("The host program", () => {
  it("leaves alone the usual interfaces of other software, and all that are reserved", () => {
    const names = [...FOREIGN_LINKS, ...RESERVED_LINKS, ...OWN_LINKS];
    expect(run(`printf '%s\\n' "$@" | grep -vE "$OTHERS_LINKS"`, names)).toEqual(OWN_LINKS);
  });

  it("tracks no interface that only a cluster has, but those that a host may configure", () => {
    const ofClusters = RESERVED_LINKS.filter(
      (name) =>
        isCniLink(name) && !SOFTWARE.some(({ alsoOutsideClusters }) => alsoOutsideClusters?.test(name)),
    );
    const tracked = [...OWN_LINKS, "lxcbr0", "lxc1", "tunl0", "tap0"];
    expect(ofClusters).toContain("cilium_host");
    expect(run('for link; do is_cni "$link" || echo "$link"; done', [...ofClusters, ...tracked])).toEqual(
      tracked,
    );
  });

  it("rolls back rules that only mention other software, and keeps that software's own", () => {
    const table = (name: string): string => `nft\t${name}\t-\ttable ${name} {\n`;
    const rule = (comment: string): string =>
      `iptables\tfilter\tINPUT\t-A INPUT -m comment --comment "${comment}" -j DROP\n`;
    const theirs = rule("flanneld forward") + table("ip kube-proxy");
    const own = [rule("kubelet"), rule("cilium health"), table("inet kubernetes"), table("ip docker_guard")];
    const script = `say() { printf '%s\\n' "$1"; }; part() { printf '\\001%s\\n' "$1"; }\n${FIREWALL}\nmerged_rules '' "$1"`;
    expect(execFileSync("sh", ["-c", script, "sh", own.join("") + theirs], { encoding: "utf8" })).toBe(
      theirs,
    );
  });
});
