import { describe, expect, it } from "vitest";
import { planFiles } from "../../../../test/builders/plan-files.js";

/** A server and an agent on one segment; what differs between the sides is given. */
function change(
  before: Readonly<Record<string, string>>,
  after: Readonly<Record<string, string>>,
  fleet: { readonly cluster?: string; readonly more?: string } = {},
) {
  const host = (name: string): string =>
    `  ${name}: { role: node, os: debian, configuration: [{ networkd: ${name}.network }, { k3s: ${name}.yaml }] }`;
  const side = (tree: string, given: Readonly<Record<string, string>>) => {
    const files = {
      "n1.network": network("10.0.0.1/24"),
      "n2.network": network("10.0.0.2/24"),
      "n1.yaml": "cluster-init: true\n",
      "n2.yaml": "server: https://10.0.0.1:6443\n",
      ...given,
    };
    return Object.fromEntries(Object.entries(files).map(([path, text]) => [`${tree}/${path}`, text]));
  };
  return planFiles({
    "pointsman.yaml": `version: 1
name: t
hosts:
${host("n1")}
${host("n2")}
segments: { lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }] } }
clusters: { c: ${fleet.cluster ?? "{ servers: [n1], agents: [n2] }"} }
${fleet.more ?? ""}`,
    ...side("before", before),
    ...side("after", after),
  });
}

function network(address: string, gateway = "10.0.0.254"): string {
  return `[Match]\nName=eth0\n[Network]\nAddress=${address}\nGateway=${gateway}\n`;
}

const messages = ({ caveats }: ReturnType<typeof change>): readonly string[] =>
  caveats.map(({ kind, message }) => `${kind}: ${message}`);

describe("two sides with the same network", () => {
  it.each([
    ["flannel-external-ip: true", "`--flannel-external-ip` becomes `true` on `n1`"],
    ["cluster-domain: home.test", "`--cluster-domain` becomes `home.test` on `n1`"],
    ["advertise-address: 10.0.0.9", "`--advertise-address` becomes `10.0.0.9` on `n1`"],
  ])("are unknown if they differ in `%s`, with the restart that it needs", (line, said) => {
    const result = change({}, { "n1.yaml": `cluster-init: true\n${line}\n` });
    expect(result.outcome.kind).toBe("unknown");
    expect(result.file).toBeNull();
    expect(messages(result)).toEqual([
      `setting: ${said}. This needs \`systemctl restart k3s\`. The effect is unknown.`,
    ]);
  });

  it("name a server URL that no host has, and an agent's unit", () => {
    expect(messages(change({}, { "n2.yaml": "server: https://10.0.0.99:6443\n" }))).toEqual([
      "setting: `--server` changes from `https://10.0.0.1:6443` to `https://10.0.0.99:6443` on `n2`. This needs `systemctl restart k3s-agent`. The effect is unknown: no host in the fleet has `10.0.0.99`.",
    ]);
  });

  it("never show the password of a datastore", () => {
    const result = change({}, { "n1.yaml": "datastore-endpoint: postgres://k:hunter2@db/k\n" });
    expect(messages(result).join()).toContain("`--datastore-endpoint` changes on `n1`");
    expect(JSON.stringify(result.caveats)).not.toContain("hunter2");
  });

  it("are unknown if they differ in IPv6 settings that take effect only at boot", () => {
    const result = change({}, { "n2.network": `${network("10.0.0.2/24")}[IPv6AcceptRA]\nToken=::2\n` });
    expect(result.outcome.kind).toBe("unknown");
    expect(result.unmodelledLines).toContainEqual(
      expect.objectContaining({
        hosts: ["n2"],
        file: "n2.network",
        key: "IPv6AcceptRA.Token",
        change: "added",
      }),
    );
  });

  it("have nothing to do for a comment, and a plan for a name in a certificate", () => {
    const comment = change({}, { "n1.yaml": "# ours\ncluster-init: true\n" });
    expect([comment.outcome.kind, comment.caveats]).toEqual(["nothing-to-do", []]);
    const name = change({}, { "n1.yaml": "cluster-init: true\ntls-san: [k.lan]\n" });
    expect(name.outcome.kind).toBe("proved");
    expect(name.caveats.map(({ kind }) => kind)).not.toContain("known-setting");
  });
});

