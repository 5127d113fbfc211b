import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { FOREIGN_RULES } from "#model/index.js";

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const FIREWALL = read("host/6-firewall.sh");

const FOREIGN_LINKS =
  `flannel.1 flannel0 cni0 cali0123456789a calico1 tunl0 bpfin.cali vxlan-v6.calico cilium_host cilium_vxlan
  cilium_net lxc_health lxc1 antrea-gw0 ovn-k8s-mp0 genev_sys_6081 weave kube-bridge dummy-if-kube eni0123456789a azv1 gke0123456789a
  docker0 podman0 cni-podman0 veth100i0 fwbr100i0 veth0123456 vethX tapabcdef01 vif1.0 virbr0 lxcbr0 incusbr0 nebula1 tailscale
  nordlynx ppp0 tun0 sit0`.split(/\s+/);
const OWN_LINKS = ["eth0", "eno1.20", "bond0", "vmbr0", "br-lan", "wg0"];

describe("The host program", () => {
  it("knows the interfaces of other software that the model knows", () => {
    const [, pattern = ""] = /^OTHERS_LINKS='([^']+)'/m.exec(read("host/6-guarded-state.sh")) ?? [];
    const input = [...FOREIGN_LINKS, ...OWN_LINKS].join("\n");
    expect(execFileSync("grep", ["-vE", pattern], { input, encoding: "utf8" }).trim().split("\n")).toEqual(
      OWN_LINKS,
    );
  });

  it.each(Object.entries(FOREIGN_RULES))("knows the same %s", (_, pattern) => {
    expect(FIREWALL).toContain(`${pattern}/`);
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
