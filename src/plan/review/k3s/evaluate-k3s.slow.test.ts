import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { planChangeFile } from "../../../../test/builders/plan-change-file.js";
import { checkFiles, type Files, planFiles } from "../../../../test/builders/plan-files.js";

const network = (address: string, more = ""): string =>
  `[Match]\nName=eth0\n[Network]\nAddress=${address}/24\n${more}`;
const unit = (...lines: readonly string[]): string => `[Service]\n${lines.join("\n")}\n`;
const AGENT = "ExecStart=/usr/local/bin/k3s agent";

/** A server `s1` and an agent `a1`; `entries` are those of the agent's k3s. */
function fleet(entries = "{ k3s: a1 }", agent = "{ networkd: a1.network }"): string {
  return `version: 1
name: t
hosts:
  s1: { role: node, os: debian, configuration: [{ networkd: s1.network }, { k3s: s1 }] }
  a1: { role: node, os: debian, configuration: [${agent}, ${entries}] }
  gw: { role: router, device: { links: { lan: [10.1.0.254/24, 10.2.0.254/24] } } }
segments: { lan: { ports: [{ host: s1, link: eth0 }, { host: a1, link: eth0 }, { host: gw, link: lan }] } }
clusters: { c: { servers: [s1], agents: [a1] } }
`;
}

const GATEWAY = "Gateway=10.1.0.254\n";
const SERVER = "cluster-init: true\n";
const JOINS = "server: https://10.1.0.1:6443\n";
const SITE: Files = {
  "pointsman.yaml": fleet(),
  "s1.network": network("10.1.0.1", GATEWAY),
  "a1.network": network("10.1.0.2", GATEWAY),
  "s1/config.yaml": SERVER,
};
const RENUMBER =
  "{ hosts: role=node, renumber: { from: 10.1.0.0/24, to: 10.2.0.0/24 }, gateway: 10.2.0.254 }";
const ROUTE = "{ hosts: role=node, routes: { add: [10.9.0.0/24 via 10.1.0.254] } }";

function planChange(files: Files, change = RENUMBER): PlanResult {
  const result = planChangeFile({ ...SITE, ...files, "change.yaml": `version: 1\nchanges: [${change}]\n` });
  if (typeof result === "string") throw new Error(result);
  return result;
}

function planTrees(before: Files, after: Files): PlanResult {
  const side = (tree: string, files: Files): Files =>
    Object.fromEntries(
      Object.entries({ ...SITE, "a1/config.yaml": JOINS, ...files }).map(([path, text]) => [
        `${tree}/${path}`,
        text,
      ]),
    );
  return planFiles({
    "pointsman.yaml": before["pointsman.yaml"] ?? fleet(),
    ...side("before", before),
    ...side("after", { ...before, ...after }),
  });
}

const verdict = ({ outcome }: PlanResult): string =>
  `${outcome.kind}: ${"why" in outcome ? outcome.why : ""}`;
const written = ({ file }: PlanResult): readonly (string | null)[] =>
  (file?.files ?? []).filter(({ dialect, host }) => dialect === "k3s" && host === "a1").map(({ at }) => at);