describe("a proved plan", () => {
  const MOVED = { "n1.network": network("10.0.0.1/23") };

  it("has no caveat if everything was checked", () => {
    const result = change({}, MOVED);
    expect([result.outcome.kind, result.caveats]).toEqual(["proved", []]);
  });

  it("names the hosts whose firewalls are not checked", () => {
    const interfaces = (gateway: string): string =>
      `iface eth0 inet static\n  address 10.0.0.1/24\n  gateway ${gateway}\n  up ebtables -A INPUT -p tcp --dport 23 -j DROP\n`;
    const result = planFiles({
      "pointsman.yaml":
        "version: 1\nname: t\nhosts: { n1: { role: node, os: debian, configuration: [{ ifupdown: interfaces }] } }\nsegments: { lan: { ports: [{ host: n1, link: eth0 }] } }\n",
      "before/interfaces": `auto eth0\n${interfaces("10.0.0.254")}`,
      "after/interfaces": `auto eth0\n${interfaces("10.0.0.253")}`,
    });
    expect(result.outcome.kind).toBe("proved");
    expect(messages(result)).toEqual([
      expect.stringMatching(/^packet-filter: .*`n1` are not checked\./),
      expect.stringMatching(/^outside: /),
    ]);
  });

  it("says that it is unknown where a new gateway outside the fleet leads", () => {
    const result = change({}, { "n1.network": network("10.0.0.1/24", "10.0.0.253") });
    expect(messages(result)).toEqual([
      "outside: External traffic from `n1` will go via `10.0.0.253`. The path beyond it is not checked: make sure that it forwards this traffic and the replies.",
    ]);
  });

  it("does not say that of a fallback route, which carries nothing", () => {
    const withRoute = (metric: number): readonly string[] => {
      const route = `\n[Route]\nGateway=10.0.0.253\nMetric=${metric}\n`;
      const first = network("10.0.0.1/24").replace("Gateway=", "[Route]\nMetric=100\nGateway=");
      return change({ "n1.network": first }, { "n1.network": first + route }).caveats.map(({ kind }) => kind);
    };
    expect(withRoute(200)).not.toContain("outside");
    expect(withRoute(50)).toContain("outside");
  });

  it("says that a second route to a network has no effect, unless it replaces the first", () => {
    const interfaces = (gateways: readonly number[]): string =>
      `auto eth0\niface eth0 inet static\naddress 10.0.0.1/24\n${gateways.map((last) => `up ip route append 10.9.0.0/16 via 10.0.0.${last}\n`).join("")}`;
    const via = (...gateways: readonly number[]) =>
      planFiles({
        "pointsman.yaml":
          "version: 1\nname: t\nhosts: { n1: { os: debian, configuration: [{ ifupdown: interfaces }] } }\nsegments: { lan: { ports: [{ host: n1, link: eth0 }] } }\n",
        "before/interfaces": interfaces([252]),
        "after/interfaces": interfaces(gateways),
      });
    expect(messages(via(252, 253))).toEqual([
      "unused-route: `10.9.0.0/16 via 10.0.0.253 dev eth0` has no effect on `n1`: the existing `10.9.0.0/16 via 10.0.0.252 dev eth0` takes precedence. Remove that route in the same change, or give the preferred one a lower metric.",
    ]);
    expect(via(253).caveats.map(({ kind }) => kind)).toEqual(["loss"]);
  });

  it("says nothing of the route that NetworkManager adds for a second address in a network", () => {
    const profile = (addresses: string): string =>
      `[connection]\nid=e\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\n${addresses}`;
    const result = planFiles({
      "pointsman.yaml":
        "version: 1\nname: t\nhosts: { n1: { os: debian, configuration: [{ networkmanager: e.nmconnection }] } }\nsegments: { lan: { ports: [{ host: n1, link: eth0 }] } }\n",
      "before/e.nmconnection": profile("address1=10.0.0.1/24\n"),
      "after/e.nmconnection": profile("address1=10.0.0.1/24\naddress2=10.0.0.8/24\n"),
    });
    expect(result.outcome.kind).toBe("proved");
    expect(result.caveats.map(({ kind }) => kind)).not.toContain("unused-route");
  });

  it("says that the effect on a cluster of another distribution is unknown", () => {
    const result = change({}, MOVED, { cluster: "{ distribution: other, servers: [n1, n2] }" });
    expect(result.outcome.kind).toBe("proved");
    expect(result.file?.caveats?.map(({ kind }) => kind)).toEqual(["distribution"]);
  });

  it.each([
    ["rke2", "RKE2", ["rke2-server", "rke2-agent"]],
    ["kubeadm", "kubeadm", ["kubelet", "kubelet"]],
  ])("knows the services of %s, and says that its pod network is not modelled", (key, name, services) => {
    const result = change({}, MOVED, { cluster: `{ distribution: ${key}, servers: [n1], agents: [n2] }` });
    const { outcome } = result;
    const hosts = outcome.kind === "proved" ? [...outcome.change.before.hosts.values()] : [];
    expect(hosts.map(({ owners }) => owners?.service)).toEqual(services);
    expect(messages(result)).toEqual([
      `distribution: Pod traffic is tested by \`apply\` in each phase, and proved only along static routes: cluster \`c\` runs ${name}, whose pod network is not modelled.`,
    ]);
  });

  it("has no caveat for a new node address that its own restart applies", () => {
    const result = change({}, { "n2.network": network("10.0.0.3/24") });
    expect(messages(result)).toEqual([
      expect.stringContaining("pins: The hosts were not scanned"),
      "pod-gap: Pod traffic on `n2` may pause when k3s restarts or an address moves.",
      expect.stringMatching(/^policy-gap: .*two restarts/),
    ]);
  });

  it("names the flows that an invariant lets fail, and members of a cluster among them", () => {
    const free = "invariants: [{ flow: { from: any, to: any }, expect: free, why: window }]";
    const plain = { "n1.yaml": "cluster-init: true\nflannel-backend: none\n" };
    const desired = { ...plain, "n2.network": network("10.1.0.2/24", "10.1.0.254") };
    const result = change(plain, desired, { more: free });
    expect(result.outcome.kind).toBe("proved");
    const said = messages(result);
    expect(said).toContainEqual(expect.stringMatching(/^quorum: .*`n1` to `n2`/));
    expect(said).toContainEqual(
      expect.stringMatching(/^freed: The invariant "window" .*delivered now, lost/),
    );
  });
});

