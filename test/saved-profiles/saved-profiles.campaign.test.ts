import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { Site } from "../everyday/site.js";
import { buildPointsman } from "../repository/built.js";
import { APPLY, ROLLBACK } from "../stops/desk.js";
import { HOSTS, SAVED } from "./site.js";

const LOG = join(tmpdir(), "pointsman-saved.log");
const KERNEL = `ip -o addr show scope global | awk '{ print $2, $4 }'; ip -4 route show default | cut -d ' ' -f 1-5`;
const FILES = "cd /etc/netplan && sha256sum *.yaml";
const GATEWAY = "default via 10.0.0.1 dev eth0";

let site: Site;

beforeAll(() => {
  rmSync(LOG, { force: true });
  buildPointsman();
}, 300_000);
beforeEach(async () => {
  site = new Site(SAVED, LOG);
  await site.boot();
  await site.init();
}, 900_000);
afterEach(() => site.remove(), 300_000);

function writeChange(...entries: readonly string[]): void {
  site.write("change.yaml", `version: 1\nchanges:\n${entries.map((entry) => `  - { ${entry} }\n`).join("")}`);
}

function plan(...entries: readonly string[]): Promise<string> {
  writeChange(...entries);
  return site.sh("pointsman plan --change change.yaml -o plan.json");
}

/** Also expects the hosts to have exactly the files that were planned. */
async function apply(...entries: readonly string[]): Promise<void> {
  await plan(...entries);
  await site.sh(`${APPLY} --sync`);
  for (const host of HOSTS)
    expect(await site.on(host, FILES), host).toBe(await site.sh(FILES.replace("/etc", `hosts/${host}/etc`)));
}

async function onEach(script: string, hosts = HOSTS): Promise<Readonly<Record<string, readonly string[]>>> {
  const entries = hosts.map(async (host) => [host, (await site.on(host, script)).split("\n")] as const);
  return Object.fromEntries(await Promise.all(entries));
}

async function reboot(hosts = HOSTS): Promise<void> {
  await Promise.all(hosts.map((host) => site.reboot(host)));
  await onEach("nm-online -qs", hosts);
}

async function expectToLast(kernel: Readonly<Record<string, readonly string[]>>): Promise<void> {
  const hosts = Object.keys(kernel);
  expect(await onEach(KERNEL, hosts), "after the run").toEqual(kernel);
  await onEach("save-profiles", hosts);
  await reboot(hosts);
  expect(await onEach(KERNEL, hosts), "after a save and a reboot").toEqual(kernel);
}

it("An address and a second NIC survive a save and a reboot, and so does a change of what was saved", async () => {
  await apply(
    "hosts: pc, renumber: { from: 10.0.0.11, to: 10.0.0.21 }",
    "hosts: pi, renumber: { from: 10.0.0.12, to: 10.0.0.22 }",
    "hosts: zero, renumber: { from: 10.0.0.13, to: 10.0.0.23 }",
  );
  await site.sh(`sed -i -E 's/10[.]0[.]0[.]1([123])/10.0.0.2\\1/' "$SSH_CONFIG"`);
  await site.init();
  await apply("hosts: [pc, pi], link: eth1, network: 10.6.0.0/24");
  await expectToLast({
    pc: ["eth0 10.0.0.21/24", "eth1 10.6.0.21/24", GATEWAY],
    pi: ["eth0 10.0.0.22/24", "eth1 10.6.0.22/24", GATEWAY],
    zero: ["eth0 10.0.0.23/24", "eth0 fd00::13/64", GATEWAY],
  });
  await site.on("pc", "ping -c 1 -w 10 10.6.0.22");
  await site.sh("pointsman sync");
  await apply("hosts: [pc, pi], link: eth1, prefix: 23");
  await expectToLast({
    pc: ["eth0 10.0.0.21/24", "eth1 10.6.0.21/23", GATEWAY],
    pi: ["eth0 10.0.0.22/24", "eth1 10.6.0.22/23", GATEWAY],
  });
});

it("A bridge survives them too", async ({ skip }) => {
  skip(process.env["POINTSMAN_LAB_SUITE"] !== "trixie", "netplan 0.106 drops a saved metric without DHCP");
  await apply("hosts: [pc, pi], bridge: { name: br0, ports: [eth0] }");
  await expectToLast({
    pc: ["br0 10.0.0.11/24", GATEWAY.replace("eth0", "br0")],
    pi: ["br0 10.0.0.12/24", GATEWAY.replace("eth0", "br0")],
  });
  await site.on("pc", "ping -c 1 -w 40 10.0.0.12");
});

