import { describe, expect, it } from "vitest";
import { moveManifests } from "#formats/pins/index.js";
import { ipv4, prefix } from "#model/ip/index.js";
import { guardedStepsOf } from "#plan/file/index.js";
import { controlPlane, onServers, storedPlan } from "../../../test/builders/control-plane.js";
import { checkFiles, type Files } from "../../../test/builders/plan-files.js";
import { planGuarded, withManifests } from "../../../test/kubernetes/plan-guarded.js";
import { manifest, ofMetalLb, POOLS } from "../../../test/kubernetes/pool-manifests.js";

const [FROM, TO, FAR] = ["10.0.0.240-10.0.0.250", "10.0.0.200-10.0.0.220", "10.9.0.1-10.9.0.9"];
const variable = (name: string): string => `\${${name}}`;
const indent = (text: string): string => text.replace("---\n", "").replace(/^/gm, "      ");
const settings = (lines: string): string => manifest("v1 ConfigMap", "settings", `data:\n${indent(lines)}`);
const release = (values: string): string =>
  manifest("helm.toolkit.fluxcd.io/v2 HelmRelease", "lb", `spec:\n  values:\n${indent(values)}`);
const TEMPLATE = POOLS.metallb(variable("LAN"));

type Shape = (range: string) => Files;

/** Ways to keep a pool, each with the object that it becomes. */
const SHAPES: readonly (readonly [string, keyof typeof POOLS, Shape])[] = [
  [
    "a List",
    "metallb",
    (range) => ({ "l.yaml": `kind: List\nitems:\n  -\n${indent(POOLS.metallb(range))}` }),
  ],
  [
    "JSON",
    "kubeVip",
    (range) => ({
      "p.json": `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"kubevip"},"data":{"range-global":"${range}"}}`,
    }),
  ],
  [
    "a Flux variable",
    "metallb",
    (range) => ({ "p.yaml": TEMPLATE, "vars.yaml": settings(`LAN: "${range}"`) }),
  ],
  [
    "two variables",
    "cilium",
    (range) => ({
      "p.yaml": POOLS.cilium(`${variable("A")}-${variable("B")}`),
      "vars.yaml": settings(`A: ${range.replace("-", "\nB: ")}`),
    }),
  ],
  [
    "a variable of each cluster",
    "metallb",
    (range) => ({
      "p.yaml": TEMPLATE,
      "a.yaml": settings(`LAN: ${range}`),
      "b.yaml": settings(`LAN: ${FAR}`),
    }),
  ],
  [
    "an overlay",
    "metallb",
    (range) => ({ "base/p.yaml": POOLS.metallb(FAR), "prod/p.yaml": POOLS.metallb(range) }),
  ],
  [
    "a kustomize patch",
    "metallb",
    (range) => ({
      "base/p.yaml": POOLS.metallb(FAR),
      "kustomization.yaml": `patches:\n- target: { kind: IPAddressPool }\n  patch: |\n    - op: replace\n      path: /spec/addresses/0\n      value: ${range}\n`,
    }),
  ],
  [
    "a ConfigMap generator",
    "kubeVip",
    (range) => ({
      "kustomization.yaml": `configMapGenerator:\n- name: kubevip\n  literals:\n  - range-global=${range}\n`,
    }),
  ],
  [
    "a HelmRelease",
    "legacy",
    (range) => ({
      "r.yaml": release(
        `configInline:\n  address-pools:\n  - name: old\n    addresses:\n    - ${range} # LAN`,
      ),
    }),
  ],
  [
    "a HelmChart",
    "kubeVip",
    (range) => ({
      "c.yaml": manifest(
        "helm.cattle.io/v1 HelmChart",
        "c",
        `spec:\n  valuesContent: |\n    cm:\n      data:\n        range-global: ${range}`,
      ),
    }),
  ],
  [
    "an object in values",
    "cilium",
    (range) => ({ "r.yaml": release(`extraObjects:\n-\n${indent(POOLS.cilium(range))}`) }),
  ],
  [
    "Helm values",
    "metallb",
    (range) => ({
      "values.yaml": `ipAddressPools:\n  - { name: lan, addresses: [${range.replace("-", " - ")}] }\n`,
    }),
  ],
  [
    "a chart of one's own",
    "metallb",
    (range) => ({
      "templates/p.yaml": manifest(
        "metallb.io/v1beta1 IPAddressPool",
        "lan",
        "spec:\n  addresses:\n  {{- range .Values.net.ips }}\n  - {{ . }}\n  {{- end }}",
      ),
      "values.yaml": `net:\n  ips:\n    - ${range}\n`,
    }),
  ],
  [
    "Ansible's variables",
    "metallb",
    (range) => ({ "group_vars/all.yml": `dhcp_range: 10.0.0.2-10.0.0.99\nmetal_lb_ip_range: ${range}\n` }),
  ],
];