describe("a larger MTU", () => {
  const sized = (mtu: number) => ({
    "n1.network": `${network("10.0.0.1/24")}[Link]\nMTUBytes=${mtu}\n`,
    "n2.network": `${network("10.0.0.2/24")}[Link]\nMTUBytes=${mtu}\n`,
  });
  const ofSwitches = (result: ReturnType<typeof change>) =>
    messages(result).filter((line) => /^mtu: .*`lan`/.test(line));

  it("names the switches that are not declared to support it", () => {
    expect(ofSwitches(change({}, sized(9000)))).toEqual([
      "mtu: The switches of segment `lan`, and any hypervisor bridges outside the fleet, are assumed to support MTU 9000. If they do, set `mtu: 9000` on the segment in the fleet file.",
    ]);
  });

  it("says that running pods get it too", () => {
    expect(messages(change({}, sized(9000)))).toContain(
      "mtu: `apply` gives the running pods on `n1`, `n2` the new MTU. Recreate those that run in gVisor or a VM (`kubectl rollout restart`).",
    );
  });

  it.each(["vxlan", "host-gw"])("says that a rollback loses large packets under %s", (backend) => {
    const cluster = `{ servers: [n1], agents: [n2], backend: ${backend} }`;
    const kindsFor = (mtu: number) => change({}, sized(mtu), { cluster }).caveats.map(({ kind }) => kind);
    expect(kindsFor(9000)).toContain("way-back");
    expect(kindsFor(1500)).not.toContain("way-back");
  });

  it("names them also for 1500, which the private networks of providers may not carry", () => {
    expect(ofSwitches(change(sized(1400), sized(1500)))).toEqual([expect.stringContaining("MTU 1500")]);
  });
});
