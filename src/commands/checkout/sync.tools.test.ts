import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  buildCheckoutNote,
  CHECKOUT_NOTE,
  createRunFolder,
  type HostsRequest,
} from "#apply/prepare/index.js";
import { openSshReach } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { PLAIN } from "#output/results/index.js";
import { keepSshConfig, orFail, withKeptSshConfig } from "#output/terminal/index.js";
import { loadFleet, loadPlan } from "#workspace/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { makeScratch } from "../../../test/run/incident-plan.js";
import { renderSync } from "./render-sync.js";
import { type SyncRequest, syncCheckout } from "./sync.js";

const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
const interfaces = (secret: string): string =>
  `auto e0\niface e0 inet static\n  address 10.0.0.1/24\n  wpa-psk ${secret}\n`;
const MODULE = `{\r\n  networking.useDHCP = false;\r\n  networking.interfaces.e0.ipv4.addresses = [ { address = "10.0.0.2"; prefixLength = 24; } ];\r\n}\r\n`;
const FLEET = `version: 1
name: home
hosts:
  a: { ssh: "ssh://root@10.0.0.1:2222", configuration: [{ ifupdown: a/interfaces }] } # attic
  b: { os: nixos, ssh: b, configuration: [{ nixos: b.nix }] }
segments:
  lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }] }
`;

/** A checkout without snapshots, and the directory of a run that has renumbered its hosts. */
async function renumbered(secret = "S3cr3t", files = {}, options = ["--change", "change.yaml"]) {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  writeFiles(path, {
    ...{ "pointsman.yaml": FLEET, "a/interfaces": interfaces(secret), "b.nix": MODULE },
    "change.yaml": "version: 1\nchanges:\n  - renumber: { a: 10.0.0.11, b: 10.0.0.12 }\n",
    config: `UserKnownHostsFile ${path}/known\nHost b\n  HostName 10.0.0.2\n`,
    known: `[10.0.0.1]:2222 ${KEY}\n`,
    ...files,
  });
  expect(await runHere(path, ["plan", ...options, "-o", "plan.json"])).toMatchObject({ code: 0 });
  const fleetFile = join(path, "pointsman.yaml");
  const note = JSON.stringify(buildCheckoutNote({ fleetFile, from: path, to: join(path, "change.yaml") }));
  const folder = createRunFolder(path, { fleet: "home", runId: "r1" }, new Map([[CHECKOUT_NOTE, note]]));
  const hosts: HostsRequest = {
    ...{
      reach: { kind: "ssh", configFile: join(path, "config") },
      destinations: new Map(),
      thisMachine: null,
    },
    ...{ addressesOf: () => [], requestTimeoutMs: 1, stateFolders: new Map() },
  };
  const sync = async (end: SyncRequest["end"], writes: SyncRequest["writes"]) => {
    const [read, { fleet }] = [orFail(loadPlan(join(path, "plan.json"))), orFail(loadFleet(fleetFile))];
    const request = { folder, read, end, hosts, fleet, fleetFile, writes };
    const result = await syncCheckout(request);
    return { ...result, text: renderSync(request, result, "pointsman sync r1", PLAIN) };
  };
  return { path, folder, note, sync, read: (file: string) => readFileSync(join(path, file), "utf8") };
}

describe("After a run, the config files", () => {
  it.each(["S3cr3t", "secret-not-copied"])(
    "get its edits, keep `%s`, and lose the edits after a rollback",
    async (secret) => {
      const { sync, read, note } = await renumbered(secret);
      expect(note).not.toContain("S3cr3t");
      await sync("after", "home");
      expect(read("a/interfaces")).toBe(interfaces(secret).replace("0.1/", "0.11/"));
      expect(read("b.nix")).toBe(MODULE.replace("0.0.2", "0.0.12"));
      expect((await sync("after", "all")).files).toEqual([]);
      await sync("before", "none");
      expect(["a/interfaces", "b.nix", "pointsman.yaml"].map(read)).toEqual([
        interfaces(secret),
        MODULE,
        FLEET,
      ]);
    },
  );

  it("stay as they are for a script, and the last line has the command", async () => {
    const { sync, read } = await renumbered();
    expect((await sync("after", "none")).text).toMatch(/`pointsman sync r1`\.\n$/);
    expect(read("b.nix")).toBe(MODULE);
  });

  it("get the edits of a run whose directory was copied from another checkout, which stays as it is", async () => {
    const [first, second] = [await renumbered(), await renumbered()];
    const fleetPath = join(first.path, "pointsman.yaml");
    const start = { schemaVersion: 1, fleetPath, reach: null, destinations: {}, thisMachine: null };
    writeFiles(second.folder.path, { [CHECKOUT_NOTE]: first.note, "start.json": JSON.stringify(start) });
    await second.sync("after", "all");
    expect([first.read("b.nix"), second.read("b.nix")]).toEqual([MODULE, MODULE.replace("0.0.2", "0.0.12")]);
  });

  it("are not overwritten if they were edited since", async () => {
    const { sync, read, path } = await renumbered();
    writeFileSync(join(path, "b.nix"), `# mine\n${MODULE}`);
    expect((await sync("after", "all")).files.map(({ kind }) => kind)).toEqual(["behind", "edited"]);
    expect(read("b.nix")).toBe(`# mine\n${MODULE}`);
  });
});

it("After a renumbering, `ssh:` follows, and the trusted key is offered for the new address", async () => {
  const { sync, read, path } = await renumbered();
  expect((await sync("after", "none")).logins).toMatchObject([
    { host: "a", kind: "ssh", file: `${path}/known`, keyLines: [`[10.0.0.11]:2222 ${KEY}`] },
    { host: "b", kind: "config", now: "10.0.0.12" },
  ]);
  expect(read("pointsman.yaml")).toBe(FLEET.replace("0.1:", "0.11:"));
  expect(read("known")).not.toContain("10.0.0.11");
  expect(existsSync(join(path, "snapshots"))).toBe(false);
});

