import { describe, expect, it } from "vitest";
import {
  type ControlPlane,
  controlPlane,
  onServers,
  withChange,
} from "../../../test/builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { checkFiles, type Files } from "../../../test/builders/plan-files.js";
import {
  assignedService,
  kubeVip,
  manifest,
  ofMetalLb,
  POOLS,
} from "../../../test/kubernetes/pool-manifests.js";

const [FREE, FAR] = ["10.0.0.240-10.0.0.250", "10.9.0.1-10.9.0.9"];
const L2 = ofMetalLb("L2Advertisement");

function site(given: ControlPlane = {}): Files {
  return controlPlane({ settings: onServers("disable: [servicelb]\n"), ...given });
}

/** The site with a router that has these lines in its config. */
function withRouter(lines: string, given: ControlPlane = {}): Files {
  const own = "os: debian, configuration: [{ networkd: gw.network }, { dnsmasq: dnsmasq.conf }] }";
  return {
    ...site(given),
    "pointsman.yaml": site(given)["pointsman.yaml"]?.replace(/device: .*/, own) ?? "",
    "gw.network": `[Match]\nName=lan\n[Network]\nAddress=10.0.0.1/24\n${lines}\n`,
    "dnsmasq.conf": "interface=lan\ndhcp-range=10.0.0.100,10.0.0.200,12h\n",
  };
}

function found(text: string, files = site()): readonly string[] {
  return checkFiles({ ...files, "apps/lb.yaml": text })
    .findings.filter(({ rule }) => /^(?:pool|vip)-/.test(rule))
    .map(({ severity, rule }) => `${severity} ${rule}`);
}

it.each([
  ["fd00::/120", true],
  ["fd00::100/120", false],
])("The IPv6 pool %s covers the router: %s", (range, covers) => {
  const findings = found(POOLS.metallb(range), withRouter("Address=fd00::1/64"));
  expect(findings.includes("error pool-covers-address")).toBe(covers);
});

it.each(["gotmpl", "tmpl", "jinja2", "erb", "tftpl", "in"])(
  "A pool in a template *.yaml.%s is not passed over",
  (end) => {
    const inTemplate = (text: string) => found("", { ...site(), [`apps/pool.yaml.${end}`]: text });
    expect(inTemplate(POOLS.metallb("10.0.0.10-10.0.0.20"))).toEqual(["error pool-covers-address"]);
    expect(inTemplate(POOLS.metallb("<%= @range %>"))).toEqual(["warning pool-not-read"]);
  },
);

describe.each(Object.entries(POOLS))("A pool of %s", (_, pool) => {
  it("is fine between the hosts and the DHCP range", () => {
    expect(found(pool("10.0.0.15-10.0.0.99"), withRouter(""))).toEqual([]);
  });

  it.each(["10.0.0.14-10.0.0.20", "10.0.0.1-10.0.0.2", "10.0.0.200-10.0.0.210", "10.0.0.5-10.0.0.5"])(
    "must not cover a node, the gateway, a lease or the virtual IP: %s",
    (range) => {
      const saved = `\ufeff${pool(range).replaceAll("\n", "\r\n")}`;
      expect(found(saved, withRouter("", { ofCluster: "vip: 10.0.0.5" }))).toEqual([
        "error pool-covers-address",
      ]);
    },
  );

  it("must be in a subnet in full", () => {
    expect(found(pool("10.0.0.240-10.0.1.0"))).toEqual(["error pool-outside-subnets"]);
  });
});

describe("A pool outside the nodes' subnet", () => {
  it("is carried by BGP, if that is for this pool", () => {
    const advertised = (spec: string) => found(POOLS.metallb(FAR) + ofMetalLb("BGPAdvertisement", spec));
    const selector = (operator: string) =>
      `ipAddressPoolSelectors: [{ matchExpressions: [{ key: a, operator: ${operator} }] }]`;
    expect(["", "ipAddressPools: [lan]", selector("DoesNotExist")].flatMap(advertised)).toEqual([]);
    expect(["ipAddressPools: [dmz]", selector("Exists")].flatMap(advertised)).toHaveLength(2);
    expect(found(POOLS.legacy(FAR, "bgp"))).toEqual([]);
    expect(found(POOLS.kubeVip(FAR) + kubeVip("svc_enable", "bgp_enable"))).toEqual([]);
    expect(found(POOLS.cilium(FAR) + manifest("cilium.io/v2 CiliumBGPClusterConfig", "c", ""))).toEqual([]);
  });

  it("is carried by a router's route to a node, or by its second subnet", () => {
    const route = "[Route]\nDestination=10.9.0.0/24\nGateway=";
    expect(found(POOLS.metallb(FAR), withRouter(`${route}10.0.0.11`))).toEqual([]);
    expect(found(POOLS.metallb(FAR), withRouter("Address=10.9.0.254/24"))).toEqual([]);
    expect(found(POOLS.metallb(FAR), withRouter(`${route}10.0.0.2`))).toHaveLength(1);
  });

  it("may be for another cluster if two manifests define it", () => {
    expect(found(POOLS.metallb(FAR), { ...site(), "prod.yml": POOLS.metallb(FREE) })).toEqual([
      "warning pool-outside-subnets",
    ]);
  });
});

