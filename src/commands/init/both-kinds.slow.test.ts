import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { parseSurvey } from "#hosts/discover/index.js";
import { hostId } from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import { buildHost, ip } from "../../../test/builders/fleet-builder.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { openFile, write } from "./init.js";
import { nameAll } from "./name-hosts.js";
import { findOwnHosts } from "./search-files.js";

let folder: string;
let runs: number;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "init-both-"));
  runs = 0;
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const GATEWAY_MAC = "02:aa:00:00:00:01";
const fleetText = (): string => readFileSync(join(folder, "pointsman.yaml"), "utf8");
const netplan = (address: string, gateway = "10.0.0.1"): string =>
  `network:\n  version: 2\n  ethernets: { eth0: { addresses: [${address}/24], routes: [{ to: default, via: ${gateway} }] } }\n`;
const system = (name: string, last: number): string =>
  `${name} = nixpkgs.lib.nixosSystem { modules = [ { networking = { hostName = "${name}"; useDHCP = false; firewall.enable = false; defaultGateway = "10.0.0.1"; interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.${last}"; prefixLength = 24; } ]; }; } ]; };`;
const FLAKE = `{ outputs = { nixpkgs, ... }: { nixosConfigurations = { ${system("a", 11)} ${system("b", 12)} }; }; }\n`;

interface Seen {
  readonly hostname: string;
  readonly address: string;
  readonly os: string;
  readonly files?: Readonly<Record<string, string>>;
}

/** A run over SSH that logs in to these hosts by address, and sees their gateway and these other neighbours. */
function overSsh(seen: readonly Seen[], others: readonly string[] = []): void {
  const file = openFile(folder);
  if (!file.ok) throw new Error(file.error.message);
  const macs = new Map([
    ["10.0.0.1", GATEWAY_MAC],
    ...others.map((one) => [one, "02:aa:00:00:00:02"] as const),
  ]);
  const neighbours = [...macs].map(([address, mac]) => `${address} lladdr ${mac} dev eth0 nud permanent`);
  const machines = seen.map(({ hostname, address, os, files = {} }, index) => {
    const said = parseSurvey(`hostname ${hostname}\nos ${os}\nend\n`);
    if (said === null) throw new Error("no survey");
    const links = { eth0: { addresses: [`${address}/24`] } };
    return {
      key: hostId(address),
      destination: { ssh: `root@${address}`, user: "root", host: address, port: "" },
      survey: { ...said, files: new Map(Object.entries(files)) },
      state: buildHost(address, { links, routes: ["default via 10.0.0.1"], neighbours }, index),
      files: new Map(),
    };
  });
  const strangers = [...macs].flatMap(([address, text]) => {
    const mac = parseMac(text);
    const addresses = [{ ip: ip(address), length: 24 }];
    const isGateway = text === GATEWAY_MAC;
    return mac === null ? [] : { mac, addresses, answers: true, isGateway, mayBeAsked: true, why: "refused" };
  });
  const named = nameAll(
    {
      known: file.value.known,
      logins: { sshOf: ({ ssh }) => ssh },
      findOwnHosts: (hasNixos) => findOwnHosts(folder, file.value, hasNixos),
    },
    machines,
    strangers,
  );
  runs += 1;
  const result = write({ folder, now: new Date(runs * 1000) }, file.value, { ...named, silent: [] });
  if (!result.ok) throw new Error(result.error.message);
  const isKept = (path: string): boolean => !path.startsWith("snapshots/") || path.endsWith("/found.json");
  writeFiles(folder, Object.fromEntries([...result.value.files].filter(([path]) => isKept(path))));
}

async function fromFiles(...options: readonly string[]): Promise<void> {
  const { code, stderr } = await runHere(folder, ["init", "--files", "--no-nix", ...options]);
  expect([code, stderr]).toEqual([0, ""]);
}

