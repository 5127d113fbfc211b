import { describe, expect, it } from "vitest";
import { listWaivable } from "../../test/builders/accept-all.js";
import { eth0, planSite } from "../../test/builders/loss-site.js";
import { planFiles } from "../../test/builders/plan-files.js";

const stanza = (address: string, gateway: string): string =>
  `auto eth0\niface eth0 inet static\n  address ${address}/24\n  gateway ${gateway}\n`;

const HOSTS = `version: 1
name: small
hosts:
  pve: { os: proxmox, configuration: [{ ifupdown: pve }, { proxmox: cluster.fw }] }
  desk: { os: debian, configuration: [{ ifupdown: desk }] }
  nas: { os: debian, configuration: [{ ifupdown: nas }] }
  gw: { role: router, device: { links: { lan: [10.1.0.1/24, 10.2.0.1/24] } } }
segments:
  lan: { ports: [{ host: pve, link: eth0 }, { host: desk, link: eth0 }, { host: nas, link: eth0 }, { host: gw, link: lan }] }
`;

/** Plans the move of some hosts from 10.1.0.0/24 to 10.2.0.0/24. */
function move(moving: readonly string[], fleet: string, management = "") {
  const tree = (name: string, moved: readonly string[]) =>
    Object.entries({
      "cluster.fw": `[OPTIONS]\nenable: 1\n${management}`,
      ...Object.fromEntries(
        ["pve", "desk", "nas"].map((host, place) => {
          const network = moved.includes(host) ? "10.2.0" : "10.1.0";
          return [host, stanza(`${network}.${place + 2}`, `${network}.1`)];
        }),
      ),
    }).map(([path, text]) => [`${name}/${path}`, text]);
  const files = Object.fromEntries([...tree("before", []), ...tree("after", moving)]);
  return planFiles({ ...files, "pointsman.yaml": `${HOSTS}${fleet}` }, "live");
}

const OPERATOR = "operator: desk\n";
const PING = "[RULES]\nIN ACCEPT -p icmp\n";
const BOTH = `${PING}[IPSET management]\n10.1.0.0/24\n10.2.0.0/24\n`;
const SSH = { from: "desk", to: "10.1.0.2", port: { number: 22 } };

describe("SSH to a node of Proxmox VE", () => {
  it("is lost when the operator leaves the network that the daemon cached, and the advice names the set", () => {
    const { outcome, caveats } = move(["pve", "desk", "nas"], OPERATOR, PING);
    expect(outcome).toMatchObject({ kind: "refused", broken: [SSH] });
    expect(caveats.filter(({ kind }) => kind === "rules").at(-1)?.message).toMatch(
      /^On `pve`, `local_network` stays the old network .* `\[IPSET management\]`/,
    );
  });

  it("is lost at the daemon's next start when the node alone moves", () => {
    expect(move(["pve"], OPERATOR, PING).outcome).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("next reload or boot"),
      broken: [SSH],
    });
  });

  it("is kept where `management` has both networks", () => {
    const { outcome, caveats } = move(["pve", "desk", "nas"], OPERATOR, BOTH);
    expect(outcome.kind).toBe("proved");
    expect(caveats.filter(({ kind, notCovered }) => kind === "rules" && notCovered)).toEqual([]);
    expect(caveats.map(({ message }) => message).join()).not.toContain("[IPSET management]");
  });

  it("may break if an invariant allows it", () => {
    const freed = `${OPERATOR}invariants: [{ flow: { from: desk, to: pve }, expect: free, why: console }]\n`;
    expect(move(["pve"], freed, PING).outcome.kind).toBe("proved");
  });
});

describe("Without an operator", () => {
  it("a host that no other one could log in to is refused", () => {
    expect(move(["pve", "desk", "nas"], "", PING).outcome).toMatchObject({
      kind: "refused",
      broken: [SSH, { from: "nas" }],
    });
  });

  it("SSH that breaks for some hosts is listed under the plan", () => {
    const { outcome, caveats } = move(["desk"], "", PING);
    expect(outcome.kind).toBe("proved");
    expect(caveats.flatMap(({ packets = [] }) => packets)).toContainEqual(
      expect.objectContaining({
        hosts: ["desk"],
        to: ["10.1.0.2/32"],
        ports: expect.arrayContaining(["tcp/22"]),
      }),
    );
  });
});

const input = (rule: string): string => `chain in {\ntype filter hook input priority 0\n${rule}\n}`;