describe("settings that are in the files", () => {
  const ETC = "a1/etc/systemd/system";
  const UNIT = `{ k3s: ${ETC}/k3s-agent.service }`;

  it.each<[string, Files, readonly string[]]>([
    [
      "in the installer's environment file",
      {
        "pointsman.yaml": fleet(UNIT),
        [`${ETC}/k3s-agent.service`]: unit(
          "EnvironmentFile=-/etc/default/%N",
          `${AGENT} $OPTS --token $TOKEN`,
        ),
        "a1/etc/default/k3s-agent": 'OPTS="--node-ip 10.1.0.2\n  --server https://10.1.0.1:6443"\n',
      },
      ["/etc/default/k3s-agent"],
    ],
    [
      "in variables that several flags share",
      {
        "pointsman.yaml": fleet(UNIT),
        [`${ETC}/k3s-agent.service`]: unit(
          `${AGENT} -i \${IP} --node-external-ip=\${IP} --kubelet-arg=node-ip=\${IP} -s https://\${API}:6443`,
        ),
        [`${ETC}/k3s-agent.service.d/site.conf`]: unit("Environment=IP=10.1.0.2 API=10.1.0.1"),
      },
      ["/etc/systemd/system/k3s-agent.service.d/site.conf"],
    ],
    [
      "in the file that `--config` names, and not in the usual one",
      {
        "pointsman.yaml": fleet(`{ k3s: a1/config.yaml }, ${UNIT}`),
        [`${ETC}/k3s-agent.service`]: unit(`${AGENT} -c /etc/k3s/agent.yaml`),
        "a1/etc/k3s/agent.yaml.d/10.yml": JOINS,
        "a1/config.yaml": "server: https://10.1.0.77:6443\n",
      },
      ["/etc/k3s/agent.yaml.d/10.yml"],
    ],
    [
      "in an entry that lies where `K3S_CONFIG_FILE` points",
      {
        "pointsman.yaml": fleet(`${UNIT}, { k3s: own.yaml, at: /srv/k3s.yaml }`),
        [`${ETC}/k3s-agent.service`]: unit(
          "Environment=K3S_CONFIG_FILE=/srv/k3s.yaml",
          `${AGENT} -c /other.yaml`,
        ),
        "own.yaml": JOINS,
      },
      ["/srv/k3s.yaml"],
    ],
    [
      "in a file beside the unit that is an entry too",
      {
        "pointsman.yaml": fleet("{ k3s: a1/agent.yaml }, { k3s: a1/k3s-agent.service }"),
        "a1/k3s-agent.service": unit(`${AGENT} --config=/etc/k3s/agent.yaml`),
        "a1/agent.yaml": JOINS,
      },
      ["/etc/k3s/agent.yaml"],
    ],
    [
      "in `config.yaml`, which overrides `K3S_URL`",
      {
        "pointsman.yaml": fleet(`${UNIT}, { k3s: a1/config.yaml }`),
        [`${ETC}/k3s-agent.service`]: unit("Environment=K3S_URL=https://10.1.0.1:6443", AGENT),
        "a1/config.yaml": JOINS,
      },
      ["/etc/rancher/k3s/config.yaml"],
    ],
  ])("are edited %s", (_, files, places) => {
    const result = planChange(files);
    expect(verdict(result)).toBe("proved: ");
    expect(written(result)).toEqual(places);
    expect([...result.change.after.configurations.values()][1]?.k3s?.server).toBe("https://10.2.0.1:6443");
  });

  it("put the drop-in beside the file that `--config` names, in a plan that is proved again", () => {
    const { file } = planChange({
      "a1/config.yaml": JOINS,
      "s1/k3s.service": unit("ExecStart=/usr/local/bin/k3s server --config /etc/k3s/config.yaml"),
    });
    const text = file === null ? "" : renderPlanFile(file);
    expect(text).toContain("(/etc/k3s/config.yaml.d/zz-pointsman.yaml)");
    expect(text).not.toContain("/etc/rancher/k3s/config.yaml.d");
    const read = parsePlanFile(text, "plan.json");
    expect(read.ok && reprovePlan(read.value).kind).toBe("proved");
  });
});

describe("settings that cannot be read", () => {
  const nixos = (options: string): Files => ({
    "pointsman.yaml": fleet("{ nixos: a1.nix }", "{ networkd: a1.network }"),
    "a1.nix": `{ services.k3s = { enable = true; role = "agent"; ${options} }; }`,
  });
  const agent = (...lines: readonly string[]): Files => ({ "a1/k3s-agent.service": unit(...lines) });
  const URL = "https://10.1.0.1:6443";

  it.each<[string, Files]>([
    ["`OPTS`", agent("EnvironmentFile=-/etc/default/k3s", `${AGENT} -s ${URL} $OPTS`)],
    ["`IP`", agent(`${AGENT} -s ${URL} --node-ip \${IP}`)],
    ["`URL`", agent(`${AGENT} --server=\${URL}`)],
    ["not a URL", agent(`${AGENT} --server=10.1.0.1:6443`)],
    ["`http://10.2.0.1:6443`", nixos('serverAddr = "http://10.1.0.1:6443";')],
    ["`ARG`", agent(`${AGENT} -s ${URL} --kubelet-arg \${ARG}`)],
    ["`K3S_URL`", agent("EnvironmentFile=-/etc/systemd/system/k3s-agent.service.env", AGENT)],
    ["`/etc/k3s/agent.yaml`", agent(`${AGENT} --config /etc/k3s/agent.yaml`)],
    ["`EXTRA`", nixos(`serverAddr = "${URL}"; extraFlags = "$EXTRA";`)],
    ["`services.k3s.environmentFile`", nixos('environmentFile = "/run/keys/k3s";')],
    ["`/etc/k3s.yaml`", nixos('configPath = "/etc/k3s.yaml";')],
  ])("block a renumbering, naming %s, but do not block a new route", (name, files) => {
    const said = verdict(planChange(files));
    expect(said).toMatch(/^unknown: /);
    expect(said).toContain(name);
    expect(verdict(planChange(files, ROUTE))).toBe("proved: ");
  });

  it.each<[string, Files]>([
    [
      "a token",
      agent("EnvironmentFile=/etc/secret", `${AGENT} -s ${URL} --token \${TOKEN} --node-label $LABEL`),
    ],
    ["a variable that is set and empty", agent("Environment=OPTS=", `${AGENT} -s ${URL} $OPTS`)],
    [
      "an environment file of NixOS beside a server",
      nixos(`serverAddr = "${URL}"; environmentFile = "/run/k";`),
    ],
  ])("do not stop it for %s", (_, files) => {
    expect(verdict(planChange(files))).toBe("proved: ");
  });
});