/** The fleet, once `check` and a plan have accepted it. */
async function workingFleet(hosts = "[a]") {
  const from = ["--no-nix", "--fleet", "pointsman.yaml"];
  const change = `version: 1\nchanges: [{ hosts: ${hosts}, routes: { add: [10.9.0.0/16 via 10.0.0.1] } }]\n`;
  writeFiles(folder, { "change.yaml": change });
  expect((await runHere(folder, ["check", ...from, "--tree", "."])).stdout).toMatch(
    /^\d+ hosts: (?:no findings|0 errors)/,
  );
  expect((await runHere(folder, ["plan", ...from, "--from", ".", "--change", "change.yaml"])).stdout).toMatch(
    /^Proved/,
  );
  const fleet = parse(fleetText());
  const segments = Object.values<{ ports: { host: string }[] }>(fleet.segments);
  const wiring = segments.map(({ ports }) =>
    ports.map(({ host }) => host.replace(/^gateway.*/, "gateway")).sort(),
  );
  return { ...fleet, wiring };
}

const NIXOS_A = { hostname: "a", address: "10.0.0.11", os: "nixos" };

describe("A run over SSH", () => {
  it.each([
    ["init", "device-10-0-0-12", "db"],
    ["the operator", "store", "store"],
  ])("logs in to a device that %s has named", async (_, name, expected) => {
    const hosts = ["a", "db"].map((hostname, index) => {
      const address = `10.0.0.1${index + 1}`;
      return { hostname, address, os: "ubuntu", files: { "/etc/netplan/50-lan.yaml": netplan(address) } };
    });
    overSsh(hosts.slice(0, 1), ["10.0.0.12"]);
    const own = buildHost("db", { links: { eth0: {} } }, 1).links.find((link) => link.name === "eth0")?.mac;
    const invariant = `invariants: [{ flow: { from: a, to: ${name} }, expect: delivered, why: backups }]\n`;
    writeFiles(folder, { "pointsman.yaml": fleetText().replaceAll("device-10-0-0-12", name) + invariant });
    for (const path of ["pointsman.yaml", ".pointsman-found.json"])
      writeFiles(folder, {
        [path]: readFileSync(join(folder, path), "utf8").replaceAll("02:aa:00:00:00:02", `${own}`),
      });
    overSsh(hosts);
    const { hosts: listed, invariants, wiring } = await workingFleet(`[${expected}]`);
    expect(wiring).toEqual([["a", expected, "gateway"].sort()]);
    expect([listed[expected].device, invariants[0].flow.to]).toEqual([undefined, expected]);
  });

  it("takes a NixOS host's system from the flake in the working directory, and copies no modules", async () => {
    writeFiles(folder, { "flake.nix": FLAKE });
    overSsh([{ ...NIXOS_A, files: { "/etc/nixos/configuration.nix": "{ }\n" } }]);
    const { hosts } = await workingFleet();
    expect(Object.keys(hosts)).toEqual(["a", "gateway"]);
    expect(hosts.a.configuration).toEqual([{ nixos: "flake.nix" }]);
    expect(existsSync(join(folder, "hosts/a/etc/nixos"))).toBe(false);
  });

  it("does not take a system with another host name, even at the same address", () => {
    writeFiles(folder, { "flake.nix": FLAKE });
    overSsh([{ ...NIXOS_A, hostname: "elsewhere" }]);
    expect(parse(fleetText()).hosts.elsewhere.configuration).toBeUndefined();
  });

  it("uses the copy of a host's own flake, and goes on updating it", async () => {
    const withFlake = (text: string) => [{ ...NIXOS_A, files: { "/etc/nixos/flake.nix": text } }];
    overSsh(withFlake(FLAKE));
    overSsh(withFlake(`${FLAKE}# newer\n`));
    const { hosts } = await workingFleet();
    expect(hosts.a.configuration).toEqual([
      { nixos: "hosts/a/etc/nixos/flake.nix", at: "/etc/nixos/flake.nix" },
    ]);
    expect(readFileSync(join(folder, "hosts/a/etc/nixos/flake.nix"), "utf8")).toContain("# newer");
  });
});

