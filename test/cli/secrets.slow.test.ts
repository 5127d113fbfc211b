import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { edit, openNetwork, planChange } from "#commands/index.js";
import { CONFIG_FORMATS } from "#formats/index.js";
import { maskTree } from "#formats/secrets/index.js";
import { type ConfigFormat, type Issue, need, sha256Of } from "#model/index.js";
import { treeOf } from "../contract/files.js";
import { runHere } from "./in-process.js";
import { snapshotFiles, writeFiles } from "./snapshot-files.js";

/** Matches no recognisable secret pattern. */
const MARKER = "hush4711";

/** A file of each format with secrets next to the address, so that diffs show them. */
const FILES: readonly (readonly [host: string, dialect: ConfigFormat, path: string, text: string])[] = [
  [
    "a",
    "ifupdown",
    "a/interfaces",
    `auto eth0\niface eth0 inet static\n  wpa-psk § §\n  post-up echo § | logger -t § \\\n    §\n  address 10.0.0.1/24\n  # password: §\n  post-up logger "Authorization: Bearer §" https://me:§@a.example/§\n`,
  ],
  [
    "b",
    "netplan",
    "b/lan.yaml",
    "network:\n  version: 2\n  ethernets:\n    eth0:\n      auth:\n        password: |-\n          §\n      addresses: [10.0.0.2/24] # psk §\n",
  ],
  [
    "b",
    "k3s",
    "b/k3s.service",
    "[Service]\r\nEnvironment=K3S_AGENT_TOKEN=§\r\nExecStart=/usr/local/bin/k3s server -t § --node-ip 10.0.0.2 \\\r\n  --etcd-s3-secret-key §\r\nExecStartPost=/usr/bin/curl -u me:§ -x §\r\nforgotten §\r\n",
  ],
  [
    "c",
    "networkd",
    "c/eth0.network",
    "[Match]\nName=eth0\n[Network]\n; PrivateKey=§\nAddress=10.0.0.3/24\nPassword §\n",
  ],
  [
    "d",
    "networkmanager",
    "d/eth0.nmconnection",
    "[connection]\nid=eth0\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\naddress1=10.0.0.4/24\n[802-1x]\npassword=§ # §\n",
  ],
  [
    "e",
    "uci",
    "e/network",
    "config interface 'lan'\n\toption device 'eth0'\n\toption proto 'static'\n\toption ipaddr '10.0.0.5'\n\toption password '§'\n\toption netmask '255.255.255.0'\n",
  ],
  [
    "f",
    "nixos",
    "f/configuration.nix",
    `{\n  networking.useDHCP = false;\n  networking.wireless.networks.home.psk = "§";\n  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.6"; prefixLength = 24; } ];\n  systemd.services.vpn.script = ''agent -x §'';\n}\n`,
  ],
];

/** Input that the readers do not model, and quote. */
const UNMODELLED: typeof FILES = [
  [
    "g",
    "ifupdown",
    "g/interfaces",
    "auto eth0\niface eth0 inet static\n  address 10.0.0.7/24\n  post-up tailscale up --authkey §\n  post-up PHRASE=§ agent -p§ | sshpass -p § ssh a\n",
  ],
  [
    "h",
    "k3s",
    "h/config.yaml",
    "token: §\ndatastore-endpoint: postgres://k3s:§@db/k3s\nvpn-auth: name=tailscale,joinKey=§\n",
  ],
  [
    "i",
    "routeros",
    "i/router.rsc",
    "/interface pppoe-client\nadd interface=ether2 name=wan password=\\\n    § user=me\n/ip address\nadd address=10.0.0.9/24 interface=ether1\n",
  ],
  ["k", "proxmox", "k/host.fw", "[RULES]\nIN ACCEPT -p udp -odd 1 # psk §\n"],
];