describe("a drop-in with `tls-san`", () => {
  it.each([
    ["api.yaml", "tls-san", /^proved/],
    ["zzz.yml", "tls-san+", /^proved/],
    ["zzz.yml", "tls-san", /^unknown: .*s1\/config\.yaml\.d\/zzz\.yml:1/],
  ])("named %s with `%s` gives %s", (name, key, expected) => {
    const files = { "a1/config.yaml": JOINS, [`s1/config.yaml.d/${name}`]: `${key}: [api.example.org]\n` };
    expect(verdict(planChange(files))).toMatch(expected);
  });
});

describe("an old address in a setting that is not modelled", () => {
  const planWith = (line: string): PlanResult =>
    planChange({ "a1/config.yaml": JOINS, "s1/config.yaml": `${SERVER}${line}\n` });

  it.each([
    "kubelet-arg: [node-ip=10.1.0.1, address=10.1.0.1]",
    "etcd-arg: ['--listen-metrics-urls=http://127.0.0.1:2381,http://10.1.0.1:2381']",
    "kube-proxy-arg: [metrics-bind-address=10.1.0.1:10249, nodeport-addresses=10.0.0.0/8]",
  ])("follows its node in %s", (line) => {
    const result = planWith(line);
    expect(verdict(result)).toBe("proved: ");
    expect(result.change.after.tree?.read("s1/config.yaml")).toContain(
      line.replaceAll("10.1.0.1", "10.2.0.1"),
    );
  });

  it("follows a binding that a NixOS module shares with the interface", () => {
    const result = planChange({
      "pointsman.yaml": fleet("", "{ nixos: a1.nix }").replace(/(?<=a1: .*)debian/, "nixos"),
      "a1.nix": `let ip = "10.1.0.2"; in {
  networking.useDHCP = false;
  networking.firewall.enable = false;
  networking.interfaces.eth0.ipv4.addresses = [ { address = ip; prefixLength = 24; } ];
  networking.defaultGateway = "10.1.0.254";
  services.k3s = { enable = true; role = "agent"; serverAddr = "https://10.1.0.1:6443"; extraFlags = "--kubelet-arg=address=\${ip}"; };
}`,
    });
    expect(verdict(result)).toBe("proved: ");
  });

  it.each([
    ["kube-apiserver-arg: [service-account-issuer=https://10.1.0.1:6443]", "service-account-issuer`"],
    ["kube-apiserver-arg: [api-audiences=10.1.0.1, bind-address=10.1.0.1]", "api-audiences`"],
    ["apiserver-bind-address: 10.1.0.1", "`10.1.0.1` in `--apiserver-bind-address` on `s1`"],
    ["kube-proxy-arg: nodeport-addresses=127.0.0.0/8,10.1.0.0/24", "`nodeport-addresses`"],
  ])("refuses the target: %s", (line, named) => {
    const said = verdict(planWith(line));
    expect(said).toMatch(/^refused: /);
    expect(said).toContain(named);
  });
});

