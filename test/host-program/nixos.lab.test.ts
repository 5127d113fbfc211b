import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { labReboot, labWords } from "#hosts/lab/index.js";
import { start } from "../incident-lab/start.js";
import { testPlaces } from "../lab-hosts/places.js";
import { cableOutAndIn } from "./daemon-platforms.js";
import { bootPlatformHosts, type PlatformHosts, type RemoteHost } from "./platform-hosts.js";

const { places, remove } = testPlaces("hpx");
let hosts: PlatformHosts;
let nix: RemoteHost;

beforeAll(async () => {
  hosts = await bootPlatformHosts(places, [], "nixos-fleet");
  nix = hosts.host("nix");
});
afterAll(remove);

const OLD = { address: "10.9.0.3/24", gateway: "10.9.0.9" } as const;
const NEW = { address: "10.9.0.3/16", gateway: "10.9.1.9" } as const;
interface Network {
  readonly address: string;
  readonly gateway: string;
}

/** Where the stand-in writes the units, which are read-only in /etc. */
const UNITS = "/run/nixos-standin/units";
const UNIT = "network-addresses-eth0.service";
const STATE = "/run/nixos/network/addresses/eth0";

/** Mimics NixOS scripted networking: its script records the addresses in a file, and they are removed when it stops. */
function unitOf({ address, gateway }: Network): string {
  return `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/var/lib/start-${address.replace("/", "-")} ${address} ${gateway}
ExecStop=/bin/sh -c 'while read -r a; do ip addr del $$a dev eth0; done <${STATE}; rm -f ${STATE}'
`;
}

function scriptOf({ address }: Network): string {
  return `#!/bin/sh -e
state="${STATE}"
mkdir -p "$(dirname "$state")"
ip link set eth0 up
echo "${address}" >> $state
ip addr replace "$1" dev eth0
ip route replace default via "$2" proto static
`;
}

function networkFileOf({ address, gateway }: Network): string {
  return `[Match]\nName=eth0\n[Network]\nAddress=${address}\nGateway=${gateway}\n`;
}

/** Puts the lab's stand-in for a system into the store, with a file below \`etc\` as NixOS has it there, and gives its path. */
async function addSystem(path: string, text: string, more = ""): Promise<string> {
  const folder = "/tmp/nixos-system-nix-standin";
  const script = `export NIX_REMOTE=
rm -rf ${folder}; cp -rL /run/booted-system ${folder}; cd ${folder}; chmod -R u+w .
rm -rf etc; mkdir -p etc/systemd/system etc/systemd/network; : >network/steps; cat >etc/systemd/${path}
${more}
nix-store --add ${folder}`;
  return (await nix.sh(script, text)).trim();
}

async function must(...words: readonly string[]): Promise<void> {
  const answer = await nix.run(words);
  expect({ words, ...answer }).toMatchObject({ code: 0 });
}

/** The same while the operator pings the host every 10 ms; every ping must be answered. */
async function mustUnnoticed(...words: readonly string[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "hpx-"));
  const stop = join(folder, "stop");
  const ask = `while [ ! -e ${stop} ]; do fping -q -c 50 -p 10 -t 2000 10.9.0.3 2>&1; done`;
  const asking = start(labWords(hosts.name, "operator", ["sh", "-c", ask], places));
  try {
    await must(...words);
  } finally {
    writeFileSync(stop, "");
    await asking.ended;
    rmSync(folder, { recursive: true });
  }
  const rounds = (await asking.ended).stdout.trim().split("\n");
  for (const round of rounds) expect(`${words.join(" ")}: ${round}`).toContain("= 50/50/0%");
}

async function networkOf(): Promise<string> {
  return nix.sh("ip -o -4 addr show dev eth0 | sed 's/valid_lft.*//'; ip -4 route");
}

function expectIs(network: string, { address, gateway }: Network): void {
  const other = address === OLD.address ? NEW : OLD;
  expect(network).toContain(`inet ${address} `);
  expect(network).toContain(`default via ${gateway} `);
  expect(network).not.toContain(`inet ${other.address} `);
  expect(network).not.toContain(`default via ${other.gateway} `);
}

interface Given {
  /** Below `etc/systemd`. */
  readonly path: string;
  readonly textOf: (network: Network) => string;
  readonly disturb: () => Promise<unknown>;
  /** Whether the host reboots before the rollback, which makes the old system the foreign one. */
  readonly boots: boolean;
  /** The arguments with which this platform sets an address. */
  readonly broadcast: readonly string[];
}