/** Files with a mistake on the line of a secret. */
const BROKEN: typeof FILES = [
  ["j", "dnsmasq", "j/dnsmasq.conf", "dhcp-range=token=§\n"],
  ["m", "uci", "m/network", "config interface 'wan'\n\toption password § §\n"],
  ["n", "nixos", "n/configuration.nix", '{ a.psk = "§" "§; }'],
  ["l", "netplan", "l/lan.yaml", "network:\n  wifis: {w: {access-points: {a: {password:§}}}\n"],
];

function fleetOf(files: typeof FILES): string {
  const hosts = [...new Set(files.map(([host]) => host))];
  const entries = (host: string): string =>
    files
      .flatMap(([own, configFormat, path]) => (own === host ? [`{ ${configFormat}: ${path} }`] : []))
      .join(", ");
  const ports = FILES.flatMap(([host, configFormat]) =>
    configFormat === "k3s" ? [] : [`{ host: ${host}, link: eth0 }`],
  );
  return `version: 1
name: rack
hosts:
${hosts.map((host) => `  ${host}: { configuration: [${entries(host)}] }`).join("\n")}
segments:
  main: { ports: [${ports.join(", ")}] }
`;
}

function textsOf(files: typeof FILES, folder = "", secret = MARKER): Record<string, string> {
  return Object.fromEntries(files.map(([, , path, text]) => [folder + path, text.replaceAll("§", secret)]));
}

const RULES = `*filter\n:INPUT ACCEPT [0:0]\n-A INPUT -p icmp -m comment --comment "token=${MARKER}" -j DROP\nCOMMIT\n`;

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "secrets-"));
  writeFiles(folder, {
    ...textsOf([...FILES, ...UNMODELLED, ...BROKEN]),
    ...textsOf(FILES, "rotated/", `${MARKER}-new`),
    "fleet.yaml": fleetOf(FILES),
    "out/empty": "",
    "all.yaml": fleetOf([...FILES, ...UNMODELLED]),
    "damaged.yaml": fleetOf([...FILES, ...BROKEN]),
    "change.yaml": "version: 1\nchanges:\n  - { hosts: all, prefix: 23 }\n",
    "move.yaml": "version: 1\nchanges:\n  - renumber: { b: 10.0.0.22 }\n",
    "paste.txt": `root@a:~# dmesg\nnf_conntrack: table full, dropping packet password=${MARKER}\n`,
  });
  writeFiles(join(folder, "state"), {
    ...snapshotFiles(),
    "hosts/h1/iptables-nft.txt": RULES,
    "hosts/h1/iptables-legacy.txt": "",
  });
  for (const line of ["init -q", "add .", "-c user.name=a -c user.email=a@example.org commit -qm start"])
    execFileSync("git", line.split(" "), { cwd: folder });
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

async function printed(line: string): Promise<string> {
  const { stdout, stderr } = await runHere(folder, line.split(" "));
  return stdout + stderr;
}

const FLEET = "--fleet fleet.yaml";
const ALL = "--fleet all.yaml";
const DAMAGED = "--fleet damaged.yaml";
const PLAN = `plan ${FLEET} --from . --change change.yaml --verbose`;
const MASKED = "secret-not-copied";