describe("Rules that shut out the operator", () => {
  const site = { fleet: "operator: b", rules: ["", input("tcp dport 22 drop")] } as const;

  it("have one name", () => {
    expect(listWaivable(planSite(eth0(), eth0(), site))).toEqual(["lost-ssh:10.0.0.11"]);
  });

  it("have the name of the operator's open session, and no second one", () => {
    const open = { ...site, connections: ["10.0.0.12 10.0.0.11 22 in"] };
    const accepted = listWaivable(planSite(eth0(), eth0(), open));
    expect(accepted).toEqual(["a-ssh-from-10.0.0.12"]);
    expect(planSite(eth0(), eth0(), { ...open, accepted }).outcome.kind).toBe("guarded");
  });

  it("are not waived with the session of another client", () => {
    const other = { ...site, connections: ["10.0.0.99 10.0.0.11 22 in"], accepted: ["a-ssh-from-10.0.0.99"] };
    expect(planSite(eth0(), eth0(), other).file).toBeNull();
  });

  it("pass if they leave the operator another address", () => {
    const two = eth0("iface eth0 inet static;address 10.0.0.51/24");
    const rules = ["", input("ip daddr 10.0.0.51 tcp dport 22 drop")] as const;
    expect(planSite(two, two, { ...site, rules }).outcome.kind).toBe("guarded");
  });
});

describe("In a fleet of 130 hosts,", () => {
  const plan = (rule: string) => planSite(eth0(), eth0(), { more: 128, rules: ["", input(rule)] });

  it("rules that drop the pings of one host name each address that it loses", () => {
    const names = listWaivable(plan("ip saddr 10.0.0.77 icmp type echo-request drop"));
    expect(names).toHaveLength(129);
    expect(names).toContain("dropped-flows:10.0.0.140");
  });

  it("rules that drop the pings of another machine have a plan", () => {
    expect(plan("ip saddr 10.0.0.222 icmp type echo-request drop").outcome.kind).toBe("guarded");
  });
});

describe("A router's new rules", () => {
  const nat = (sources: string): string =>
    `flush ruleset\ntable ip nat {\nchain post {\ntype nat hook postrouting priority 100\nip saddr ${sources} oifname eth1 masquerade\n}\n}\n`;
  function plan(uplink: string, sources: string, dnsmasq = "") {
    const side = (name: string, rules: string) => ({
      [`${name}/desk/etc/network/interfaces`]: stanza("10.1.0.2", "10.1.0.1"),
      [`${name}/r/etc/network/interfaces`]: `auto eth0\niface eth0 inet static\n  address 10.1.0.1/24\nauto eth2\niface eth2 inet static\n  address 10.1.1.1/24\n${stanza(`${uplink}.2`, `${uplink}.1`).replaceAll("eth0", "eth1")}`,
      [`${name}/r/etc/nftables.conf`]: rules,
      [`${name}/r/etc/dnsmasq.conf`]: dnsmasq,
    });
    const fleet = `version: 1
name: home
hosts:
  desk: { os: debian, configuration: [{ ifupdown: desk/etc/network/interfaces }] }
  r:
    os: debian
    sysctls: { net.ipv4.ip_forward: 1 }
    configuration: [{ ifupdown: r/etc/network/interfaces }, { netfilter: r/etc/nftables.conf }, { dnsmasq: r/etc/dnsmasq.conf }]
segments: { lan: { ports: [{ host: desk, link: eth0 }, { host: r, link: eth0 }] }, guests: { ports: [{ host: r, link: eth2 }] }, wan: { ports: [{ host: r, link: eth1 }] } }
`;
    const files = { ...side("before", nat("10.1.0.0/16")), ...side("after", nat(sources)) };
    return planFiles({ ...files, "pointsman.yaml": fleet }, "live");
  }

  it("are refused if a host's private address then reaches the provider", () => {
    expect(listWaivable(plan("81.2.69", "10.2.0.0/24"))).toEqual(["lost-internet:r"]);
  });

  it("are refused for a subnet without a host of the fleet only if it has DHCP clients", () => {
    const range = "dhcp-range=10.1.1.100,10.1.1.200\n";
    expect(listWaivable(plan("81.2.69", "10.1.0.0/24", range))).toEqual(["lost-internet:r"]);
    expect(listWaivable(plan("81.2.69", "10.1.0.0/24"))).toEqual([]);
  });

  it("have a plan if they still translate it", () => {
    expect(plan("81.2.69", "10.0.0.0/8").outcome.kind).toBe("guarded");
  });

  it("are not refused if the next router may translate it", () => {
    expect(plan("192.168.1", "10.2.0.0/24").outcome.kind).not.toBe("refused");
  });
});