/** Runs one system on the host, confirms another and rolls it back, disturbing the host each time. */
async function goThereAndBack({ path, textOf, disturb, boots, broadcast }: Given): Promise<void> {
  const link = `ln -sfn /etc/static/systemd/${path} ${`/etc/systemd/${path}`.replace("/etc/systemd/system", UNITS)}`;
  const old = await addSystem(path, textOf(OLD));
  const wanted = await addSystem(path, textOf(NEW));
  await nix.sh(`export NIX_REMOTE=; nix-env -p /nix/var/nix/profiles/system --set ${old} 2>&1
${old}/bin/switch-to-configuration boot; ln -sfn ${old} /run/current-system
ln -sfn /run/current-system/etc /etc/static; mkdir -p /etc/systemd/network
${link}; systemctl daemon-reload
ip link set eth0 up; ip addr replace ${OLD.address} brd + dev eth0; ip route replace default via ${OLD.gateway} proto static`);
  await disturb();
  expectIs(await networkOf(), OLD);
  await nix.stage("run-p1", {
    forward: commandsTo(NEW, OLD, broadcast),
    revert: commandsTo(OLD, NEW, broadcast),
    persist: [{ kind: "nixos-system", system: wanted }],
  });
  await must("arm", "run-p1", "900");
  const stays = async (network: Network): Promise<void> => {
    await cableOutAndIn(hosts, "nix");
    expectIs(await networkOf(), network);
    await disturb();
    expectIs(await networkOf(), network);
  };
  const comesUp = async (network: Network): Promise<void> => {
    await labReboot(hosts.name, "nix", places);
    // NixOS does this at each boot; its stand-in does not.
    await nix.sh(`${link}; systemctl daemon-reload`);
    await disturb();
    expectIs(await networkOf(), network);
  };
  for (const subcommand of ["switch", "confirm"]) {
    await mustUnnoticed(subcommand, "run-p1");
    await stays(NEW);
  }
  if (boots) await comesUp(NEW);
  await mustUnnoticed("revert", "run-p1");
  await stays(OLD);
  if (boots) await comesUp(OLD);
  await must("release", "run-p1");
}

function commandsTo(
  { address, gateway }: Network,
  from: Network,
  broadcast: readonly string[],
): readonly (readonly [string, ...string[]])[] {
  return [
    ["ip", "addr", "add", address, ...broadcast, "dev", "eth0"],
    ["ip", "route", "replace", "default", "via", gateway, "dev", "eth0", "proto", "static"],
    ["ip", "addr", "del", from.address, "dev", "eth0"],
  ];
}

describe("The next deployment of a NixOS host", () => {
  /** The first system, with one more address if that is given. */
  async function systemWith(address: string | null): Promise<string> {
    const added = address === null ? "" : `sed -i '/10[.]9[.]0[.]3\\/24/{p;s,,${address},g}' network/steps`;
    const script = `rm -rf /tmp/system; cp -rL /run/booted-system /tmp/system; cd /tmp/system; chmod -R u+w .
${added}
/usr/local/lib/nixos-standin/add-units .; NIX_REMOTE= nix-store --add /tmp/system`;
    return (await nix.sh(script)).trim();
  }

  const addresses = async (): Promise<unknown> => (await networkOf()).match(/(?<=inet )\S+/g)?.sort();
  const deploy = (system: string): Promise<string> =>
    nix.sh(`ln -sfn ${system} /etc/nixos/standin-system; nixos-rebuild switch 2>&1`);

  it.each([
    ["keeps the change of a run", "10.9.7.3/24", false],
    ["replaces it", "10.9.8.3/24", false],
    ["takes it back", null, false],
    ["works after a rollback", "10.9.8.3/24", true],
  ])("%s", async (title, address, isRolledBack) => {
    const id = `${title.replaceAll(" ", "")}-p1`;
    const first = (await nix.sh("readlink -f /run/booted-system")).trim();
    await nix.stage(id, {
      forward: [["ip", "addr", "add", "10.9.7.3/24", "dev", "eth0"]],
      revert: [["ip", "addr", "del", "10.9.7.3/24", "dev", "eth0"]],
      persist: [{ kind: "nixos-system", system: await systemWith("10.9.7.3/24") }],
    });
    await must("arm", id, "900");
    for (const subcommand of ["switch", "confirm", ...(isRolledBack ? ["revert"] : []), "release"])
      await must(subcommand, id);
    await deploy(address === null ? first : await systemWith(address));
    const deployed = await addresses();
    const left = await nix.sh(`systemctl show --value -p FragmentPath -p DropInPaths ${UNIT}`);
    await deploy(first);
    await nix.sh("ip addr del 10.9.7.3/24 dev eth0 || :");
    expect(deployed).toEqual([OLD.address, ...(address === null ? [] : [address])]);
    expect(left.trim()).toBe(`/etc/systemd/system/${UNIT}`);
  });
});