describe("a changed setting beside a new route", () => {
  const ROUTED = {
    "a1.network": network("10.1.0.2", `${GATEWAY}[Route]\nDestination=10.9.0.0/24\n${GATEWAY}`),
  };
  const changed = (files: Files): PlanResult => planTrees({}, { ...ROUTED, ...files });
  const key = (line: string): Files => ({ "s1/config.yaml": `${SERVER}${line}\n` });

  it.each<[string, Files]>([
    ["--disable-kube-proxy", key("disable-kube-proxy: true")],
    ["--kubelet-arg cluster-dns", key("kubelet-arg: cluster-dns=169.254.20.10")],
    ["--node-name", key("node-name: hush")],
    ["--flag-of-next-year", key("flag-of-next-year: hush")],
    ["HTTPS_PROXY", { "s1/k3s.service.env": "HTTPS_PROXY=http://me:hush@proxy\n" }],
    [
      "ExecStartPre=",
      { "s1/k3s.service.d/a.conf": unit("Environment=TZ=UTC", "ExecStartPre=/bin/tool hush") },
    ],
  ])("blocks the plan, naming %s without its value", (name, files) => {
    const result = changed(files);
    expect(verdict(result)).toMatch(/^unknown: /);
    expect(verdict(result)).toContain(`\`${name}\``);
    expect(JSON.stringify([result.outcome, result.caveats])).not.toContain("hush");
  });

  const PLACED = { "pointsman.yaml": fleet().replace("{ k3s: s1 }", "{ k3s: s1, at: /etc/rancher/k3s }") };

  it.each(["node-label: [a=b]", "kubelet-arg: [max-pods=250]"])(
    "is loaded by a guarded restart for `%s`, also without the route",
    (line) => {
      for (const more of [ROUTED, {}])
        expect(planTrees(PLACED, { ...more, ...key(line) }).file?.guarded?.batches.flat()).toMatchObject([
          { host: "s1", files: [{ at: "/etc/rancher/k3s/config.yaml" }], activations: [{ tool: "k3s" }] },
        ]);
    },
  );

  it("needs `--guarded` if the restart changes stored data, and no restart if it is a comment", () => {
    expect(planTrees(PLACED, key("secrets-encryption: true"))).toMatchObject({
      outcome: { kind: "unknown" },
      isGuardable: true,
    });
    expect(verdict(planTrees(PLACED, { ...ROUTED, ...key("# the first server") }))).toBe("proved: ");
  });

  it.each([
    'disable = [ "servicelb" ];',
    'extraKubeProxyConfig.mode = "ipvs";',
    'extraFlags = "--kubelet-arg=node-ip=::";',
  ])("stops it for `%s` of NixOS", (option) => {
    const side = (tree: string, more: string, files: Files): Files => ({
      ...Object.fromEntries(
        Object.entries({ ...SITE, ...files }).map(([path, text]) => [`${tree}/${path}`, text]),
      ),
      [`${tree}/a1.nix`]: `{ services.k3s = { enable = true; role = "agent"; serverAddr = "https://10.1.0.1:6443"; ${more} }; }`,
    });
    const planWith = (more: string): string =>
      planFiles({
        "pointsman.yaml": fleet("{ nixos: a1.nix }"),
        ...side("before", "", {}),
        ...side("after", more, ROUTED),
      }).outcome.kind;
    expect([planWith('nodeLabel = [ "a=b" ];'), planWith(option)]).toEqual(["proved", "unknown"]);
  });

  it("stops it if only a masked argument differs", () => {
    const hook = (word: string): Files => ({
      "s1/k3s.service.d/a.conf": unit("Environment=TZ=UTC", `ExecStartPre=/bin/tool ${word}`),
    });
    expect(verdict(planTrees(hook("one"), { ...ROUTED, ...hook("two") }))).toMatch(
      /^unknown: .*`ExecStartPre=`/,
    );
    expect(verdict(planTrees(hook("one"), ROUTED))).toBe("proved: ");
  });

  it("is not reported as nothing to do if it is the only change", () => {
    expect(planTrees({}, key("kubelet-arg: cluster-dns=169.254.20.10")).outcome.kind).toBe("unknown");
  });
});