describe("Two load balancers", () => {
  it.each([
    POOLS.cilium("10.0.0.250-10.0.0.251"),
    L2 + kubeVip("svc_enable", "vip_arp"),
    L2 + manifest("cilium.io/v2alpha1 CiliumL2AnnouncementPolicy", "all", "spec: { loadBalancerIPs: true }"),
  ])("must not share a pool (%#)", (other) => {
    expect(found(POOLS.metallb(FREE) + other)).toEqual(["error pool-announced-twice"]);
  });

  it("include ServiceLB unless it is disabled, but no kube-vip that leaves these Services alone", () => {
    expect(found(POOLS.metallb(FREE), controlPlane())).toEqual(["warning pool-announced-twice"]);
    for (const other of [kubeVip("vip_arp"), kubeVip("vip_arp", "svc_enable", "lb_class_only")])
      expect(found(POOLS.metallb(FREE) + L2 + other)).toEqual([]);
  });
});

it.each([
  ["loadBalancerClass: metallb", []],
  ["loadBalancerClass: kube-vip.io/kube-vip-class", ["error pool-announced-twice"]],
  ["sessionAffinity: None", ["error pool-announced-twice", "warning pool-announced-twice"]],
])("MetalLB's Service with `%s`, beside kube-vip and ServiceLB, gives %j", (line, findings) => {
  const spec = `spec: { type: LoadBalancer, loadBalancerIP: ${FREE.split(/[-/]/)[0]}, ${line} }`;
  const objects =
    POOLS.metallb(FREE) + L2 + kubeVip("svc_enable", "vip_arp") + manifest("v1 Service", "blog", spec);
  expect(found(objects, controlPlane())).toEqual(findings);
});

describe("A pool that cannot be read", () => {
  it.each(["$RANGE", "10.0.0.9-10.0.0.8", "10.0.0.240", '"]]'])("is never taken as fine: %s", (range) => {
    expect(found(POOLS.metallb(range))).toEqual(["warning pool-not-read"]);
  });

  it("is quoted as a template if Helm fills in its range", () => {
    const pool = `apiVersion: metallb.io/v1beta1\nkind: IPAddressPool\nmetadata: { name: lan }
spec:\n  addresses:\n    - {{ .Values.range }}\n`;
    const { findings } = checkFiles({ ...site(), "apps/lb.yaml": pool });
    expect(findings.find(({ rule }) => rule === "pool-not-read")?.message).toContain("`{{ ... }}`");
  });

  it("does not hide the literal range beside it", () => {
    const pools = `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: kubevip, namespace: kube-system }
data:\n  {{ .Values.key }}: ${FREE}\n  range-global: 10.0.0.1-10.0.0.20\n`;
    expect(found(pools)).toContain("error pool-covers-address");
  });

  it("is not one of IPv6, nor kube-vip's request for DHCP", () => {
    expect(found(POOLS.metallb("fd00::/120") + POOLS.kubeVip("0.0.0.0/32"))).toEqual([]);
  });
});

describe("A virtual IP outside the servers' subnet", () => {
  it("is only a warning if the router may lead to a load balancer, and kube-vip does not claim it", () => {
    const given = { ofCluster: "vip: 10.9.0.1" };
    for (const files of [site(given), withRouter("Gateway=10.0.0.2", given)])
      expect(found("", files)).toEqual(["warning vip-outside-subnets"]);
    expect(found(kubeVip("address=10.9.0.1"), site(given))).toEqual(["error vip-outside-subnets"]);
  });

  it("is an error, unless BGP announces it or another host has it", () => {
    const given = { ofCluster: "vip: 10.9.0.1" };
    expect(found("", withRouter("", given))).toEqual(["error vip-outside-subnets"]);
    expect(found(kubeVip("bgp_enable"), site(given))).toEqual([]);
    expect(found("", withRouter("Address=10.9.0.1/32", given))).toEqual([]);
  });
});

it.each([
  ["in another order", "10.0.0.10-10.0.0.20", "flannelBackend: host-gw", []],
  ["and one more", "10.0.0.10-10.0.0.20", "vip: 10.0.0.19", ["pool-covers-address"]],
])("A pool that covers the nodes, and after a change covers them %s", (_, range, entry, newErrors) => {
  const result = planChangeFile({ ...withChange(entry), "apps/lb.yaml": POOLS.metallb(range) });
  expect(typeof result === "string" ? result : result.checked.newErrors.map(({ rule }) => rule)).toEqual(
    newErrors,
  );
});

it.each([
  ["MetalLB", POOLS.metallb(FREE) + L2],
  ["kube-vip", POOLS.kubeVip(FREE) + kubeVip("svc_enable", "vip_arp")],
])("A node must not take the address that %s has given to a Service", (_, objects) => {
  const newErrors = (address: string): unknown => {
    const result = planLiveChange({
      ...site(),
      "state/hosts/s1/pools.yaml": objects + assignedService("shop", "10.0.0.241"),
      "change.yaml": `version: 1\nchanges:\n  - { hosts: a1, addresses: { add: [${address}/24] } }\n`,
    });
    return typeof result === "string" ? result : result.checked.newErrors.map(({ rule }) => rule);
  };
  expect(newErrors("10.0.0.241")).toEqual(["pool-covers-address"]);
  expect(newErrors("10.0.0.239")).toEqual([]);
});