it("The address that a user gives the new NIC replaces ours, which it would not with another name of the file", async () => {
  await apply("hosts: [pc, pi], link: eth1, network: 10.6.0.0/24");
  const file = await site.on("pc", "grep -l eth1 /etc/netplan/*.yaml");
  const modify = async (address: string): Promise<readonly string[]> => {
    await site.on("pc", `save-profiles ${/NM-.*(?=\.yaml)/.exec(file)?.[0]} ipv4.addresses ${address}`);
    await reboot(["pc"]);
    return (await site.on("pc", KERNEL)).match(/10\.6\.\S+/g) ?? [];
  };
  expect(await modify("10.6.0.98/24")).toEqual(["10.6.0.98/24"]);
  await site.on("pc", `mv ${file} /etc/netplan/60-eth1.yaml`);
  expect(await modify("10.6.0.99/24")).toEqual(["10.6.0.98/24", "10.6.0.99/24"]);
});

it("netplan accepts a new VLAN before and after a save", async () => {
  writeChange("hosts: [pc, zero], link: eth0, vlan: { id: 5, name: lab }, network: 10.5.0.0/24");
  await site.sh("pointsman edit --change change.yaml --write");
  const read = `cd /run/NetworkManager/system-connections && grep -hE '^(type|id|parent|address1|interface-name)=' netplan-lab.*`;
  for (const [host, number, parent] of [
    ["pc", 11, "eth0"],
    ["zero", 13, "5d0c9a7e-21b4-4f63-9a58-7c1e0b6d2f90"],
  ] as const) {
    for (const name of (await site.sh(`ls hosts/${host}/etc/netplan`)).split("\n"))
      await site.feed(
        host,
        `umask 077; cat >/etc/netplan/${name}`,
        site.read(`hosts/${host}/etc/netplan/${name}`),
      );
    const keys = [
      "type=vlan",
      "interface-name=lab",
      "id=5",
      `parent=${parent}`,
      `address1=10.5.0.${number}/24`,
    ];
    for (const step of ["netplan generate", "save-profiles"])
      expect((await site.on(host, `${step} && ${read}`)).split("\n")).toEqual(expect.arrayContaining(keys));
  }
});

it.each([
  ["a route", "hosts: all, routes: { add: [10.88.0.0/16 via 10.0.0.1] }"],
  ["a second NIC", "hosts: [pc, pi], link: eth1, network: 10.6.0.0/24"],
  ["a guarded change", "hosts: [pi, zero], dns: { search: [lan] }"],
])("A rollback of %s restores each file, and later saves reach the disk", async (_, entry) => {
  const read = () => onEach(`${KERNEL}; ip route show 10.88.0.0/16; ${FILES}`);
  const before = await read();
  await apply(entry);
  expect(await read()).not.toEqual(before);
  await site.sh(ROLLBACK);
  expect(await read()).toEqual(before);
  await site.on("zero", "echo '# by hand' | tee -a /etc/netplan/*.yaml && nmcli connection reload");
  await site.on("zero", "grep -rq 'by hand' /etc/netplan", 1);
});

/** Resolves when `apply` waits for the confirmation of new addresses, with a function that aborts it. */
async function beginTrial(): Promise<() => Promise<unknown>> {
  await plan(
    "hosts: pi, link: eth1, network: 10.6.0.0/24",
    "hosts: zero, addresses: { add: [10.0.0.33/24] }",
  );
  site.write("apply.log", "");
  const applying = site.attempt("operator", `${APPLY} --wait-confirm >apply.log 2>&1`);
  await expect.poll(() => site.read("apply.log"), { timeout: 240_000 }).toContain("pointsman confirm");
  expect(await site.on("zero", KERNEL)).toContain("10.0.0.33/24");
  return async () => {
    await site.attempt("operator", "pointsman abort");
    const { code } = await applying;
    expect(code, await site.sh("cat apply.log")).toBe(4);
  };
}

it("An unconfirmed change is not on disk, and a power cut ends it", async () => {
  const before = await onEach(`${KERNEL}; ${FILES}`);
  const abort = await beginTrial();
  for (const host of ["pi", "zero"]) {
    await site.switchOff(host);
    await site.switchOn(host);
  }
  await onEach("nm-online -qs");
  expect(await onEach(`${KERNEL}; ${FILES}`)).toEqual(before);
  await abort();
});

it.each([
  ["", []],
  [", also after a reboot", ["pi", "zero"]],
])("A rollback takes a change off the disk that someone else's restart has saved%s", async (_, rebooted) => {
  const before = await onEach(`${KERNEL}; ${FILES}`);
  const abort = await beginTrial();
  await onEach("systemctl restart NetworkManager && grep -rqE '10.6.0.12|10.0.0.33' /etc/netplan/*", [
    "pi",
    "zero",
  ]);
  await reboot(rebooted);
  await abort();
  expect(await onEach(`${KERNEL}; ${FILES}`)).toEqual(before);
  expect(await site.on("zero", "cat /var/lib/pointsman/edits/*")).toContain("10.0.0.33");
});
