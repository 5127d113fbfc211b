import { expect, it } from "vitest";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";
import { lanStanzas, onBothSides, smallSite } from "../../../test/builders/small-site.js";

const CLUSTER = "clusters: { c: { distribution: kubeadm, servers: [pc] } }";
const WITH_VIP = CLUSTER.replace("[pc]", "[pc], vip: 10.0.0.50");
const TAKEN = lanStanzas(5, "up ip addr add 10.0.0.50/24 dev e0");
const SERVICE = {
  "k8s/web.yaml":
    "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  type: LoadBalancer\n  loadBalancerIP: 10.0.0.50\n",
};

function keepalived(host: string, ip = "10.0.0.50"): Files {
  return {
    [`${host}/etc/keepalived/keepalived.conf`]: `vrrp_instance a {\ninterface e0\nvirtual_ipaddress { ${ip} }\n}\n`,
  };
}

function blamed(files: Files): readonly unknown[] {
  return planFiles(files).checked.findings.flatMap(({ rule, host }) => (rule === "vip-taken" ? host : []));
}

it.each<[string, string, string, Files]>([
  ["a cluster's virtual IP", "10.0.0.50/24", WITH_VIP, {}],
  ["the virtual IP of its own cluster", "10.0.0.50/24", WITH_VIP.replace("[pc]", "[pc, h]"), {}],
  [
    "the virtual IP of a cluster whose only server it is",
    "10.0.0.50/24",
    WITH_VIP.replace("[pc]", "[h]"),
    {},
  ],
  ["an address of keepalived", "10.0.0.50/32", "", keepalived("pc")],
  ["an IPv6 address of keepalived", "fd00::50/64", "", keepalived("pc", "fd00::50")],
  ["the address of a Service", "10.0.0.50/24", CLUSTER, SERVICE],
])("A host may not take %s, but a free address", (_, address, more, files) => {
  const taking = (own: string): Files => ({
    ...smallSite("ifupdown", lanStanzas(5), lanStanzas(5, `up ip addr add ${own} dev e0`), more),
    ...onBothSides(files),
  });
  expect(planFiles(taking(address)).outcome).toMatchObject({
    kind: "refused",
    findings: [{ rule: "vip-taken", host: "h" }],
  });
  expect(blamed(taking(address.replace("50", "51")))).toEqual([]);
});

it.each<[string, Files, string[]]>([
  ["is taken for the cluster's proxy", {}, []],
  ["is at fault if keepalived announces it elsewhere", keepalived("pc"), ["h"]],
  ["may be its owner under VRRP", { ...keepalived("pc"), ...keepalived("h") }, []],
])("A host that has the address already %s", (_, files, hosts) => {
  expect(blamed({ ...smallSite("ifupdown", TAKEN, TAKEN, WITH_VIP), ...onBothSides(files) })).toEqual(hosts);
});

it("A server behind a balancer may have the address on its loopback", () => {
  const after = lanStanzas(5, "up ip addr add 10.0.0.50/32 dev lo");
  expect(blamed(smallSite("ifupdown", lanStanzas(5), after, WITH_VIP))).toEqual([]);
});
