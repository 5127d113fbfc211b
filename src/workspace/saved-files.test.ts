import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { writeOutputTree } from "#output/terminal/index.js";
import { renderPlanFile } from "#plan/file/index.js";
import { edit } from "#workspace/index.js";
import { need, saveFiles } from "../../test/builders/saved-fleet.js";
import { planOpened } from "../commands/plan/plan.js";
import { loadFleet } from "./load-fleet.js";
import { loadPlan } from "./load-plan.js";
import { loadSnapshot } from "./load-snapshot.js";
import { openWholeNetwork } from "./open-network.js";
import { decodePaste } from "./read-paste.js";

const crlf = (text: string): string => text.replaceAll("\n", "\r\n");
const UTF_16 = {
  "UTF-16": (text: string) => Buffer.from(`\ufeff${crlf(text)}`, "utf16le"),
  "UTF-16BE": (text: string) => Buffer.from(text, "utf16le").swap16(),
  "UTF-16LE": (text: string) => Buffer.from(text, "utf16le"),
};
const WAYS = Object.entries({
  "UTF-16": UTF_16["UTF-16"],
  "UTF-16 with the high byte first": (text: string) => UTF_16["UTF-16"](text).swap16(),
  "UTF-8 with a mark and CRLF": (text: string) => `\ufeff${crlf(text)}`,
});

const FLEET = "version: 1\nname: home\nhosts:\n  a:\n    configuration: [{ ifupdown: a }]\n";
const FILES = {
  "pointsman.yaml": FLEET,
  a: "auto e0\niface e0 inet static\n  address 10.0.0.1/24\n",
  "change.yaml": "version: 1\nchanges:\n  - hosts: a\n    prefix: 16\n",
};
const SNAPSHOT = {
  "wiring.json": '{"segments": {"main": [["a", "e0"]]}}\n',
  "hosts/a/addr.txt":
    "2: e0: <BROADCAST,UP,LOWER_UP> mtu 1500\n    link/ether 52:54:00:00:00:01\n    inet 10.0.0.1/24 scope global e0\n",
  "hosts/a/route.txt": "default via 10.0.0.9 dev e0\n10.0.0.0/24 dev e0 scope link\n",
  "hosts/a/rule.json": '[{"priority": 32766,\n "src": "all", "table": "main"}]\n',
  "hosts/a/sysctl.txt": "net.ipv4.ip_forward = 1\n",
};

type Files = Parameters<typeof saveFiles>[0];

function savedAs(files: Readonly<Record<string, string>>, save: (text: string) => string | Buffer): Files {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [path, save(text)]));
}

function edited(files: Files) {
  const folder = saveFiles({ ...FILES, ...files });
  const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null } as const;
  return need(edit({ from, change: join(folder, "change.yaml") }));
}

function fleetOf(text: string) {
  return need(loadFleet(join(saveFiles({ f: text }), "f"))).fleet;
}

const snapshotOf = (files: Files) => need(loadSnapshot(saveFiles({ ...SNAPSHOT, ...files })));
const change = (entry: string): Files => ({
  "change.yaml": `version: 1\nchanges:\n  - { hosts: a, ${entry} }\n`,
});

describe.each(WAYS)("Saved as %s", (_, save) => {
  it("a fleet file and a change file give the same edit", () => {
    const { a: _own, ...ours } = FILES;
    expect(edited(savedAs(ours, save)).files[0]?.after).toContain("10.0.0.1/16");
  });

  it("a snapshot is the same", () => {
    expect(snapshotOf(savedAs(SNAPSHOT, save))).toEqual(snapshotOf({}));
  });

  it("a plan file is intact", () => {
    const { before, after, details } = edited({});
    const { file } = need(
      planOpened(
        { ...details, before, after: after ?? before },
        {
          ...{ names: { from: "", to: "" }, strategy: "auto", version: "1" },
        },
      ),
    );
    const text = file === null ? "" : [...renderPlanFile(file)].join("");
    expect(need(loadPlan(join(saveFiles({ p: save(text) }), "p"))).isIntact).toBe(true);
  });
});

describe.each(["UTF-16BE", "UTF-16LE"] as const)("Saved as %s without a byte-order mark", (name) => {
  const save = UTF_16[name];
  const folder = (): string => saveFiles({ f: save(FLEET), ...savedAs(SNAPSHOT, save) });

  it.each([
    ["a fleet file", () => loadFleet(join(folder(), "f"))],
    ["a plan file", () => loadPlan(join(folder(), "f"))],
    ["a snapshot", () => loadSnapshot(folder())],
    ["a paste", () => decodePaste(save(FLEET), "-")],
  ])("%s is an error that says how to convert it", (_, load) => {
    expect(load()).toMatchObject({ error: { hint: expect.stringContaining(`iconv -f ${name} -t`) } });
  });
});