it("After a renumbering, the `HostName` of a jump host is to be set too, whatever its name", async () => {
  const config = "Host b\n  HostName 10.0.0.2\n  ProxyJump ops@door,far\nHost door\n  HostName 10.0.0.1\n";
  const { sync } = await renumbered("S3cr3t", { config });
  expect((await sync("after", "none")).logins.filter(({ kind }) => kind === "config")).toMatchObject([
    { name: "b", now: "10.0.0.12" },
    { name: "door", now: "10.0.0.11" },
  ]);
});

it("After a rollback, a `HostName` is to be set back only if it was changed", async () => {
  const { sync, path } = await renumbered();
  expect((await sync("before", "none")).text).not.toContain("HostName");
  writeFileSync(join(path, "config"), "Host b\n  HostName 10.0.0.12\n");
  const { text } = await sync("before", "none");
  expect(text).toContain("set `HostName 10.0.0.2` for b");
  expect(text).not.toContain("HostKeyAlias");
});

it.each([
  ["proved", "FD00:0::1", "fd00::11", "addresses: [10.0.0.1/24, 'fd00::11/64']"],
  ["guarded", "fd00::1", "fd00::11", "dhcp4: true, addresses: [10.0.0.11/24, 'fd00::11/64']"],
  ["guarded", "10.0.0.1", "10.0.0.11", "dhcp4: true, addresses: [10.0.0.11/24, 'fd00::11/64']"],
  [
    "guarded",
    "10.0.0.1",
    "10.0.0.11",
    "dhcp4: true, addresses: [192.168.50.1/24, 10.0.0.11/24, 'fd00::1/64']",
  ],
])("`ssh:` follows a %s change from %s to %s, and its rollback", async (result, old, now, settings) => {
  const netplan = (text: string): string => `network: { version: 2, ethernets: { e0: { ${text} } } }\n`;
  const fleet = (address: string): string =>
    FLEET.replace("ssh://root@10.0.0.1:2222", `root@${address}`).replace(
      "ifupdown: a/interfaces",
      "netplan: a/etc/netplan",
    );
  const usual = old.replace("FD00:0", "fd00");
  const files = {
    ...{ "pointsman.yaml": fleet(old), known: `${usual} ${KEY}\n`, "next/b.nix": MODULE },
    "a/etc/netplan/50.yaml": netplan("addresses: [10.0.0.1/24, 'fd00::1/64']"),
    "next/a/etc/netplan/50.yaml": netplan(settings),
  };
  const { sync, read } = await renumbered("", files, ["--from", ".", "--to", "next", "--guarded"]);
  expect(JSON.parse(read("plan.json"))).toMatchObject({ result });
  expect((await sync("after", "none")).logins).toMatchObject([{ host: "a", keyLines: [`${now} ${KEY}`] }]);
  expect(read("pointsman.yaml")).toBe(fleet(now));
  await sync("before", "none");
  expect(read("pointsman.yaml")).toBe(fleet(usual));
});

it("A continued run uses the key of the old address until the new one has its own", async () => {
  const { path } = await renumbered();
  const reach = openSshReach({
    ...{ destinationOf: () => "ssh://10.0.0.11:2222", formerOf: () => "ssh://10.0.0.1:2222" },
    ...{ addressesOf: () => ["10.0.0.1", "10.0.0.11"], configFile: join(path, "config") },
  });
  const words = async (): Promise<string> => JSON.stringify(await reach.wordsOn(hostId("a"), ["true"]));
  expect(await words()).toContain("HostKeyAlias=[10.0.0.1]:2222");
  writeFileSync(join(path, "known"), `[10.0.0.11]:2222 ${KEY}\n`, { flag: "a" });
  expect(await words()).toContain("HostKeyAlias=[10.0.0.11]:2222");
});

it("A virtual IP that was the only edit leaves the fleet file again after a rollback", async () => {
  const { path, folder, sync, read } = await renumbered();
  writeFileSync(join(path, "pointsman.yaml"), `${FLEET}clusters: { c: { servers: [a], vip: 10.0.0.100 } }\n`);
  const note = { directory: path, files: [], vips: { c: "10.0.0.101" }, oldVips: { c: "10.0.0.100" } };
  writeFileSync(join(folder.path, CHECKOUT_NOTE), JSON.stringify(note));
  await sync("after", "none");
  expect(read("pointsman.yaml")).toContain("vip: 10.0.0.100");
  await sync("after", "all");
  expect(read("pointsman.yaml")).toContain("vip: 10.0.0.101");
  await sync("before", "none");
  expect(read("pointsman.yaml")).toContain("vip: 10.0.0.100");
});

it("The advice to edit an SSH config that `init` has saved says how later commands accept it", async () => {
  const { sync, path, read } = await renumbered();
  const [file, notes, back] = [join(path, "config"), { note: () => undefined }, process.cwd()];
  vi.stubEnv("XDG_STATE_HOME", join(path, "state"));
  process.chdir(path);
  onTestFinished(() => {
    process.chdir(back);
    vi.unstubAllEnvs();
  });
  expect((await sync("after", "none")).text).not.toContain("pointsman init");
  keepSshConfig(file, notes);
  const { text } = await sync("after", "none");
  expect(text.replaceAll(/\s+/g, " ")).toContain(`Then run \`pointsman init --ssh-config ${file}\``);
  writeFileSync(file, read("config").replace("10.0.0.2", "10.0.0.12"));
  expect(() => withKeptSshConfig({}, notes)).toThrow("has changed");
});
