import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { labCut, labHeal } from "#hosts/lab/index.js";
import type { Diagnosis } from "#monitor/diagnose/index.js";
import { seededNumbers } from "../builders/seeded-numbers.js";
import { testPlaces } from "../lab-hosts/places.js";
import { FAULTS, type MadeFault, type Pick, VIP } from "./network-faults.js";
import { RenumberLab } from "./renumber-lab.js";

/** Tests `diagnose` on a fleet of booted hosts, from the operator's host over SSH. DIAGNOSE_SEED selects other hosts and values. */
const SEED = Number(process.env["DIAGNOSE_SEED"] ?? 1);
const { places, remove } = testPlaces("refleet");
afterAll(remove);

function pickBy(seed: number): Pick {
  const numbers = seededNumbers(seed, 1000);
  return (values) => {
    const value = values[(numbers.pop() ?? 0) % values.length];
    if (value === undefined) throw new RangeError("nothing to choose from");
    return value;
  };
}

let runs = 0;

async function diagnose(lab: RenumberLab): Promise<Diagnosis> {
  runs += 1;
  const fleet = ["--fleet", lab.fleetFile, "--tree", lab.tree("before"), "--ssh-config", lab.sshConfig];
  const out = join(process.env["DIAGNOSE_KEEP"] ?? lab.folder, `state-${runs}`);
  const { stdout, stderr } = await lab.pointsman("diagnose", ...fleet, "--out", out, "--json").ended;
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout);
}

function withVip(files: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return { ...files, "pointsman.yaml": `${files["pointsman.yaml"]}    vip: ${VIP}\n` };
}

describe("On a cluster with one fault, `diagnose`", () => {
  let lab: RenumberLab;

  beforeAll(async () => {
    lab = await RenumberLab.boot({ name: "faulty", places, alter: withVip });
    await lab.sh("s1", 'ip address add "$1/32" dev eth0', VIP);
  });
  afterAll(() => lab.remove());

  async function isNamed(fault: MadeFault): Promise<boolean> {
    const { causes } = await diagnose(lab).finally(async () => {
      await fault.mend();
      await Promise.all(
        [...lab.nodes.map(({ name }) => name), "gw"].map((host) => lab.sh(host, "ip neigh flush all")),
      );
      await lab.waitForEtcd();
    });
    const said = causes.map(
      ({ sure, class: name, hosts, wayOut }) => `${sure} ${name} ${hosts}${wayOut ? " (way out)" : ""}`,
    );
    process.stdout.write(`${runs}: ${fault.host}: ${fault.what} -> ${said.join("; ")}\n`);
    return causes[0]?.class === fault.class && causes[0].hosts.includes(fault.host);
  }

  it.each(Object.entries(FAULTS).map(([name, make], index) => ({ name, make, index })))(
    "names host and cause of $name",
    async ({ make, index }) => expect(await isNamed(await make(lab, pickBy(index)))).toBe(true),
  );

  it("names the host whose cable is out", async () => {
    const cable = { lab: lab.name, places, host: "a2", link: "eth0" };
    await labCut(cable, "both");
    const mend = (): Promise<unknown> => labHeal(cable);
    expect(await isNamed({ what: "cut", class: "host-cut-off", host: "a2", mend })).toBe(true);
  });

  it("names 18 of 20 random faults", { timeout: 1_800_000 }, async () => {
    const pick = pickBy(SEED);
    let right = 0;
    for (let turn = 0; turn < 20; turn += 1)
      right += Number(await isNamed(await pick(Object.values(FAULTS))(lab, pick)));
    process.stdout.write(`seed ${SEED}: ${right} of 20\n`);
    expect(right).toBeGreaterThanOrEqual(18);
  });
});

/** Deliberate quirks of hosts. */
const IMPLICIT_DEFAULTS = [
  "true",
  "iptables -A INPUT -p icmp --icmp-type echo-request -j DROP",
  "iptables -A INPUT -m conntrack --ctstate INVALID -j DROP; iptables -A INPUT -p tcp --dport 111 -j REJECT",
  "sysctl -qw net.ipv4.icmp_echo_ignore_all=1",
  "sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.eth0.proxy_arp=1",
  "ip link add docker0 type bridge; ip address add 172.17.0.1/16 dev docker0; ip link set docker0 up",
  "ip address add 10.10.0.200/32 dev eth0; ip route add blackhole 192.0.2.0/24",
  "ip rule add fwmark 0x80000 lookup 52; ip route add 100.64.0.0/10 via 10.10.0.254 table 52",
];

describe("On random healthy fleets, `diagnose`", () => {
  const pick = pickBy(SEED + 1);
  const fleets = Array.from({ length: 20 }, () => {
    const servers = pick([1, 1, 3] as const);
    const datastore = servers === 1 ? pick(["etcd", "sqlite"] as const) : "etcd";
    const given = {
      servers,
      agents: pick([1, 2]),
      datastore,
      backend: pick(["vxlan", "host-gw"] as const),
    } as const;
    return { given, hasVip: pick([true, false]), habits: [pick(IMPLICIT_DEFAULTS), pick(IMPLICIT_DEFAULTS)] };
  });

  it.each(fleets)("names no cause: $given $habits", async ({ given, hasVip, habits }) => {
    const lab = await RenumberLab.boot({
      name: "healthy",
      places,
      ...given,
      ...(hasVip ? { alter: withVip } : {}),
    });
    try {
      if (hasVip) await lab.sh("s1", 'ip address add "$1/32" dev eth0', VIP);
      for (const [index, implicitDefault] of [...new Set(habits)].entries())
        await lab.sh(index === 0 ? "s1" : "a1", implicitDefault);
      const { causes, symptoms } = await diagnose(lab);
      expect({ causes, symptoms }).toEqual({ causes: [], symptoms: [] });
    } finally {
      await lab.remove();
    }
  });
});
