/** A manifest, with its body in YAML's flow style. */
function manifest(apiVersion: string, kind: string, name: string, body: string): string {
  return `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: { name: ${name} }\n${body}\n`;
}

/** The settings of Calico, Canal and Cilium in the forms that repositories have them. */
export const settings = {
  calico: (kind: string, spec: string, name = "default"): string =>
    manifest("crd.projectcalico.org/v1", kind, name, `spec: { ${spec} }`),
  pool: (spec: string): string => settings.calico("IPPool", `cidr: 10.244.0.0/16, ${spec}`, "pods"),
  installation: (network: string): string =>
    manifest("operator.tigera.io/v1", "Installation", "default", `spec: { calicoNetwork: { ${network} } }`),
  node: (variables: Readonly<Record<string, string>>): string => {
    const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
    const spec = { template: { spec: { containers: [{ name: "calico-node", env }] } } };
    return manifest("apps/v1", "DaemonSet", "calico-node", `spec: ${JSON.stringify(spec)}`);
  },
  agent: (tag: string): string => {
    const spec = {
      template: { spec: { containers: [{ image: `quay.io/cilium/cilium:${tag}@sha256:0a` }] } },
    };
    return manifest("apps/v1", "DaemonSet", "cilium", `spec: ${JSON.stringify(spec)}`);
  },
  configMap: (name: string, content: Readonly<Record<string, string>>): string =>
    manifest("v1", "ConfigMap", name, `data: ${JSON.stringify(content)}`),
  flux: (chart: string, values: string): string =>
    manifest(
      "helm.toolkit.fluxcd.io/v2",
      "HelmRelease",
      "net",
      `spec: { chart: { spec: { chart: ${chart} } }, values: { ${values} } }`,
    ),
  rke2: (chart: string, values: string): string =>
    manifest("helm.cattle.io/v1", "HelmChartConfig", chart, `spec:\n  valuesContent: |-\n    { ${values} }`),
  argo: (chart: string, values: string): string =>
    manifest(
      "argoproj.io/v1alpha1",
      "Application",
      "net",
      `spec: { source: { chart: ${chart}, helm: { valuesObject: { ${values} } } } }`,
    ),
};