describe("A host's file", () => {
  it.each(Object.entries(UTF_16))("in %s is an error that says how to convert it", (name, save) => {
    expect(() => edited({ a: "source b\n", b: save(FILES.a) })).toThrow(
      new RegExp(`b:1:1 .*in UTF-16 .*iconv -f ${name} -t`),
    );
  });

  it("with an unfinished merge is an error at its first conflict marker", () => {
    const folder = saveFiles({ ...FILES, a: `${FILES.a}<<<<<<< HEAD\n  mtu 1400\n=======\n>>>>>>> other\n` });
    const file = join(folder, "pointsman.yaml");
    expect(() => need(openWholeNetwork({ kind: "fleet", file, tree: null }))).toThrow(
      /a:4:1 .* merge conflict/,
    );
  });
});

describe("A host's YAML in UTF-16", () => {
  const YAML = {
    "n.yaml": "network:\n  ethernets:\n    e0: {addresses: [10.0.0.1/24]} # Büro\n",
    "config.yaml": "flannel-backend: host-gw\n",
  };
  const fleet = (entry: string): Files => ({ "pointsman.yaml": FLEET.replace("ifupdown: a", entry) });
  const little = UTF_16["UTF-16"];
  const read = (files: Files) => {
    const folder = saveFiles({ ...fleet("netplan: n.yaml }, { k3s: config.yaml"), ...files });
    return need(openWholeNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null }))
      .configurations;
  };

  it.each([
    ["low", little],
    ["high", (text: string) => little(text).swap16()],
  ])(
    "with a byte-order mark and the %s byte first reads like a clean file for netplan and k3s",
    (_, save) => {
      expect(read(savedAs(YAML, save))).toEqual(read(savedAs(YAML, (text) => `\ufeff${text}`)));
    },
  );

  it("without a byte-order mark is an error", () => {
    expect(() => read(savedAs(YAML, UTF_16["UTF-16LE"]))).toThrow(/encoded in UTF-16/);
  });

  it("is not edited", () => {
    const { files, refusals } = edited({ ...fleet("netplan: n.yaml"), ...savedAs(YAML, little) });
    expect([files, refusals.map(({ message }) => message)]).toEqual([
      [],
      ["Cannot edit `n.yaml`: it is UTF-16, not UTF-8."],
    ]);
  });

  it("is unchanged in the file tree when another file is edited", async () => {
    const bytes = little(YAML["config.yaml"]);
    const { tree } = edited({ ...fleet("ifupdown: a }, { k3s: config.yaml"), "config.yaml": bytes });
    const folder = join(saveFiles({}), "out");
    await writeOutputTree(folder, tree);
    expect(readFileSync(join(folder, "config.yaml"))).toEqual(bytes);
  });
});