describe("the networks of a running cluster", () => {
  const DUAL = "cluster-cidr: 10.42.0.0/16,fd00:42::/56\nservice-cidr: 10.43.0.0/16,fd00:43::/112\n";

  it.each([
    ["", DUAL, /^refused: `c` would become dual stack.*with IPv4 first. Delete its Node/s],
    [DUAL, "", /^refused: The families .* from `IPv4,IPv6` to `IPv4`/],
    [DUAL, DUAL.replace("fd00:42", "fd00:41"), /^refused: The IPv6 pod network .*delete each Node/],
    [DUAL, DUAL.replace("fd00:43", "fd00:44"), /^refused: The Service CIDR .*`fd00:44::\/112`/],
    ["", "service-cidr: 10.96.0.0/16\n", /^refused: The Service CIDR .*`service-cidr`/],
    ["", "cluster-dns: 10.43.0.53\n", /^refused: The DNS address .*`10.43.0.10` to `10.43.0.53`/],
  ])("cannot change from %j to %j", (from, to, expected) => {
    const result = planTrees({ "s1/config.yaml": SERVER + from }, { "s1/config.yaml": SERVER + to });
    expect(verdict(result)).toMatch(expected);
  });

  it("names RKE2 if the cluster runs that", () => {
    const site = { "pointsman.yaml": fleet().replace("servers:", "distribution: rke2, servers:") };
    const text = verdict(planTrees(site, { "s1/config.yaml": `${SERVER}cluster-dns: 10.43.0.53\n` }));
    expect(text).toMatch(/^refused: The DNS address .* restart RKE2 on all nodes/);
  });
});

describe("an IPv6 address that the target removes", () => {
  const server = (ipv6: string): Files => ({
    "s1.network": network("10.1.0.1", `${GATEWAY}Address=${ipv6}/64\n`),
  });
  const [OLD, NEW] = [server("2001:db8:a::1"), server("2001:db8:b::1")];
  const stated = (line: string): Files => ({ "s1/config.yaml": `${SERVER}${line}\n` });

  it.each<[string, Files]>([
    ["node-ip", stated("node-ip: 10.1.0.1,2001:DB8:a:0::1")],
    ["bind-address", stated("bind-address: 2001:db8:a::1")],
    ["node-external-ip", stated("node-external-ip: [2001:db8:a::1]")],
    ["advertise-address", stated("advertise-address: 2001:db8:a::1")],
    [
      "server",
      {
        "a1/config.yaml": "server: https://[2001:db8:a::1]:6443\n",
        "a1.network": network("10.1.0.2", `${GATEWAY}Address=2001:db8:a::2/64\n`),
      },
    ],
  ])("is refused if `%s` names it, and `check` finds it", (flag, files) => {
    expect(planTrees({ ...OLD, ...files }, NEW).outcome.kind).toBe("refused");
    const found = (state: Files): readonly string[] =>
      checkFiles({ ...SITE, "a1/config.yaml": JOINS, ...state, ...files })
        .findings.filter(({ rule }) => rule === "stated-address-missing")
        .map(({ message }) => message);
    expect(found(OLD)).toEqual([]);
    expect(found(NEW)).toEqual([expect.stringContaining(`\`--${flag}\``)]);
  });

  it("is unknown if `node-ip` follows it, since no step restarts the node", () => {
    const [from, to] = [stated("node-ip: 10.1.0.1,2001:db8:a::1"), stated("node-ip: 10.1.0.1,2001:db8:b::1")];
    expect(verdict(planTrees({ ...OLD, ...from }, { ...NEW, ...to }))).toMatch(/^unknown: .*`--node-ip`/);
  });

  it("restarts a node of a dual-stack cluster that chose it itself, and no other", () => {
    const dual = stated("cluster-cidr: 10.42.0.0/16,fd00:42::/56");
    const results = [planTrees({ ...OLD, ...dual }, NEW), planTrees(OLD, NEW)];
    expect(results.map(verdict)).toEqual(["proved: ", "proved: "]);
    expect(results.map(({ file }) => JSON.stringify(file?.phases).includes('"isRestart":true'))).toEqual([
      true,
      false,
    ]);
  });
});

it("RKE2 gets no flannel backend, which would leave its pods' traffic as it is", () => {
  const files = {
    "pointsman.yaml": fleet().replace("servers:", "distribution: rke2, servers:"),
    "a1/config.yaml": JOINS,
  };
  expect(() => planChange(files, "{ cluster: c, flannelBackend: wireguard-native }")).toThrow(
    "`flannelBackend`",
  );
});