describe.each([
  ["files, then SSH", true],
  ["SSH, then files", false],
])("Both kinds of init (%s)", (_, areFilesFirst) => {
  async function both(seen: readonly Seen[], others: readonly string[] = []) {
    if (areFilesFirst) await fromFiles();
    overSsh(seen, others);
    if (!areFilesFirst) await fromFiles();
    const text = fleetText();
    await fromFiles();
    expect(fleetText()).toBe(text);
    overSsh(seen, others);
    expect(parse(fleetText())).toEqual(parse(text));
    return workingFleet(seen[0]?.os === "nixos" ? "[a]" : "all");
  }

  it.each([
    ["is off", []],
    ["gives no login", ["10.0.0.12"]],
  ])("give one gateway and one segment, also with a host that %s", async (_why, others) => {
    writeFiles(folder, { "flake.nix": FLAKE });
    const { hosts, wiring } = await both([NIXOS_A], others);
    expect(wiring).toEqual([["a", "b", "gateway"]]);
    expect(Object.keys(hosts)).toHaveLength(3);
    expect(fleetText()).toContain(GATEWAY_MAC);
    expect([hosts.a.configuration, hosts.b.configuration]).toEqual([
      [{ nixos: "flake.nix" }],
      [{ nixos: "flake.nix" }],
    ]);
  });

  it("know a host by its address, whatever its directory is called", async () => {
    writeFiles(folder, { "site/first/etc/netplan/lan.yaml": netplan("10.0.0.11") });
    const files = { "/etc/netplan/lan.yaml": netplan("10.0.0.11") };
    const { hosts } = await both([{ hostname: "web", address: "10.0.0.11", os: "ubuntu", files }]);
    expect(Object.keys(hosts)).toHaveLength(2);
  });

  it("keep the side of a router that only files show", async () => {
    writeFiles(folder, { "flake.nix": FLAKE, "far/etc/netplan/lan.yaml": netplan("10.0.5.7", "10.0.5.1") });
    const { wiring } = await both([NIXOS_A]);
    expect(wiring).toEqual([
      ["a", "b", "gateway"],
      ["far", "gateway"],
    ]);
  });
});

describe("`init --remove` in a repository", () => {
  it("removes a host with its cluster for good, and leaves its files", async () => {
    const k3s = 'services.k3s.enable = true; networking = { hostName = "b"';
    const flake = FLAKE.replace('networking = { hostName = "b"', k3s);
    writeFiles(folder, { "flake.nix": flake });
    await fromFiles();
    expect(parse(fleetText()).clusters.k3s.servers).toEqual(["b"]);
    await fromFiles("--remove", "b");
    await fromFiles();
    expect((await workingFleet()).wiring).toEqual([["a", "gateway"]]);
    expect(readFileSync(join(folder, "flake.nix"), "utf8")).toBe(flake);
  });
});

describe("A DHCP client in a repository", () => {
  const AGENT = 'services.k3s = { enable = true; role = "agent"; serverAddr = "https://10.0.0.11:6443"; };';
  const TAILNET = 'deployment.targetHost = "b.tail1.ts.net";';

  it.each([
    ["is left out with a cluster of its own", "services.k3s.enable = true;", false],
    ["is left out with a login through Tailscale", TAILNET, false],
    ["is in the LAN with a login there", 'deployment.targetHost = "10.0.0.77";', true],
    ["is in the LAN as a member of its cluster", `${TAILNET} ${AGENT}`, true],
  ])("%s", async (_, more, isListed) => {
    const address = 'interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.11"; prefixLength = 24; } ];';
    const server = `{ services.k3s.enable = true; networking = { defaultGateway = "10.0.0.1"; ${address} }; }`;
    writeFiles(folder, { "hive.nix": `{ a = ${server}; b = { networking.useDHCP = true; ${more} }; }` });
    await fromFiles();
    const text = fleetText();
    expect(["b" in parse(text).hosts, text.includes("at another site")]).toEqual([isListed, !isListed]);
    await fromFiles();
    expect(fleetText()).toBe(text);
  });
});