it("The lab's NixOS has a read-only store and units, and only the tools of a stock installation", async () => {
  const found =
    await nix.sh(`for path in /nix/store/x /etc/systemd/system/x /etc/hosts; do touch $path 2>/dev/null && echo $path; done
for tool in ip nft fping python3 etcdctl; do PATH=/usr/sbin:/usr/bin command -v $tool || :; done`);
  expect(found).toBe("/usr/sbin/ip\n");
});

describe("A NixOS host that has not booted its new system yet", () => {
  it("with scripted networking keeps the network that it has when its units start again", async () => {
    for (const network of [OLD, NEW])
      await nix.sh(
        `install /dev/stdin /var/lib/start-${network.address.replace("/", "-")}`,
        scriptOf(network),
      );
    const disturb = async (): Promise<void> => {
      // What the unit would remove is what the host has.
      const [has, noted = has] = (
        await nix.sh(`ip -o -4 addr show dev eth0 | awk '{ print $4 }'; cat ${STATE} || :`)
      )
        .split(/\s+/)
        .filter(Boolean);
      expect(noted).toBe(has);
      await nix.sh(`systemctl restart ${UNIT}`);
      // Activating a different system in the meantime installs that system's units.
      const third = await addSystem(
        `system/${UNIT}`,
        unitOf({ address: "10.9.0.33/24", gateway: "10.9.0.9" }),
      );
      const [running, unit] = (
        await nix.sh(`running=$(readlink -f /run/current-system); echo $running
mv -T /run/current-system /run/kept; ln -s ${third} /run/current-system; systemctl daemon-reload; systemctl cat ${UNIT} | tr -d '\\n'; echo
mv -T /run/kept /run/current-system; systemctl daemon-reload`)
      ).split("\n");
      expect({ running, unit }).toEqual({ running, unit: expect.stringContaining("10.9.0.33/24") });
    };
    await goThereAndBack({ path: `system/${UNIT}`, textOf: unitOf, disturb, boots: true, broadcast: [] });
    await nix.sh(`systemctl stop ${UNIT}; rm ${UNITS}/${UNIT}`);
    await labReboot(hosts.name, "nix", places);
  });

  it("with networkd keeps it when that starts again", async () => {
    const disturb = (): Promise<string> => nix.sh("systemctl restart systemd-networkd; sleep 2");
    await goThereAndBack({
      path: "network/40-eth0.network",
      textOf: networkFileOf,
      disturb,
      boots: false,
      broadcast: ["brd", "+"],
    });
    expect(await nix.sh("readlink /etc/systemd/network/*")).toBe(
      "/etc/static/systemd/network/40-eth0.network\n",
    );
  });

  it("keeps a bridge whose unit gets bound to that of a new port", async () => {
    const bridge = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip link add br7 type bridge
ExecStopPost=ip link del br7
`;
    const system = await addSystem(
      "system/br7-netdev.service",
      `${bridge}[Unit]\nBindsTo=bond7-netdev.service\nAfter=bond7-netdev.service\n`,
      "printf '[Service]\\nExecStart=true\\n' >etc/systemd/system/bond7-netdev.service",
    );
    await nix.sh(
      `cat >${UNITS}/br7-netdev.service; systemctl start br7-netdev
systemctl stop systemd-networkd.socket systemd-networkd`,
      bridge,
    );
    await nix.stage("port-p1", { forward: [], revert: [], persist: [{ kind: "nixos-system", system }] });
    await must("arm", "port-p1", "900");
    await must("switch", "port-p1");
    const shown = await nix.sh("systemctl show -p After -p ActiveState br7-netdev");
    expect(shown).toContain("bond7-netdev.service");
    expect(shown).toContain("ActiveState=active");
  });
});
