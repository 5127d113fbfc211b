import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { newRuleCache, readFirewall } from "#formats/netfilter/index.js";
import { labDown, labExec, labUp } from "#hosts/lab/index.js";
import { hostId, mapHosts, viewOf, withView } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { specifyLab } from "../../src/commands/lab/lab.js";
import { testPlaces } from "../lab-hosts/places.js";
import { type Files, folderOf, follow, open, stanza } from "../rule-files/fleets.js";
import { RANDOM_FIREWALLD } from "./random-files.js";

const LAB = "firewalld";
const ROUNDS = Number(process.env["POINTSMAN_FIREWALLD_ROUNDS"] ?? 100);
const PROFILE = "etc/NetworkManager/system-connections/eth1.nmconnection";
const { places, remove } = testPlaces("fwd");

afterAll(async () => {
  await labDown(LAB, places);
  await remove();
});

const dualStack = (net: number, host: number): string =>
  `${stanza("eth0", `10.${net}.0.${host}`, ...(host === 1 ? [] : [`gateway 10.${net}.0.1`]))}iface eth0 inet6 static
  address fd0${net}::${host}/64\n${host === 1 ? "" : `  gateway fd0${net}::1\n`}`;

/** The router `r` runs firewalld. `a` and `b` are on its `eth0`, and `w` is on `eth1`, which NetworkManager configures. */
function fleetWith(files: Files, zone: string): Files {
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  r:
    role: router
    os: debian
    configuration: [{ ifupdown: r/etc/network/interfaces }, { networkmanager: r/${PROFILE} }]
${["a", "b", "w"].map((host) => `  ${host}: { role: other, os: debian, configuration: [{ ifupdown: ${host} }] }`).join("\n")}
segments:
  lan: { ports: [{ host: r, link: eth0 }, { host: a, link: eth0 }, { host: b, link: eth0 }] }
  wan: { ports: [{ host: r, link: eth1 }, { host: w, link: eth0 }] }
`,
    a: dualStack(0, 2),
    b: dualStack(0, 3),
    w: dualStack(9, 2),
    "r/etc/network/interfaces": dualStack(0, 1),
    "r/etc/sysctl.d/router.conf": "net.ipv4.ip_forward=1\nnet.ipv6.conf.all.forwarding=1\n",
    [`r/${PROFILE}`]: `[connection]\nid=eth1\nuuid=6a1f0c1e-0000-4000-8000-000000000001\ntype=ethernet\ninterface-name=eth1
${zone && `zone=${zone}`}\n[ipv4]\nmethod=manual\naddress1=10.9.0.1/24\n[ipv6]\nmethod=manual\naddress1=fd09::1/64\n`,
    ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`r/etc/firewalld/${name}`, text])),
  };
}

const PAIRS =
  `a 10.0.0.1, b 10.0.0.1, w 10.9.0.1, a 10.9.0.1, a 10.9.0.2, b 10.9.0.2, w 10.0.0.2, r 10.0.0.2, r 10.9.0.2,
a fd00::1, b fd00::1, w fd09::1, a fd09::2, w fd00::2, r fd09::2`.split(/,\s/);
const FLOWS = PAIRS.flatMap((pair) =>
  ["", " tcp 22", " tcp 80", " tcp 81", " tcp 2380", " tcp 6443", " udp 8472"].map((port) => pair + port),
);

async function sh(script: string, ...words: readonly string[]): Promise<string> {
  const done = await labExec(LAB, "r", ["sh", "-ec", script, "sh", ...words], { places, timeoutMs: 90_000 });
  if (done.code !== 0) throw new Error(`${script}: ${done.stdout} ${done.stderr}`);
  return done.stdout;
}

/** The second reload brings back the policies that firewalld turns off when `eth1` leaves the zone of the round before. */
const LOAD = `rm -f /etc/firewalld/*/*.xml
while [ $# -gt 0 ]; do printf %s "$2" >"/$1"; shift 2; done
nmcli connection reload; firewall-cmd -q --reload; nmcli connection up eth1 >/dev/null; firewall-cmd -q --reload
nft -j list ruleset`;

/** The results that differ between the rules from the files and those that the real firewalld makes of them. */
async function compare(files: Files): Promise<readonly string[]> {
  const own = Object.entries(files).filter(([path]) => /^r\/etc\/(?:firewalld|NetworkManager)\//.test(path));
  const listing = await sh(LOAD, ...own.flatMap(([path, text]) => [path.slice(2), text]));
  const modelled = open(files);
  const input = {
    folder: "r",
    read: (name: string) => (/^nft6?\.json$/.test(name) ? listing : ""),
    links: [],
    filteredBridges: [],
    hairpinPorts: [],
    cache: newRuleCache(),
  };
  const snapshot = mapHosts(modelled.network.snapshot, (host) =>
    FAMILIES.reduce((now, family) => {
      const { firewall: _, filter: __, ...view } = viewOf(now, family);
      return host.id === "r" ? withView(now, { ...view, ...readFirewall(input, family) }) : now;
    }, host),
  );
  const real = { ...modelled, network: { ...modelled.network, snapshot } };
  return FLOWS.flatMap((flow) => {
    const [ours, theirs] = [modelled, real].map((source) => follow(source, flow).verdicts.join());
    seen.set(`${theirs}`, (seen.get(`${theirs}`) ?? 0) + 1);
    if (ours === "unknown") unknown.push(flow);
    return ours === theirs || ours === "unknown" ? [] : `${flow}: ${ours}, but really ${theirs}`;
  });
}

const seen = new Map<string, number>();
const unknown: string[] = [];

it("The reader's rules decide like those of the real firewalld", async () => {
  const stock = fleetWith({ "firewalld.conf": "DefaultZone=public\n" }, "");
  const file = join(folderOf(stock), "pointsman.yaml");
  const source = { kind: "fleet", file, tree: null, nix: "never" } as const;
  const made = await specifyLab({ name: LAB, source, kind: "systemd", operator: null });
  if (!made.ok) throw new Error(made.error.message);
  await labUp(made.value, places);
  await sh("systemctl start firewalld NetworkManager; timeout 60 firewall-cmd --state");
  expect(await compare(stock)).toEqual([]);
  for (const { files, zone } of await fc.sample(fc.noBias(RANDOM_FIREWALLD), { numRuns: ROUNDS, seed: 1 }))
    expect.soft(await compare(fleetWith(files, zone)), JSON.stringify({ zone, files })).toEqual([]);
  expect(Math.min(seen.get("delivered") ?? 0, seen.get("lost") ?? 0)).toBeGreaterThan(FLOWS.length);
  expect(unknown.length).toBeLessThan((ROUNDS * FLOWS.length) / 100);
});

it("Its stock zones and services are those of the package", async () => {
  const listing = await sh(
    'cd /usr/lib/firewalld; for file in zones/* policies/* services/*; do printf "\\001%s\\n" "$file"; cat "$file"; done',
  );
  const library = listing
    .split("\u0001")
    .slice(1)
    .map((part) => [`r/usr/lib/firewalld/${part.replace(/\n.*/s, "")}`, part.replace(/.*\n/, "")] as const);
  const namesIn = (folder: string): readonly string[] =>
    library.flatMap(([path]) => new RegExp(`/${folder}/(?!dds|nm-)(.+)\\.xml`).exec(path)?.[1] ?? []);
  const services = namesIn("services").map((name) => `<service name="${name}"/>`);
  expect(services.length).toBeGreaterThan(200);
  const all = `<zone><source address="10.0.0.2"/>${services.join("")}</zone>`;
  const rulesOf = (files: Files) =>
    open(files)
      .network.configurations.get(hostId("r"))
      ?.rules?.map(({ name, text }) => `${name} ${text}`);
  for (const zone of namesIn("zones")) {
    const files = fleetWith({ "firewalld.conf": `DefaultZone=${zone}\n`, "zones/all.xml": all }, "");
    expect(rulesOf(files)).toEqual(rulesOf({ ...files, ...Object.fromEntries(library) }));
  }
});