function planEdit(shape: Shape, collected?: string) {
  const under = (tree: string, range: string) =>
    Object.entries(shape(range)).map(([path, text]) => [`${tree}/${path}`, text]);
  const files = Object.fromEntries([...under("before", FROM), ...under("after", TO)]);
  return planGuarded({ ...withManifests("", ""), ...files }, collected);
}

function errorsIn(files: Files): readonly string[] {
  const { findings } = checkFiles({
    ...controlPlane({ settings: onServers("disable: [servicelb]\n") }),
    ...files,
  });
  return findings.flatMap(({ severity, rule }) => (severity === "error" ? rule : []));
}

describe.each(SHAPES)("A pool in %s", (_, program, shape) => {
  it("is checked, also with a byte-order mark and CRLF", () => {
    const saved = Object.entries(shape("10.0.0.10-10.0.0.20")).map(([path, text]) => [
      path,
      `\ufeff${text.replaceAll("\n", "\r\n")}`,
    ]);
    expect([errorsIn(shape(FROM)), errorsIn(Object.fromEntries(saved))]).toEqual([
      [],
      ["pool-covers-address"],
    ]);
  });

  it("is changed in the cluster by an edit", () => {
    const { plan } = storedPlan(planEdit(shape, POOLS[program](FROM)));
    expect(guardedStepsOf(plan)[0]?.activations[0]?.activate).toMatch(/"10\.0\.0\.200.{1,12}10\.0\.0\.220"/);
    expect(plan.unreadFiles).toBeUndefined();
  });

  it("follows a renumbering", () => {
    const move = { from: prefix(ipv4(0x0a000000), 24), to: prefix(ipv4(0x0a010000), 24) };
    const moved = moveManifests(new Map(Object.entries(shape(FROM))), [move]);
    expect({ ...shape(FROM), ...Object.fromEntries(moved) }).toEqual(shape("10.1.0.240-10.1.0.250"));
  });
});

describe("An edit that cannot be traced to an object", () => {
  const values = (range: string, more = "") => ({
    "metallb.yaml": `addressPools:\n- addresses: [${range}]\n  ${more}`,
  });
  const LIVE = POOLS.metallb(FROM);

  it.each<[string, Shape, string | undefined]>([
    ["values without a snapshot", values, undefined],
    ["another option in values", (range) => values(FROM, `autoAssign: ${range === FROM}`), LIVE],
    [
      "an encrypted variable",
      (range) => ({ "p.yaml": TEMPLATE, "s.yaml": `stringData:\n  LAN: ENC[${btoa(range)}]` }),
      LIVE,
    ],
    [
      "a base that an overlay replaces",
      (range) => ({ "a.yaml": POOLS.metallb(range), "b.yaml": POOLS.metallb(FAR) }),
      POOLS.metallb(FAR),
    ],
    ["a program", (range) => ({ "deploy.py": `pool("${range}")` }), LIVE],
  ])("is unknown: %s", (_, shape, collected) => {
    expect(planEdit(shape, collected)).toMatchObject({ outcome: { kind: "unknown" }, isGuardable: false });
  });
});

it.each<Files>([
  { "metallb/values.yaml": "loadBalancerSourceRanges: [10.0.0.0/24]\n# addresses: [10.0.0.0/24]\n" },
  { "cilium.yaml": "ipv4NativeRoutingCIDR: 10.0.0.0/8\nipam:\n  clusterPoolIPv4PodCIDRList: [10.0.0.0/8]\n" },
  { "talos.yaml": `network:\n  addresses: [10.0.0.11/24]\ncontents: |\n${indent(POOLS.metallb(FROM))}` },
  { "p.yaml": POOLS.kubeVip(FAR), "values.yaml": 'env:\n  bgp_enable: "true"\n' },
  { "p.yaml": `${POOLS.kubeVip(FROM)}  cidr-global: 10.0.0.240/29\n` },
  { "p.yaml.j2": POOLS.metallb("{{ lan | ipsubnet(28, 15) }}"), "all.yml": "lan: 10.0.0.0/24\n" },
  { "p.yaml": POOLS.metallb("203.0.113.7/32") },
  { "p.yaml": ofMetalLb("IPAddressPool", "addresses: [10.0.0.11/32, 10.0.0.12/32]") },
  {
    "p.yaml": manifest(
      "cilium.io/v2 CiliumLoadBalancerIPPool",
      "p",
      'spec: { allowFirstLastIPs: "No", blocks: [{ cidr: 10.0.0.8/30 }] }',
    ),
  },
  { "prod/p.yaml": POOLS.metallb(FROM), "test/p.yaml": POOLS.metallb(FAR, "test") },
])("A repository that may be right has no error (%#)", (files) => {
  expect(errorsIn(files)).toEqual([]);
});