describe("No secret of a file", () => {
  it.each([
    [`check ${ALL}`, "black-hole"],
    [`check ${ALL} --verbose`, "tailscale up --authkey"],
    [`check ${ALL} --tree git:HEAD --verbose`, "tailscale"],
    ...["json", "sarif", "junit"].map((format) => [`check ${ALL} --format ${format}`, "tailscale"]),
    [`check ${DAMAGED}`, "m/network"],
    [`matrix ${DAMAGED}`, "j/dnsmasq.conf"],
    [`matrix ${ALL}`, "tailscale"],
    [`trace ${FLEET} a 10.0.0.2`, "delivered"],
    [`edit ${FLEET} --change change.yaml`, MASKED],
    [`edit ${FLEET} --change move.yaml`, `-t ${MASKED} --node-ip 10.0.0.22`],
    [`edit ${FLEET} --change change.yaml --json`, "address 10.0.0.1/23"],
    [PLAN, MASKED],
    [`${PLAN} --json -o out/plan.json`, ""],
    ["prove out/plan.json --fleet fleet.yaml", "Proved"],
    ["show out/plan.json --runbook --fleet fleet.yaml", MASKED],
    [`report --plan out/plan.json ${FLEET}`, MASKED],
    [`report ${ALL}`, "tailscale"],
    [`report ${ALL} --redact`, "tailscale"],
    ["diagnose paste.txt", MASKED],
    ["diagnose --snapshot state", MASKED],
    ["plan --snapshot state --to-snapshot state -o out/state.json", "Nothing to do"],
  ])("is printed by `%s`", async (line, shown) => {
    const text = await printed(line);
    expect(text).toContain(shown);
    expect(text).not.toContain(MARKER);
  });

  it("is stored in a plan file", () => {
    const texts = readdirSync(join(folder, "out")).map((name) =>
      readFileSync(join(folder, "out", name), "utf8"),
    );
    expect(texts.join()).toContain("a/interfaces");
    expect(texts.join()).toContain(`token=${MASKED}`);
    expect(texts.join()).not.toContain(MARKER);
  });

  it("can be guessed from a plain digest in a plan or a runbook", async () => {
    const texts = [
      readFileSync(join(folder, "out/plan.json"), "utf8"),
      await printed("show out/plan.json --runbook --fleet fleet.yaml"),
      await printed("show out/plan.json --runbook --fleet missing/fleet.yaml"),
      await printed("show out/plan.json --verbose"),
    ].join();
    expect(texts).toContain("a/interfaces");
    for (const text of Object.values(textsOf(FILES)))
      for (const version of [text, text.replace("/24", "/23")])
        expect(texts).not.toContain(sha256Of(version).slice(0, 12));
  });

  it("can be replaced without the plan noticing", async () => {
    const { "b/lan.yaml": text = "" } = textsOf(FILES);
    writeFiles(folder, { "b/lan.yaml": text.replace(MARKER, "other4711") });
    const { code } = await runHere(folder, `prove out/plan.json ${FLEET}`.split(" "));
    writeFiles(folder, { "b/lan.yaml": text });
    expect(code).toBe(7);
  });

  it("is in the edits that the library returns", () => {
    const [file, change] = [join(folder, "fleet.yaml"), join(folder, "change.yaml")];
    const request = { from: { kind: "fleet", file }, change } as const;
    for (const edits of [need(edit(request)), need(planChange(request)).edits]) {
      const text = JSON.stringify([edits, [...edits.tree]]);
      expect(text).toContain("10.0.0.1/23");
      expect(text).not.toContain(MARKER);
    }
  });
});

describe("A plan, its runbook and its report", () => {
  const write = async (name: string): Promise<readonly number[]> => {
    await printed(`${PLAN} -o out/${name}.json --runbook out/${name}.md`);
    await printed(`report --plan out/${name}.json -o out/${name}.html`);
    return ["json", "md", "html"].map((type) => statSync(join(folder, `out/${name}.${type}`)).mode & 0o077);
  };

  it("are private only if one of their sources is", async () => {
    const usual = statSync(join(folder, "fleet.yaml")).mode & 0o077;
    expect(await write("open")).toEqual([usual, usual, usual]);
    chmodSync(join(folder, "b/lan.yaml"), 0o600);
    expect(await write("closed")).toEqual([0, 0, 0]);
  });

  it.each([
    ["is refused", "changes:\n  - renumber: { a: 10.0.0.3 }\n"],
    ["cannot be read", "changes: ["],
  ])("do not outlast a later change that %s, but other files do", async (_, changes) => {
    await write("old");
    writeFiles(folder, { "out/bad.yaml": `version: 1\n${changes}`, "out/mine.json": '{"phases":[]}' });
    const bad = `plan ${FLEET} --change out/bad.yaml`;
    expect(await printed(`${bad} -o out/old.json --runbook out/old.md`)).toContain(
      "Removed the earlier plan",
    );
    await printed(`${bad} -o out/mine.json --runbook out/old.html`);
    const left = ["old.json", "old.md", "old.html", "mine.json"].filter((name) =>
      existsSync(join(folder, "out", name)),
    );
    expect(left).toEqual(["old.html", "mine.json"]);
  });
});