describe("A file of a snapshot", () => {
  it.each([
    ["colours", (text: string) => text.replaceAll(/10\.0\.0\.\d/g, "\u001b[35m$&\u001b[0m")],
    ["no-break spaces", (text: string) => text.replaceAll(" ", "\u00a0")],
    ["two carriage returns", (text: string) => text.replaceAll("\n", "\r\r\n")],
    ["carriage returns alone", (text: string) => text.replaceAll("\n", "\r")],
  ])("with %s is the same", (_, save) => {
    expect(snapshotOf(savedAs(SNAPSHOT, save))).toEqual(snapshotOf({}));
  });

  it.each([
    [
      "ip: invalid option -- j\nBusyBox v1.36.1\n",
      /line `ip: invalid option -- j`.*`ip addr show` as `addr.txt`/,
    ],
    ['Option "-j" is unknown, try "ip -help".\n', /cannot print JSON/],
    ["sh: 1: ip: not found\n", /PATH/],
    ["sudo: a password is required\n", /as root/],
    ["root@a: Permission denied (publickey).\n", /Fix the login/],
    [SNAPSHOT["hosts/a/addr.txt"], /Rename the file to `addr.txt`/],
    ["Warning: Permanently added 'a' to the list of known hosts.\n[]\n", /:1:1 .*Remove the line/],
    ["[]\nConnection to a closed.\n", /:2:1 .*Remove the line/],
    ["[]\n[]\n", /one command's output/],
    ['[{"ifname": "e', /cut off/],
    ['[{"mtu": 1500, "up": tr', /cut off/],
  ])("that holds %j says what to do", (text, words) => {
    expect(() => snapshotOf({ "hosts/a/addr.json": text })).toThrow(words);
  });

  it("that is empty where `ip` always prints something is unknown", () => {
    const { issues } = snapshotOf({ "hosts/a/route.txt": "" });
    expect(issues.find(({ source }) => source?.file === "hosts/a/route.txt")?.severity).toBe("unmodelled");
  });

  it("may contain sysctl's message about a secret key, but not about a routing key", () => {
    const denied = (key: string): Files => ({
      "hosts/a/sysctl.txt": `sysctl: permission denied on key 'net.ipv4.${key}'\nnet.ipv4.ip_forward = 1\n`,
    });
    expect(snapshotOf(denied("tcp_fastopen_key"))).toEqual(snapshotOf({}));
    expect(() => snapshotOf(denied("conf.all.rp_filter"))).toThrow("permission denied");
  });
});

describe("A fleet file or a change file", () => {
  it("takes merge keys, of which the nearest wins, and anchors below `x-`", () => {
    const text = `version: "1"\nname: home\nx-a: &a { role: node, os: debian }\nx-b: &b { <<: *a, os: ubuntu }\nhosts:\n  h: { <<: [*b, *a] }\n  r: { role: router, <<: *a }\n`;
    expect(fleetOf(text).hosts.map(({ role, os }) => `${role} ${os}`)).toEqual([
      "node ubuntu",
      "router debian",
    ]);
  });

  it("has versions as they are written", () => {
    const [host] = fleetOf(`${FLEET}    versions: { nixos: 24.10, systemd: 252, openwrt: 23.05.3 }\n`).hosts;
    expect(host?.configuration[0]?.host?.versions).toEqual({
      nixos: "24.10",
      systemd: "252",
      openwrt: "23.05.3",
    });
  });

  it("may begin and end with document markers, and end its lines in CR", () => {
    expect(fleetOf(`---\n${FLEET}...\n---\n# nothing\n`.replaceAll("\n", "\r")).name).toBe("home");
  });

  it.each([
    [`---\n${FLEET}---\n${FLEET}`, /f:7:1 .*second YAML document/],
    [FLEET.replace("  a:", "\u00a0\u00a0a:"), /f:4:1 .*a no-break space \(U\+00A0\)/],
    [FLEET.replace("version: 1", "version: 1\u200b"), /f:1:11 .*an invisible character/],
    [`${FLEET}    role: \u201cnode\u201d\n`, /f:6:11 .*a typographic quote/],
    [`\`\`\`yaml\n${FLEET}\`\`\`\n`, /f:1:1 .*Markdown/],
    [FLEET.replace("  a:", "\ta:"), /Tabs/],
    [`${FLEET}    versions: { nixos: unstable }\n`, /a version of numbers and dots/],
    [`${FLEET}<<<<<<< HEAD\n=======\n>>>>>>> other\n`, /f:6:1 .*merge conflict/],
  ])("names the cause of a mistake (%#)", (text, words) => {
    expect(() => fleetOf(text)).toThrow(words);
  });

  it("refuses a second document of changes", () => {
    const text = `---\n${FILES["change.yaml"]}---\nversion: 1\nchanges: [{ hosts: a, mtu: 9000 }]\n`;
    expect(() => edited({ "change.yaml": text })).toThrow(/change\.yaml:6:1 .*second YAML document/);
  });

  it("names the quotes around a number", () => {
    expect(() => edited(change('mtu: "9000"'))).toThrow("Remove the quotes.");
  });

  it("renumbers from one address to another", () => {
    expect(edited(change("renumber: { from: 10.0.0.1, to: 10.0.0.7 }")).files[0]?.after).toContain(
      "10.0.0.7/24",
    );
    expect(() => edited(change("renumber: { from: 10.0.0.1/24, to: 10.0.0.7/24 }"))).toThrow(
      "To move one address",
    );
    expect(() => edited(change("renumber: { from: 10.0.0.1, to: 10.0.0.7, a: 10.0.0.8 }"))).toThrow(
      "`a` cannot be combined",
    );
  });
});

describe("An edit of k3s", () => {
  it("keeps the byte-order mark and the line ends", () => {
    const { files } = edited({
      "pointsman.yaml": `${FLEET.replace("}]", "}, { k3s: k.yaml }]")}clusters: { c: { servers: [a] } }\n`,
      "k.yaml": "\ufeffnode-ip: 10.0.0.1\r\n",
      "change.yaml":
        "version: 1\nchanges: [{ renumber: { a: 10.0.0.7 } }, { cluster: c, flannelBackend: host-gw }]\n",
    });
    expect(files.at(-1)?.after).toBe("\ufeffnode-ip: 10.0.0.7\r\nflannel-backend: host-gw\r\n");
  });
});
