import { describe, expect, it } from "vitest";
import { type RulesSketch, saved, twoNodes, withRules } from "../../../test/builders/firewall-builder.js";
import { listRules, RULE_OWNERS } from "./held-rules.js";

/** Whose rules a renumbering reports; null is the operator. */
function reported(rules: RulesSketch): readonly (string | null)[] {
  const hosts = [...withRules(twoNodes(), { n1: rules }).hosts.values()];
  return [null, ...RULE_OWNERS].filter((owner) =>
    hosts.some((host) => [...listRules(host, owner)].length > 0),
  );
}

describe("The owner of an old address", () => {
  it.each([
    ["ANTREA-INPUT", []],
    ["OLD_CILIUM_INPUT", []],
    ["NETAVARK_INPUT", ["Podman"]],
    ["LIBVIRT_INP", ["libvirt"]],
    ["ts-input", ["Tailscale"]],
    ["ANTREA_PEERS", [null]],
    ["LIBVIRT-MIGRATION", [null]],
    ["ts-servers", [null]],
    ["calico-peers", [null]],
    ["DOCKER-USER", [null]],
    ["PVEFW-HOST-IN", [null]],
  ])("in the chain %s is %j", (chain, owners) => {
    expect(reported([`-A INPUT -j ${chain}`, `-A ${chain} -s 10.0.0.2/32 -j ACCEPT`])).toEqual(owners);
  });

  it("is the operator, if a comment only says what the rule is for", () => {
    expect(reported(['-A INPUT -s 10.0.0.2/32 -m comment --comment "cilium: from n2" -j ACCEPT'])).toEqual([
      null,
    ]);
  });

  it.each([
    ["ANTREA-NODEPORT-IP", []],
    ["cali40all-vxlan-net", []],
    ["f2b-sshd", ["fail2ban"]],
    ["kube_vip_peers", [null]],
  ])("in the ipset %s is %j", (set, owners) => {
    const rules = saved([
      "-A INPUT -j KUBE-FIREWALL",
      `-A KUBE-FIREWALL -m set --match-set ${set} src -j DROP`,
    ]);
    expect(
      reported({ "iptables-nft.txt": rules, "ipset.txt": `create ${set} hash:ip\nadd ${set} 10.0.0.2\n` }),
    ).toEqual(owners);
  });
});