describe("A file that has to work", () => {
  it("keeps its secrets: `edit --diff`", async () => {
    const text = await printed(`edit ${FLEET} --change change.yaml --diff`);
    expect(text).toContain(`wpa-psk ${MARKER} ${MARKER}`);
    expect(text).not.toContain(MASKED);
  });

  it("keeps its secrets: `edit -o`", async () => {
    await printed(`edit ${FLEET} --change change.yaml -o edited`);
    for (const [path, text] of Object.entries(textsOf(FILES)))
      expect(readFileSync(join(folder, "edited", path), "utf8")).toBe(
        text.replace("/24", "/23").replace("= 24", "= 23").replace("255.255.255.0", "255.255.254.0"),
      );
  });
});

describe("Masking", () => {
  it.each([...FILES, ...UNMODELLED, ...BROKEN])(
    "changes nothing that is read of %s's %s",
    (_, configFormat, path) => {
      const tree = treeOf(textsOf([...FILES, ...UNMODELLED, ...BROKEN]));
      const [real, masked] = [tree, maskTree(tree)].map((each) =>
        JSON.stringify(CONFIG_FORMATS[configFormat].read(each, path), (key, value) =>
          ["column", "message", "comment", "otherSettings", "opaque"].includes(key) ? undefined : value,
        ),
      );
      expect(masked).toBe(real);
    },
  );

  it("does not hide that only a secret differs", async () => {
    const text = await printed(`plan ${FLEET} --from . --to rotated --json`);
    for (const [, , path] of FILES) expect(text).toContain(path);
    expect(text).not.toContain(MARKER);
  });

  it("does not hide a changed argument of a command that is not modelled", async () => {
    const texts = textsOf([...FILES, ...UNMODELLED], "argument/");
    const path = "argument/g/interfaces";
    writeFiles(folder, { ...texts, [path]: texts[path]?.replace(`-p${MARKER}`, "-pother") ?? "" });
    const text = await printed(`plan ${ALL} --from . --to argument`);
    expect(text).toMatch(/^Unknown/m);
    expect(text).toContain("g/interfaces:5");
  });

  it("preserves the column of the text after a secret", () => {
    const line = "  wifis: {w: {access-points: {a: {password: hush}}, mtu: many}}";
    expect(findDamage(line)).toMatchObject([{ source: { line: 2, column: line.indexOf("many") + 1 } }]);
  });

  it.each([
    ["hush", "netplan/wrong-value"],
    ["*hush4711", "netplan/yaml-syntax"],
  ])("keeps netplan's refusal of the password %s", (password, code) => {
    const damage = findDamage(`  wifis: {w: {access-points: {a: {password: ${password}}}}}`);
    expect(damage).toContainEqual(expect.objectContaining({ code }));
    expect(JSON.stringify(damage)).not.toContain("hush");
  });
});

/** The errors of a netplan file with one line, at the places that are printed. */
function findDamage(line: string): readonly Issue[] {
  const fleet = "version: 1\nname: one\nhosts:\n  a: { configuration: [{ netplan: one.yaml }] }\n";
  writeFiles(folder, { "one.yaml": `network:\n${line}\n`, "fleet-of-one.yaml": fleet });
  const network = openNetwork({ kind: "fleet", file: join(folder, "fleet-of-one.yaml") });
  if (!network.ok) throw new Error(network.error.message);
  const { damage, placeOf } = network.value;
  return damage.map((issue) => ({ ...issue, source: issue.source && placeOf(issue.source) }));
}
